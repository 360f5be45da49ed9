package p2p

import (
	"slices"
	"testing"
	"time"

	"github.com/libp2p/go-libp2p/core/network"
)

// eventually waits until a condition on hosts holds, for which there is no event.
func eventually(t *testing.T, what string, ok func() bool) {
	t.Helper()
	ctx := testContext(t)
	tick := time.NewTicker(10 * time.Millisecond)
	defer tick.Stop()
	for !ok() {
		select {
		case <-tick.C:
		case <-ctx.Done():
			t.Fatal(what)
		}
	}
}

func TestAPeerOfTwoProcessesTellsBoth(t *testing.T) {
	ctx := testContext(t)
	for _, listen := range []string{"/ip4/127.0.0.1/tcp/0", "/ip4/127.0.0.1/udp/0/quic-v1"} {
		b := newHost(t, "b"+listen, func(c *Config) { c.Listen = []string{listen} })
		one := newHost(t, "a"+listen, func(c *Config) { c.Listen = nil })
		connect(t, ctx, one, b)
		if _, double := one.DuplicateProcess(); double || len(b.DuplicatePeers()) != 0 {
			t.Fatal("one process is taken for two")
		}

		two := newHost(t, "a"+listen, func(c *Config) { c.Listen = nil })
		check(t, two.Connect(ctx, b.Info()))
		for _, h := range []*Host{one, two} {
			eventually(t, "a process does not learn of the other one with its key", func() bool { via, double := h.DuplicateProcess(); return double && via == b.ID() })
		}
		if !slices.Contains(b.DuplicatePeers(), one.ID()) {
			t.Error("b does not say whose key runs twice")
		}
		check(t, two.Close())
		eventually(t, "b counts a process that is gone", func() bool { return len(b.DuplicatePeers()) == 0 })
	}
}

// A node that is killed and started again leaves a connection that looks alive for a while. Its peers must not take it for two.
func TestARestartedProcessIsNoDuplicate(t *testing.T) {
	ctx := testContext(t)
	b := newHost(t, "b", nil)
	killed := newHost(t, "a", func(c *Config) { c.Listen = nil })
	connect(t, ctx, killed, b)
	killed.host.RemoveStreamHandler(HandshakeProtocol)
	killed.gater.ban(b.ID(), time.Hour, "a killed process does not dial again")

	again := newHost(t, "a", func(c *Config) { c.Listen = nil })
	check(t, again.Connect(ctx, b.Info()))
	eventually(t, "b stays connected to the process that does not answer", func() bool {
		if got := b.DuplicatePeers(); len(got) != 0 {
			t.Fatalf("b takes %v for two processes, want none: the first one is silent", got)
		}
		return killed.host.Network().Connectedness(b.ID()) != network.Connected
	})
}

// Forged statements, and those of a predecessor, prove no duplicate process.
func TestForgedStatementsProveNoDuplicate(t *testing.T) {
	h := newHost(t, "a", func(c *Config) { c.Listen = nil })
	liar := newHost(t, "b", func(c *Config) { c.Listen = nil })
	other := newHost(t, "a", func(c *Config) { c.Listen = nil })
	foreign := liar.signStatement()
	forged := other.signStatement()
	forged.Time += 1000
	short := other.signStatement()
	short.Nonce = short.Nonce[:3]
	before := other.signStatement()
	before.Time = uint64(h.process.started.UnixMilli())

	before.Sig = other.signStatementAt(before.Time).Sig
	for what, p := range map[string]*processStatement{"nothing": nil, "its own": h.signStatement(), "another key's": foreign, "forged": forged, "short": short, "a predecessor's": before} {
		h.observeStatement(p, liar.ID())
		if _, double := h.DuplicateProcess(); double {
			t.Fatalf("%s is taken for a second process", what)
		}
	}
	h.observeStatement(other.signStatementAt(uint64(h.process.started.UnixMilli())+1), liar.ID())
	if via, double := h.DuplicateProcess(); !double || via != liar.ID() {
		t.Fatal("the second process is not detected")
	}
}
