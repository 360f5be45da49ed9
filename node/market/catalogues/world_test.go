package catalogues

import (
	"bytes"
	"context"
	"crypto/ed25519"
	"log/slog"
	"net"
	"net/http"
	"net/http/httptest"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/internal/catalogue"
	"github.com/phantom-paradox/paradox/internal/memnet"
	"github.com/phantom-paradox/paradox/test/cataloguetest"
)

// The certificate of package httptest covers these domains.
const (
	domain      = "studio.example.com"
	otherDomain = "other.example.com"
)

const day = 24 * time.Hour

// A world has a keeper, and one HTTPS server in memory to which every domain leads. Its time is virtual.
type world struct {
	*testing.T

	config Config
	keeper *Keeper
	stop   func()
	log    bytes.Buffer
	// skipped is the time that has passed without polls.
	skipped atomic.Int64

	mu       sync.Mutex
	answers  map[string]http.HandlerFunc // answers is by host and path.
	requests []string
}

func inWorld(t *testing.T, test func(w *world)) {
	t.Helper()
	synctest.Test(t, func(t *testing.T) {
		w := &world{T: t, answers: map[string]http.HandlerFunc{}, stop: func() {}}
		network := new(memnet.Network)
		listener, err := network.Listen(t.Context(), "")
		w.must(err)

		server := &httptest.Server{Listener: listener, Config: &http.Server{Handler: w}}
		server.StartTLS()
		defer server.Close()
		defer func() { w.stop() }()

		transport := catalogue.NewTransport()
		transport.Proxy = nil
		transport.TLSClientConfig = server.Client().Transport.(*http.Transport).TLSClientConfig
		transport.DialContext = func(ctx context.Context, kind, _ string) (net.Conn, error) {
			return network.Dialer(0)(ctx, kind, listener.Addr().String())
		}

		w.config = Config{
			Dir: filepath.Join(t.TempDir(), "catalogues"), MaxSize: catalogue.DefaultSize, Transport: transport,
			Network: &intent.Network{Name: "test", Hash: intent.Hash{1}}, Logger: slog.New(slog.NewTextHandler(&w.log, nil)),
			Clock: func() time.Time { return time.Now().Add(time.Duration(w.skipped.Load())) },
		}
		test(w)
	})
}

func (w *world) must(err error) {
	w.Helper()

	if err != nil {
		w.Fatalf("got %v, want no error", err)
	}
}

func (w *world) ServeHTTP(out http.ResponseWriter, r *http.Request) {
	w.mu.Lock()

	w.requests = append(w.requests, r.Host+r.URL.Path)
	answer := w.answers[r.Host+r.URL.Path]
	w.mu.Unlock()

	if answer == nil {
		answer = http.NotFound
	}

	answer(out, r)
}

// takeRequests returns the requests since its last call.
func (w *world) takeRequests() []string {
	w.mu.Lock()
	defer w.mu.Unlock()

	taken := w.requests
	w.requests = nil

	return taken
}

func (w *world) answer(host, name string, h http.HandlerFunc) {
	w.mu.Lock()
	defer w.mu.Unlock()

	w.answers[host+"/.well-known/paradox/"+name] = h
}

func (w *world) serve(host, name string, file []byte) {
	w.answer(host, name, func(out http.ResponseWriter, _ *http.Request) { out.Write(file) })
}

func (w *world) serveList(host string, own ...catalogue.Signed) {
	w.serve(host, "catalogues.json", (&catalogue.List{Own: own}).Encode())
}

func (w *world) publish(host string, studios ...cataloguetest.Studio) (own []catalogue.Signed) {
	for _, s := range studios {
		signed, files := s.Build()
		own = append(own, signed)

		for c, file := range files {
			w.serve(host, c.String(), file)
		}
	}

	w.serveList(host, own...)

	return own
}

func keyOf(issuer byte) ed25519.PrivateKey {
	return ed25519.NewKeyFromSeed(bytes.Repeat([]byte{issuer}, 32))
}

func cupOf(issuer byte) string { return intent.Key(keyOf(issuer)[32:]).String() + "/cup-1" }

func pictureOf(name string) []byte { return append(cataloguetest.Picture(0), name...) }

// studio returns an edition whose cups have a name, and a picture that depends on it.
func (w *world) studio(issuer byte, name string) cataloguetest.Studio {
	return cataloguetest.Studio{
		Key: keyOf(issuer), Network: w.config.Network, Domain: domain,
		Items: map[string]cataloguetest.Card{"cup-": {Name: name, Picture: pictureOf(name)}},
	}
}

// start replaces the keeper, and returns when its first polls have ended or wait for the server.
func (w *world) start(sites ...string) {
	w.stop()

	w.config.Sites = sites
	keeper, err := New(w.config)
	w.must(err)

	var running sync.WaitGroup

	ctx, cancel := context.WithCancel(w.Context())
	w.keeper = keeper
	w.stop = func() {
		cancel()
		running.Wait()
	}

	running.Go(func() { keeper.Run(ctx) })
	synctest.Wait()
}

// pass lets virtual time pass, of which only the end has a poll.
func (w *world) pass(d time.Duration) {
	polled := min(d, domainPoll+time.Minute)
	w.skipped.Add(int64(d - polled))
	<-time.After(polled)
	synctest.Wait()
}

// wantCup checks the name and the picture of an issuer's cups. An empty name stands for no card.
func (w *world) wantCup(issuer byte, want string) {
	w.Helper()

	set := w.keeper.Current()

	m, ok := set.Find(cupOf(issuer))
	if !ok && want == "" {
		return
	}
	if !ok || m.Card.Name != want {
		w.Fatalf("the cup of issuer %d: got %+v, want %q\n%s", issuer, m.Card, want, &w.log)
	}

	if got, _, err := set.File(m.Card.Image); !bytes.Equal(got, pictureOf(want)) {
		w.Fatalf("got %d bytes and %v, want the picture of %s", len(got), err, want)
	}
}

func (w *world) wantNote(item string, want bool) {
	w.Helper()

	if got := w.keeper.Current().Changed(item); (got != 0) != want {
		w.Fatalf("got a change at %d, want one: %t", got, want)
	}
}

func (w *world) wantFailure(want string) {
	w.Helper()

	got, err := ReadStatus(w.config.Dir, w.config.Network.Hash)
	if !slices.ContainsFunc(got, func(s Status) bool { return strings.Contains(s.Failure, want) }) {
		w.Fatalf("got %+v and %v, want a failure with %q", got, err, want)
	}
}

func (w *world) wantStored(want int) []string {
	w.Helper()

	got, _ := filepath.Glob(filepath.Join(w.config.Dir, "*", "*"))
	if len(got) != want {
		w.Fatalf("got the files %v, want %d", got, want)
	}

	return got
}
