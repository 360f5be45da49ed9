// Package standby answers probes at the address of a node's API while the node itself cannot, so
// that a supervisor sees a live process and an operator sees what it waits for.
package standby

import (
	"context"
	"encoding/json"
	"net"
	"net/http"
	"time"

	"github.com/phantom-paradox/paradox/internal/overload"
)

const (
	// requestWait bounds a request.
	requestWait = 5 * time.Second
	// maxConns and maxBytes bound what strangers can make a node hold while it starts. Probes need little of either.
	maxConns = 256
	maxBytes = 8 << 20
	// maxHeader bounds the header of a request, as the API does.
	maxHeader = 16 << 10
)

// A Reason is why the node does not serve, and what its operator can do. Both texts are public.
type Reason struct{ Detail, Remedy string }

// Handler answers /livez with status 200, and every other request with a problem of status 503.
func Handler(why func() Reason) *http.ServeMux {
	mux := http.NewServeMux()
	mux.HandleFunc("/livez", func(w http.ResponseWriter, _ *http.Request) {
		answer(w, http.StatusOK, "application/json", map[string]string{"status": "ok"})
	})
	mux.HandleFunc("/", func(w http.ResponseWriter, _ *http.Request) {
		const status = http.StatusServiceUnavailable
		r := why()
		answer(w, status, "application/problem+json",
			map[string]any{"status": status, "title": http.StatusText(status), "detail": r.Detail, "remedy": r.Remedy})
	})
	return mux
}

// UnhealthyHandler is Handler, but answers /health with a report whose check "start" is unhealthy.
func UnhealthyHandler(why func() Reason) http.Handler {
	mux := Handler(why)
	mux.HandleFunc("/health", func(w http.ResponseWriter, _ *http.Request) {
		r := why()
		start := map[string]string{"name": "start", "status": "unhealthy", "detail": r.Detail, "remedy": r.Remedy}
		answer(w, http.StatusServiceUnavailable, "application/json",
			map[string]any{"status": "unhealthy", "checks": []any{start}})
	})
	return mux
}

func answer(w http.ResponseWriter, status int, kind string, body any) {
	w.Header().Set("Content-Type", kind)
	w.WriteHeader(status)
	_ = json.NewEncoder(w).Encode(body) // It fails only if the client has gone.
}

// Serve serves a TCP listener until stop is called. The listener stays open, for the node to take over.
func Serve(listener net.Listener, h http.Handler) (stop func()) {
	port := borrowed{listener.(*net.TCPListener)}
	server := &http.Server{Handler: h, ReadTimeout: requestWait, WriteTimeout: requestWait, MaxHeaderBytes: maxHeader}
	server.SetKeepAlivesEnabled(false)

	done := make(chan struct{})
	go func() {
		defer close(done)
		// The node starts also if nobody could be answered meanwhile.
		_ = overload.NewBudget(maxConns, maxBytes).Serve(server, port, overload.AddressLimit{})
	}()
	return func() {
		_ = server.Close() // A probe that is cut off is repeated.
		<-done
		_ = port.SetDeadline(time.Time{}) // If this fails, so does the next Accept.
	}
}

// Listen serves an address until stop is called, and then frees it. It serves nothing if the address is empty or in
// use, which the node reports when it starts.
func Listen(ctx context.Context, address string, h http.Handler) (stop func()) {
	if address == "" {
		return func() {}
	}
	listener, err := new(net.ListenConfig).Listen(ctx, "tcp", address)
	if err != nil {
		return func() {}
	}

	stopServing := Serve(listener, h)
	return func() {
		stopServing()
		_ = listener.Close() // The node reports a port that stays in use.
	}
}

// borrowed is a listener whose Close interrupts Accept and leaves the port open.
type borrowed struct{ *net.TCPListener }

func (b borrowed) Close() error { return b.SetDeadline(time.Now()) }
