package wallet_test

import (
	"testing"

	"github.com/phantom-paradox/paradox/chain"
	"github.com/phantom-paradox/paradox/chain/wallet"
	"github.com/phantom-paradox/paradox/intent"
)

// A test chain that was reset has the same vault at the same endpoint, with other entries.
func TestANoteOfAnotherChainHidesNoEntry(t *testing.T) {
	dir := t.TempDir()

	for _, opened := range []uint64{98, 99} {
		_, client := start(t)
		a := begin(t, client, 33)
		w := a.w.Remembering(dir)

		_, err := a.w.OpenEntriesBy(a.ctx, key(1), a.mint, []intent.Key{a.owner(opened)})
		must(t, err)

		got, err := w.Account(a.ctx, a.owner(99), a.mint)
		must(t, err)

		if want := opened == 99; got.Open != want {
			t.Errorf("after opening an entry for wallet %d: got open %t, want %t", opened, got.Open, want)
		}
	}
}

func TestManyOwnersAreReadFromTheirPages(t *testing.T) {
	_, client := start(t)
	a := begin(t, client, 1)
	counter := &pageCounter{Client: client}
	w := wallet.New(wallet.Config{RPC: counter, Addresses: chain.Addresses(a.file)}).Remembering(t.TempDir())

	var owners []intent.Key
	for i := range uint64(80) {
		owners = append(owners, a.owner(100+i))
	}

	numbers, err := w.OpenEntriesBy(a.ctx, key(1), a.mint, owners)
	must(t, err)

	for _, c := range []struct{ owners, pages int }{{1, 1}, {20, 0}, {70, 1}} {
		counter.reads = 0

		got, err := w.EntriesFor(a.ctx, a.mint, owners[:c.owners], func(intent.Key) (uint32, bool) { return 0, false })
		if err != nil || len(got) != c.owners || counter.reads != c.pages || got[0].Number != numbers[got[0].Owner] {
			t.Errorf("got %d entries, %v from %d pages, want %+v", len(got), err, counter.reads, c)
		}
	}
}
