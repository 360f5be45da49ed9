package ledger

import (
	"fmt"
	"math"
	"slices"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/internal/geometry"
	"github.com/phantom-paradox/paradox/network"
)

// The vault applies at most MaxChunks chunks of a height, and a chunk ends at its 16th page or item. A height with more
// chunks could be decided and never settle. So a batch has a bound on its pages and items beside that on its balances
// (docs/spec/batch.md).

// programGeometry returns the geometry of the vault program.
func programGeometry() geometry.Vault {
	return geometry.Vault{PageEntries: PageEntries, ChunkPages: MaxPages, Accounts: network.MaxVaultAccounts}
}

// geometry returns that of the network's vault.
func (o *Opening) geometry() geometry.Vault {
	if small := o.file.Geometry; small != nil {
		return *small
	}

	return programGeometry()
}

// A pageRef names a page of a purse.
type pageRef struct {
	mint  intent.Key
	index uint32
}

// pageOf returns the page of an account's entry.
func (c *checker) pageOf(account int32) pageRef {
	a := &c.accounts[account]

	return pageRef{a.Mint, a.Number / c.o.geometry().PageEntries}
}

// A footprint has the accounts of the vault that an outcome changes, without the settlers' pay.
type footprint struct {
	pages map[pageRef]bool
	items int
}

// size returns the number of pages and items.
func (f footprint) size() int { return len(f.pages) + f.items }

// footprint returns that of the set that was evaluated last. On top of a union it leaves out the union's pages. Its
// size is at most the number of changes.
func (ev *batchEvaluation) footprint() footprint {
	f := footprint{pages: map[pageRef]bool{}, items: ev.deliveredItems()}

	for k := range ev.outcome.Deltas {
		page := ev.pageOf(int32(ev.outcome.Deltas[k].Account))
		if !ev.o.under.footprint.pages[page] {
			f.pages[page] = true
		}
	}

	return f
}

// footprintLimit returns how many pages and items a batch may change, beside those of the slices confirmed so far.
func (o *Opening) footprintLimit() int { return o.geometry().Accounts - o.under.footprint.size() }

// checkFootprint checks that the vault can apply all chunks of the outcome.
func (ev *batchEvaluation) checkFootprint() error {
	n := ev.footprint().size()
	limit := ev.o.footprintLimit()

	if n > limit {
		return fmt.Errorf("%w: it changes %d pages and items of the vault, at most %d", ErrBatch, n, limit)
	}

	return nil
}

// A pageBudget counts the pages and items that a selection touches. Unlike a footprint, it also counts a page whose
// changes cancel out, because they may not once other candidates are left out.
type pageBudget struct {
	checker *checker
	touched map[pageRef]bool
	left    int

	isUnlimited bool
}

// newPageBudget returns the budget of an empty selection. It is unlimited if the limit on changes is the tighter one,
// as on every network whose max_wallets is at most network.MaxVaultAccounts.
func (s *selector) newPageBudget() *pageBudget {
	b := &pageBudget{checker: s.checker, touched: map[pageRef]bool{}, left: s.o.footprintLimit()}
	if s.params.MaxDeltas <= b.left {
		b.left, b.isUnlimited = math.MaxInt, true
	}

	return b
}

// newPages returns the pages of some accounts that neither the selection nor a union under it has, each once.
// An unlimited budget counts none.
func (b *pageBudget) newPages(accounts []int32) (pages []pageRef) {
	if b.isUnlimited {
		return nil
	}

	for _, account := range accounts {
		page := b.checker.pageOf(account)
		if !b.touched[page] && !b.checker.o.under.footprint.pages[page] && !slices.Contains(pages, page) {
			pages = append(pages, page)
		}
	}

	return pages
}

// allows reports whether new pages and a number of items fit.
func (b *pageBudget) allows(pages []pageRef, items int) bool { return len(pages)+items <= b.left }

// spend counts new pages and a number of items.
func (b *pageBudget) spend(pages []pageRef, items int) {
	b.left -= len(pages) + items

	for _, page := range pages {
		b.touched[page] = true
	}
}
