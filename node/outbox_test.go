package node

import (
	"errors"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"slices"
	"sync/atomic"
	"testing"

	client "github.com/phantom-paradox/paradox/clients/go"
	"github.com/phantom-paradox/paradox/intent"
)

// An answer that is lost on its way, and a process that starts again, make no second payment: the outbox sends what was signed once.
func TestAnOutboxPaysOnce(t *testing.T) {
	c := newCluster(t, 1)
	c.start(0)
	a, b := c.wallet(0, 1_000_000), c.wallet(1, 0)
	c.seen()

	target, err := url.Parse(c.dial(0).Address())
	if err != nil {
		t.Fatal(err)
	}

	// The client repeats a request that fails on a reused connection, so every answer is lost until the restart.
	var restarted atomic.Bool
	through := httputil.NewSingleHostReverseProxy(target)
	line := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if !restarted.Load() && r.Method == http.MethodPost {
			through.ServeHTTP(httptest.NewRecorder(), r) // the node has the intent, and the wallet does not hear of it
			panic(http.ErrAbortHandler)
		}
		through.ServeHTTP(w, r)
	}))
	defer line.Close()
	cl, err := client.New(line.URL)
	if err != nil {
		t.Fatal(err)
	}
	defer cl.Close()

	dir := t.TempDir()
	pay := func(o *client.Outbox, invoice string) (*client.Result, error) {
		return o.Submit(t.Context(), invoice, a.Public, a.Public, func(nonce uint64) (*intent.Signed, error) {
			a.Nonce = nonce - 1 // the wallet's helper counts by itself
			return c.pay(a, b, 1000), nil
		})
	}

	box, err := cl.OpenOutbox(dir)
	if err != nil {
		t.Fatal(err)
	}
	if _, err := cl.OpenOutbox(dir); err == nil {
		t.Error("opening an outbox twice: got no error, want one")
	}
	if _, err := pay(box, "invoice 7"); !errors.Is(err, client.ErrUnreachable) {
		t.Fatalf("with the answer lost: got %v, want %v", err, client.ErrUnreachable)
	}
	if err := box.Close(); err != nil {
		t.Fatal(err)
	}

	restarted.Store(true)
	if box, err = cl.OpenOutbox(dir); err != nil {
		t.Fatal(err)
	}
	defer box.Close()
	again, err := pay(box, "invoice 7")
	if err != nil || again.ID == nil || again.Code != "" {
		t.Fatalf("after a restart: got %+v, %v, want the first intent", again, err)
	}
	second, err := pay(box, "invoice 8")
	if err != nil || second.Code != "" || *second.ID == *again.ID {
		t.Fatalf("another reference: got %+v, %v, want another intent", second, err)
	}

	ids := []intent.ID{*again.ID, *second.ID}
	c.settled(ids)

	// The first is left out if its repeat has seen it settled.
	want := ids
	if again.State == client.Settled {
		want = ids[1:]
	}

	list, err := box.Resume(t.Context())
	isKnown := func(r client.Result, id intent.ID) bool { return *r.ID == id && r.Code == "" }

	if err != nil || !slices.EqualFunc(list, want, isKnown) {
		t.Errorf("a restart: got %+v, %v, want %v, known to the node", list, err, want)
	}
	c.wait("the payee has both payments", func() bool {
		w, err := cl.Wallet(t.Context(), b.Public)
		return err == nil && len(w.Entries) == 1 && w.Entries[0].Balance == 2000
	})

	followed := []client.State{}
	for s, err := range cl.Follow(t.Context(), ids[0]) {
		if err != nil {
			t.Fatal(err)
		}
		followed = append(followed, s.State)
	}
	if len(followed) == 0 || followed[len(followed)-1] != client.Settled {
		t.Errorf("following the intent: got %v, want it to end with %s", followed, client.Settled)
	}
	for _, err := range cl.Follow(t.Context(), intent.ID{1}) {
		if !errors.Is(err, client.ErrUnknown) {
			t.Errorf("following an intent that no node saw: got %v, want %v", err, client.ErrUnknown)
		}
	}
}
