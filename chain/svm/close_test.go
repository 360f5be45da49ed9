package svm

import (
	"math"
	"testing"

	"github.com/gagliardetto/solana-go"

	"github.com/phantom-paradox/paradox/chain/vault"
	"github.com/phantom-paradox/paradox/intent"
)

// leave requests everything of an entry, and settles a height that knows it.
func (w *world) leave(owner string, entry uint32) {
	w.Helper()
	w.ok(w.Request(w.person(owner).PublicKey(), w.mint, entry, vault.Everything))
	w.settle()
}

// An owner closes an entry that another wallet opened. Its rent goes back to that wallet at once, and its number to no one.
func TestRentGoesBackToItsPayer(t *testing.T) {
	t.Parallel()
	w := founded(t, 4, "ann", "ben", "cid")
	ann, payer := w.person("ann").PublicKey(), w.payer.PublicKey()
	w.deposit("ann", 1, 100)
	w.leave("ann", 1)
	to := w.newTokens("ann", w.mint, 0)
	w.fails(vault.NotEmpty, w.Close(ann, payer, w.mint, 1))

	had, size, annHad := w.account(payer).Lamports, len(w.page(0).Data), w.account(ann).Lamports
	w.ok(w.Withdraw(ann, to, w.mint, 1), w.Close(ann, payer, w.mint, 1))
	equal(t, w.tokens(to), 100)
	equal(t, w.account(payer).Lamports, had+vault.EntrySize*6960-w.last.Fee)
	equal(t, w.account(ann).Lamports, annHad)
	equal(t, len(w.page(0).Data), size-vault.EntrySize)
	equal(t, w.page(0).Lamports, (128+48+3*vault.EntrySize)*6960)
	equal(t, w.vaultNow().Generation, 0)

	from := w.newTokens("ann", w.mint, 9)
	w.fails(vault.BadEntry, w.Deposit(ann, from, w.mint, 1, 9)) // one that was signed before
	w.ok(w.OpenEntry(payer, w.mint, intent.Key(w.person("dan").PublicKey()), 4))
	equal(t, w.entry(4).Owner, intent.Key(w.person("dan").PublicKey()))
	equal(t, w.entry(4).Available, 0)
	w.fails(vault.BadEntry, w.Deposit(ann, from, w.mint, 1, 9))
	w.ok(w.Deposit(ann, from, w.mint, 2, 9)) // the entries behind keep their numbers
	w.settle(transferOf(w, 2, 4, 9)...)
	equal(t, w.entry(4).Available, 9)
}

func transferOf(w *world, from, to uint32, amount uint64) [][]byte {
	return [][]byte{w.debits(vault.Pair{Entry: from, Amount: amount}), w.credits(vault.Pair{Entry: to, Amount: amount})}
}

// Rent falls: who paid the old price gets it back, and who opens an entry then pays all of the new one.
func TestRentThatFell(t *testing.T) {
	t.Parallel()
	w := founded(t, 4, "ann", "ben")
	w.alone = true
	must(t, w.s.SetRent(w.ctx, 348, math.Float64bits(2.0)))
	had := w.page(0).Lamports
	payer, ann, ben := w.payer.PublicKey(), w.person("ann").PublicKey(), w.person("ben").PublicKey()
	w.ok(w.OpenEntry(payer, w.mint, intent.Key(ann), 3))
	equal(t, w.page(0).Lamports, had+vault.EntrySize*696)

	w.leave("ann", 1)
	w.leave("ben", 2)
	w.leave("ann", 3)
	for entry, want := range map[uint32]uint64{1: 6960, 2: 6960, 3: 696} {
		owner := ann
		if entry == 2 {
			owner = ben
		}
		before := w.account(payer).Lamports
		w.ok(w.Close(owner, payer, w.mint, entry))
		equal(t, w.account(payer).Lamports+w.last.Fee-before, vault.EntrySize*want)
	}
	equal(t, w.page(0).Lamports, (128+48+vault.EntrySize)*6960)
}

func TestCloseRefuses(t *testing.T) {
	t.Parallel()
	w := founded(t, 4, "ann", "ben")
	ann, ben, payer := w.person("ann").PublicKey(), w.person("ben").PublicKey(), w.payer.PublicKey()
	closing := w.Close(ann, payer, w.mint, 1)
	w.fails(vault.NoRequest, closing)
	w.ok(w.Request(ann, w.mint, 1, math.MaxUint64-1))
	w.jump(withdrawDelay)
	w.fails(vault.NoRequest, closing)

	w.ok(w.Request(ann, w.mint, 1, vault.Everything))
	w.fails(vault.Locked, closing)
	w.jump(withdrawDelay)
	w.fails(vault.NotOwner, w.Close(ben, payer, w.mint, 1))
	w.fails(vault.BadEntry, w.Close(ann, payer, w.mint, 3))
	w.fails(vault.BadPayer, w.Close(ann, ann, w.mint, 1))
	w.fails(vault.BadPayer, w.Close(ann, ben, w.mint, 1))
	w.fails(vault.BadAccounts, edit(closing, func(g *solana.GenericInstruction) {
		g.AccountValues = append(g.AccountValues, solana.NewAccountMeta(ben, true, false))
	}))

	w.patch(w.Vault, set32(88, math.MaxUint32))
	w.fails(vault.Overflow, closing)
	w.patch(w.Vault, set32(88, 0))
	w.ok(closing)
	w.fails(vault.BadEntry, closing)
	v := w.vaultNow()
	equal(t, v.Generation, 1) // no header that may not know it can be certified
	equal(t, v.Floor, v.EventNumber)

	fees := w.person("fees").PublicKey()
	w.leave("fees", 0)
	w.fails(vault.NotEmpty, w.Close(fees, payer, w.mint, 0))
}

// While a height that knows of no closing is pending, no entry is closed that it may credit.
func TestAPendingHeightKeepsEntriesOpen(t *testing.T) {
	t.Parallel()
	w := founded(t, 4, "ann", "ben")
	w.deposit("ann", 1, 100)
	ben, payer := w.person("ben").PublicKey(), w.payer.PublicKey()
	w.jump(rest)
	h := w.next(transfer(60)(w)...)
	w.ok(w.Request(ben, w.mint, 2, vault.Everything))
	w.decide(h)
	w.jump(withdrawDelay)
	w.fails(vault.HeightPending, w.Close(ben, payer, w.mint, 2))

	w.ok(w.apply(h, 0), w.apply(h, 1))
	w.fails(vault.NotEmpty, w.Close(ben, payer, w.mint, 2))
	to := w.newTokens("ben", w.mint, 0)
	w.ok(w.Withdraw(ben, to, w.mint, 2), w.Close(ben, payer, w.mint, 2))
	equal(t, w.tokens(to), 60)
}

// The rent goes to who paid it, else to the owner, else it stays in the page: an account that could
// not exist with it keeps no entry open.
func TestWhoGetsTheRent(t *testing.T) {
	t.Parallel()
	const (
		rent   = vault.EntrySize * 6960
		enough = 128*6960 - rent // with the rent, an account without data is free of rent
	)
	w := founded(t, 4)
	ann, gone := w.person("ann").PublicKey(), w.person("gone").PublicKey()
	lamports := func(k solana.PublicKey) uint64 {
		if a := w.account(k); a != nil {
			return a.Lamports
		}
		return 0
	}

	for i, c := range []struct {
		name      string
		opener    solana.PublicKey
		goneData  int
		gone, ann uint64    // lamports before
		want      [3]uint64 // what gone, ann and the page have of the rent afterwards
	}{
		{"the owner paid", ann, 0, sol, sol, [3]uint64{0, rent, 0}},
		{"the opener has just enough", gone, 0, enough, sol, [3]uint64{rent, 0, 0}},
		{"the opener has too little", gone, 0, enough - 1, sol, [3]uint64{0, rent, 0}},
		{"the opener has too little for its data", gone, 1, enough, sol, [3]uint64{0, rent, 0}},
		{"the opener has nothing", gone, 0, 0, sol, [3]uint64{0, rent, 0}},
		{"neither has anything", gone, 0, 0, 0, [3]uint64{0, 0, rent}},
	} {
		entry := uint32(i + 1)

		w.put(c.opener, solana.SystemProgramID, nil, sol)
		w.ok(w.OpenEntry(c.opener, w.mint, intent.Key(ann), entry))
		w.leave("ann", entry)
		w.put(gone, solana.SystemProgramID, make([]byte, c.goneData), c.gone)
		w.put(ann, solana.SystemProgramID, nil, c.ann)

		page := w.page(0).Lamports - rent
		w.ok(w.Close(ann, c.opener, w.mint, entry))
		if got := [3]uint64{lamports(gone) - c.gone, lamports(ann) - c.ann, w.page(0).Lamports - page}; got != c.want {
			t.Errorf("%s: opener, owner and page got %v, want %v", c.name, got, c.want)
		}
	}
}

// A price of rent that the program cannot read keeps no entry open.
func TestClosingWithAnUnknownRent(t *testing.T) {
	t.Parallel()
	w := founded(t, 4, "ann")
	w.alone = true
	w.leave("ann", 1)
	must(t, w.s.SetRent(w.ctx, 348, math.Float64bits(1.5)))

	payer := w.payer.PublicKey()
	had := w.account(payer).Lamports
	w.ok(w.Close(w.person("ann").PublicKey(), payer, w.mint, 1))
	equal(t, w.account(payer).Lamports+w.last.Fee-had, vault.EntrySize*6960)
}

// The search for an entry among closed ones stays within the units that a chunk has.
func TestAPageOfClosedEntries(t *testing.T) {
	t.Parallel()
	w := founded(t, 4, "ann", "ben")
	const paid = 200
	w.deposit("ann", 1, paid)
	purse, _ := w.Purse(w.mint)
	k, _ := w.Page(purse, 0)
	p, err := vault.DecodePage(w.page(0).Data)
	must(t, err)

	ben := p.Entries[2]
	p.Entries = p.Entries[:2]
	for n := uint32(vault.PageEntries / 2); n < vault.PageEntries; n++ { // those between are closed
		ben.Number = n
		p.Entries = append(p.Entries, ben)
	}
	w.put(k, program(), p.Encode(), sol)
	next := vault.Page{Purse: purse, Index: 1}
	for n := range uint32(vault.PageEntries) { // none is closed here
		ben.Number = vault.PageEntries + n
		next.Entries = append(next.Entries, ben)
	}
	second, _ := w.Page(purse, 1)
	w.put(second, program(), next.Encode(), sol)
	w.patch(purse, set32(112, 2*vault.PageEntries))

	var credits []vault.Pair
	for n := range uint32(paid - 1) {
		credits = append(credits, vault.Pair{Entry: vault.PageEntries/2 + n, Amount: 1})
	}
	last := uint32(2*vault.PageEntries - 1)
	credits = append(credits, vault.Pair{Entry: last, Amount: 1})
	h := w.next(w.debits(vault.Pair{Entry: 1, Amount: paid}), w.credits(credits[0]), w.credits(credits[1:]...))
	w.jump(rest)
	w.decide(h)
	w.ok(w.apply(h, 0))

	for i, least := range []uint64{1: 3000, 2: 10_000} {
		if i == 0 {
			continue
		}
		credit := w.apply(h, i)
		w.ok(credit)
		if limit := uint64(vault.Units([]solana.Instruction{credit})); w.last.Units > limit || w.last.Units < least {
			t.Errorf("chunk %d takes %d units, want from %d to %d", i, w.last.Units, least, limit)
		}
	}
	equal(t, w.entry(vault.PageEntries/2+paid-2).Available, 1)
	equal(t, w.entry(last).Available, 1)
}
