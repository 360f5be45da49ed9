package ledger

import (
	"encoding/binary"
	"math"
	"testing"

	"github.com/phantom-paradox/paradox/network"
)

// paidEntries is how many entries the settlers' pay can add to an outcome: theirs and the fee owner's, in every mint.
const paidEntries = network.MaxMints * (maxSettlers + 1)

// mostChunks returns a bound on the chunks of a valid batch with a number of deposited items. It counts the chunks by
// the reason why they end.
func mostChunks(items int) int {
	const (
		longestPair = binary.MaxVarintLen32 + binary.MaxVarintLen64
		// A chunk that has no space for another pair has at least so many.
		fewestPairs = (ChunkRoom - chunkHead - MaxPages*PageCost) / longestPair

		endOfPurse = 2 * network.MaxMints // of its debits, and of its credits
		first      = 1                    // It is shorter than the others.
		members    = 1
	)

	// A chunk that has no space for another page has the last debits, or the last credits, of each of its pages.
	fullOfPages := (2*(network.MaxVaultAccounts-items) + paidEntries) / MaxPages
	fullOfBytes := (network.MaxWalletsLimit - items + paidEntries) / fewestPairs
	ofItems := (items + MaxItems - 1) / MaxItems

	return first + fullOfPages + fullOfBytes + endOfPurse + ofItems + members
}

func TestNoValidBatchHasMoreChunksThanTheVaultApplies(t *testing.T) {
	for items := range network.MaxVaultAccounts + 1 {
		if got := mostChunks(items); got > MaxChunks {
			t.Fatalf("a batch with %d items can have %d chunks, want at most %d", items, got, MaxChunks)
		}
	}

	t.Logf("a batch has at most %d chunks", max(mostChunks(0), mostChunks(1)))
}

// The outcome is at both limits. It has every mint, debits and credits on every page, each settler on a page of its
// own, the longest amounts, and a change of members.
func TestAScatteredOutcomeKeepsTheDerivedBound(t *testing.T) {
	const densePages = network.MaxMints

	var lists [2][]purseChange

	add := func(page, entries int) {
		for k := range entries {
			entry := uint32(page*PageEntries + k)
			change := purseChange{keyOf("mint", page%network.MaxMints), Pair{entry, math.MaxUint64}}
			lists[k%2] = append(lists[k%2], change)
		}
	}

	for page := range densePages {
		add(page, (network.MaxWalletsLimit-2*(network.MaxVaultAccounts-densePages))/densePages)
	}

	for page := densePages; page < network.MaxVaultAccounts; page++ {
		add(page, 2)
	}

	for settler := range paidEntries {
		add(network.MaxVaultAccounts+settler, 1)
	}

	list := chunks(programGeometry(), lists[0], lists[1], nil, testMembers(0, network.MaxMembers))
	got := len(list)
	most := mostChunks(0)

	if got > most || got < most*2/3 {
		t.Errorf("got %d chunks, want at most %d, and two thirds of that or more", got, most)
	}

	for _, chunk := range list {
		if _, err := ParseChunk(chunk); err != nil {
			t.Fatalf("a chunk: got %v, want no error", err)
		}
	}
}
