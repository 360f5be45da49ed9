package ledger

import (
	"errors"
	"math"
	"testing"

	"github.com/phantom-paradox/paradox/intent"
)

// A mint whose balances sum to more than 64 bits stops nothing else, listed or not.
func TestAnInflatedMintAffectsOnlyItself(t *testing.T) {
	w := newWorld(t, testFile())
	ann, ben, listed, unlisted := keyOf("wallet", 0), keyOf("wallet", 1), w.file.Mints[0].Mint, intent.Key{0xbb}
	w.fund(ann, 0, 1000)
	w.fund(ben, 0, 0)
	w.deposit(unlisted, w.open(ann, unlisted), math.MaxUint64)
	w.deposit(unlisted, w.open(ben, unlisted), 1)
	w.run(w.pay(ann, ben, 1))

	full := w.open(keyOf("wallet", 2), listed)
	w.deposit(listed, full, math.MaxUint64)
	if _, err := w.opening().Execute(w.input(w.pay(ann, ben, 1))); !errors.Is(err, ErrBatch) {
		t.Errorf("a payment of an inflated mint: got %v, want it refused", err)
	}
	w.request(listed, full, 1000)
	w.run()

	n := w.state.Cut().Number
	o, err := w.state.Open([]Event{
		{Number: n + 1, Tag: EventSettled, Height: w.state.Height(), Digest: w.state.HeaderDigest()},
		{Number: n + 2, Tag: EventWithdraw, Mint: listed, Entry: full, Amount: 1000},
	})
	w.must(err)
	_, err = o.Execute(w.input(w.pay(ann, ben, 1)))
	w.must(err)
}

// A deposit that fitted in the vault before a height's credit is no contradiction, if a withdrawal
// has made room when the height settles.
func TestADepositBeforeTheCreditMayFillAnEntry(t *testing.T) {
	w := newWorld(t, testFile())
	ann, ben, mint := keyOf("wallet", 0), keyOf("wallet", 1), w.file.Mints[0].Mint
	w.fund(ann, 0, 1000)
	entry := w.open(ben, mint)
	w.request(mint, entry, 7)
	w.run(w.pay(ann, ben, 5))

	n := w.state.Cut().Number
	fill := Event{Number: n + 1, Tag: EventDeposit, Mint: mint, Entry: entry, Amount: math.MaxUint64}
	take := Event{Number: n + 2, Tag: EventWithdraw, Mint: mint, Entry: entry, Amount: 7}
	settled := Event{Number: n + 3, Tag: EventSettled, Height: w.state.Height(), Digest: w.state.HeaderDigest()}
	o, err := w.state.Open([]Event{fill, take, settled})
	w.must(err)
	if e, _, _ := o.Entry(mint, entry); e.Balance != math.MaxUint64-2 {
		t.Errorf("got a balance of %d, want 2^64 - 3", e.Balance)
	}

	settled.Number--
	if _, err := w.state.Open([]Event{fill, settled}); !errors.Is(err, ErrConflict) {
		t.Errorf("without the withdrawal: got %v, want %v", err, ErrConflict)
	}
}
