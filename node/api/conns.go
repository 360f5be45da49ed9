package api

import (
	"log/slog"
	"net"
	"net/netip"
	"sync"

	"github.com/phantom-paradox/paradox/internal/descriptors"
	"github.com/phantom-paradox/paradox/internal/overload"
)

const (
	// maxConns bounds the API's connections and streams where the process may open many descriptors: more clients than
	// one node serves well.
	maxConns = 2048
	// maxHeldBytes bounds the headers, bodies and answers that those hold. With the values behind an answer and the
	// collector's garbage, they take several times as much memory.
	maxHeldBytes = 32 << 20
	// connShare is the part of the process's descriptors that the connections of the HTTP API may take: one in connShare. Peers, the
	// files of the store and the RPC endpoints need the rest, and the store cannot go on without.
	connShare = 4
	// minConns is the number of connections that remain under a very low limit: a browser, a probe and a few wallets.
	minConns = 16
	// maxClientConns bounds those of one address: a browser opens six, a busy client some dozens.
	maxClientConns = 128
	// maxAdminConns bounds those of the operator's listener: profiles, a scraper and a snapshot at once.
	maxAdminConns = 32
)

// connsWithin returns how many connections the HTTP API may hold where the process may open limit descriptors.
func connsWithin(limit uint64) int {
	return int(min(max(limit/connShare, minConns), maxConns))
}

// apiConns returns how many connections the HTTP API may hold in this process.
func apiConns() int {
	limit, ok := descriptors.Limit()
	if !ok {
		return maxConns
	}
	return connsWithin(limit)
}

// limitOfAddress returns a bound on the connections of one public address. A proxy holds those of all its clients.
func (s *Server) limitOfAddress(conns int) overload.AddressLimit {
	return overload.AddressLimit{Conns: conns, Of: func(remote net.Addr) netip.Prefix {
		if from := peerAt(remote.String(), s.limits.proxies); from.alone() {
			return from.who
		}

		return netip.Prefix{}
	}}
}

// A reportingListener logs when the process has no descriptor left for a connection.
type reportingListener struct {
	net.Listener

	log       *slog.Logger
	exhausted bool // the last Accept found no descriptor left; Accept alone uses it
}

// counter counts what clients hold: all together, and each single client.
type counter struct {
	most, mostEach int

	mu   sync.Mutex
	all  int
	each map[netip.Prefix]int
}

func newCounter(most, mostEach int) counter {
	return counter{most: most, mostEach: mostEach, each: map[netip.Prefix]int{}}
}

// enterAs takes a slot for a client, which leave frees. ok is false if there is none.
func (c *counter) enterAs(from client) (leave func(), ok bool) {
	who, known := from.who, from.alone() // a proxy holds the connections of all its clients

	c.mu.Lock()
	defer c.mu.Unlock()
	if c.all >= c.most || known && c.each[who] >= c.mostEach {
		return nil, false
	}
	c.all++
	if known {
		c.each[who]++
	}

	var once sync.Once
	return func() { once.Do(func() { c.leave(who, known) }) }, true
}

func (c *counter) leave(who netip.Prefix, known bool) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.all--
	if !known {
		return
	}
	if c.each[who]--; c.each[who] <= 0 {
		delete(c.each, who)
	}
}

// Accept implements net.Listener. It returns errors as they are: net/http waits and tries again where one is temporary, which it
// sees on the error itself and not on what it wraps.
func (b *reportingListener) Accept() (net.Conn, error) {
	c, err := b.Listener.Accept()
	b.noticeExhaustion(err)

	return c, err
}

// noticeExhaustion logs when the process runs out of descriptors, and when connections are accepted again: two lines, however many
// attempts fail between.
func (b *reportingListener) noticeExhaustion(err error) {
	now := descriptors.Exhausted(err)
	switch {
	case now && !b.exhausted:
		b.log.Warn("no file descriptor is left to accept a connection; it is tried again. Raise the limit of open files (ulimit -n, LimitNOFILE)",
			"address", b.Addr().String(), "err", err)
	case err == nil && b.exhausted:
		b.log.Info("connections are accepted again", "address", b.Addr().String())
	default:
		return
	}
	b.exhausted = now
}
