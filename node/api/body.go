package api

import (
	"io"
	"net/http"
	"sync"
	"time"

	"github.com/phantom-paradox/paradox/internal/overload"
)

// chunkBytes is the unit in which bodies are kept. One chunk holds a single payment.
const chunkBytes = 8 << 10

type chunk [chunkBytes]byte

// bodyFirst receives the body of a POST before its handler runs. The framework reads bodies into pooled buffers of any
// size, so a stalled upload of one byte could otherwise hold a megabyte that the budget does not see. The chunks are
// reused, so that evicted uploads leave no garbage.
func bodyFirst(next http.Handler) http.Handler {
	chunks := &sync.Pool{New: func() any { return new(chunk) }}

	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if fromPeer(r.Context()) && (r.ContentLength < 0 || r.ContentLength > chunkBytes) {
			overload.Hold(r.Context(), overload.StreamWindow)
		}

		if r.Method != http.MethodPost || r.ContentLength == 0 {
			next.ServeHTTP(w, r)

			return
		}

		body := &receivedBody{Closer: r.Body, control: http.NewResponseController(w), pool: chunks}
		defer body.discard()

		body.receive(io.LimitReader(r.Body, MaxBody+1)) // Every route refuses a body of that length.

		r = r.WithContext(r.Context())
		r.Body = body

		next.ServeHTTP(w, r)
	})
}

// A receivedBody repeats a body, or the error with which it has broken off.
type receivedBody struct {
	io.Closer

	control *http.ResponseController
	pool    *sync.Pool

	unread [][]byte // unread has the chunks, of which only the last can be short.
	offset int      // offset is how much of the first one has been read.
	end    error
}

func (b *receivedBody) receive(from io.Reader) {
	_ = b.control.SetReadDeadline(time.Now().Add(bodyTime)) // If this fails, the server's own deadline holds.

	for b.end == nil {
		next := b.pool.Get().(*chunk)

		filled := 0
		for filled < chunkBytes && b.end == nil {
			n, err := from.Read(next[filled:])
			filled += n
			b.end = err
		}

		b.unread = append(b.unread, next[:filled])
	}

	if !b.isWhole() {
		b.discard()
	}
}

// isWhole reports whether the body has arrived. The error of a stream whose link has ended wraps io.EOF.
func (b *receivedBody) isWhole() bool {
	return b.end == io.EOF //nolint:errorlint // Only the bare value ends a body.
}

func (b *receivedBody) Read(p []byte) (int, error) {
	if len(b.unread) == 0 {
		if b.isWhole() {
			// The framework has set a deadline for the body since it arrived, which would end the request's context.
			_ = b.control.SetReadDeadline(time.Time{})
		}

		return 0, b.end
	}

	n := copy(p, b.unread[0][b.offset:])

	b.offset += n
	if b.offset == len(b.unread[0]) {
		b.dropFirst()
	}

	return n, nil
}

func (b *receivedBody) dropFirst() {
	b.pool.Put((*chunk)(b.unread[0][:chunkBytes]))
	b.unread[0] = nil
	b.unread = b.unread[1:]
	b.offset = 0
}

func (b *receivedBody) discard() {
	for len(b.unread) > 0 {
		b.dropFirst()
	}
}
