package svm

import (
	"slices"
	"testing"

	"github.com/phantom-paradox/paradox/chain/vault"
	"github.com/phantom-paradox/paradox/intent"
)

// A turned quorum that ignores a request and keeps a height pending, with one small chunk after another, holds its owner up until the drop
// time and no longer: then anyone begins the reversal, whatever was applied just before; nothing is applied after it; and when the height is
// undone the vault is free, though the quorum has the next one ready.
func TestAnOwnerLeavesATurnedQuorum(t *testing.T) {
	t.Parallel()
	w := founded(t, 4, "ann", "ben", "turned")
	w.deposit("ann", 1, 100)
	w.deposit("turned", 3, 1000)
	ann, to := w.person("ann").PublicKey(), w.newTokens("ann", w.mint, 0)
	w.jump(rest)
	h := w.next(slices.Repeat([][]byte{w.debits(vault.Pair{Entry: 3, Amount: 1})}, 2*dropTime)...)
	w.ok(w.Request(ann, w.mint, 1, 100)) // after the header's cut
	w.decide(h)

	applied := 0
	for range dropTime + 10 { // applying goes on after the drop time until someone drops
		w.ok(w.apply(h, applied))
		applied++
		w.fails(vault.HeightPending, w.Withdraw(ann, to, w.mint, 1))
		w.jump(1)
	}
	w.ok(w.apply(h, applied), w.Drop())
	w.fails(vault.Reversing, w.apply(h, applied+1))
	for i := applied; i >= 0; i-- {
		w.ok(w.unapply(h, i))
	}
	equal(t, w.entry(3).Available, 1000)

	w.fails(vault.TooSoon, w.certify(w.next(), w.members...))
	w.jump(rest - 1)
	w.fails(vault.TooSoon, w.certify(w.next(), w.members...))
	w.ok(w.Withdraw(ann, to, w.mint, 1))
	equal(t, w.tokens(to), 100)
}

// However long a quorum keeps a height pending, the vault is free for a quarter of that afterwards
// and for at least one whole slot, also with a gap of none.
func TestTheVaultRests(t *testing.T) {
	t.Parallel()
	w := newWorld(t, 4)
	w.founding.Gap = 0
	w.Addresses = vault.NewAddresses(intent.Key(program()), w.founding.Hash(program()))
	w.ok(w.CreateVault(w.payer.PublicKey(), w.founding))
	list := (&vault.Chunk{Kind: vault.ChunkMembers, Members: w.founding.Members}).Encode()

	for held, want := range map[uint64]uint64{0: 2, 1: 2, 8: 2, 9: 3, 400: 100} {
		h := w.next(list)
		w.decide(h)
		w.pass(held, 0)
		w.ok(w.apply(h, 0))
		if got := w.vaultNow().NextSlot - w.slot; got != want {
			t.Errorf("pending for %d slots: the vault is free for %d, want %d", held, got, want)
		}
		w.pass(want, 0)
	}
}
