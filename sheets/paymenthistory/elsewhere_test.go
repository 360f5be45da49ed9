package paymenthistory

import (
	"testing"
	"testing/synctest"
	"time"

	client "github.com/phantom-paradox/paradox/clients/go"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/sheets/journal"
	"github.com/phantom-paradox/paradox/sheets/paid"
)

// must returns a value that only a broken fixture fails to produce.
func must[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}

	return value
}

// ownHome returns an empty home of the wallet that signs each ownPayment.
func ownHome(t *testing.T, n *listingNode) Sources {
	s := distantNodes{"node": n}.sources(t, "node")
	s.Wallet = ownPayment(0, 0).From
	s.Network.Name = "test"
	s.Network.Mints = []intent.Mint{{Symbol: "T"}}
	s.Rounds = NewRounds(s.Dir, s.Network)

	return s
}

func TestAnEqualPaymentIsForeignUnlessTheHomeHasMadeOneOfTheNewest(t *testing.T) {
	s := ownHome(t, new(listingNode))
	own := must(storePayment(t, s.Dir, 0, 1).ID(s.Network))
	journaled, foreign, second := intent.ID{1}, intent.ID{2}, intent.ID{3}
	must(s, journal.Append(s.Dir, journal.Entry{ID: journaled}))

	for name, c := range map[string]struct {
		// heights has those of the equal payments, or 0 for a pending one.
		heights map[intent.ID]uint64
		want    *intent.ID
	}{
		"no payment":               {nil, nil},
		"after the home's":         {map[intent.ID]uint64{own: 1, foreign: 2}, &foreign},
		"pending after the home's": {map[intent.ID]uint64{own: 1, foreign: 0}, &foreign},
		"two in one height":        {map[intent.ID]uint64{foreign: 1, second: 1}, &foreign},
		"before the outbox's":      {map[intent.ID]uint64{foreign: 1, own: 2}, nil},
		"beside the outbox's":      {map[intent.ID]uint64{foreign: 1, own: 1}, nil},
		"before the journal's":     {map[intent.ID]uint64{foreign: 1, journaled: 2}, nil},
	} {
		d := invoiceOf(intent.Key{}, "OWN-1")
		f := must(s.open())
		f.listed[intent.ID{4}] = &paid.Payment{ID: intent.ID{4}, Transfer: d.Transfer, Memo: "OWN-2", Height: 9}

		for id, height := range c.heights {
			state := map[bool]client.State{false: client.Settled, true: client.Pending}[height == 0]
			f.listed[id] = &paid.Payment{ID: id, Transfer: d.Transfer, Memo: d.Memo, State: state, Height: height}
		}

		if got := f.ForeignEqual(d); (got == nil) != (c.want == nil) || (got != nil && got.ID != *c.want) {
			t.Errorf("%s: got %+v, want %v", name, got, c.want)
		}
	}
}

func wantMayHide(t *testing.T, situation string, s Sources, signer intent.Key, want bool) {
	t.Helper()

	if got, err := must(s.ReadPayee(t.Context(), intent.Key{})).MayHide(t.Context(), signer); err != nil || got != want {
		t.Errorf("%s: got %t, %v, want that the history may hide a payment: %t", situation, got, err, want)
	}
}

// The key has used one nonce per height. The outbox has its first nonce, and the journal its second.
func TestMissingHeightsHideNothingIfTheHomeKnowsEachNonce(t *testing.T) {
	for name, c := range map[string]struct {
		node      *listingNode
		accounted progress
		isSession bool
		want      bool
	}{
		"a whole history":       {node: &listingNode{claims: 3}},
		"only its own nonces":   {node: &listingNode{claims: 2, pruned: 2}},
		"a foreign nonce":       {node: &listingNode{claims: 3, pruned: 3}, want: true},
		"a payout has seen all": {node: &listingNode{claims: 3, pruned: 3}, accounted: progress{Height: 3}},
		"it has seen the nonce": {node: &listingNode{claims: 3, pruned: 3}, accounted: progress{Floor: 3}},
		"it has seen too few":   {&listingNode{claims: 3, pruned: 3}, progress{Height: 2, Floor: 2}, false, true},
		"a session key's nonce": {&listingNode{claims: 1, pruned: 1}, progress{Height: 3, Floor: 3}, true, true},
	} {
		synctest.Test(t, func(t *testing.T) {
			s := ownHome(t, c.node)
			storePayment(t, s.Dir, 1, 1)
			must(s, journal.Append(s.Dir, journal.Entry{Nonce: 2}))
			must(s, (&memory{progress: c.accounted}).write(s.Dir))

			signer := s.Wallet
			if c.isSession {
				signer = intent.Key{7}
			}

			for range 2 { // The second check has the findings of the first.
				wantMayHide(t, name, s, signer, c.want)
			}
		})
	}
}

func TestAcceptedGapsCauseNoSecondWarning(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		node := &listingNode{claims: 3, pruned: 3}
		s := ownHome(t, node)

		must(s, s.AcceptGaps())
		wantMayHide(t, "accepted before any warning", s, s.Wallet, true)

		must(s, s.AcceptGaps())
		wantMayHide(t, "accepted", s, s.Wallet, false)
		wantMayHide(t, "accepted for another key", s, intent.Key{7}, true)

		if !must(s.Account(t.Context(), nil, time.Minute)).Blind {
			t.Error("got a payout that trusts the accepted gaps, want it blind")
		}

		node.claims = 4
		node.set(4, 4)
		wantMayHide(t, "with a new gap and a new nonce", s, s.Wallet, true)
	})
}

func TestANonceAboveTheFloorCanBeForeign(t *testing.T) {
	f := must(ownHome(t, new(listingNode)).open())
	storePayment(t, f.Dir, 1, 2)

	for taken, want := range map[string]bool{"01": false, "011": true} {
		if got := f.hasForeignNonce(f.Wallet, &client.Nonce{Next: 1, Taken: taken}, 0); got != want {
			t.Errorf("with the nonces %s taken: got %t, want %t", taken, got, want)
		}
	}
}
