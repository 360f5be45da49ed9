package api

import (
	"log/slog"
	"net"
	"net/netip"
	"sync"

	"github.com/phantom-paradox/paradox/internal/descriptors"
	"github.com/phantom-paradox/paradox/internal/forwarded"
	"github.com/phantom-paradox/paradox/internal/overload"
)

const (
	// maxConns bounds the open connections of a listener where the process may open many descriptors: more clients than one node
	// serves well.
	maxConns = 2048
	// connShare is the part of the process's descriptors that the connections of the HTTP API may take: one in connShare. Peers, the
	// files of the store and the RPC endpoints need the rest, and the store cannot go on without.
	connShare = 4
	// minConns is the number of connections that remain under a very low limit: a browser, a probe and a few wallets.
	minConns = 16
	// maxClientConns bounds those of one address: a browser opens six, a busy client some dozens.
	maxClientConns = 128
	// maxAdminConns bounds those of the operator's listener: profiles, a scraper and a snapshot at once.
	maxAdminConns = 32
	// refusalShare bounds the connections that are being answered 429: one for every so many that are served.
	refusalShare = 8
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

// A boundedListener refuses connections beyond its bounds. If they waited, honest clients would wait with them.
type boundedListener struct {
	net.Listener
	count counter
	log   *slog.Logger

	refuser *overload.Refuser

	exhausted bool // the last Accept found no descriptor left; Accept alone uses it
}

// counter counts what clients hold: all together, and each single client.
type counter struct {
	most, mostEach int
	proxies        forwarded.Proxies

	mu   sync.Mutex
	all  int
	each map[netip.Prefix]int
}

func newCounter(most, mostEach int) counter {
	return counter{most: most, mostEach: mostEach, each: map[netip.Prefix]int{}}
}

// enter takes a place for an address; leave gives it back. ok is false where there is none.
func (c *counter) enter(addr string) (leave func(), ok bool) {
	return c.enterAs(peerAt(addr, c.proxies))
}

// enterAs is enter for a client.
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

func bounded(l net.Listener, most, mostEach int, log *slog.Logger) *boundedListener {
	refuser := overload.NewRefuser(most / refusalShare)

	return &boundedListener{Listener: l, count: newCounter(most, mostEach), log: log, refuser: refuser}
}

// Accept implements net.Listener. It returns errors as they are: net/http waits and tries again where one is temporary, which it
// sees on the error itself and not on what it wraps.
func (b *boundedListener) Accept() (net.Conn, error) {
	for {
		c, err := b.Listener.Accept()
		b.noticeExhaustion(err)
		if err != nil {
			return nil, err
		}

		leave, ok := b.count.enter(c.RemoteAddr().String())
		if !ok {
			b.refuser.Refuse(c)
			continue
		}
		return &countedConn{c, leave}, nil
	}
}

// noticeExhaustion logs when the process runs out of descriptors, and when connections are accepted again: two lines, however many
// attempts fail between.
func (b *boundedListener) noticeExhaustion(err error) {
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

// countedConn gives its place back when it closes.
type countedConn struct {
	net.Conn
	leave func()
}

// Close implements net.Conn.
func (c *countedConn) Close() error {
	c.leave()
	return c.Conn.Close()
}
