package wallet

import (
	"context"
	"errors"
	"fmt"
	"hash/maphash"
	"slices"
	"sync"
	"time"

	"github.com/phantom-paradox/paradox/chain/vault"
	"github.com/phantom-paradox/paradox/intent"
)

const (
	// indexedAtOnce is how many pages one request adds to an index. Its answer has about 1 MB.
	indexedAtOnce = 8
	// maxIndexedPages bounds an index to 16 million entries and 64 MiB, whatever an endpoint claims.
	maxIndexedPages = 1 << 14
)

// ErrSearching means that an [EntryIndex] has not read all pages yet. The next call continues.
var ErrSearching = errors.New("the vault's entries are still being searched")

// An EntryIndex finds any wallet's entry of one mint, for a server that strangers can ask. It reads the full pages
// once. After that, a search reads the newest page or the wallet's own. It is safe for concurrent use.
type EntryIndex struct {
	client *Client
	mint   intent.Key
	seed   maphash.Seed  // seed keeps strangers from choosing owners whose hashes collide.
	turn   chan struct{} // turn is held by the one search that extends pages.

	mu sync.Mutex
	// pages has the sorted hashes of the owners on each of the first pages. All of them are full, so none gains an owner.
	pages [][]uint32
}

// EntryIndex returns an empty index of a mint's entries.
func (c *Client) EntryIndex(mint intent.Key) *EntryIndex {
	return &EntryIndex{client: c, mint: mint, seed: maphash.MakeSeed(), turn: make(chan struct{}, 1)}
}

// Find returns the lowest number of an owner's entries. It extends the index for about limit, and returns
// [ErrSearching] if the entry can still be on a page that it has not read.
func (x *EntryIndex) Find(
	ctx context.Context, owner intent.Key, limit time.Duration,
) (number uint32, found bool, err error) {
	purse, err := x.client.purse(ctx, x.mint)
	if err != nil || purse.Entries == 0 {
		return 0, false, err
	}

	newest := (purse.Entries - 1) / vault.PageEntries
	deadline := time.Now().Add(limit)
	hasExtended := false // Each call makes progress, however short its limit is.

	for page := range newest + 1 {
		if page < newest && page >= x.length() {
			if hasExtended && !time.Now().Before(deadline) {
				return 0, false, fmt.Errorf("%w: %d of %d pages are read", ErrSearching, page, newest+1)
			}

			if err := x.extend(ctx, page, newest); err != nil {
				return 0, false, err
			}

			hasExtended = true
		}

		if number, found, err = x.findOn(ctx, page, owner); found || err != nil {
			return number, found, err
		}
	}

	return 0, false, nil
}

// findOn looks for an owner on a page, unless the index rules that page out.
func (x *EntryIndex) findOn(ctx context.Context, page uint32, owner intent.Key) (uint32, bool, error) {
	if x.rulesOut(page, owner) {
		return 0, false, nil
	}

	entries, err := x.client.pageOf(ctx, x.mint, page)
	if i := slices.IndexFunc(entries, func(e vault.Entry) bool { return e.Owner == owner }); i >= 0 {
		return entries[i].Number, true, nil
	}

	return 0, false, err
}

// extend indexes up to indexedAtOnce pages from the number first on, unless another search has just done so.
func (x *EntryIndex) extend(ctx context.Context, first, newest uint32) error {
	if first >= maxIndexedPages {
		return fmt.Errorf("mint %s has more than %d pages of entries; the wallet commands read all", x.mint, first)
	}

	select {
	case x.turn <- struct{}{}:
		defer func() { <-x.turn }()
	case <-ctx.Done():
		return ctx.Err()
	}

	if x.length() > first {
		return nil
	}

	// An endpoint can lag behind the one that counted the entries. A page is full if the same answer has the next one.
	full := make([][]uint32, min(indexedAtOnce, newest-first))
	numbers := make([]uint32, len(full)+1)

	for i := range numbers {
		numbers[i] = first + uint32(i)
	}

	// Other searches wait for the turn, so this read does not wait for the slot of one operation.
	entries, err := x.client.through(x.client.cfg.RPC).entriesOn(ctx, x.mint, numbers)
	if err != nil {
		return err
	}

	for _, e := range entries {
		if i := e.Number/vault.PageEntries - first; i < uint32(len(full)) {
			full[i] = append(full[i], x.hash(e.Owner))
		}
	}

	for _, hashes := range full {
		slices.Sort(hashes)
	}

	x.mu.Lock()
	defer x.mu.Unlock()

	x.pages = append(x.pages, full...)

	return nil
}

func (x *EntryIndex) hash(owner intent.Key) uint32 { return uint32(maphash.Bytes(x.seed, owner[:])) }

func (x *EntryIndex) length() uint32 {
	x.mu.Lock()
	defer x.mu.Unlock()

	return uint32(len(x.pages))
}

// rulesOut reports whether a page is indexed, and has no entry of an owner.
func (x *EntryIndex) rulesOut(page uint32, owner intent.Key) bool {
	x.mu.Lock()
	defer x.mu.Unlock()

	if page >= uint32(len(x.pages)) {
		return false
	}

	_, mayHave := slices.BinarySearch(x.pages[page], x.hash(owner))

	return !mayHave
}
