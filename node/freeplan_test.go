package node

import (
	"regexp"
	"testing"
	"time"

	"github.com/phantom-paradox/paradox/chain/rpctest"
	"github.com/phantom-paradox/paradox/intent"
)

// behindProxy puts one proxy between all nodes and the chain.
func (w *onChain) behindProxy(f rpctest.Faults) *rpctest.Proxy {
	p, err := rpctest.Start(w.rpc)
	w.must(err)
	w.t.Cleanup(func() { _ = p.Close() })
	p.Set(f)
	w.rpc = p.URL()
	return p
}

func TestAnIdleNodeLeavesItsEndpointAlone(t *testing.T) {
	c, _, ps := onModel(t, 1)
	if err := c.startOnModel(ps); err != nil {
		t.Fatal(err)
	}

	// The calm pace of this network has a poll every 800 ms, and the fast one every 50 ms.
	const quiet = 3 * time.Second
	calls, since := 0, time.Now()
	c.wait("the node makes no call for a while", func() bool {
		if now, _ := ps[0].Total(); now != calls {
			calls, since = now, time.Now()
		}
		return time.Since(since) > quiet && c.nodes[0].status.Status().Synced
	})

	health, err := c.nodes[0].backend.Health(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	want := regexp.MustCompile(`endpoint 1 answers \([1-9]\d* calls a day\)`)
	if got := health.Checks[0].Detail; !want.MatchString(got) {
		t.Errorf("got %q, want the calls per day", got)
	}
}

func TestFourMembersShareARateLimit(t *testing.T) {
	w := onLocalnet(t, 4, true)
	// The window is a tenth of a public endpoint's, and the slots are a fortieth as long.
	plan := rpctest.Plan{Calls: 10, Window: time.Second, Accounts: 5}
	p := w.behindProxy(rpctest.Faults{Plan: plan, Refusal: rpctest.HeliusLimit()})
	for i := range w.keys {
		w.start(i)
	}
	w.seenChain()

	verdict := w.submit(0, w.pay(w.people[0], w.people[1], 5))[0]
	w.agreed(1)
	w.even([]intent.ID{*verdict.ID}, 0)
	calls, refused := p.Total()
	t.Logf("%d calls, of which %d were refused", calls, refused)
}
