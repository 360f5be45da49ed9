package overload

import (
	"bytes"
	"errors"
	"net"
	"net/netip"
	"sync/atomic"
	"time"
)

const (
	// lineBytes is what a parsed line of a header takes beside its text.
	lineBytes = 128
	// maxHeadLines bounds the lines of a header, as Apache does. 16 KiB of short lines would become 500 KiB of maps.
	maxHeadLines = 100
	// maxHeadBytes bounds the charge for what arrives before a handler runs. It exceeds the cost of any header.
	maxHeadBytes = 1 << 20
	// StreamWindow is how many bytes libp2p accepts for a stream that nobody reads.
	StreamWindow = 256 << 10
)

var errHeadLines = errors.New("the header has too many lines")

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

	head  lineCounter
	ahead int // ahead is the cost of the last read's lines, which can belong to the next request.
}

// A lineCounter counts the lines of a header that arrives in pieces.
type lineCounter struct {
	lines    int
	isInLine bool // isInLine reports whether the unfinished line has any text.
}

// add counts the lines of a piece up to an empty one, which a body can follow.
func (l *lineCounter) add(piece []byte) {
	for _, b := range piece {
		switch {
		case b == '\r':
		case b != '\n':
			l.isInLine = true
		case l.isInLine:
			l.lines++
			l.isInLine = false
		default:
			return
		}
	}
}

func (s state) isWaiting() bool { return s.phase != handling || s.blocked > 0 }

// A conn is a connection within a budget, whose lock guards state, since and waited.
type conn struct {
	net.Conn
	state

	budget    *Budget
	from      address
	writing   atomic.Int64 // writing is the bytes that the handler's current write keeps.
	isEvicted atomic.Bool
	hasLeft   atomic.Bool // hasLeft is set once the connection is closed or hijacked.

	since  time.Time     // since is valid while the server waits, and lies back by all that it has waited in this phase.
	waited time.Duration // waited is the same sum while the server does not wait.
}

// isIdle reports whether no request has begun for idleGrace, so that closing the connection costs its client nothing.
func (c *conn) isIdle(now time.Time) bool {
	return c.phase == arriving && c.head == (lineCounter{}) && now.Sub(c.since) >= idleGrace
}

// goesBefore reports whether a waiting connection is closed before another one.
func (c *conn) goesBefore(other *conn, now time.Time) bool {
	if isIdle := c.isIdle(now); isIdle != other.isIdle(now) {
		return isIdle
	}

	return c.since.Before(other.since)
}

// A stream is a connection that libp2p carries on a link.
type stream interface{ Reset() error }

// Read implements net.Conn. It bounds headers and charges for them, because the server parses them before any handler.
func (c *conn) Read(p []byte) (int, error) {
	if c.isEvicted.Load() { // Its bytes do not count any more, and the reset of a stream may be still to come.
		return 0, net.ErrClosed
	}

	isForBuffer := len(p) > 1 // net/http also reads single bytes, to notice a client that leaves.

	if answer := int(c.writing.Load()); answer > 0 && isForBuffer { // It discards the body before it answers.
		defer c.await(answer)()
	}

	n, err := c.Conn.Read(p)
	if c.hasLeft.Load() {
		return n, err
	}

	cost := min(lineBytes*bytes.Count(p[:n], []byte("\n")), maxHeadBytes)

	c.budget.update(c, func(s *state) {
		if isForBuffer {
			s.ahead = cost
		}

		if s.phase != arriving {
			return
		}

		s.head.add(p[:n])

		if s.head.lines > maxHeadLines {
			n = 0
			err = errHeadLines
		} else {
			s.held = min(s.held+n+cost, maxHeadBytes)
		}
	})

	return n, err
}

// Write implements net.Conn. An answer counts only here, so that a short one in the server's buffer is never evicted.
func (c *conn) Write(p []byte) (int, error) {
	defer c.await(int(c.writing.Load()) + c.unread())()

	return c.Conn.Write(p)
}

// unread returns how many bytes a client can put into the process while the server does not read.
func (c *conn) unread() int {
	if _, ok := c.Conn.(stream); ok {
		return StreamWindow
	}

	return 0
}

// Close implements net.Conn.
func (c *conn) Close() error {
	c.budget.release(c)

	return c.Conn.Close()
}

// CloseWrite is called by net/http before it pauses, so that a reset of TCP cannot overtake its answer to an unread
// request. A stream has no such reset, and would fill its window meanwhile, so it is closed at once.
func (c *conn) CloseWrite() error {
	switch raw := c.Conn.(type) {
	case stream:
		return c.Close()
	case *net.TCPConn:
		return raw.CloseWrite()
	}

	return nil
}

// abort ends an evicted connection, and so the calls that are blocked on it.
func (c *conn) abort() {
	if s, ok := c.Conn.(stream); ok {
		// A stream of libp2p ends at once, but telling its peer can block until the link's own timeout.
		go s.Reset() //nolint:errcheck // The stream has ended in any case.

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
