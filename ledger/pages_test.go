package ledger

import (
	"errors"
	"testing"

	"github.com/phantom-paradox/paradox/network"
)

// scattered returns payments between wallets of which each has a page of its own.
func scattered(t *testing.T, wallets int) (w *world, list []BatchIntent) {
	f := testFile()
	f.FeeBps, f.Params.MaxWallets = 0, network.MaxWalletsLimit
	w = newWorld(t, f)
	for k := range wallets {
		at := Event{Tag: EventOpen, Mint: f.Mints[0].Mint, Entry: uint32(k+1) * PageEntries, Owner: keyOf("wallet", k)}
		w.emit(at)
		if k%2 == 1 {
			w.emit(Event{Tag: EventDeposit, Mint: at.Mint, Entry: at.Entry, Amount: 1})
			list = append(list, w.pay(at.Owner, keyOf("wallet", k-1), 1))
		}
	}
	return w, list
}

// Without MaxVaultAccounts, this batch is valid and has more chunks than the vault applies.
func TestScatteredEntriesStayWithinTheVaultsChunks(t *testing.T) {
	w, list := scattered(t, 16_400)
	in := w.input(list...)
	ev, set, err := w.opening().evaluateBatch(in)
	w.must(err)
	unchecked, err := ev.write(in, set)
	w.must(err)
	if _, err := w.opening().Execute(in); !errors.Is(err, ErrBatch) {
		t.Fatalf("a batch of %d chunks: got %v, want ErrBatch", len(unchecked.Chunks), err)
	}

	sel := w.choose(list, SelectParams{})
	r, err := w.opening().Execute(w.input(sel.Intents...))
	w.must(err)
	t.Logf("all %d payments make %d chunks; a leader takes %d, in %d chunks", len(list), len(unchecked.Chunks), len(sel.Taken), len(r.Chunks))
	if len(sel.Taken) != network.MaxVaultAccounts/2 {
		t.Errorf("the leader takes %d payments, want %d", len(sel.Taken), network.MaxVaultAccounts/2)
	}
}
