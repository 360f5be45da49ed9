package wallet

import (
	"context"
	"fmt"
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
	// fewOwners bounds the entries that are read one by one.
	fewOwners = 8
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

	r, err := c.cfg.RPC.GetMultipleAccountsWithOpts(ctx, []solana.PublicKey{page}, &rpc.GetMultipleAccountsOpts{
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

// EntriesFor returns entries among which each of some owners has one, if it has any. For a few owners in a large purse
// they are those that hint names. Otherwise, and if a hint is missing or wrong, they are [Client.Entries].
func (c *Client) EntriesFor(
	ctx context.Context, mint intent.Key, owners []intent.Key, hint func(owner intent.Key) (number uint32, ok bool),
) ([]vault.Entry, error) {
	count, err := c.countEntries(ctx, mint)
	if err != nil {
		return nil, err
	}

	if len(owners) > fewOwners || int(count) <= fewEntries*len(owners) {
		return c.entriesFrom(ctx, mint, 0, count)
	}

	var found []vault.Entry

	for _, owner := range owners {
		var e *vault.Entry
		if number, ok := hint(owner); ok {
			e = c.KnownEntry(ctx, owner, mint, number)
		}

		if e == nil {
			return c.entriesFrom(ctx, mint, 0, count)
		}

		found = append(found, *e)
	}

	return found, nil
}

// An entriesNote has the numbers of all entries of a wallet below Next, in ascending order.
type entriesNote struct {
	Numbers []uint32
	Next    uint32
}

// entriesOf returns all entries of a wallet in ascending order: the noted ones, and those that were opened since.
func (c *Client) entriesOf(ctx context.Context, owner, mint intent.Key) ([]vault.Entry, error) {
	count, err := c.countEntries(ctx, mint)
	if err != nil {
		return nil, err
	}

	own, next := c.notedEntries(ctx, owner, mint, count)

	newer, err := c.entriesFrom(ctx, mint, next, count)
	if err != nil || len(newer) == 0 {
		return own, err
	}

	// The count can come from an endpoint that is ahead of the one that gave the pages.
	note := entriesNote{Next: newer[len(newer)-1].Number + 1}
	own = append(own, slices.DeleteFunc(newer, func(e vault.Entry) bool { return e.Owner != owner })...)

	for i := range own {
		note.Numbers = append(note.Numbers, own[i].Number)
	}

	if count > fewEntries {
		c.notes.write(c.noteName("entries", owner, mint), note)
	}

	return own, nil
}

// notedEntries returns a wallet's entries below next. That is 0 unless it has a note that still holds.
func (c *Client) notedEntries(
	ctx context.Context, owner, mint intent.Key, count uint32,
) (own []vault.Entry, next uint32) {
	var note entriesNote
	if !c.notes.read(c.noteName("entries", owner, mint), &note) || note.Next > count || len(note.Numbers) > fewOwners {
		return nil, 0
	}

	for _, number := range note.Numbers {
		e := c.KnownEntry(ctx, owner, mint, number)
		if e == nil {
			return nil, 0
		}

		own = append(own, *e)
	}

	return own, note.Next
}

// correctNotes empties the notes that lack the given entries. No read by number can show that an entry is missing.
func (c *Client) correctNotes(mint intent.Key, numbers map[intent.Key]uint32) {
	for owner, number := range numbers {
		var note entriesNote

		name := c.noteName("entries", owner, mint)
		if c.notes.read(name, &note) && number < note.Next && !slices.Contains(note.Numbers, number) {
			c.notes.write(name, entriesNote{})
		}
	}
}
