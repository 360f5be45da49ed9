package overload

import (
	"fmt"
	"io"
	"net"
	"time"
)

const (
	// refusalTime and refusalBytes bound what a refused connection costs.
	refusalTime  = time.Second
	refusalBytes = 1 << 20

	refusalHead = "HTTP/1.1 429 Too Many Requests\r\nConnection: close\r\nRetry-After: 1\r\n" +
		"Access-Control-Allow-Origin: *\r\nAccess-Control-Expose-Headers: Retry-After\r\n" +
		"Content-Type: application/problem+json\r\nContent-Length: %d\r\n\r\n"
	refusalBody = `{"title":"Too Many Requests","status":429,"code":"rate_limited",` +
		`"detail":"there are too many connections to this node",` +
		`"remedy":"Wait as long as Retry-After says, or ask another node."}`
)

// A Refuser answers HTTP connections for which a server has no capacity.
type Refuser struct{ busy chan struct{} }

// NewRefuser returns a Refuser that holds at most so many connections.
func NewRefuser(most int) *Refuser { return &Refuser{busy: make(chan struct{}, most)} }

// Refuse answers 429 in the background, and closes the connection within a second. In a flood, it closes it at once.
func (r *Refuser) Refuse(c net.Conn) {
	select {
	case r.busy <- struct{}{}:
		go func() {
			answer(c)
			<-r.busy
		}()
	default:
		_ = c.Close()
	}
}

func answer(c net.Conn) {
	defer c.Close()

	if c.SetDeadline(time.Now().Add(refusalTime)) != nil {
		return
	}

	// A client discards an answer that precedes its request.
	if _, err := c.Read(make([]byte, 1)); err != nil {
		return
	}

	fmt.Fprintf(c, refusalHead+refusalBody, len(refusalBody))

	// Closing with unread bytes would reset the connection, which can overtake the answer.
	_, _ = io.CopyN(io.Discard, c, refusalBytes)
}
