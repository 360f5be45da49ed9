package settle

import (
	"context"
	"sync"
	"time"

	"github.com/gagliardetto/solana-go/rpc"

	"github.com/phantom-paradox/paradox/chain"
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

// turnOf returns the turn for a job's requests. It goes by time alone, because an endpoint can fake any progress.
func (s *Settler) turnOf(j *job) uint {
	now := time.Now()
	length := turnPolls * s.cfg.Poll

	switch {
	case j.turnEnds.IsZero():
		j.turnEnds = now.Add(j.delay + length)

		if now.Sub(s.turned) >= keptTurns*length {
			s.turn = 0
		}
	case now.After(j.turnEnds) && len(chain.SourcesOf(s.cfg.RPC)) > 1:
		j.turnEnds = now.Add(length)
		j.overdue = true
		j.refused = 0 // The refusals were the word of the last endpoint.
		s.turn++
		s.turned = now
	}

	return s.turn
}

// deliver sends a transaction. One that depends on an earlier one is not simulated, because that would fail.
func deliver(ctx context.Context, to chain.Client, t *sent) error {
	options := rpc.TransactionOpts{PreflightCommitment: rpc.CommitmentProcessed, SkipPreflight: t.Behind}

	_, err := to.SendRawTransactionWithOpts(ctx, t.Raw, options)
	if chain.IsAlreadyProcessed(err) {
		return nil
	}

	return err
}

// resend sends the transactions again that have been in no block for resendAfter.
func (s *Settler) resend(ctx context.Context, j *job) {
	var due []sent

	now := time.Now()
	isDue := func(t *sent) bool { return !t.landed && now.After(t.again) }

	for i := range j.sent {
		if isDue(&j.sent[i]) {
			due = append(due, j.sent[i])
		}
	}

	if !s.spread(ctx, due) {
		deliverAll(ctx, s.cfg.RPC, due)
	}

	for i := range j.sent {
		if isDue(&j.sent[i]) {
			j.sent[i].again = time.Now().Add(resendAfter)
		}
	}
}

// spread sends transactions to every endpoint. It returns false, and sends nothing, if there is only one.
func (s *Settler) spread(ctx context.Context, list []sent) bool {
	sources := chain.SourcesOf(s.cfg.RPC)
	if len(sources) < 2 {
		return false
	}

	ctx, cancel := context.WithTimeout(ctx, spreadWait)
	defer cancel()

	var all sync.WaitGroup
	for _, source := range sources {
		all.Go(func() { deliverAll(ctx, source.RPC, list) })
	}

	all.Wait()

	return true
}

// deliverAll sends transactions in their order. Their statuses show what has become of them.
func deliverAll(ctx context.Context, to chain.Client, list []sent) {
	for i := range list {
		_ = deliver(ctx, to, &list[i])
	}
}

// othersConfirm reports whether the endpoints agree that a job has ended at a stage. A watcher has compared them
// already.
func (s *Settler) othersConfirm(ctx context.Context, j *job, stage Stage) bool {
	if s.cfg.Watcher != nil || len(chain.SourcesOf(s.cfg.RPC)) < chain.AgreeingSources {
		return true
	}

	agreed, err := chain.Agreed(s.cfg.RPC, func(at chain.Client) (Stage, error) {
		v, _, err := chain.ReadVault(ctx, at, s.addr.Vault, rpc.CommitmentFinalized)
		shown, _ := s.outcome(j, v)

		return shown, err
	})

	return err == nil && agreed == stage
}
