package overload

import (
	"context"
	"io"
	"net"
	"net/http"
)

// maxUnsent bounds the bytes of an answer that the kernel keeps before it can send them. By default it takes megabytes
// for each client that does not read, and those count towards a container's memory.
const maxUnsent = 32 << 10

type connKey struct{}

// Serve is server.Serve within the budget. It wraps the server's handler, and replaces ConnContext and ConnState.
// The server must speak only HTTP/1, in which a connection has one request at a time.
func (b *Budget) Serve(server *http.Server, l net.Listener, limit AddressLimit) error {
	server.Handler = metered(server.Handler)
	server.ConnContext = func(ctx context.Context, c net.Conn) context.Context {
		return context.WithValue(ctx, connKey{}, c)
	}
	server.ConnState = func(accepted net.Conn, now http.ConnState) {
		c := accepted.(*conn)

		switch now {
		case http.StateIdle:
			b.update(c, func(s *state) {
				s.phase = arriving
				s.held = s.ahead
				s.head = lineCounter{}
			})
		case http.StateHijacked:
			b.release(c)
			limitUnsent(c.Conn, 0)
		case http.StateNew, http.StateActive, http.StateClosed:
		}
	}

	return server.Serve(&listener{Listener: l, budget: b, limit: limit})
}

// Hold charges the request of a context for bytes that its handler keeps while it writes them in smaller pieces.
func Hold(ctx context.Context, bytes int) {
	if c, ok := ctx.Value(connKey{}).(*conn); ok {
		c.hold(bytes)
	}
}

// Await counts the time until done is called as a wait for the client of a context's request. It is for a handler that
// pauses because of the client's own limits, or queues behind other long requests.
func Await(ctx context.Context) (done func()) {
	if c, ok := ctx.Value(connKey{}).(*conn); ok {
		return c.await(c.unread())
	}

	return func() {}
}

// metered reports to the budget when a handler runs, and when it waits for its client.
func metered(next http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		c := r.Context().Value(connKey{}).(*conn)

		c.budget.update(c, func(s *state) { s.phase = handling })
		defer c.budget.update(c, func(s *state) { s.phase = finishing })

		if r.Body != http.NoBody {
			r = r.WithContext(r.Context()) // net/http needs its own body in the original.
			r.Body = meteredBody{ReadCloser: r.Body, conn: c}
		}

		next.ServeHTTP(meteredWriter{ResponseWriter: w, conn: c}, r)
	})
}

type meteredBody struct {
	io.ReadCloser

	conn *conn
}

// Read charges for the bytes that have arrived, so a length that is only announced costs the others nothing.
func (b meteredBody) Read(p []byte) (int, error) {
	defer b.conn.await(0)()

	n, err := b.ReadCloser.Read(p)
	b.conn.hold(n)

	return n, err
}

// Close waits for the client too, because it discards the rest of the body.
func (b meteredBody) Close() error {
	defer b.conn.await(0)()

	return b.ReadCloser.Close()
}

type meteredWriter struct {
	http.ResponseWriter

	conn *conn
}

// Write charges for the capacity of p, because a short answer can lie in a large buffer from a pool.
func (w meteredWriter) Write(p []byte) (int, error) {
	w.conn.writing.Store(int64(cap(p)))
	defer w.conn.writing.Store(0)

	return w.ResponseWriter.Write(p)
}

// FlushError is called by http.ResponseController.
func (w meteredWriter) FlushError() error {
	defer w.conn.await(0)()

	return http.NewResponseController(w.ResponseWriter).Flush()
}

// Unwrap lets http.ResponseController through.
func (w meteredWriter) Unwrap() http.ResponseWriter { return w.ResponseWriter }
