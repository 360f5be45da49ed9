package settling

import (
	"errors"
	"log/slog"
	"testing"
	"time"

	"github.com/gagliardetto/solana-go/rpc"

	"github.com/phantom-paradox/paradox/internal/routine"
	"github.com/phantom-paradox/paradox/ledger"
)

// A transaction that cannot land would otherwise use up the whole turn of the only sound endpoint.
func TestATurnOutlastsAnEarlierTransaction(t *testing.T) {
	now := time.Unix(1_800_000_000, 0)

	for landed, want := range map[bool]time.Duration{true: turnPolls * time.Second, false: 2 * turnPolls * time.Second} {
		j := &Job{turnEnds: now.Add(-time.Second), sent: []sent{{landed: landed}}}
		new(rotation).advance(now, j, time.Second, 3)

		if got := j.turnEnds.Sub(now); got != want {
			t.Errorf("landed %t: got a turn of %v, want %v", landed, got, want)
		}
	}
}

// A turn is about as long as the life of a blockhash, so the next endpoint can hide each expiry from the sound one.
func TestThePriceRisesAlthoughTheNextEndpointHidesTheExpiry(t *testing.T) {
	const valid = 100

	now := time.Unix(1_800_000_000, 0)
	certify := step{kind: stepCertify}
	confirmed := &rpc.SignatureStatusesResult{ConfirmationStatus: rpc.ConfirmationStatusConfirmed}

	for name, c := range map[string]struct {
		landed bool
		status *rpc.SignatureStatusesResult
		next   step
		want   uint64
	}{
		"the step is needed again":   {status: confirmed, next: certify, want: 2 * basePrice},
		"the expiry is shown":        {next: certify, want: 2 * basePrice},
		"the transaction lands late": {status: confirmed, next: step{kind: stepApply}, want: basePrice},
		"a fork loses it":            {landed: true, status: confirmed, next: certify, want: basePrice},
	} {
		m := &Machine{cfg: Config{Logger: slog.New(slog.DiscardHandler)}}
		j := &Job{
			header: &ledger.Header{}, price: basePrice, turnEnds: now.Add(-time.Second),
			sent: []sent{{What: certify, Valid: valid, landed: c.landed}},
		}

		m.rotation.advance(now, j, time.Second, 3)
		m.trackOne(j, &j.sent[0], c.status, valid+1)

		m.routines.Start(func(sc *routine.Scope) {
			for range 2 { // The second attempt must not raise the price again.
				_ = m.sendAll(sc, j, []draft{{what: c.next}}, 1, maxPrice)
			}
		})

		for out := m.Step(routine.Input{Now: now}); !out.Done; {
			failure := routine.Answer{ID: out.Requests[0].ID, Err: errors.New("no blockhash")}
			out = m.Step(routine.Input{Now: now, Answers: []routine.Answer{failure}})
		}

		if j.price != c.want {
			t.Errorf("%s: got a price of %d, want %d", name, j.price, c.want)
		}
	}
}
