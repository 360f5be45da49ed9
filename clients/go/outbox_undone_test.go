package client

import (
	"bytes"
	"crypto/ed25519"
	"errors"
	"fmt"
	"net/http"
	"os"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/phantom-paradox/paradox/intent"
)

// settleAndUndo sees a payment settled, and marks its reference. A minute later, the node has lost that height.
func (p *payer) settleAndUndo(sent Sent, reference string) {
	p.set(sent.Signed, Settled)
	p.box.node.Await(p.t.Context(), *sent.ID, Settled)
	p.box.MarkSettled(reference, sent.Signed)
	p.undo(reference)
}

// undo lets a minute pass after the receipt of a reference, and makes the node lose all heights.
func (p *payer) undo(reference string) {
	os.Chtimes(p.box.receiptPath(nameOf(reference)), time.Now(), time.Now())

	pause(p.t.Context(), time.Minute)
	clear(p.states)
	clear(p.nonces)
}

// recheckAt rechecks a reference at nodes whose names say how they behave, and reports whether it stays settled.
func (p *payer) recheckAt(reference string, nodes ...string) bool {
	serve := func(w http.ResponseWriter, r *http.Request) {
		chainTime := time.Now().Unix()
		if r.URL.Host == "lagging" {
			chainTime -= 3600
		}

		switch {
		case r.URL.Host == "frozen":
			<-r.Context().Done()
			w.WriteHeader(http.StatusGatewayTimeout)
		case r.URL.Host == "failing":
			w.WriteHeader(http.StatusBadGateway)
		case r.URL.Path == "/api/status" && r.URL.Host == "restored": // It started in the second of the receipt.
			fmt.Fprintf(w, `{"synced": true, "started": %d, "chain": {"time": %[1]d}}`, chainTime-60)
		case r.URL.Path == "/api/status" && r.URL.Host == "stuck": // It stopped following in that second.
			fmt.Fprintf(w, `{"synced": true, "started": %d, "chain": {"time": %d}}`, chainTime-61, chainTime-60)
		case r.URL.Path == "/api/status":
			fmt.Fprintf(w, `{"synced": %t, "chain": {"time": %d}}`, r.URL.Host != "starting", chainTime)
		case r.URL.Host == "limiting":
			w.WriteHeader(http.StatusTooManyRequests)
		case r.URL.Host == "pruned":
			w.WriteHeader(http.StatusNotFound)
			fmt.Fprint(w, `{"first": 9, "missing": [{"first": 1, "last": 8}]}`)
		case r.URL.Host == "confirming":
			fmt.Fprint(w, `{"state": "settled"}`)
		default:
			p.serve(w, r)
		}
	}

	p.box.Close()

	c, _ := New(nodes[0], nodes[1:]...)
	p.box, _ = c.WithTransport(inMemory(serve)).OpenOutbox(p.dir)

	if err := p.box.Recheck(p.t.Context(), p.net, reference, time.Second); err != nil {
		p.t.Fatal(err)
	}

	p.restart()
	_, isSettled, _ := p.box.Lookup(reference, nil)

	return isSettled
}

func TestOnlyANodeThatIsInStepUndoesASettledReference(t *testing.T) {
	for nodes, want := range map[string]State{
		"well": Pending, "frozen well": Pending, "pruned lagging well": Pending, "well frozen": Pending,
		"frozen": Settled, "failing": Settled, "lagging": Settled, "starting": Settled, "pruned": Settled,
		"well confirming": Settled, "restored": Pending, "stuck": Settled,
	} {
		synctest.Test(t, func(t *testing.T) {
			p := newPayer(t)
			first := p.pay("rent")
			p.settleAndUndo(first, "rent")
			p.recheckAt("rent", strings.Fields(nodes)...)

			if got := p.pay("rent"); got.State != want || got.Signed.Sig != first.Signed.Sig {
				t.Errorf("at %s: got %q, %v, want the first intent as %s", nodes, got.State, got.Err, want)
			}
		})
	}
}

func TestNoOtherKeyTakesOverWhatANodeCallsUndone(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		p := newPayer(t)
		payWith := func(seed byte) Sent {
			w := p.wish("job", "1")
			w.Signer = intent.Key{seed}
			draft := w.Draft

			w.Draft = func(nonce uint64) (*intent.Intent, error) {
				i, err := draft(nonce)
				i.Signer = &w.Signer

				return i, err
			}
			w.Sign = func(i *intent.Intent) (*intent.Signed, error) {
				return &intent.Signed{Intent: *i, Sig: intent.Signature{seed}}, nil
			}

			return p.box.SubmitAll(t.Context(), p.net, []Wish{w})[0]
		}

		first := payWith(1)
		p.settleAndUndo(first, "job")
		p.set(first.Signed, Dropped)

		if p.recheckAt("job", "well") {
			t.Fatal("got it settled, want it undone")
		}

		if got := payWith(2); !errors.Is(got.Err, ErrReferenceConflict) {
			t.Errorf("got %+v, want %v", got, ErrReferenceConflict)
		}
	})
}

func TestWhatARepeatHasSeenSettledCanBeUndone(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		p := newPayer(t)
		first := p.pay("rent")
		p.set(first.Signed, Settled)
		p.restart()
		p.pay("rent")
		p.undo("rent")

		if got := p.pay("rent"); got.State != Settled {
			t.Errorf("before a recheck: got %q, want it settled without a node", got.State)
		}

		p.recheckAt("rent", "well")

		if got := p.pay("rent"); got.State != Pending || got.Signed.Sig != first.Signed.Sig {
			t.Errorf("got %q, %v, want the first intent as pending", got.State, got.Err)
		}
	})
}

// MarkSettled leaves the mark that Recheck needs. A repeat that finds the payment settled does not.
func TestNoOtherKeyTakesOverWhatARepeatHasSeenSettled(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		p := newPayer(t)
		payWith := func(seed byte) Sent {
			w := p.wish("job", "1")
			key := ed25519.NewKeyFromSeed(bytes.Repeat([]byte{seed}, ed25519.SeedSize))
			w.Signer = intent.Key(key[32:])
			draft := w.Draft

			w.Draft = func(nonce uint64) (*intent.Intent, error) {
				i, err := draft(nonce)
				i.Signer = &w.Signer

				return i, err
			}
			w.Sign = func(i *intent.Intent) (*intent.Signed, error) { return intent.Sign(key, p.net, *i) }

			return p.box.SubmitAll(t.Context(), p.net, []Wish{w})[0]
		}

		first := payWith(11)
		p.set(first.Signed, Settled)
		p.restart()

		if got := payWith(11); got.State != Settled {
			t.Fatalf("the repeat: got %+v, want it settled", got)
		}

		p.undo("job")
		p.set(first.Signed, Dropped)

		if p.recheckAt("job", "well") {
			t.Fatal("got it settled, want it undone")
		}

		if got := payWith(12); !errors.Is(got.Err, ErrReferenceConflict) {
			t.Errorf("got %+v, want %v", got, ErrReferenceConflict)
		}
	})
}

func TestNoOtherKeyTakesOverWhatAWaitHasSeenSettled(t *testing.T) {
	p := newPayer(t)
	member := p.key
	sent := p.payWithKey(1)

	p.key = member
	p.set(sent.Signed, Settled)

	if _, err := p.box.node.AwaitProven(t.Context(), p.file, *sent.ID, Settled, nil); err != nil {
		t.Fatal(err)
	}

	p.set(sent.Signed, Dropped)
	clear(p.nonces)

	if got := p.payWithKey(2); !errors.Is(got.Err, ErrReferenceConflict) || len(p.known) != 1 {
		t.Errorf("got %v and %d intents, want %v and 1", got.Err, len(p.known), ErrReferenceConflict)
	}
}
