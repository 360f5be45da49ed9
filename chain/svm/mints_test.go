package svm

import (
	"encoding/binary"
	"testing"

	"github.com/gagliardetto/solana-go"

	"github.com/phantom-paradox/paradox/chain/vault"
	"github.com/phantom-paradox/paradox/intent"
)

// A mint whose authority freezes the purse's tokens holds up its own deposits and withdrawals, and no settlement and no other mint.
func TestAFrozenMint(t *testing.T) {
	t.Parallel()
	w := founded(t, 4, "ann", "ben")
	frozen, ann := w.mint, w.person("ann").PublicKey()
	w.patch(solana.PublicKey(frozen), func(d []byte) { // its payer may freeze accounts
		binary.LittleEndian.PutUint32(d[46:], 1)
		copy(d[50:], w.payer.PublicKey().Bytes())
	})
	w.deposit("ann", 1, 100)

	free := intent.Key(w.newMint("free", solana.TokenProgramID))
	w.ok(w.AddPurse(w.payer.PublicKey(), free))
	w.ok(w.OpenEntry(w.payer.PublicKey(), free, intent.Key(ann), 1))
	from := w.newTokens("ann", free, 100)
	w.ok(w.Deposit(ann, from, free, 1, 100))
	purse, _ := w.Purse(frozen)
	tokens, _ := w.Tokens(purse)
	w.ok(solana.NewInstruction(solana.TokenProgramID, solana.AccountMetaSlice{
		solana.NewAccountMeta(tokens, true, false), solana.NewAccountMeta(solana.PublicKey(frozen), false, false), solana.NewAccountMeta(w.payer.PublicKey(), false, true),
	}, []byte{10}))

	w.ok(w.Request(ann, frozen, 1, 10), w.Request(ann, free, 1, 10))
	move := func(kind uint8, mint intent.Key, entry uint32) []byte {
		return (&vault.Chunk{Kind: kind, Mint: mint, Pairs: []vault.Pair{{Entry: entry, Amount: 5}}}).Encode()
	}
	w.settle(move(vault.ChunkDebits, frozen, 1), move(vault.ChunkDebits, free, 1), move(vault.ChunkCredits, frozen, 2), move(vault.ChunkCredits, free, 0))
	to := w.newTokens("ann", frozen, 1)
	for _, ix := range []solana.Instruction{w.Withdraw(ann, to, frozen, 1), w.Deposit(ann, to, frozen, 1, 1)} {
		r := w.run(ix)
		if _, code, ok := r.Custom(); !ok || code != 17 {
			t.Errorf("with frozen tokens: want the Token program's AccountFrozen (17), got %s", r.Err)
		}
	}
	w.ok(w.Withdraw(ann, from, free, 1))
	equal(t, w.tokens(from), 10)
}

// An entry names no token account, so a wallet whose own tokens are frozen still receives payments and royalties.
func TestAFrozenPayeeIsCreditedButCannotWithdraw(t *testing.T) {
	t.Parallel()
	w := founded(t, 4, "ann", "ben")
	ben := w.person("ben").PublicKey()
	w.deposit("ann", 1, 100)

	const state, frozen, thawed = 108, 2, 1
	tokens := w.newTokens("ben", w.mint, 1)
	w.patch(tokens, func(d []byte) { d[state] = frozen })

	w.ok(w.Request(ben, w.mint, 2, 5))
	move := func(kind uint8, entry uint32) []byte {
		return (&vault.Chunk{Kind: kind, Mint: w.mint, Pairs: []vault.Pair{{Entry: entry, Amount: 5}}}).Encode()
	}
	w.settle(move(vault.ChunkDebits, 1), move(vault.ChunkCredits, 2))

	r := w.run(w.Withdraw(ben, tokens, w.mint, 2))
	if _, code, ok := r.Custom(); !ok || code != 17 {
		t.Errorf("into frozen tokens: got %s, want the Token program's AccountFrozen (17)", r.Err)
	}

	w.patch(tokens, func(d []byte) { d[state] = thawed })
	w.ok(w.Withdraw(ben, tokens, w.mint, 2))
	equal(t, w.tokens(tokens), 6)
}

// Wrapped SOL is a mint like the others, though its tokens are the lamports of their accounts.
func TestWrappedSOL(t *testing.T) {
	t.Parallel()
	w := founded(t, 4, "ann", "ben")
	mint := w.account(solana.WrappedSol)
	w.put(mint.Key, mint.Owner, mint.Data, mint.Lamports) // on the model too
	ann, native := w.person("ann").PublicKey(), intent.Key(solana.WrappedSol)
	purse, _ := w.Purse(native)
	tokens, _ := w.Tokens(purse)
	w.put(tokens, solana.SystemProgramID, nil, 5*sol) // sent ahead: it is no one's
	w.ok(w.AddPurse(w.payer.PublicKey(), native))
	w.ok(w.OpenEntry(w.payer.PublicKey(), native, intent.Key(ann), 1))

	const reserve = 2_039_280 // rent of a token account
	d := make([]byte, 165)
	copy(d, native[:])
	copy(d[32:], ann[:])
	binary.LittleEndian.PutUint64(d[64:], 3*sol)
	d[108] = 1
	binary.LittleEndian.PutUint32(d[109:], 1)
	binary.LittleEndian.PutUint64(d[113:], reserve)
	from := key("wrapped").PublicKey()
	w.put(from, solana.TokenProgramID, d, 3*sol+reserve)
	w.ok(w.Deposit(ann, from, native, 1, 2*sol))
	equal(t, w.account(from).Lamports, sol+reserve)

	// Lamports sent to the purse's tokens, and counted as tokens: they are no one's either.
	a := w.account(tokens)
	w.put(tokens, a.Owner, a.Data, a.Lamports+sol)
	w.ok(solana.NewInstruction(solana.TokenProgramID, solana.AccountMetaSlice{solana.NewAccountMeta(tokens, true, false)}, []byte{17}))
	w.ok(w.Deposit(ann, from, native, 1, 7))
	w.ok(w.Request(ann, native, 1, 10*sol))
	w.settle()
	w.ok(w.Withdraw(ann, from, native, 1))
	equal(t, w.account(from).Lamports, 3*sol+reserve)
	equal(t, w.tokens(from), 3*sol)
}
