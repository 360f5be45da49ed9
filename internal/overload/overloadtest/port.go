// Package overloadtest connects slow clients to a server inside a bubble of testing/synctest. The connections have no
// buffers, so a server blocks on every byte that its client does not read.
package overloadtest

import (
	"bufio"
	"io"
	"net"
	"net/http"
	"net/netip"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"
)

// A Port is a listener in memory.
type Port struct {
	arrivals chan net.Conn
	closed   chan struct{}
	once     sync.Once
	clients  []*Client
}

// NewPort returns a port that ends with the test.
func NewPort(t *testing.T) *Port {
	t.Helper()

	p := &Port{arrivals: make(chan net.Conn), closed: make(chan struct{})}
	t.Cleanup(p.HangUp)

	return p
}

// Accept implements net.Listener.
func (p *Port) Accept() (net.Conn, error) {
	select {
	case c := <-p.arrivals:
		return c, nil
	case <-p.closed:
		return nil, net.ErrClosed
	}
}

// Close implements net.Listener.
func (p *Port) Close() error {
	p.once.Do(func() { close(p.closed) })

	return nil
}

// Addr implements net.Listener.
func (*Port) Addr() net.Addr { return new(net.TCPAddr) }

// HangUp closes all clients, and lets the server notice it. net/http can pause for half a second before it closes.
func (p *Port) HangUp() {
	for _, c := range p.clients {
		_ = c.conn.Close() // A pipe always closes.
	}

	<-time.After(time.Second)
}

// Dial connects a client from an IP address, and sends a text.
func (p *Port) Dial(ip, text string) *Client {
	near, far := net.Pipe()
	c := &Client{conn: near, far: &serverSide{Conn: far, remote: netip.AddrPortFrom(netip.MustParseAddr(ip), 1)}}
	p.clients = append(p.clients, c)
	p.arrivals <- c.far

	c.Send(text)

	return c
}

// A Client reads nothing unless it is asked to.
type Client struct {
	conn net.Conn
	far  *serverSide
}

// Send offers a text to the server, and returns when the server has done all that it can.
func (c *Client) Send(text string) {
	if text != "" {
		go io.WriteString(c.conn, text) //nolint:errcheck // The server may close the connection.
	}

	synctest.Wait()
}

// Status reads a whole answer and returns its status, or 0 if it breaks off.
func (c *Client) Status() int {
	defer synctest.Wait()

	answer, err := http.ReadResponse(bufio.NewReader(c.conn), nil)
	if err != nil {
		return 0
	}
	defer answer.Body.Close()

	if _, err := io.Copy(io.Discard, answer.Body); err != nil {
		return 0
	}

	return answer.StatusCode
}

// IsClosed reports whether the server has closed the connection.
func (c *Client) IsClosed() bool { return c.far.isClosed.Load() }

type serverSide struct {
	net.Conn

	remote   netip.AddrPort
	isClosed atomic.Bool
}

func (s *serverSide) RemoteAddr() net.Addr { return net.TCPAddrFromAddrPort(s.remote) }

func (s *serverSide) Close() error {
	s.isClosed.Store(true)

	return s.Conn.Close()
}
