package retention

import (
	"slices"
	"testing"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/ledger"
)

func TestPruningFindsTheHistoriesOfAllPayees(t *testing.T) {
	shared := func(to byte) []intent.Share { return []intent.Share{{To: intent.Key{to}, Amount: 1}} }

	var list []ledger.BatchIntent

	for n, i := range []intent.Intent{
		{Kind: intent.Ask, From: intent.Key{1}, Shares: shared(2)},
		{Kind: intent.Buy, From: intent.Key{3}, Ask: &intent.ID{0}},
		{Kind: intent.Pay, From: intent.Key{4}, To: &intent.Key{5}, Shares: shared(6)},
	} {
		list = append(list, ledger.BatchIntent{ID: intent.ID{byte(n)}, Signed: &intent.Signed{Intent: i}})
	}

	got, want := intent.SortPayees(wallets(list)), []intent.Key{{1}, {2}, {3}, {4}, {5}, {6}}
	if !slices.Equal(got, want) {
		t.Errorf("got the wallets %v, want %v", got, want)
	}
}
