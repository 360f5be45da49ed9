package p2p

import (
	"net/netip"
	"slices"
	"sync"

	pb "github.com/libp2p/go-libp2p-pubsub/pb"
	"github.com/libp2p/go-libp2p/core/peer"
	"github.com/multiformats/go-multiaddr"
	manet "github.com/multiformats/go-multiaddr/net"
	"golang.org/x/time/rate"
)

// maxTokenBuckets bounds the token buckets in memory. It is far above the connections that a host accepts;
// further peers share one, except members.
const maxTokenBuckets = 4096

// Rate limits the traffic of one peer.
type Rate struct {
	Bytes    float64 // per second
	Messages float64 // per second
	Burst    float64 // seconds' worth of both that may arrive at once
	IPFactor float64 // an address may send this many times what a peer may; loopback is not limited
}

// rateLimits limits what each peer and each address sends, separately for topics with a rate of their own. It charges the peer that
// delivers a message, not the message's author.
type rateLimits struct {
	member func(peer.ID) bool

	mu      sync.Mutex
	shared  *rateTable
	byTopic map[string]*rateTable
}

// rateTable holds the token buckets of one rate.
type rateTable struct {
	rate     Rate
	peers    map[peer.ID]*tokenBuckets
	ips      map[netip.Addr]*tokenBuckets
	overflow *tokenBuckets
}

type tokenBuckets struct {
	bytes, messages *rate.Limiter
	dropped         uint64
}

func newRateLimits(l Limits, member func(peer.ID) bool) *rateLimits {
	return &rateLimits{
		member:  member,
		shared:  newRateTable(Rate{Bytes: l.PeerBytes, Messages: l.PeerMessages, Burst: l.Burst, IPFactor: l.IPFactor}),
		byTopic: map[string]*rateTable{},
	}
}

func newRateTable(r Rate) *rateTable {
	b := &rateTable{rate: r, peers: map[peer.ID]*tokenBuckets{}, ips: map[netip.Addr]*tokenBuckets{}}
	b.overflow = b.newBuckets(1)
	return b
}

func (b *rateTable) newBuckets(factor float64) *tokenBuckets {
	bytes, messages := b.rate.Bytes*factor, b.rate.Messages*factor
	return &tokenBuckets{
		bytes:    rate.NewLimiter(rate.Limit(bytes), max(int(bytes*b.rate.Burst), maxGossip)),
		messages: rate.NewLimiter(rate.Limit(messages), max(int(messages*b.rate.Burst), 1)),
	}
}

// chargedAddress returns the address whose rate a peer's traffic counts against: none for a member. Behind
// a load balancer all inbound peers have one address, and strangers could use up the members' share.
func (h *Host) chargedAddress(p peer.ID, addr netip.Addr) netip.Addr {
	if h.reconnect.contains(p) {
		return netip.Addr{}
	}

	return addr
}

// setTopicRate gives a topic a rate of its own.
func (f *rateLimits) setTopicRate(name string, r Rate) {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.byTopic[name] = newRateTable(r)
}

// filter removes from an RPC's messages those that exceed the peer's rate.
func (f *rateLimits) filter(p peer.ID, addr netip.Addr, messages []*pb.Message) []*pb.Message {
	member := f.member(p)

	f.mu.Lock()
	defer f.mu.Unlock()
	return slices.DeleteFunc(messages, func(m *pb.Message) bool {
		b, ok := f.byTopic[m.GetTopic()]
		if !ok {
			b = f.shared
		}
		return !b.allow(p, member, addr, len(m.GetData()), 1)
	})
}

// allow charges bytes and messages that do not belong to a topic with a rate of its own to a peer and its address, and reports whether
// they are within the rate.
func (f *rateLimits) allow(p peer.ID, addr netip.Addr, bytes, messages int) bool {
	member := f.member(p)

	f.mu.Lock()
	defer f.mu.Unlock()
	return f.shared.allow(p, member, addr, bytes, messages)
}

func (b *rateTable) allow(p peer.ID, member bool, addr netip.Addr, bytes, messages int) bool {
	if member && b.peers[p] == nil {
		b.peers[p] = b.newBuckets(1)
	}

	own := bucketsFor(b, b.peers, p, 1)
	ok := own.allow(bytes, messages)
	if ok && addr.IsValid() && !addr.IsLoopback() {
		ok = bucketsFor(b, b.ips, addr, b.rate.IPFactor).allow(bytes, messages)
	}
	if !ok {
		own.dropped += uint64(messages)
	}
	return ok
}

func (q *tokenBuckets) allow(bytes, messages int) bool {
	return q.messages.AllowN(now(), messages) && q.bytes.AllowN(now(), bytes)
}

func bucketsFor[K comparable](b *rateTable, m map[K]*tokenBuckets, key K, factor float64) *tokenBuckets {
	if q, ok := m[key]; ok {
		return q
	}
	if len(m) >= maxTokenBuckets {
		return b.overflow
	}
	q := b.newBuckets(factor)
	m[key] = q
	return q
}

// tables returns the tables of all rates.
func (f *rateLimits) tables() []*rateTable {
	out := []*rateTable{f.shared}
	for _, b := range f.byTopic {
		out = append(out, b)
	}
	return out
}

// dropped returns the number of a peer's messages that were dropped.
func (f *rateLimits) dropped(p peer.ID) (n uint64) {
	f.mu.Lock()
	defer f.mu.Unlock()
	for _, b := range f.tables() {
		if q, ok := b.peers[p]; ok {
			n += q.dropped
		}
	}
	return n
}

// dropIdle deletes the buckets of disconnected peers once they are full again, so that reconnecting does not reset a rate.
func (f *rateLimits) dropIdle(connected func(peer.ID) bool) {
	f.mu.Lock()
	defer f.mu.Unlock()
	for _, b := range f.tables() {
		for p, q := range b.peers {
			if q.full() && !connected(p) {
				delete(b.peers, p)
			}
		}
		for a, q := range b.ips {
			if q.full() {
				delete(b.ips, a)
			}
		}
	}
}

func (q *tokenBuckets) full() bool {
	return q.bytes.TokensAt(now()) >= float64(q.bytes.Burst()) && q.messages.TokensAt(now()) >= float64(q.messages.Burst())
}

// ipOf returns a multiaddr's IP, or the zero Addr if it has none (a relay, a DNS name).
func ipOf(a multiaddr.Multiaddr) netip.Addr {
	if a == nil {
		return netip.Addr{}
	}
	ip, err := manet.ToIP(a)
	if err != nil {
		return netip.Addr{}
	}
	out, ok := netip.AddrFromSlice(ip)
	if !ok {
		return netip.Addr{}
	}
	return out.Unmap()
}
