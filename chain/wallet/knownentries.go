package wallet

import (
	"context"
	"fmt"
	"maps"
	"slices"

	"github.com/gagliardetto/solana-go"
	"github.com/gagliardetto/solana-go/rpc"

	"github.com/phantom-paradox/paradox/chain/vault"
	"github.com/phantom-paradox/paradox/intent"
)

// The vault has no index by owner. But an entry keeps its number and its owner, and no number is given out twice. So a
// number is a hint that one small read can check, wherever it comes from. If a check fails, all entries are read.

const (
	// fewEntries is how many entries cost about as much as one more request.
	fewEntries = 32
	// fewOwners bounds the entries that are read one by one. For more, whole pages take far fewer requests.
	fewOwners = 64
	// recentPlaces bounds the entries whose positions a client remembers.
	recentPlaces = 64
)

// KnownEntry reads an entry by its number. It returns nil unless it finds the entry with that owner, and then
// [Client.Account] has the answer or the error.
func (c *Client) KnownEntry(ctx context.Context, owner, mint intent.Key, number uint32) *vault.Entry {
	if e, err := c.EntryAt(ctx, mint, number); err == nil && e.Owner == owner {
		return e
	}

	return nil
}

// EntryAt returns an entry by its number. It reads the entry's page only if a closing has moved the entry within it.
func (c *Client) EntryAt(ctx context.Context, mint intent.Key, number uint32) (*vault.Entry, error) {
	key := entryKey{mint: mint, entry: number}
	if e := c.entryInPlace(ctx, key); e != nil {
		return e, nil
	}

	page, err := c.pageOf(ctx, mint, number/vault.PageEntries)
	if err != nil {
		return nil, err
	}

	place := slices.IndexFunc(page, func(e vault.Entry) bool { return e.Number == number })
	if place < 0 {
		return nil, fmt.Errorf("%w: entry %d of mint %s", ErrNoEntry, number, mint)
	}

	c.places.Add(key, uint32(place))

	return &page[place], nil
}

// entryInPlace reads only the bytes at which an entry was last seen or was opened. It returns nil if it is not there.
func (c *Client) entryInPlace(ctx context.Context, key entryKey) *vault.Entry {
	place, ok := c.places.Get(key)
	if !ok {
		place = key.entry % vault.PageEntries
	}

	purse, _ := c.cfg.Addresses.Purse(key.mint)
	page, _ := c.cfg.Addresses.Page(purse, key.entry/vault.PageEntries)
	offset := vault.PageHeaderSize + uint64(place)*vault.EntrySize

	r, err := c.reader().GetMultipleAccountsWithOpts(ctx, []solana.PublicKey{page}, &rpc.GetMultipleAccountsOpts{
		Encoding: solana.EncodingBase64, Commitment: c.cfg.Commitment,
		DataSlice: &rpc.DataSlice{Offset: &offset, Length: new(uint64(vault.EntrySize))},
	})
	if err != nil || len(r.Value) != 1 || r.Value[0] == nil || len(r.Value[0].Data.GetBinary()) != vault.EntrySize {
		return nil
	}

	if e := vault.ReadEntry(r.Value[0].Data.GetBinary()); e.Number == key.entry {
		return &e
	}

	return nil
}

// entriesAt reads the entries with some numbers, in that order. It reports whether it has found them all.
func (c *Client) entriesAt(ctx context.Context, mint intent.Key, numbers []uint32) ([]vault.Entry, bool) {
	found := map[uint32]*vault.Entry{}
	pages := map[uint32]bool{}

	for _, number := range numbers {
		var e *vault.Entry
		if len(numbers) <= fewOwners && !pages[number/vault.PageEntries] {
			e = c.entryInPlace(ctx, entryKey{mint: mint, entry: number})
		}

		if found[number] = e; e == nil {
			pages[number/vault.PageEntries] = true
		}
	}

	paged, err := c.entriesOn(ctx, mint, slices.Sorted(maps.Keys(pages)))
	if err != nil {
		return nil, false
	}

	places := map[uint32]uint32{} // by page

	for i, e := range paged {
		if _, isWanted := found[e.Number]; isWanted {
			found[e.Number] = &paged[i]
			c.places.Add(entryKey{mint: mint, entry: e.Number}, places[e.Number/vault.PageEntries])
		}

		places[e.Number/vault.PageEntries]++
	}

	var entries []vault.Entry

	for _, number := range numbers {
		if e := found[number]; e != nil {
			entries = append(entries, *e)
		}
	}

	return entries, len(entries) == len(numbers)
}

// EntriesFor returns at least one entry of each of some owners that has any. For a few owners in a large purse they are
// those that hint names. Otherwise, and if a hint is missing or wrong, it searches as [Client.Account] does.
func (c *Client) EntriesFor(
	ctx context.Context, mint intent.Key, owners []intent.Key, hint func(owner intent.Key) (number uint32, ok bool),
) ([]vault.Entry, error) {
	count, err := c.countEntries(ctx, mint)
	if err != nil {
		return nil, err
	}

	if len(owners) <= fewOwners && int(count) > fewEntries*len(owners) {
		if entries, ok := c.hintedEntries(ctx, mint, owners, hint); ok {
			return entries, nil
		}
	}

	entries, _, err := c.entriesOf(ctx, mint, count, owners...)

	return entries, err
}

// hintedEntries returns the entry that hint names for each owner, and reports whether all hints are right.
func (c *Client) hintedEntries(
	ctx context.Context, mint intent.Key, owners []intent.Key, hint func(intent.Key) (uint32, bool),
) ([]vault.Entry, bool) {
	var numbers []uint32

	for _, owner := range owners {
		number, ok := hint(owner)
		if !ok {
			return nil, false
		}

		numbers = append(numbers, number)
	}

	entries, _ := c.entriesAt(ctx, mint, numbers)

	return entries, slices.EqualFunc(entries, owners, func(e vault.Entry, k intent.Key) bool { return e.Owner == k })
}
