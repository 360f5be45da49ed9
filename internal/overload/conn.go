package overload

import (
	"bytes"
	"net"
	"net/netip"
	"sync/atomic"
	"time"
)

const (
	// lineBytes is what a parsed line of a header takes beside its text. 16 KiB of short lines become 500 KiB of maps.
	lineBytes = 256
	// maxHeadBytes bounds the charge for what arrives before a handler runs. It exceeds the cost of any header.
	maxHeadBytes = 1 << 20
)

// A phase is a part of a request. The time that the server has waited starts at zero in each.
type phase int

const (
	arriving  phase = iota // The connection is idle, or its header is incomplete.
	handling               // The handler runs.
	finishing              // The server sends the end of the answer, and discards the rest of the body.
)

// A state is what a connection does and holds.
type state struct {
	phase   phase
	blocked int // blocked counts the handler's calls that wait for the client.
	held    int // held is the bytes that the request keeps until it ends.
	answer  int // answer is the bytes of the write in progress.
}

func (s state) isWaiting() bool { return s.phase != handling || s.blocked > 0 }

// A conn is a connection within a budget, whose lock guards state, since and waited.
type conn struct {
	net.Conn
	state

	budget    *Budget
	from      address
	isEvicted atomic.Bool
	hasLeft   atomic.Bool // hasLeft is set once the connection is closed or hijacked.

	since  time.Time     // since is valid while the server waits, and lies back by all that it has waited in this phase.
	waited time.Duration // waited is the same sum while the server does not wait.
}

// Read implements net.Conn. It charges for headers, because the server parses them before any handler runs.
func (c *conn) Read(p []byte) (int, error) {
	if c.isEvicted.Load() { // Its bytes do not count any more, and the reset of a stream may be still to come.
		return 0, net.ErrClosed
	}

	n, err := c.Conn.Read(p)

	c.budget.update(c, func(s *state) {
		if s.phase == arriving {
			s.held = min(s.held+n+lineBytes*bytes.Count(p[:n], []byte("\n")), maxHeadBytes)
		}
	})

	return n, err
}

// Close implements net.Conn.
func (c *conn) Close() error {
	c.budget.release(c)

	return c.Conn.Close()
}

// abort ends an evicted connection, and so the calls that are blocked on it.
func (c *conn) abort() {
	if stream, ok := c.Conn.(interface{ Reset() error }); ok {
		// A stream of libp2p ends at once, but telling its peer can block until the link's own timeout.
		go stream.Reset() //nolint:errcheck // The stream has ended in any case.

		return
	}

	_ = c.Conn.Close() // Nothing can be done about a connection that does not close.
}

// await counts the time until done is called as a wait for the client, which holds so many bytes of an answer.
func (c *conn) await(answer int) (done func()) {
	c.budget.update(c, func(s *state) {
		s.blocked++
		s.answer += answer
	})

	return func() {
		c.budget.update(c, func(s *state) {
			s.blocked--
			s.answer -= answer
		})
	}
}

func (c *conn) hold(n int) { c.budget.update(c, func(s *state) { s.held += n }) }

// An AddressLimit bounds the connections of one client. The zero value bounds none.
type AddressLimit struct {
	Conns int
	// Of returns the client of a remote address, or the zero value for one without a limit, such as a proxy.
	Of func(remote net.Addr) netip.Prefix
}

// A listener admits its connections to a budget.
type listener struct {
	net.Listener

	budget *Budget
	limit  AddressLimit
}

// Accept implements net.Listener. It returns errors unwrapped, because net/http looks for a temporary one only there.
func (l *listener) Accept() (net.Conn, error) {
	for {
		raw, err := l.Listener.Accept()
		if err != nil {
			return nil, err
		}

		from := address{listener: l}
		if l.limit.Of != nil {
			from.prefix = l.limit.Of(raw.RemoteAddr())
		}

		if c := l.budget.admit(raw, from, l.limit.Conns); c != nil {
			limitUnsent(raw, maxUnsent)

			return c, nil
		}

		l.budget.refuser.Refuse(raw)
	}
}
