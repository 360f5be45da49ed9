package ledger

import (
	"bytes"
	"slices"
	"strings"
	"testing"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/network"
)

// wantCovered checks which intents of a pool a leader counts as covered, if it takes them in the pool's order.
func (k *bazaar) wantCovered(pool []BatchIntent, want ...bool) {
	k.t.Helper()

	var (
		ids     []intent.ID
		intents []*intent.Intent
		set     []int32
	)

	for n, b := range pool {
		ids, intents, set = append(ids, b.ID), append(intents, &b.Signed.Intent), append(set, int32(n))
	}

	ev, _ := newBatchEvaluation(k.opening(), k.state.Time()+1, &intent.Hash{}, ids, intents)
	k.must(ev.evaluate(set))

	got := (&selector{batchEvaluation: ev}).cover(set, slices.Clone).has
	if !slices.Equal(got, want) {
		k.t.Errorf("got the covered intents %v, want %v", got, want)
	}
}

func TestASplitIsCoveredOnlyWithItsShares(t *testing.T) {
	k := newBazaar(t)
	k.fund(k.ben, 1, 1)
	k.fund(k.cat, 1, 1)

	split := func(from intent.Key) BatchIntent { return k.split(from, nil, k.studio, 1, share(k.ann, 600)) }

	// The payment waits behind the second split, for which the balance is too low.
	k.wantCovered([]BatchIntent{split(k.ben), split(k.ben), k.pay(k.ben, k.cat, 1)}, true, false, false)

	// Ben also sells 600 of the same balance, so only the move that comes first is covered.
	ask := k.intent(intent.Intent{
		Kind: intent.Ask, From: k.ben, Mint: &k.file.Mints[1].Mint, Amount: 1,
		Item: k.file.Mints[0].Mint.String(), Quantity: 600,
	})
	buy := k.buy(k.cat, ask)
	k.wantCovered([]BatchIntent{ask, buy, split(k.ben)}, false, true, false)
	k.wantCovered([]BatchIntent{ask, split(k.ben), buy}, false, true, false)
}

func TestASplitThatExceedsTheBalanceWaitsForFunds(t *testing.T) {
	k := newBazaar(t)

	got := k.choose([]BatchIntent{k.split(k.ben, nil, k.ann, 1, share(k.cat, 1000))}, SelectParams{}).Pending
	if len(got) != 1 || got[0].Code != intent.Uncovered || !got[0].Unfunded {
		t.Errorf("got %+v, want the split to wait for its wallet's funds", got)
	}
}

func TestABuyersOwnShareLowersWhatItsPurchaseNeeds(t *testing.T) {
	k := newBazaar(t)
	sale := k.sale(k.offer(k.ann, k.axe, 1900, share(k.ben, 800)), k.ben)

	_, err := k.opening().Execute(k.input(sale...))
	if want := "needs 0.0011 USD, has 0.001 USD"; err == nil || !strings.Contains(err.Error(), want) {
		t.Errorf("got %v, want a refusal that says %q", err, want)
	}

	k.fund(k.ben, 0, 100)
	k.run(sale...)
	k.wantBalance(k.ben, 0, 0)
}

func TestARefusedResaleWaitsForTheIssuer(t *testing.T) {
	k := newBazaar(t)

	got := k.choose(k.sale(k.offer(k.ann, k.sword, 100), k.ben), SelectParams{}).Pending
	if want := (Subject{Wallet: k.studio}); len(got) != 2 || got[1].Code != intent.AskMismatch || got[1].Awaits != want {
		t.Errorf("got %+v, want the buy to await the issuer", got)
	}
}

// docs/spec/batch.md promises room for max_wallets / 16 wallets, whatever their moves are.
func TestAFullHeightHasRoomForTheLargestMoves(t *testing.T) {
	const maxWallets = 160

	f := testFile()
	f.Version, f.Params.MaxWallets = network.SplitVersion, maxWallets
	w := newWorld(t, f)

	funded := func(kind string, n int) intent.Key {
		w.fund(keyOf(kind, n), 0, 1_000_000)
		w.fund(keyOf(kind, n), 1, 10)

		return keyOf(kind, n)
	}

	var pool []BatchIntent

	for n := range 40 {
		ask := w.intent(intent.Intent{
			Kind: intent.Ask, From: funded("seller", n), Mint: &f.Mints[0].Mint, Amount: 10_000,
			Item: f.Mints[1].Mint.String(), Quantity: 1,
			Shares: intent.SortShares([]intent.Share{
				share(funded("a", n), 1), share(funded("b", n), 1), share(funded("c", n), 1),
			}),
		})
		pool = append(pool, ask, w.buy(funded("buyer", n), ask))
	}

	s := w.choose(pool, SelectParams{})
	w.run(s.Intents...)

	for n := range 2 * (maxWallets / 16) {
		if !slices.Contains(s.Taken, n) {
			t.Fatalf("got the intents %v, want the first %d sales among them", s.Taken, maxWallets/16)
		}
	}
}

func TestASnapshotKeepsARoyalty(t *testing.T) {
	k := newBazaar(t)
	key := textKey(kindItem, k.sword)

	value, err := k.store.Get(key)
	k.must(err)

	w := newWriter(&MemStore{})
	k.must(w.restoreElement(key, value))

	if got := w.writes[string(key)]; !bytes.Equal(got, value) || len(got) != royaltyItemBytes {
		t.Errorf("the element is restored as %x, want %x with its royalty", got, value)
	}
}
