package chain_test

import (
	"fmt"
	"testing"
	"time"

	"github.com/gagliardetto/solana-go"

	"github.com/phantom-paradox/paradox/chain/rpctest"
)

// polled waits until an endpoint has been asked for the vault so many more times.
func (w *world) polled(p *rpctest.Proxy, times int) {
	w.t.Helper()

	want := p.Calls(readAccounts) + times
	w.poll("the endpoint is polled", func() bool { return p.Calls(readAccounts) >= want })
}

func TestAnEndpointThatChangesItsClusterIsNotBelievedAlone(t *testing.T) {
	for returning := range 2 {
		t.Run(fmt.Sprint("endpoint ", returning+1), virtual(func(t *testing.T) {
			w := newWorld(t, 4, 1)
			ps := []*rpctest.Proxy{w.proxy(rpctest.Faults{}), w.proxy(rpctest.Faults{})}
			ps[returning].Set(rpctest.Faults{Genesis: &solana.Hash{7}})

			x := w.watcherOf(&memStore{}, nil, w.pooled(ps...)...)
			w.run(x.Run)
			w.seen(x, 3)

			ps[returning].Set(rpctest.Faults{Forge: w.forgedDeposit()})
			w.polled(ps[returning], 10)
			w.onlyTrue(x)

			// The other is not believed alone either, whatever the first names now.
			ps[returning].Set(rpctest.Faults{Genesis: &solana.Hash{7}, Cut: 1})
			w.polled(ps[1-returning], 3)
			ps[1-returning].Set(rpctest.Faults{Forge: w.forgedDeposit()})
			w.polled(ps[1-returning], 10)
			w.onlyTrue(x)
		}))
	}
}

func TestAQuickEndpointThatStandsStillTakesNoSlowOnesPlace(t *testing.T) {
	for _, far := range []time.Duration{600 * time.Millisecond, 3 * time.Second} {
		t.Run(fmt.Sprint("the third takes ", far), virtual(func(t *testing.T) {
			w := newWorld(t, 4, 1)
			stuck := w.proxy(rpctest.Faults{})
			near := w.proxy(rpctest.Faults{Delay: 50 * time.Millisecond})

			x := w.watcherOf(&memStore{}, nil, w.pooled(stuck, near, w.proxy(rpctest.Faults{Delay: far}))...)
			w.run(x.Run)
			w.seen(x, 3)

			stuck.Set(rpctest.Faults{Stale: true})
			w.polled(stuck, 2)

			stands := w.net.Slot()
			w.until(x, "the slot of a quiet vault moves on", func() bool { _, slot := x.Head(); return slot > stands })

			w.more(1)
			w.seen(x, 4)
		}))
	}
}

// The two that answer disagree all the time, so only the bound on the wait lets the polls go on.
func TestAnEndpointThatHangsHoldsUpOnePoll(t *testing.T) {
	virtual(func(t *testing.T) {
		w := newWorld(t, 4, 1)
		ps := []*rpctest.Proxy{w.proxy(rpctest.Faults{}), w.proxy(rpctest.Faults{}), w.proxy(rpctest.Faults{})}
		x := w.watcherOf(&memStore{}, nil, w.pooled(ps...)...)

		ps[1].Set(rpctest.Faults{Forge: w.forgedDeposit()})
		ps[2].Set(rpctest.Faults{Hang: 1})
		w.run(x.Run)
		w.polled(ps[0], 10)

		if got := ps[2].Calls(readAccounts); got != 1 {
			t.Errorf("got %d reads of the endpoint that hangs in ten polls, want 1", got)
		}
	})(t)
}
