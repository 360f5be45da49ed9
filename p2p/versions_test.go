package p2p

import (
	"context"
	"errors"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/libp2p/go-libp2p/core/peer"
)

// TestAPeerWithoutACommonVersionIsListedUntilItIsBack: a node that speaks later versions only is refused for a short time, named with its range, and
// is a peer again once it speaks a common one.
func TestAPeerWithoutACommonVersionIsListedUntilItIsBack(t *testing.T) {
	ctx := testContext(t)
	a := newHost(t, "a", nil)
	later, err := New(ctx, configOf("b", Versions{2, 3}))
	check(t, err)
	events, stop := a.Events(64)
	defer stop()

	check(t, a.Connect(ctx, later.Info()))
	await(t, ctx, events, PeerIncompatible, later.ID())
	list := a.Incompatible()
	if len(list) != 1 || list[0].ID != later.ID() || list[0].Versions != (Versions{2, 3}) || list[0].Agent != "paradox/test b" {
		t.Fatalf("got %+v, want b with versions 2 to 3", list)
	}

	await(t, ctx, events, PeerDisconnected, later.ID())
	check(t, later.Close())
	if ban := a.gater.bans[later.ID()]; time.Until(ban.until) > versionBan {
		t.Errorf("b is refused until %s, want at most %s", ban.until, versionBan)
	}
	a.gater.ban(later.ID(), -time.Second, "") // as if the time had passed

	b, err := New(ctx, configOf("b", Versions{1, 2}))
	check(t, err)
	defer func() { check(t, b.Close()) }()
	connect(t, ctx, a, b)
	if list := a.Incompatible(); len(list) != 0 {
		t.Errorf("got %+v once b is back, want none", list)
	}
	if p := a.Peers()[0]; p.Version != 1 || p.Speaks != (Versions{1, 2}) {
		t.Errorf("got version %d of %s, want 1 of versions 1 to 2", p.Version, p.Speaks)
	}
}

func configOf(name string, v Versions) Config {
	c := testConfig(name)
	c.Versions = v
	return c
}

func TestTheListOfIncompatiblePeersIsBounded(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var l incompatiblePeers
		later := &versionError{theirs: Versions{2, 2}, ours: Versions{1, 1}}
		for i := range 2 * maxIncompatible {
			l.note(peer.ID(rune('a'+i)), later, false)
		}
		if len(l.byID) != maxIncompatible {
			t.Errorf("got %d strangers, want %d", len(l.byID), maxIncompatible)
		}

		if !l.note("member", later, true) || l.byID["member"] == nil {
			t.Error("a member is not listed among many strangers, want it listed with a warning")
		}
		if l.note("member", later, true) {
			t.Error("a second warning at once, want one in ten minutes")
		}

		for range incompatibleBan / versionBan {
			time.Sleep(versionBan)
			if l.note("member", later, true) && time.Since(l.byID["member"].Since) < incompatibleBan {
				t.Error("a second warning within ten minutes, want none")
			}
		}
		if len(l.byID) != 1 {
			t.Errorf("got %d peers after ten minutes, want only the one that has come again", len(l.byID))
		}
	})
}

func TestTextsNameTheVersions(t *testing.T) {
	ctx := testContext(t)
	old, later := newHost(t, "old", nil), newHost(t, "later", func(c *Config) { c.Versions = Versions{1, 2} })
	known := Protocol{Name: "known/1"}
	old.Handle(known, func(context.Context, peer.ID, []byte) ([]byte, error) { return nil, ErrUndecodable })
	connect(t, ctx, later, old)

	_, err := later.Request(ctx, old.ID(), Protocol{Name: "known/2"}, nil)
	for _, want := range []string{"does not know", "protocol version 1", "versions 1 to 2"} {
		if err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("an unknown protocol: got %v, want %q in it", err, want)
		}
	}

	_, err = later.Request(ctx, old.ID(), known, []byte{1})
	refusal, ok := errors.AsType[*Refusal](err)
	if !ok || !strings.Contains(refusal.Text, `"paradox/test old"`) || !strings.Contains(refusal.Text, "protocol version 1") {
		t.Errorf("an unknown form of a request: got %v, want a refusal with agent and version", err)
	}
}

// TestMessagesOfAnUnknownFormCostNothing sends more than twice as many as would get a peer graylisted if they were rejected.
func TestMessagesOfAnUnknownFormCostNothing(t *testing.T) {
	ctx := testContext(t)
	a, b := newHost(t, "a", nil), newHost(t, "b", func(c *Config) { c.Versions = Versions{1, 2} })
	connect(t, ctx, a, b)
	const messages = 50
	seen := make(chan struct{}, messages)
	ta := join(t, a, TopicConfig{Inline: true, Validate: func(_ context.Context, m *Message) ValidationResult {
		if string(m.Data) == "known" {
			return Accept
		}
		seen <- struct{}{}
		return Unknown
	}})
	tb := join(t, b, TopicConfig{})
	check(t, tb.WaitPeers(ctx, 1))

	for i := range messages {
		check(t, tb.Publish(ctx, []byte{'u', byte(i)}))
	}
	for range messages {
		select {
		case <-seen:
		case <-ctx.Done():
			t.Fatal("a message has not arrived, want all")
		}
	}

	check(t, tb.Publish(ctx, []byte("known")))
	m, err := ta.Next(ctx)
	if err != nil || string(m.Data) != "known" {
		t.Errorf("got %q, %v, want the message of a known form and none before it", m.Data, err)
	}
	if a.peers.noteUnknown(b.ID()) {
		t.Error("the peer was not noted, want it noted once")
	}
}
