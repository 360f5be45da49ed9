package paymenthistory

import (
	"context"
	"encoding/json"
	"errors"
	"net/http"
	"path/filepath"
	"testing"
	"testing/synctest"

	client "github.com/phantom-paradox/paradox/clients/go"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/sheets/paid"
	"github.com/phantom-paradox/paradox/wire"
)

// storeSplit stores a payment whose reference is its memo, and returns a debt of the payee of its share.
func storeSplit(t *testing.T, dir string) paid.Debt {
	signed := ownPayment(1, 1)
	signed.Form = 6
	signed.Shares = []intent.Share{{To: intent.Key{2}, Amount: 5}}
	storeAs(t, dir, signed.Memo, signed)

	d := invoiceOf(intent.Key{2}, "private")
	d.Memo = signed.Memo

	return d
}

func wantSplitFound(t *testing.T, f *Facts, d paid.Debt) {
	t.Helper()

	got := paid.Decide(must(f.JudgeOne(t.Context(), d)), paid.Situation{Command: paid.SinglePayment})
	if !got.IsInDoubt() || !got.Cause.IsSplit() {
		t.Errorf("got %+v, want a doubt about the payment with shares", got)
	}
}

func TestTheOutboxShowsAShareIfTheNodeDoesNotAnswer(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := ownHome(t, new(listingNode))
		d := storeSplit(t, filepath.Join(s.Dir, "settled"))

		ctx, cancel := context.WithCancel(t.Context())
		cancel()

		f, err := s.ReadFor(ctx, d)
		if f == nil || !errors.Is(err, context.Canceled) {
			t.Fatalf("got %v, %v, want what the home knows, and the node's error", f, err)
		}

		wantSplitFound(t, f, d)
	})
}

func TestAnUnseenShareMayHaveSettledInADeletedHeight(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		node := &listingNode{claims: 1, pruned: 1}
		s := ownHome(t, node)
		d := storeSplit(t, s.Dir)

		signed, _, err := client.ReadOutbox(s.Dir).Lookup(d.Memo)
		node.status.ID = must(must(signed, err).ID(s.Network)) // The node gives it no state.

		for range 2 { // The second check has a cache.
			wantSplitFound(t, must(s.ReadFor(t.Context(), d)), d)
		}
	})
}

func TestTheSharesOfAPaymentInTheOlderPartAreRead(t *testing.T) {
	node := &listingNode{height: longHistory}
	d := invoiceOf(intent.Key{}, "INV-2")
	share := client.Happening{
		ID: &intent.ID{2}, State: client.Settled, Height: 2, Time: 2, Leg: wire.ShareLeg,
		Counterparty: &intent.Key{2}, Mint: new(intent.Key), Amount: new(uint64(1)), Memo: d.Memo,
	}

	s := sourcesAt(t, http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.FormValue("memo") == d.Memo {
			json.NewEncoder(w).Encode(client.History{History: []client.Happening{share}})
		} else {
			node.ServeHTTP(w, r)
		}
	}), t.TempDir())

	must(s.ReadPayee(t.Context(), d.To)) // This writes the cache in two parts.
	wantSplitFound(t, must(s.ReadFor(t.Context(), d)), d)
}
