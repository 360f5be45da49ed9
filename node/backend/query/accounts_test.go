package query

import (
	"slices"
	"testing"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/ledger"
)

// The account is the lowest entry that is open. Others count from when those below them are closed, or never.
func TestTheAccountsThatAWalletHad(t *testing.T) {
	mint, other := intent.Key{1}, intent.Key{2}
	life := func(entry uint32, opened, closed uint64) ledger.Tenure {
		return ledger.Tenure{Mint: mint, Entry: entry, Opened: opened, Closed: closed}
	}
	all := []ledger.Tenure{life(1, 10, 50), life(2, 20, 40), {Mint: other, Entry: 9, Opened: 25}, life(3, 30, 60), life(4, 70, 0), life(5, 80, 0)}
	want := []pastAccount{{all[0], 10}, {all[3], 50}, {all[4], 70}}
	if got := accountsOf(all, mint); !slices.Equal(got, want) {
		t.Errorf("got %+v, want %+v", got, want)
	}
	if got := accountsOf(all, intent.Key{3}); len(got) != 0 {
		t.Errorf("a mint without an entry: got %+v, want none", got)
	}
}
