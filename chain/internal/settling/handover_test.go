package settling

import (
	"errors"
	"log/slog"
	"testing"
	"time"

	"github.com/gagliardetto/solana-go/rpc"
	"github.com/gagliardetto/solana-go/rpc/jsonrpc"

	"github.com/phantom-paradox/paradox/chain/routine"
	"github.com/phantom-paradox/paradox/ledger"
)

const (
	halfTurn         = turnPolls * time.Second / 2
	lastValid        = 400
	simulationFailed = -32002
)

// A lateJob has a certificate under way, at a machine that polls once a second.
type lateJob struct {
	*Job

	machine *Machine
	now     time.Time
}

func newLateJob(age time.Duration) *lateJob {
	now := time.Unix(1_800_000_000, 0)
	certificate := sent{What: step{kind: stepCertify}, Valid: lastValid, signed: now.Add(-age)}
	cfg := Config{Poll: time.Second, Logger: slog.New(slog.DiscardHandler), Endpoints: func() []Endpoint { return nil }}

	return &lateJob{
		Job:     &Job{header: &ledger.Header{}, price: basePrice, sent: []sent{certificate}},
		machine: &Machine{cfg: cfg},
		now:     now,
	}
}

func (j *lateJob) endTurn() {
	j.turnEnds = j.now.Add(-time.Second)
	j.machine.rotation.advance(j.now, j.Job, time.Second, 3)
}

// run fails every request of a routine with an error.
func (j *lateJob) run(err error, do func(*routine.Scope)) {
	j.machine.routines.Start(do)

	for out := j.machine.Step(routine.Input{Now: j.now}); !out.Done; {
		failure := routine.Answer{ID: out.Requests[0].ID, Err: err}
		out = j.machine.Step(routine.Input{Now: j.now, Answers: []routine.Answer{failure}})
	}
}

func TestThePriceRisesAlthoughTheNextEndpointHidesTheExpiry(t *testing.T) {
	certify := step{kind: stepCertify}
	apply := step{kind: stepApply}
	confirmed := &rpc.SignatureStatusesResult{ConfirmationStatus: rpc.ConfirmationStatusConfirmed}

	for name, c := range map[string]struct {
		age    time.Duration
		landed bool
		status *rpc.SignatureStatusesResult
		// decoy is set if a second turn ends with another step under way.
		decoy bool
		next  step
		want  uint64
	}{
		"the step is needed again":   {age: halfTurn, status: confirmed, next: certify, want: 2 * basePrice},
		"two endpoints lie":          {age: halfTurn, status: confirmed, decoy: true, next: certify, want: 2 * basePrice},
		"the expiry is shown":        {age: halfTurn, next: certify, want: 2 * basePrice},
		"the transaction lands late": {age: halfTurn, status: confirmed, next: apply, want: basePrice},
		"a fork loses it":            {age: halfTurn, landed: true, status: confirmed, next: certify, want: basePrice},
		"it has only just been sent": {age: time.Second, status: confirmed, next: certify, want: basePrice},
	} {
		j := newLateJob(c.age)
		j.sent[0].landed = c.landed
		j.endTurn()
		j.machine.trackOne(j.Job, &j.sent[0], c.status, lastValid+1)

		if c.decoy {
			j.sent = []sent{{What: apply}}
			j.endTurn()
		}

		j.run(errors.New("no blockhash"), func(sc *routine.Scope) {
			for range 2 { // The second attempt must not raise the price again.
				_ = j.machine.sendAll(sc, j.Job, []draft{{what: c.next}}, 1, maxPrice)
			}
		})

		if j.price != c.want {
			t.Errorf("%s: got a price of %d, want %d", name, j.price, c.want)
		}
	}
}

func TestAFalseBlockhashDoesNotUseUpTheNextEndpointsTurn(t *testing.T) {
	unknown := &jsonrpc.RPCError{Code: simulationFailed, Message: "Transaction simulation failed: Blockhash not found"}
	other := &jsonrpc.RPCError{Code: simulationFailed, Message: "Transaction simulation failed: custom program error"}

	for name, c := range map[string]struct {
		age       time.Duration
		inherited bool
		answer    error
		wantOpen  bool
	}{
		"the blockhash is unknown": {age: halfTurn, inherited: true, answer: unknown},
		"it may only be new":       {age: time.Second, inherited: true, answer: unknown, wantOpen: true},
		"the turn has not ended":   {age: halfTurn, answer: unknown, wantOpen: true},
		"the vault rejects a step": {age: halfTurn, inherited: true, answer: other, wantOpen: true},
		"the endpoint is down":     {age: halfTurn, inherited: true, answer: errors.New("down"), wantOpen: true},
	} {
		j := newLateJob(c.age)
		if c.inherited {
			j.endTurn()
		}

		j.run(c.answer, func(sc *routine.Scope) { j.machine.resend(sc, j.Job) })

		if got := j.machine.trackOne(j.Job, &j.sent[0], nil, 1); got != c.wantOpen {
			t.Errorf("%s: got under way %t, want %t", name, got, c.wantOpen)
		}
	}
}

// Half a turn is three seconds at the shortest poll, and an honest endpoint can lag by more than that.
func TestAShortTurnDoesNotExpireANewBlockhash(t *testing.T) {
	j := newLateJob(6 * time.Second)
	j.machine.cfg.Poll = 50 * time.Millisecond
	j.endTurn()

	unknown := &jsonrpc.RPCError{Code: simulationFailed, Message: "Transaction simulation failed: Blockhash not found"}
	j.run(unknown, func(sc *routine.Scope) { j.machine.resend(sc, j.Job) })

	if open := j.machine.trackOne(j.Job, &j.sent[0], nil, 1); !open || j.price != basePrice {
		t.Errorf("got under way %t at a price of %d, want true at %d", open, j.price, basePrice)
	}
}
