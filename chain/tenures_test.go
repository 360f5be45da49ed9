package chain_test

import (
	"slices"
	"strings"
	"testing"

	"github.com/phantom-paradox/paradox/chain/vault"
	"github.com/phantom-paradox/paradox/chain/wallet"
	"github.com/phantom-paradox/paradox/chain/watch"
	"github.com/phantom-paradox/paradox/ledger"
	"github.com/phantom-paradox/paradox/network"
)

// closeEntry has a wallet take what its entry holds, and close it, without any committee.
func (w *world) closeEntry(n uint64) {
	w.t.Helper()
	ctx, payer, owner, entry := w.t.Context(), key(keyPayer), key(firstWallet+n), w.entry[pub(firstWallet+n)]
	must(w.t, w.wallet.Request(ctx, payer, w.mint, []wallet.EntryAmount{{Owner: owner, Entry: entry, Amount: vault.Everything}}))
	w.poll("the request can be taken", func() bool {
		e, err := w.wallet.EntryAt(ctx, w.mint, entry)
		must(w.t, err)
		v, now, err := w.wallet.Vault(ctx)
		must(w.t, err)
		return wallet.NextClosingStep(v, *e, now).Step == wallet.StepTake
	})

	must(w.t, w.wallet.Close(ctx, payer, w.mint, owner, entry))
}

// TestTenures: the watcher knows from its log when the entries of a wallet were opened and closed, also from a log that an older version wrote without an index.
func TestTenures(t *testing.T) { virtual(tenures)(t) }

func tenures(t *testing.T) {
	w := newWorld(t, 4, 2, func(f *network.File) { f.WithdrawDelay = 1 })
	w.closeEntry(0)
	store := &memStore{}
	x := w.watcher(store)
	stop := w.run(x.Run)
	w.seen(x, 8)
	stop()

	first, second := w.entry[pub(firstWallet)], w.entry[pub(firstWallet+1)]
	check := func(x *watch.Watcher) {
		t.Helper()
		for owner, want := range map[uint64][]ledger.Tenure{
			firstWallet: {{Mint: w.mint, Entry: first, Opened: uint64(first) + 1, Closed: 8}}, firstWallet + 1: {{Mint: w.mint, Entry: second, Opened: uint64(second) + 1}}, keyPayer: {},
		} {
			if got, err := x.Tenures(pub(owner)); err != nil || !slices.Equal(got, want) {
				t.Errorf("wallet %d: got %+v, %v, want %+v", owner, got, err, want)
			}
		}
	}
	check(x)

	var index []ledger.Change
	must(t, store.Iterate([]byte("w/"), func(k, _ []byte) bool {
		if name := string(k[:3]); strings.Contains("w/o w/c w/i", name) {
			index = append(index, ledger.Change{Key: slices.Clone(k)})
		}
		return true
	}))
	if len(index) != 5 {
		t.Fatalf("the index has %d records, want three openings, a closing and its end", len(index))
	}
	must(t, store.Write(index))
	check(w.watcher(store))

	// Event 5, a deposit, is no opening and no end, though a replay that came to nothing left it in the index as both.
	opening, closing := slices.Clone(index[2].Key), slices.Clone(index[0].Key)
	opening[len(opening)-1], closing[len(closing)-1] = 5, 5
	must(t, store.Write([]ledger.Change{{Key: opening, Value: []byte{1}}, {Key: closing, Value: []byte{1}}}))
	check(w.watcher(store))
}
