package node

import (
	"context"
	"fmt"
	"strings"
	"testing"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/ledger"
	"github.com/phantom-paradox/paradox/node/backend"
	"github.com/phantom-paradox/paradox/node/monitor/metrics"
)

// detailOf returns the detail of a health check in any state, or "" if there is no such check.
func (c *cluster) detailOf(b *backend.Backend, check string) string {
	h, err := b.Health(c.t.Context())
	if err != nil {
		return err.Error()
	}

	for _, x := range h.Checks {
		if x.Name == check {
			return x.Detail
		}
	}

	return ""
}

// A haltingVault holds the indexer up after its first step, until resumed is closed.
type haltingVault struct {
	backend.Vault

	resumed <-chan struct{}
}

func (v haltingVault) Events(after, to uint64) ([]ledger.Event, error) {
	if after == 1024 && to == 2048 {
		<-v.resumed
	}

	return v.Vault.Events(after, to)
}

func TestHealthShowsHowFarAnOldHomeIsIndexed(t *testing.T) {
	h := newOldHome(t, intent.Hash{2})
	h.settle(h.payment(h.wallet(0, 1<<40), h.strangers(2100)[0], ""))
	h.finish()

	ctx, stop := context.WithCancel(t.Context())
	halted, resume := context.WithCancel(ctx)

	cfg := h.run(func(n *Node) { n.life.tasks = []func(context.Context) error{n.engine.Run} }).backend.Config
	cfg.Metrics = metrics.New()
	cfg.Vault = haltingVault{Vault: cfg.Vault, resumed: halted.Done()}
	b := backend.New(cfg)
	done := make(chan error, 1)

	go func() { done <- b.IndexHistories(ctx) }()

	want := fmt.Sprintf("1024 of %d events are indexed", h.vault.Cut().Number)
	h.wait("health says "+want, func() bool { return strings.HasPrefix(h.detailOf(b, "index"), want) })
	resume()
	h.wait("the check has ended", func() bool { return h.detailOf(b, "index") == "" })
	stop()
	h.must(<-done)
}
