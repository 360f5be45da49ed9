package query

import (
	"context"
	"slices"
	"testing"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/ledger"
	"github.com/phantom-paradox/paradox/network"
	"github.com/phantom-paradox/paradox/node/consensus/consensustest"
	"github.com/phantom-paradox/paradox/node/records"
)

func TestIntentsOfOneBundleCostOneRead(t *testing.T) {
	file, _ := consensustest.NewNetwork(t, 1, func(*network.File) {})
	payer := consensustest.NewWallet(0)
	pay := func(amount uint64) *intent.Signed { return payer.Pay(t, file.Intents(), intent.Key{1}, amount, 600) }
	bundles := map[ledger.CID][]*intent.Signed{"a": {pay(1), pay(2), pay(3)}, "b": {pay(4)}}

	var reads []ledger.CID

	r := &recordedIntents{block: func(_ context.Context, c ledger.CID) ([]byte, error) {
		reads = append(reads, c)
		return intent.EncodeList(bundles[c]), nil
	}}

	for _, bundle := range []ledger.CID{"a", "b", "a"} {
		for place, want := range bundles[bundle] {
			got, err := r.read(t.Context(), &records.IntentOutcome{Bundle: []byte(bundle), Place: uint32(place)})
			if err != nil || got.Amount != want.Amount {
				t.Fatalf("place %d of bundle %q: got %v, %v, want the amount %d", place, string(bundle), got, err, want.Amount)
			}
		}
	}

	if want := []ledger.CID{"a", "b"}; !slices.Equal(reads, want) {
		t.Errorf("got %d reads, want %d", len(reads), len(want))
	}
}
