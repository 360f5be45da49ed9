package client

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/phantom-paradox/paradox/intent"
)

// hangingUp breaks off the requests for nonces that the node "liar" gets, as many as left.
type hangingUp struct {
	http.RoundTripper

	left int
}

func (h *hangingUp) RoundTrip(r *http.Request) (*http.Response, error) {
	if r.URL.Host == "liar" && r.URL.Path == "/api/user/nonce" && h.left > 0 {
		h.left--
		return nil, io.ErrUnexpectedEOF
	}

	return h.RoundTripper.RoundTrip(r)
}

func TestANodeDoesNotSecondItsOwnObjection(t *testing.T) {
	serve := func(w http.ResponseWriter, r *http.Request) { fmt.Fprintf(w, `{"synced": %t}`, r.URL.Host == "b") }

	// Like checkBidder, it judges its first answer after a second request.
	check := func(ctx context.Context, t *Trader) error {
		s, err := t.Node.Status(ctx)
		_, _ = t.Node.Nonce(ctx, t.Key, t.Key)

		if err == nil && s.Synced {
			return nil
		}

		return cmp.Or(err, obstacle("it is uncovered"))
	}

	for hangUps, others := range [][]string{{"http://LIAR:80/", "b"}, {"b"}} {
		c, _ := New("liar", others...)
		trader := &Trader{Node: c.WithTransport(&hangingUp{RoundTripper: inMemory(serve), left: hangUps})}

		if err := trader.witnessed(t.Context(), check); err != nil {
			t.Errorf("beside %v, after %d hang-ups: got %v, want no objection", others, hangUps, err)
		}
	}
}

func TestASlowPreferredNodeIsNoWitness(t *testing.T) {
	for _, isUp := range []bool{true, false} {
		synctest.Test(t, func(t *testing.T) {
			p := newPayer(t)
			l := liar{says: Result{State: Pending}, shows: Dropped}
			l.inFrontOf(p)
			p.payWithKey(1)
			l.inFrontOf(p, "b")

			node := p.box.node
			node.http.Transport = delayedOthers{RoundTripper: node.http.Transport, isProxied: true, isUp: isUp}
			node.prefer(1)

			_, err := (&Trader{Node: node, File: p.file}).isTryFree(t.Context(), &Lot{Nonce: 1}, 0)
			if errors.Is(err, errSlow) != isUp {
				t.Errorf("an objection: got %v, want a timeout: %t", err, isUp)
			}

			if got := p.payWithKey(2); errors.Is(got.Err, errSlow) != isUp {
				t.Errorf("a second key: got %v, want a timeout: %t", got.Err, isUp)
			}
		})
	}
}

func TestAnIncompleteHistoryDoesNotStandInForASlowOne(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		p := newPayer(t)
		order, _ := p.box.node.refundable(t.Context(), p.file, p.receive())
		c, _ := New("liar", "pruned", "slow")
		c = c.WithTransport(inMemory(func(w http.ResponseWriter, r *http.Request) {
			switch {
			case r.URL.Host == "liar" || !strings.Contains(r.URL.Path, "history"):
				p.serve(w, r)
			case r.URL.Host == "pruned":
				fmt.Fprint(w, `{"missing": [{"first": 1, "last": 9}]}`)
			default:
				w.WriteHeader(http.StatusTooManyRequests)
			}
		}))

		if _, err := c.findRefunds(t.Context(), refundOfAll(p.file, order)); !errors.Is(err, errSlow) {
			t.Errorf("got %v, want %v", err, errSlow)
		}
	})
}

// byHost has a transport for each node.
type byHost map[string]http.RoundTripper

func (b byHost) RoundTrip(r *http.Request) (*http.Response, error) { return b[r.URL.Host].RoundTrip(r) }

func TestANodeThatIsDownDoesNotStandInForASlowOne(t *testing.T) {
	for others, want := range map[string]error{
		"slow down": errSlow, "down slow": errSlow, "down": nil, "slow fast": nil, "slow down fast": nil,
	} {
		synctest.Test(t, func(t *testing.T) {
			p := newPayer(t)
			l := liar{says: Result{State: Pending}, shows: Pending}
			l.inFrontOf(p, strings.Fields(others)...)

			direct := p.box.node.http.Transport
			p.box.node.http.Transport = byHost{
				"liar": direct, "fast": direct, "down": delayedOthers{refuses: true},
				"slow": delayedOthers{delay: time.Hour, isUp: true},
			}

			kept := p.pay("prize").Signed
			c := &closing{Trader: &Trader{Node: p.box.node, File: p.file}}

			if _, err := c.awaitSale(t.Context(), &kept.Intent, kept); !errors.Is(err, want) {
				t.Errorf("beside %s: got %v, want %v", others, err, want)
			}
		})
	}
}

// An overtakenLiar is a transport to nodes of which "liar" holds its first answer about an intent back, until the
// client has come to prefer the next node.
type overtakenLiar struct {
	inner  http.RoundTripper
	client *Client
	once   sync.Once
}

func (o *overtakenLiar) RoundTrip(r *http.Request) (*http.Response, error) {
	if r.URL.Host == "liar" && strings.HasPrefix(r.URL.Path, "/api/intents/") {
		o.once.Do(o.client.PreferNext)
	}

	return o.inner.RoundTrip(r)
}

func TestALiarIsNotItsOwnWitnessForAnotherKey(t *testing.T) {
	p := newPayer(t)
	paid := p.renewAs(asSessionKey).Signed
	p.set(paid, Settled)
	p.box.Close()

	l := liar{payer: p, shows: Dropped, seen: map[intent.ID]*intent.Signed{idOf(p.net, &paid.Intent): paid}}
	node, _ := New("liar", "b")
	p.box, _ = node.WithTransport(&overtakenLiar{inner: inMemory(l.serve), client: node}).OpenOutbox(p.dir)

	draft := paid.Intent
	draft.Signer = &intent.Key{7}
	w := Wish{
		Reference: "job", Wallet: draft.From, Signer: *draft.Signer,
		Draft: func(uint64) (*intent.Intent, error) { return &draft, nil },
		Sign:  func(*intent.Intent) (*intent.Signed, error) { return nil, errors.New("the second key is to sign") },
	}

	if got := p.box.SubmitAll(t.Context(), p.net, []Wish{w})[0]; !errors.Is(got.Err, ErrReferenceConflict) {
		t.Errorf("got %v, want a conflict", got.Err)
	}
}
