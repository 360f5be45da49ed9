package svm

import (
	"encoding/binary"
	"math"
	"testing"

	"github.com/gagliardetto/solana-go"

	"github.com/phantom-paradox/paradox/chain/vault"
	"github.com/phantom-paradox/paradox/intent"
)

// mintAndDeposit mints to the issuer's token account and deposits from there into an entry.
func (w *world) mintAndDeposit(mint intent.Key, entry uint32, amount uint64) []solana.Instruction {
	issuer := w.person("issuer").PublicKey()
	source, data := w.Associated(issuer, mint), binary.LittleEndian.AppendUint64([]byte{7}, amount)
	return []solana.Instruction{
		token2022(data, "wws", solana.PublicKey(mint), source, w.payer.PublicKey()),
		w.Deposit(issuer, source, mint, entry, amount),
	}
}

// burnFromPurse takes tokens out of a purse as the mint's permanent delegate.
func (w *world) burnFromPurse(mint intent.Key, amount uint64) solana.Instruction {
	purse, _ := w.Purse(mint)
	tokens, _ := w.Tokens(purse)
	data := binary.LittleEndian.AppendUint64([]byte{8}, amount)
	return token2022(data, "wws", tokens, solana.PublicKey(mint), w.payer.PublicKey())
}

// unbacked credits an entry with an amount that the purse does not have afterwards.
func (w *world) unbacked(entry uint32, amount uint64) {
	w.Helper()
	w.ok(append(w.mintAndDeposit(w.mint, entry, amount), w.burnFromPurse(w.mint, amount))...)
}

// A permanent delegate cannot fill the entries of a pending height, so the height can be finished
// and undone. The funds in flight count as owed.
func TestAPurseOwesNoMoreThanAnEntryHolds(t *testing.T) {
	t.Parallel()
	w := with2022(t, "permanent-delegate")
	w.makeTokens("issuer", 0)
	w.unbacked(1, 2)
	w.jump(rest)
	h := w.next(append(transferOf(w, 1, 2, 2), []byte{9})...)
	w.ok(w.certify(h, w.quorum()...), w.apply(h, 0))

	for entry := range uint32(3) {
		w.fails(vault.Overflow, w.mintAndDeposit(w.mint, entry, math.MaxUint64-1)...)
	}
	w.unbacked(1, math.MaxUint64-2)
	w.fails(vault.Overflow, w.mintAndDeposit(w.mint, 2, 1)...)

	w.ok(w.apply(h, 1))
	w.jump(dropTime + 1)
	w.ok(w.Drop(), w.unapply(h, 1), w.unapply(h, 0))
	equal(t, w.entry(1).Available, math.MaxUint64)
}

// A withdrawal makes room for as much as it pays, also when it leaves nothing owed.
func TestAWithdrawalLowersWhatAPurseOwes(t *testing.T) {
	t.Parallel()
	w := with2022(t, "permanent-delegate")
	ann, to := w.person("ann").PublicKey(), w.makeTokens("issuer", 0)
	w.ok(w.mintAndDeposit(w.mint, 1, math.MaxUint64)...)
	w.ok(w.Request(ann, w.mint, 1, 5))
	w.settle()
	w.ok(w.Withdraw(ann, to, w.mint, 1), w.burnFromPurse(w.mint, 1))

	w.fails(vault.Overflow, append(w.mintAndDeposit(w.mint, 2, 1),
		w.Deposit(w.person("issuer").PublicKey(), to, w.mint, 2, 5))...)
	w.ok(w.Deposit(w.person("issuer").PublicKey(), to, w.mint, 1, 5))

	w.ok(w.mintAndDeposit(w.mint, 1, 1)[0]) // the issuer returns the unit that it took
	back := append(binary.LittleEndian.AppendUint64([]byte{12}, 1), decimals)
	w.ok(token2022(back, "wrws", to, solana.PublicKey(w.mint), w.purseNow().Tokens, w.person("issuer").PublicKey()))
	w.leave("ann", 1)
	w.ok(w.Withdraw(ann, to, w.mint, 1), w.Deposit(w.person("issuer").PublicKey(), to, w.mint, 2, math.MaxUint64))
}

// What a purse owes outlasts its mint: one that is made anew without a delegate gets no new room.
func TestWhatIsOwedOutlastsTheMint(t *testing.T) {
	t.Parallel()
	w := with2022(t, "permanent-delegate", "close-authority")
	w.makeTokens("issuer", 0)
	w.unbacked(1, math.MaxUint64)
	w.ok(token2022([]byte{9}, "wws", solana.PublicKey(w.mint), w.person("ben").PublicKey(), w.payer.PublicKey()))

	equal(t, w.makeMint("2022"), w.mint)
	w.fails(vault.Overflow, w.mintAndDeposit(w.mint, 2, 1)...)
}
