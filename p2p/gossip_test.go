package p2p

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"net/netip"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	pubsub "github.com/libp2p/go-libp2p-pubsub"
	pb "github.com/libp2p/go-libp2p-pubsub/pb"
	"github.com/libp2p/go-libp2p/core/peer"
)

// verdicts reads the first byte: 'r' is rejected, 'i' ignored.
func verdicts(_ context.Context, m *Message) ValidationResult {
	m.Value = string(m.Data)
	switch m.Data[0] {
	case 'r':
		return Reject
	case 'i':
		return Ignore
	}
	return Accept
}

func join(t *testing.T, h *Host, c TopicConfig) *Topic {
	t.Helper()
	topic, err := h.Join("intents/1", c)
	check(t, err)
	return topic
}

// until publishes numbered messages until one arrives: a mesh needs a heartbeat to form.
func until(t *testing.T, ctx context.Context, from, to *Topic, prefix string) Message {
	t.Helper()
	ctx, cancel := context.WithCancel(ctx)
	var all sync.WaitGroup
	all.Go(func() {
		tick := time.NewTicker(50 * time.Millisecond)
		defer tick.Stop()
		for i := 0; ; i++ {
			if err := from.Publish(ctx, fmt.Append(nil, prefix, i)); err != nil && ctx.Err() == nil {
				t.Errorf("publishing: got %v, want no error", err)
			}

			select {
			case <-tick.C:
			case <-ctx.Done():
				return
			}
		}
	})

	defer all.Wait()
	defer cancel()
	for {
		m, err := to.Next(ctx)
		if err != nil {
			t.Fatal(err)
		}
		if bytes.HasPrefix(m.Data, []byte(prefix)) {
			return m
		}
	}
}

// chain keeps hosts that are no neighbours apart; the DHT would introduce them to each other.
func chain(hosts []*Host) {
	for i, a := range hosts {
		for j, b := range hosts {
			if i-j > 1 || j-i > 1 {
				a.gater.ban(b.ID(), testTime, "not a neighbour")
			}
		}
	}
}

func TestGossipReachesThoseBehindAnother(t *testing.T) {
	ctx := testContext(t)
	var hosts []*Host
	var topics []*Topic
	for i := range 5 {
		h := newHost(t, fmt.Sprint("n", i), nil)
		hosts, topics = append(hosts, h), append(topics, join(t, h, TopicConfig{Validate: verdicts}))
	}
	chain(hosts)
	for i := range 4 {
		connect(t, ctx, hosts[i], hosts[i+1])
	}

	for i := range 4 {
		check(t, topics[i].WaitPeers(ctx, 1))
	}
	m := until(t, ctx, topics[0], topics[4], "hello")
	if m.From != hosts[3].ID() || m.Value != string(m.Data) {
		t.Errorf("got message %+v, want it from %s, with the value that its check gave, %q", m, hosts[3].ID(), m.Data)
	}
	own, err := topics[0].Next(ctx)
	if err != nil || own.From != hosts[0].ID() {
		t.Errorf("the own message: got it from %s, %v, want %s", own.From, err, hosts[0].ID())
	}
}

func TestADeliveredValueIsNotCached(t *testing.T) {
	ctx := testContext(t)
	topic := join(t, newHost(t, "a", nil), TopicConfig{Validate: verdicts})
	library, err := topic.topic.Subscribe() // gets the message that the library caches
	check(t, err)
	defer library.Cancel()
	check(t, topic.topic.Publish(ctx, []byte("x"), pubsub.WithValidatorData("hello")))

	delivered, err := topic.Next(ctx)
	check(t, err)
	cached, err := library.Next(ctx)
	check(t, err)
	if delivered.Value != "hello" || cached.ValidatorData != nil {
		t.Errorf("got %v delivered and %v cached, want hello and nothing", delivered.Value, cached.ValidatorData)
	}
}

func TestBadMessagesAreNotDeliveredAndCostTheirSender(t *testing.T) {
	t.Parallel()

	ctx := testContext(t)
	a, b, c := newHost(t, "a", nil), newHost(t, "b", nil), newHost(t, "c", nil)
	connect(t, ctx, a, b)
	connect(t, ctx, b, c)
	ta, tb, tc := join(t, a, TopicConfig{}), join(t, b, TopicConfig{Validate: verdicts}), join(t, c, TopicConfig{})
	check(t, ta.WaitPeers(ctx, 1))
	check(t, tc.WaitPeers(ctx, 1))
	until(t, ctx, ta, tb, "a")
	for i := range 5 {
		check(t, ta.Publish(ctx, fmt.Append(nil, "r", i)))
		check(t, ta.Publish(ctx, fmt.Append(nil, "i", i)))
	}

	for {
		m := until(t, ctx, ta, tc, "good")
		if m.Data[0] != 'g' {
			t.Errorf("delivered %q, want good messages only", m.Data)
		}
		if p := peerOf(b, a.ID()); p.Score < -10 {
			break // five bad messages show, and do not graylist
		}
	}
	if p := peerOf(b, a.ID()); p.Score < scoreGossip {
		t.Errorf("five bad messages: got score %v, want %v or more", p.Score, scoreGossip)
	}
}

func peerOf(h *Host, id peer.ID) PeerInfo {
	for _, p := range h.Peers() {
		if p.ID == id {
			return p
		}
	}
	return PeerInfo{}
}

func TestOversizeIsRefusedOnBothSides(t *testing.T) {
	t.Parallel()

	ctx := testContext(t)
	a, b := newHost(t, "a", nil), newHost(t, "b", nil)
	connect(t, ctx, a, b)
	ta, tb := join(t, a, TopicConfig{MaxBytes: 400 << 10}), join(t, b, TopicConfig{MaxBytes: 100})
	check(t, ta.WaitPeers(ctx, 1))
	until(t, ctx, ta, tb, "small")
	check(t, ta.Publish(ctx, bytes.Repeat([]byte("x"), 101)))
	check(t, ta.Publish(ctx, bytes.Repeat([]byte("x"), 300<<10)))
	if err := ta.Publish(ctx, make([]byte, 400<<10+1)); !errors.Is(err, ErrTooLarge) {
		t.Errorf("publishing too much: got %v, want %v", err, ErrTooLarge)
	}

	for {
		if m := until(t, ctx, ta, tb, "after"); len(m.Data) > 100 {
			t.Fatalf("delivered %d bytes, want at most 100", len(m.Data))
		}
		if peerOf(b, a.ID()).Score < 0 {
			return
		}
	}
}

func TestDuplicatesAreDeliveredOnce(t *testing.T) {
	ctx := testContext(t)
	a, b := newHost(t, "a", nil), newHost(t, "b", nil)
	connect(t, ctx, a, b)
	var looked atomic.Int32
	ta := join(t, a, TopicConfig{})
	tb := join(t, b, TopicConfig{Validate: func(_ context.Context, m *Message) ValidationResult {
		if string(m.Data) == "same" {
			looked.Add(1)
		}
		return Accept
	}})

	check(t, ta.WaitPeers(ctx, 1))
	for range 3 {
		check(t, ta.Publish(ctx, []byte("same")))
	}
	check(t, ta.Publish(ctx, []byte("end")))
	var got []string
	for len(got) == 0 || got[len(got)-1] != "end" {
		m, err := tb.Next(ctx)
		check(t, err)
		got = append(got, string(m.Data))
	}
	if len(got) > 2 || looked.Load() > 1 {
		t.Errorf("delivered %q, checked it %d times, want each once", got, looked.Load())
	}
}

func TestAFloodIsBoundedAndOthersAreHeard(t *testing.T) {
	ctx := testContext(t)
	victim := newHost(t, "victim", func(c *Config) { c.Limits = Limits{PeerMessages: 20, Burst: 1} })
	loud, quiet := newHost(t, "loud", nil), newHost(t, "quiet", nil)
	chain([]*Host{loud, victim, quiet}) // else the quiet one would pass the flood on
	connect(t, ctx, loud, victim)
	connect(t, ctx, quiet, victim)
	var looked atomic.Int32
	tv := join(t, victim, TopicConfig{Buffer: 4096, Validate: func(_ context.Context, m *Message) ValidationResult {
		if m.Data[0] == 'L' {
			looked.Add(1)
		}
		return Accept
	}})

	tl, tq := join(t, loud, TopicConfig{}), join(t, quiet, TopicConfig{})
	check(t, tl.WaitPeers(ctx, 1))
	check(t, tq.WaitPeers(ctx, 1))
	const sent = 1000
	for i := range sent {
		check(t, tl.Publish(ctx, fmt.Append(nil, "L", i)))
	}

	waitFor(t, "a dropped message", func() bool { return peerOf(victim, loud.ID()).Dropped > 0 })
	until(t, ctx, tq, tv, "quiet")
	if n, dropped := int(looked.Load()), int(peerOf(victim, loud.ID()).Dropped); n+dropped > sent {
		t.Errorf("looked at %d of %d, though %d were dropped", n, sent, dropped)
	}
	if p := peerOf(victim, quiet.ID()); p.Dropped > 0 || p.Score < 0 {
		t.Errorf("the quiet peer: got %d messages dropped, score %v, want none, and 0 or more", p.Dropped, p.Score)
	}
}

func TestValidationIsBounded(t *testing.T) {
	ctx := testContext(t)
	a, b := newHost(t, "a", nil), newHost(t, "b", nil)
	connect(t, ctx, a, b)
	var now, most atomic.Int32
	gate := make(chan struct{})
	ta := join(t, a, TopicConfig{})
	tb := join(t, b, TopicConfig{Workers: 2, Timeout: testTime, Validate: func(context.Context, *Message) ValidationResult {
		if n := now.Add(1); n > most.Load() {
			most.Store(n)
		}
		<-gate
		now.Add(-1)
		return Accept
	}})

	check(t, ta.WaitPeers(ctx, 1))
	for i := range 50 {
		check(t, ta.Publish(ctx, fmt.Append(nil, i)))
	}
	waitFor(t, "two validations at once", func() bool { return now.Load() >= 2 })
	close(gate)
	for range 10 {
		_, err := tb.Next(ctx)
		check(t, err)
	}
	if got := most.Load(); got > 2 {
		t.Errorf("%d messages were checked at once, want at most 2", got)
	}
}

// A network that falls apart and comes together again goes on gossiping.
func TestPartitionAndHeal(t *testing.T) {
	t.Parallel()

	ctx := testContext(t)
	var hosts []*Host
	var topics []*Topic
	for i := range 4 {
		h := newHost(t, fmt.Sprint("n", i), nil)
		hosts, topics = append(hosts, h), append(topics, join(t, h, TopicConfig{}))
	}
	chain(hosts)
	link := func(i, j int) { connect(t, ctx, hosts[i], hosts[j]) }
	link(0, 1)
	link(2, 3)
	link(1, 2)
	until(t, ctx, topics[0], topics[3], "whole")

	events, stop := hosts[1].Events(64)
	hosts[1].Ban(hosts[2].ID(), testTime, "the line is cut")
	await(t, ctx, events, PeerDisconnected, hosts[2].ID())
	stop()
	until(t, ctx, topics[0], topics[1], "left")
	until(t, ctx, topics[3], topics[2], "right")

	hosts[1].gater.ban(hosts[2].ID(), 0, "")
	link(1, 2)
	until(t, ctx, topics[0], topics[3], "healed")
	for _, h := range hosts {
		for _, p := range h.Peers() {
			if p.Score < 0 {
				t.Errorf("an honest peer has score %v, want 0 or more", p.Score)
			}
		}
	}
}

func TestATopicOfAnotherNetworkIsNotFollowed(t *testing.T) {
	ctx := testContext(t)
	a := newHost(t, "a", nil)
	if _, err := a.pubsub.Join("/elsewhere/1"); err == nil {
		t.Error("joining a topic of another network: got no error, want one")
	}
	topic := join(t, a, TopicConfig{})
	if _, err := a.Join("intents/1", TopicConfig{}); err == nil {
		t.Error("joining a topic twice: got no error, want one")
	}

	if _, err := a.Join("large/1", TopicConfig{MaxBytes: maxGossip}); err == nil {
		t.Error("joined with messages that do not fit")
	}
	check(t, topic.Close())
	if _, err := topic.Next(ctx); !errors.Is(err, ErrClosed) {
		t.Errorf("reading a closed topic: got %v, want %v", err, ErrClosed)
	}
	check(t, join(t, a, TopicConfig{}).Close())
}

// Parameters that the library refuses would show only when a topic is joined.
func TestScoresGraylistAfterTwentyBadMessages(t *testing.T) {
	if v := 20.0 * 20 * scoreInvalid; v > scoreGraylist {
		t.Errorf("20 bad messages score %v, want %v or less, which graylists", v, scoreGraylist)
	}
	if v := 9.0 * 9 * scoreInvalid; v < scoreGossip {
		t.Errorf("9 bad messages score %v, want %v or more, which lets gossip through", v, scoreGossip)
	}
	if d := pubsub.ScoreParameterDecay(scoreInvalidDecay); d <= 0 || d >= 1 {
		t.Errorf("got decay %v, want it between 0 and 1", d)
	}
}

func TestBucketsRefillAndAreForgotten(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f := newRateLimits(Limits{PeerMessages: 10, PeerBytes: 1 << 20, Burst: 1, IPFactor: 2}.withDefaults(), noMember)
		addr, loop := netip.MustParseAddr("203.0.113.7"), netip.MustParseAddr("127.0.0.1")
		take := func(p string, a netip.Addr, n int) (ok int) {
			for range n {
				if f.allow(peer.ID(p), a, 10, 1) {
					ok++
				}
			}
			return ok
		}

		if n := take("a", addr, 50); n != 10 {
			t.Errorf("a peer sent %d at once, want 10", n)
		}
		if n := take("b", addr, 50) + take("c", addr, 50); n != 10 {
			t.Errorf("an address sent %d after 10, want 10", n)
		}
		if n := take("d", loop, 50) + take("e", loop, 50) + take("f", loop, 50); n != 30 {
			t.Errorf("loopback sent %d, want 30", n)
		}

		if got := f.dropped("a"); got != 40 {
			t.Errorf("dropped %d messages of a peer that sent 50, want 40", got)
		}
		f.dropIdle(func(peer.ID) bool { return false })
		if len(f.shared.peers) != 6 {
			t.Errorf("%d buckets after one was emptied, want 6", len(f.shared.peers))
		}
		time.Sleep(time.Second)
		if n := take("a", loop, 50); n != 10 {
			t.Errorf("after a second %d, want 10", n)
		}

		time.Sleep(time.Minute)
		f.dropIdle(func(p peer.ID) bool { return p == "b" })
		if len(f.shared.peers) != 1 || len(f.shared.ips) != 0 {
			t.Errorf("got buckets of %d peers and %d addresses, want 1 and none", len(f.shared.peers), len(f.shared.ips))
		}
		for i := range maxTokenBuckets + 10 {
			f.allow(peer.ID(fmt.Sprint(i)), loop, 1, 1)
		}
		if len(f.shared.peers) > maxTokenBuckets {
			t.Errorf("got %d buckets, want at most %d", len(f.shared.peers), maxTokenBuckets)
		}
	})
}

// A peer that has spent what it may send on one topic is heard on a topic with a rate of its own, and the other way round; what it
// delivers is charged to no other peer.
func TestATopicsOwnRateIsSpentByThatTopicAlone(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f := newRateLimits(Limits{PeerMessages: 10, PeerBytes: 1 << 20, Burst: 1, IPFactor: 4}.withDefaults(), noMember)
		f.setTopicRate("round", Rate{Messages: 5, Bytes: 1 << 20, Burst: 1, IPFactor: 2})
		addr := netip.MustParseAddr("192.0.2.7")
		deliver := func(p peer.ID, topic string, n int) int {
			var list []*pb.Message
			for range n {
				list = append(list, &pb.Message{Topic: &topic, Data: []byte{1}})
			}
			return len(f.filter(p, addr, list))
		}

		if n := deliver("a", "intents", 50); n != 10 {
			t.Errorf("of intents a peer delivers %d at once, want 10", n)
		}
		if n := deliver("a", "round", 50); n != 5 {
			t.Errorf("of votes a peer that has relayed too many intents delivers %d, want 5", n)
		}

		if n := deliver("b", "intents", 50); n != 10 {
			t.Errorf("of intents the next peer delivers %d, want 10", n)
		}
		if n := deliver("b", "round", 3) + deliver("c", "round", 50); n != 5 {
			t.Errorf("of votes an address that has delivered 5 delivers %d more, want 5", n)
		}
		if n := f.dropped("a"); n != 85 {
			t.Errorf("%d messages of a peer are counted as dropped, want 85", n)
		}

		time.Sleep(time.Minute)
		f.dropIdle(func(peer.ID) bool { return false })
		for _, b := range f.tables() {
			if len(b.peers) != 0 || len(b.ips) != 0 {
				t.Errorf("%d and %d full buckets of peers that are gone are kept, want none", len(b.peers), len(b.ips))
			}
		}
	})
}

// TestNoPeerSendsAHostToOthers: peers that a peer suggests in gossip's control messages are not dialled.
func TestNoPeerSendsAHostToOthers(t *testing.T) {
	h := newHost(t, "a", nil)
	rpc := &pubsub.RPC{RPC: pb.RPC{Control: &pb.ControlMessage{Prune: []*pb.ControlPrune{{Peers: []*pb.PeerInfo{{PeerID: []byte("x")}}}}}}}
	check(t, h.inspect("stranger", rpc))
	if got := rpc.GetControl().GetPrune()[0].GetPeers(); len(got) > 0 {
		t.Errorf("got suggested peers %v, want none", got)
	}
}

func TestAMemberScoresAboveAStranger(t *testing.T) {
	t.Parallel()

	ctx := testContext(t)
	h, member, stranger := newHost(t, "a", nil), newHost(t, "member", nil), newHost(t, "stranger", nil)
	connect(t, ctx, h, stranger)
	connect(t, ctx, h, member)
	h.StayConnected(member.ID())
	waitFor(t, "the member's score", func() bool { return peerOf(h, member.ID()).Score > 0 })

	p := topicScore()
	best := maxTopics * p.TopicWeight *
		(p.TimeInMeshWeight*p.TimeInMeshCap + p.FirstMessageDeliveriesWeight*p.FirstMessageDeliveriesCap)
	if limit := h.scoreParams().TopicScoreCap; limit > 0 {
		best = min(best, limit)
	}

	best += peerOf(h, stranger.ID()).Score
	if got := peerOf(h, member.ID()).Score; got <= best {
		t.Errorf("got score %v, want more than the %v that a stranger can earn in all topics", got, best)
	}
}

func TestStrangersBehindALoadBalancerDoNotSilenceAMember(t *testing.T) {
	ctx := testContext(t)
	h := newHost(t, "a", func(c *Config) { c.Limits = Limits{PeerMessages: 0.001, Burst: 10_000, IPFactor: 1} })
	member, first, second := newHost(t, "member", nil), newHost(t, "first", nil), newHost(t, "second", nil)
	h.StayConnected(member.ID())
	deliver := func(from *Host) int {
		connect(t, ctx, h, from)
		waitFor(t, "the peer's address", func() bool { return h.peers.ip(from.ID()).IsValid() })
		h.peers.mu.Lock()
		h.peers.byID[from.ID()].ip = netip.MustParseAddr("192.0.2.7")
		h.peers.mu.Unlock()

		rpc := new(pubsub.RPC)
		for range 50 {
			rpc.Publish = append(rpc.Publish, &pb.Message{Data: []byte{1}})
		}
		check(t, h.inspect(from.ID(), rpc))

		return len(rpc.Publish)
	}

	got := [3]int{deliver(first), deliver(second), deliver(member)}
	if want := [3]int{10, 0, 10}; got != want {
		t.Errorf("two strangers and a member at one address delivered %v messages, want %v", got, want)
	}
}
