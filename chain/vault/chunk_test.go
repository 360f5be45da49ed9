package vault_test

import (
	"bytes"
	"testing"

	"github.com/gagliardetto/solana-go"

	"github.com/phantom-paradox/paradox/chain/vault"
	"github.com/phantom-paradox/paradox/intent"
)

func TestFitsCountsEachPageOnceAndAsFull(t *testing.T) {
	at, payer := vault.NewAddresses(intent.Key{1}, intent.Hash{2}), solana.PublicKey{3}

	for name, c := range map[string]struct {
		firstPages []uint32 // of chunks of 12 pages
		want       bool
	}{
		"33 pages":        {[]uint32{0, 12, 21}, true},
		"34 pages":        {[]uint32{0, 12, 22}, false},
		"12 pages thrice": {[]uint32{0, 0, 0}, true},
	} {
		var ixs []solana.Instruction

		for _, first := range c.firstPages {
			chunk := vault.Chunk{Kind: vault.ChunkDebits}
			for i := range uint32(12) {
				chunk.Pairs = append(chunk.Pairs, vault.Pair{Entry: (first + i) * vault.PageEntries, Amount: 1})
			}

			ix, err := at.Land(payer, chunk.Encode(), intent.Hash{})
			if err != nil {
				t.Fatal(err)
			}
			ixs = append(ixs, ix)
		}

		if got := vault.Fits(payer, ixs...); got != c.want {
			t.Errorf("%s: got %t, want %t", name, got, c.want)
		}
	}
}

func FuzzParseAppliedChunk(f *testing.F) {
	f.Add((&vault.Chunk{Kind: vault.ChunkItems, Items: []vault.ItemMove{{Mint: intent.Key{2}}, {}}}).Encode())
	f.Add((&vault.Chunk{Kind: vault.ChunkCredits, Pairs: []vault.Pair{{Entry: 1, Amount: 2}}}).Encode())
	f.Fuzz(func(t *testing.T, b []byte) {
		if c, err := vault.ParseAppliedChunk(b); err == nil && !bytes.Equal(c.Encode(), b) {
			t.Errorf("got %x, want %x", c.Encode(), b)
		}
	})
}
