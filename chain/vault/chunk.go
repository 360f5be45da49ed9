package vault

import (
	"crypto/sha256"
	"slices"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/ledger"
)

// Chunks and members are the ledger's, which makes them.
type (
	Chunk  = ledger.Chunk
	Pair   = ledger.Pair
	Member = ledger.ChunkMember
	// An ItemMove gives an item to another owner.
	ItemMove = ledger.ItemMove
)

// The kinds of a chunk.
const (
	ChunkDebits  = ledger.ChunkDebits
	ChunkCredits = ledger.ChunkCredits
	ChunkItems   = ledger.ChunkItems
	ChunkMembers = ledger.ChunkMembers
)

// ParseChunk reads a chunk; see ledger.ParseChunk.
func ParseChunk(b []byte) (*Chunk, error) { return ledger.ParseChunk(b) }

// ParseAppliedChunk reads any chunk that the program applies. That is more than a settlement ever
// contains: a turned quorum can certify items in any order, and more than ledger.MaxItems of them.
func ParseAppliedChunk(b []byte) (*Chunk, error) {
	const moveSize = 3 * len(intent.Key{})
	if len(b) <= 1 || b[0] != ChunkItems || (len(b)-1)%moveSize != 0 {
		return ParseChunk(b)
	}

	c := &Chunk{Kind: ChunkItems}
	for m := range slices.Chunk(b[1:], moveSize) {
		c.Items = append(c.Items, ItemMove{Mint: intent.Key(m), Before: intent.Key(m[32:]), After: intent.Key(m[64:])})
	}
	return c, nil
}

// Heads are the heads of a settlement; see ledger.SettlementHeads.
func Heads(chunks [][]byte) []intent.Hash { return ledger.SettlementHeads(chunks) }

// Accumulate is the forward accumulator after a chunk.
func Accumulate(acc intent.Hash, chunk []byte) intent.Hash {
	h := sha256.New()
	h.Write(acc[:])
	h.Write(chunk)
	return intent.Hash(h.Sum(nil))
}
