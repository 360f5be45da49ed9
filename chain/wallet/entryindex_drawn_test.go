package wallet_test

import (
	"math/rand/v2"
	"testing"
	"time"

	"github.com/phantom-paradox/paradox/chain/vault"
	"github.com/phantom-paradox/paradox/chain/wallet"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/internal/testseed"
)

func TestAnIndexFindsTheEntriesOfAGrowingPurse(t *testing.T) {
	steps := []uint32{0, 1, vault.PageEntries - 1, vault.PageEntries, 2 * vault.PageEntries}

	for seed := range testseed.Range(t, 0, 4) {
		random := rand.New(rand.NewPCG(seed, 0))
		endpoint := &largePurse{}
		index := wallet.New(wallet.Config{RPC: endpoint}).EntryIndex(intent.Key{})

		for range 4 {
			firstNew := endpoint.count
			endpoint.count += steps[random.IntN(len(steps))]
			endpoint.shown = endpoint.count

			for _, want := range []uint32{random.Uint32N(endpoint.count + 1), firstNew, endpoint.count} {
				endpoint.pagesRead = 0

				got, found, err := index.Find(t.Context(), ownerOfEntry(want), time.Hour)
				if err != nil || found != (want < endpoint.count) || (found && got != want) {
					t.Fatalf("of %d: got entry %d, %t, %v, want %d if it is open", endpoint.count, got, found, err, want)
				}

				if endpoint.count <= vault.PageEntries && endpoint.pagesRead > 1 {
					t.Fatalf("got %d reads of the only page, want 1", endpoint.pagesRead)
				}
			}
		}
	}
}
