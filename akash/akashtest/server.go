// Package akashtest runs the Console API of package practice for tests, and puts faults before its answers.
package akashtest

import (
	"io"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/phantom-paradox/paradox/akash/practice"
)

// Names of package practice that tests use.
const (
	Key      = practice.Key
	Cheap    = practice.Cheap
	Dear     = practice.Dear
	NodePeer = practice.NodePeer
)

// A Deployment is one, as the chain has it.
type Deployment = practice.Deployment

// A Bid is a provider's.
type Bid = practice.Bid

// Status is a lease's with an address of its own; with an empty one the provider forwards ports of its own.
func Status(ip string, tcp, udp int, uris ...string) any {
	return practice.Status(ip, tcp, udp, uris...)
}

// A Fault is asked before a request is answered; false lets it through.
type Fault func(w http.ResponseWriter, r *http.Request) bool

// Console is the server.
type Console struct {
	*practice.Console
	URL      string
	Provider *httptest.Server // with a certificate of its own making

	server *httptest.Server
	mu     sync.Mutex
	faults []trap
	calls  []string
}

// New starts one, with two bids for whatever is deployed, and a lease status as it is with an address of the lease's own.
func New() *Console { return NewWithNodes("", "", nil) }

// NewWithNodes is [New] with a provider that runs each lease's node: executable with environ, and its
// files below dir.
func NewWithNodes(executable, dir string, environ []string) *Console {
	c := &Console{server: httptest.NewUnstartedServer(nil), Provider: httptest.NewUnstartedServer(nil)}
	c.Console = practice.New(practice.Config{
		Provider: "https://" + c.Provider.Listener.Addr().String(), Node: c.server.Listener.Addr().String(), Now: time.Now,
		Executable: executable, Dir: dir, Environ: environ,
	})

	c.Provider.Config.Handler = c.Console.Provider()
	c.Provider.StartTLS()
	c.Publish(c.Provider.Certificate().Raw)
	c.server.Config.Handler = http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if !c.fault(w, r) {
			c.ServeHTTP(w, r)
		}
	})
	c.server.Start()
	c.URL = c.server.URL

	return c
}

// Close ends both, and the nodes.
func (c *Console) Close() {
	c.server.Close()
	c.Provider.Close()
	c.Stop()
}

// On puts faults before the next requests of one kind, one each.
func (c *Console) On(method, path string, f ...Fault) {
	c.mu.Lock()
	defer c.mu.Unlock()
	for _, do := range f {
		c.faults = append(c.faults, trap{method, path, do})
	}
}

type trap struct {
	method, path string
	do           Fault
}

func (c *Console) fault(w http.ResponseWriter, r *http.Request) bool {
	c.mu.Lock()
	c.calls = append(c.calls, r.Method+" "+r.URL.Path)
	i := slices.IndexFunc(c.faults, func(t trap) bool { return t.method == r.Method && strings.HasPrefix(r.URL.Path, t.path) })
	if i < 0 {
		c.mu.Unlock()
		return false
	}
	do := c.faults[i].do
	c.faults = slices.Delete(c.faults, i, i+1)
	c.mu.Unlock()
	return do(w, r)
}

// Says is a fault that answers so, once.
func Says(status int, body string, header ...string) Fault {
	return func(w http.ResponseWriter, _ *http.Request) bool {
		for i := 0; i+1 < len(header); i += 2 {
			w.Header().Set(header[i], header[i+1])
		}
		w.WriteHeader(status)
		_, _ = io.WriteString(w, body)
		return true
	}
}

// Drop is a fault that ends the connection without an answer.
func Drop(http.ResponseWriter, *http.Request) bool {
	panic(http.ErrAbortHandler)
}

// After is a fault that does what was asked and answers otherwise.
func (c *Console) After(f Fault) Fault {
	return func(w http.ResponseWriter, r *http.Request) bool {
		c.ServeHTTP(httptest.NewRecorder(), r)
		return f(w, r)
	}
}

// Calls returns the number of requests so far that began with a text, such as "POST /v1/leases".
func (c *Console) Calls(prefix string) (n int) {
	c.mu.Lock()
	defer c.mu.Unlock()
	for _, s := range c.calls {
		if strings.HasPrefix(s, prefix) {
			n++
		}
	}
	return n
}
