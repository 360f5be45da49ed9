package settling

import (
	"slices"
	"time"

	"github.com/phantom-paradox/paradox/chain"
	"github.com/phantom-paradox/paradox/chain/routine"
	"github.com/phantom-paradox/paradox/chain/vault"
	"github.com/phantom-paradox/paradox/internal/lifecycle"
)

// A pool asks its first endpoint for as long as that answers. But an endpoint can answer and still drop transactions,
// reject good ones, or show a false blockhash, status or vault. So what has not landed goes to every endpoint, and a
// job that takes long is planned by each endpoint in turn.
const (
	// spreadWait bounds how long an endpoint that hangs delays a settler that sends to all.
	spreadWait = 3 * time.Second
	// turnPolls is how many polls an endpoint's turn lasts: a minute by default, in which most heights are finalised.
	turnPolls = 120
	// keptTurns is for how many turns later jobs begin at the endpoint that a settler has turned to.
	keptTurns = 10
	// longestLife is how far a last valid block height can lie beyond the finalised one: the 150 blocks of a
	// blockhash, and twice as many that are not finalised yet.
	longestLife = 450
)

// A rotation chooses the endpoint that a pool asks first.
type rotation struct {
	turn   uint
	turned time.Time // turned is when the turn last changed.
}

// advance sets the turn for a job's requests. It goes by time alone, because an endpoint can fake any progress.
func (r *rotation) advance(now time.Time, j *Job, poll time.Duration, sources int) {
	length := turnPolls * poll

	switch {
	case j.turnEnds.IsZero():
		j.turnEnds = now.Add(j.delay + length)

		if now.Sub(r.turned) >= keptTurns*length {
			r.turn = 0
		}
	case now.After(j.turnEnds) && sources > 1:
		// A transaction of the last turn that cannot land may take a whole turn to expire.
		if slices.ContainsFunc(j.sent, func(t sent) bool { return !t.landed }) {
			length *= 2
		}

		j.handOver(now, poll)
		j.turnEnds = now.Add(length)
		j.overdue = true
		j.refused = 0 // The refusals were the word of the last endpoint.
		j.quota.turns++
		r.turn++
		r.turned = now
	}
}

// deliver sends a transaction. One that depends on an earlier one is not simulated, because that would fail.
func deliver(sc *routine.Scope, to Via, t *sent) error {
	_, err := routine.Ask[any](sc, Send{Via: to, Raw: t.Raw, SkipPreflight: t.Behind})
	if chain.IsAlreadyProcessed(err) {
		return nil
	}

	return err
}

// resend sends the transactions again that have been in no block for resendAfter.
func (m *Machine) resend(sc *routine.Scope, j *Job) {
	var due []sent

	now := sc.Now()
	isDue := func(t *sent) bool { return !t.landed && now.After(t.again) }

	for i := range j.sent {
		if isDue(&j.sent[i]) {
			due = append(due, j.sent[i])
		}
	}

	if !m.spread(sc, due) {
		deliverAll(sc, m.pool(), due)
	}

	if len(due) > 0 && j.overdue {
		m.checkBlockhashes(sc, j)
	}

	for i := range j.sent {
		if isDue(&j.sent[i]) {
			j.sent[i].again = sc.Now().Add(resendAfter)
		}
	}
}

// spread sends transactions to every endpoint. It returns false, and sends nothing, if there is only one.
func (m *Machine) spread(sc *routine.Scope, list []sent) bool {
	sources := m.cfg.Endpoints()
	if len(sources) < 2 {
		return false
	}

	if len(list) > 0 {
		asking := sc.WithTimeout(spreadWait)
		asking.Each(len(sources), len(sources), func(i int) { deliverAll(asking, Via{Endpoint: sources[i]}, list) })
	}

	return true
}

// deliverAll sends transactions in their order. Their statuses show what has become of them.
func deliverAll(sc *routine.Scope, to Via, list []sent) {
	for i := range list {
		_ = deliver(sc, to, &list[i])
	}
}

// othersConfirm reports whether the endpoints agree that a job has ended at a stage. A watcher has compared them
// already.
func (m *Machine) othersConfirm(sc *routine.Scope, j *Job, stage lifecycle.Stage) bool {
	if m.cfg.Watcher != nil || len(m.cfg.Endpoints()) < chain.AgreeingSources {
		return true
	}

	agreed, err := routine.Ask[lifecycle.Stage](sc, AgreeOnStage{Of: func(v *vault.Vault) lifecycle.Stage {
		shown, _ := m.outcome(j, v)

		return shown
	}})

	return err == nil && agreed == stage
}
