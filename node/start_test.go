package node

import (
	"errors"
	"net/http"
	"os"
	"path/filepath"
	"sync"
	"testing"
	"time"

	"github.com/gagliardetto/solana-go"

	"github.com/phantom-paradox/paradox/chain/rpc"
	"github.com/phantom-paradox/paradox/chain/rpctest"
	"github.com/phantom-paradox/paradox/node/consensus"
	"github.com/phantom-paradox/paradox/wire"
)

// hasRunOnModel returns a stopped member that has been synced, and its only endpoint.
func hasRunOnModel(t *testing.T) (*cluster, []*rpctest.Proxy) {
	t.Helper()
	c, _, ps := onModel(t, 1)
	if err := c.startOnModel(ps); err != nil {
		t.Fatal(err)
	}
	c.wait("the node is synced", func() bool { return c.nodes[0].status.Status().Synced })
	c.halt(0)
	return c, ps
}

func TestAHomeThatHasRunStartsWithoutItsEndpoint(t *testing.T) {
	for name, faults := range map[string]rpctest.Faults{
		"rate limit":      {Refuse: 1},
		"bad gateway":     {Refuse: 1, Refusal: rpctest.Answer{Status: http.StatusBadGateway}},
		"cut connections": {Cut: 1},
		"no answer":       {Hang: 1},
	} {
		t.Run(name, func(t *testing.T) {
			c, ps := hasRunOnModel(t)
			ps[0].Set(faults)
			if err := c.startOnModel(ps); err != nil {
				t.Fatalf("got %v, want a start", err)
			}

			n := c.nodes[0]
			if err := n.backend.Ready(); !errors.Is(err, wire.ErrNotReady) {
				t.Errorf("got %v, want %v", err, wire.ErrNotReady)
			}

			ps[0].Set(rpctest.Faults{})
			c.wait("the node is synced", func() bool { return n.status.Status().Synced })
		})
	}
}

func TestAHomeThatHasRunRefusesAnotherCluster(t *testing.T) {
	c, ps := hasRunOnModel(t)
	ps[0].Set(rpctest.Faults{Genesis: &solana.Hash{7}})
	if err := c.startOnModel(ps); !errors.Is(err, rpc.ErrWrongCluster) {
		t.Errorf("got %v, want %v", err, rpc.ErrWrongCluster)
	}
}

// A home without the mark is one of the release 5306189, or one that was filled by a move.
func TestAHomeWithDataAndNoMarkWaitsForItsEndpoint(t *testing.T) {
	c, ps := hasRunOnModel(t)
	if err := os.Remove(filepath.Join(c.config(0, false).Settings.DataDir(), "NETWORK")); err != nil {
		t.Fatal(err)
	}

	const method = "getGenesisHash"
	before, started := ps[0].Calls(method), make(chan error, 1)
	ps[0].Set(rpctest.Faults{Cut: 1})
	go func() { started <- c.startOnModel(ps) }()
	c.wait("the start has tried three times", func() bool { return ps[0].Calls(method) >= before+3 || len(started) > 0 })

	ps[0].Set(rpctest.Faults{})
	if err := <-started; err != nil {
		t.Errorf("got %v, want a start", err)
	}
}

func TestHealthNoticesAStuckEngine(t *testing.T) {
	c := newCluster(t, 1)
	var blocked sync.RWMutex
	c.engine = func(cfg *consensus.Config) {
		cfg.Clock = func() time.Time {
			blocked.RLock()
			defer blocked.RUnlock()
			return time.Now()
		}
	}
	c.start(0)
	b := c.nodes[0].backend
	c.wait("the node is ready", func() bool { return b.Ready() == nil })

	blocked.Lock()
	release := sync.OnceFunc(blocked.Unlock)
	defer release()
	c.wait("the node is not ready", func() bool { return b.Ready() != nil })
	if h, err := b.Health(t.Context()); err != nil || h.Status != wire.Unhealthy {
		t.Errorf("got %+v, %v, want an unhealthy node", h, err)
	}

	release()
	c.wait("the node is ready again", func() bool { return b.Ready() == nil })
}
