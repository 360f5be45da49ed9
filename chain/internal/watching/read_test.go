package watching

import (
	"testing"
	"time"

	"github.com/phantom-paradox/paradox/chain/routine"
	"github.com/phantom-paradox/paradox/chain/vault"
)

// readBesideAQuickSource reads from source 0, whose answers take a latency, while source 1 answers at once.
func readBesideAQuickSource(latency time.Duration, alone bool) (x reading) {
	cfg := Config{Sources: []string{"slow", "quick"}, ReadRate: readRate, ReadBurst: readBurst}
	r := newReader(&cfg)
	r.alone = alone

	var machine routine.Machine

	machine.Start(func(sc *routine.Scope) { x = r.read(sc, 0, listed{}, r.replayPolicy()) })

	now := start
	for out := machine.Step(routine.Input{Now: now}); !out.Done; {
		request := out.Requests[0]
		answers := []routine.Answer{{ID: request.ID, Value: &vault.Transaction{}}}

		switch {
		case request.What.(FetchTransaction).Source == 1:
		case !out.Wake.IsZero() && out.Wake.Before(now.Add(latency)):
			now = out.Wake
			answers = nil
		default:
			now = now.Add(latency)
		}

		out = machine.Step(routine.Input{Now: now, Answers: answers})
	}

	return x
}

// Otherwise a quick liar would supply a transaction to every replay of a slow source, and none would ever be verified.
func TestASlowSourceReadsAloneAfterASpoiledReplay(t *testing.T) {
	for _, latency := range []time.Duration{1500 * time.Millisecond, 9 * time.Second} {
		for _, alone := range []bool{false, true} {
			if got := readBesideAQuickSource(latency, alone); got.tx == nil || got.borrowed == alone {
				t.Errorf("after %v, alone %t: got borrowed %t and %v, want borrowed %t and no error",
					latency, alone, got.borrowed, got.err, !alone)
			}
		}
	}
}
