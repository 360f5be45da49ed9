package rpc_test

import (
	"errors"
	"net/http"
	"testing"

	"github.com/gagliardetto/solana-go"

	"github.com/phantom-paradox/paradox/chain"
	"github.com/phantom-paradox/paradox/chain/rpc"
	"github.com/phantom-paradox/paradox/chain/rpctest"
)

func TestItTakesTwoEndpointsToMakeAThirdLag(t *testing.T) {
	for name, c := range map[string]struct {
		slots [3]uint64
		want  uint64
	}{
		"the last claims to be ahead": {[3]uint64{100, 101, 1 << 60}, 100},
		"the first is behind":         {[3]uint64{100, 200, 201}, 200},
	} {
		var urls []string
		for _, at := range c.slots {
			urls = append(urls, newNode(t, solana.Hash{1}, at).URL)
		}

		p := pool(t, rpc.Config{Endpoints: urls})
		got := slot(t, p)

		if h := p.Health(); got != c.want || h[1].Lagging || h[2].Slot != c.slots[2] {
			t.Errorf("%s: got the answer %d and %+v, want %d and a current second endpoint", name, got, h, c.want)
		}
	}
}

func TestAnEndpointOfAnotherClusterIsLeftOut(t *testing.T) {
	foreign := newNode(t, solana.Hash{2}, 2)
	own := proxied(t)
	p := pool(t, rpc.Config{Endpoints: []string{foreign.URL, own.URL()}, Genesis: solana.Hash{1}})

	if got := slot(t, p); got != 1 || foreign.calls.Load() != 0 || p.Failovers() != 0 {
		t.Errorf("got slot %d after %d calls to the other cluster, want 1 and none", got, foreign.calls.Load())
	}

	if h := p.Health(); !h[0].WrongCluster || h[1].WrongCluster || len(p.LeftOut()) != 1 {
		t.Errorf("got %+v and %q, want the first endpoint named", h, p.LeftOut())
	}

	if got := chain.SourcesOf(p); len(got) != 1 {
		t.Errorf("got %d sources, want 1", len(got))
	}

	own.Set(rpctest.Faults{Refuse: 1, Refusal: rpctest.Answer{Status: http.StatusOK, Code: -32002}})

	if _, err := p.SendRawTransaction(t.Context(), []byte{1}); !rpc.IsRejection(err) {
		t.Errorf("got %v, want the rejection of the only endpoint that got the transaction", err)
	}
}

func TestASilentEndpointMayStillBeOfTheRightCluster(t *testing.T) {
	foreign := newNode(t, solana.Hash{2}, 2)
	silent := newNode(t, solana.Hash{1}, 1)
	silent.status.Store(http.StatusBadGateway)

	_, err := rpc.New(t.Context(), rpc.Config{Endpoints: []string{foreign.URL, silent.URL}, Genesis: solana.Hash{1}})
	if !errors.Is(err, rpc.ErrNoEndpoint) || errors.Is(err, rpc.ErrWrongCluster) {
		t.Errorf("got %v, want %v alone", err, rpc.ErrNoEndpoint)
	}
}
