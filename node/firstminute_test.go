package node

import (
	"bytes"
	"log/slog"
	"strings"
	"sync"
	"testing"

	"github.com/phantom-paradox/paradox/intent"
)

// A journal is a log that is read while nodes write it.
type journal struct {
	mu  sync.Mutex
	buf bytes.Buffer
}

func (j *journal) Write(b []byte) (int, error) {
	j.mu.Lock()
	defer j.mu.Unlock()
	return j.buf.Write(b)
}

func (j *journal) has(text string) bool {
	j.mu.Lock()
	defer j.mu.Unlock()
	return strings.Contains(j.buf.String(), text)
}

// TestTheFirstMinuteHasNoWarnings: members that start one after the other, and a new node whose peers come later than the vault's events, have
// nothing to warn of.
func TestTheFirstMinuteHasNoWarnings(t *testing.T) {
	c := newCluster(t, 4)
	log := new(journal)
	start := func(i int, bootstrap ...string) {
		t.Helper()
		cfg := c.config(i, true)
		cfg.Logger = slog.New(slog.NewTextHandler(log, nil)).With("node", i)
		cfg.Settings.P2P.Bootstrap = bootstrap
		if err := c.startConfig(i, cfg); err != nil {
			t.Fatal(err)
		}
	}

	const absent = "/ip4/127.0.0.1/tcp/1/p2p/12D3KooWD3eckifWpRn9wQpMG9R9hX3sD158z7EqHWmweQAJU5SA"
	start(0, absent)
	c.wait("the first member says that it waits for a peer", func() bool { return log.has("does not answer yet") })
	for i := 1; i < 4; i++ {
		start(i, c.addresses()...)
	}
	a, b := c.wallet(0, 1_000_000), c.wallet(1, 0)
	c.seen()
	var ids []intent.ID
	for h := range uint64(2) {
		ids = append(ids, c.take(0, c.pay(a, b, 1000))...)
		c.settled(ids)
		c.agreed(h + 1)
	}

	c.newcomer()
	start(4, absent)
	c.wait("the new node says that it cannot catch up yet", func() bool { return log.has("cannot catch up yet") })
	mustConnect(t, c.nodes[4].host, c.nodes[0].host.Info())
	c.settled(ids)

	log.mu.Lock()
	defer log.mu.Unlock()
	for line := range strings.Lines(log.buf.String()) {
		if strings.Contains(line, "level=WARN") || strings.Contains(line, "level=ERROR") {
			t.Errorf("got a warning, want none: %s", line)
		}
	}
}
