package wallet

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/gagliardetto/solana-go"

	"github.com/phantom-paradox/paradox/chain"
	"github.com/phantom-paradox/paradox/chain/vault"
	"github.com/phantom-paradox/paradox/intent"
)

// openAttempts is how often OpenEntries tries again if others open entries between its reading and its sending.
const openAttempts = 8

// OpenEntriesBy opens an entry for each owner that has none, and returns the entry number of each owner (the lowest).
func (c *Client) OpenEntriesBy(
	ctx context.Context, payer Signer, mint intent.Key, owners []intent.Key,
) (map[intent.Key]uint32, error) {
	raced := 0
	var entries []vault.Entry
	for next := uint32(0); ; { // Later passes read only the new entries.
		count, err := c.countEntries(ctx, mint)
		if err != nil {
			return nil, err
		}

		var newer []vault.Entry
		if next == 0 {
			entries, next, err = c.entriesOf(ctx, mint, count, owners...)
		} else if newer, err = c.entriesFrom(ctx, mint, next, count); len(newer) > 0 {
			entries = append(entries, newer...)
			next = newer[len(newer)-1].Number + 1
		}
		if err != nil {
			return nil, err
		}

		of, missing := missingOwners(entries, owners)
		if len(missing) == 0 {
			return of, nil
		}
		// One page at a time: transactions may run in any order, and each names the page of its entries.
		n := min(len(missing), int(vault.PageEntries-count%vault.PageEntries))

		err = c.send(ctx, c.openUnits(payer, mint, missing[:n], count))
		if isCode(err, vault.BadAddress) || isCode(err, vault.BadPage) || errors.Is(err, errSomeExpired) ||
			errors.Is(err, ErrExpired) { // The next reading shows which entries are open.
			if raced++; raced < openAttempts {
				continue
			}
		}

		if err != nil {
			return nil, fmt.Errorf("opening entries: %w", err)
		}
	}
}

func missingOwners(entries []vault.Entry, owners []intent.Key) (of map[intent.Key]uint32, missing []intent.Key) {
	lowest := make(map[intent.Key]uint32, len(entries))
	for _, e := range slices.Backward(entries) {
		lowest[e.Owner] = e.Number
	}
	of = make(map[intent.Key]uint32, len(owners))
	seen := map[intent.Key]bool{}
	for _, k := range owners {
		if i, ok := lowest[k]; ok {
			of[k] = i
		} else if !seen[k] {
			seen[k], missing = true, append(missing, k)
		}
	}
	return of, missing
}

func (c *Client) openUnits(payer Signer, mint intent.Key, owners []intent.Key, count uint32) []unit {
	var units []unit
	for len(owners) > 0 {
		n := min(len(owners), entriesPerTransaction)
		u := unit{payer: payer}
		for _, k := range owners[:n] {
			u.instructions = append(u.instructions, c.cfg.Addresses.OpenEntry(payer.PublicKey(), mint, k, count))
		}
		units, owners = append(units, u), owners[n:]
	}
	return units
}

// Entries returns all entries of a purse, ascending by number. Those that were closed are missing.
func (c *Client) Entries(ctx context.Context, mint intent.Key) ([]vault.Entry, error) {
	count, err := c.countEntries(ctx, mint)
	if err != nil {
		return nil, err
	}

	return c.entriesFrom(ctx, mint, 0, count)
}

// countEntries returns how many entries a purse has ever opened: the number of the next one.
func (c *Client) countEntries(ctx context.Context, mint intent.Key) (uint32, error) {
	key, _ := c.cfg.Addresses.Purse(mint)

	d, err := c.data(ctx, key)
	if err != nil {
		return 0, err
	}

	purse, err := vault.DecodePurse(d)
	if err != nil {
		return 0, fmt.Errorf("purse of mint %s: %w", solana.PublicKey(mint), err)
	}

	return purse.Entries, nil
}

// entriesFrom returns the entries from a number on, of a purse that has opened count.
func (c *Client) entriesFrom(ctx context.Context, mint intent.Key, first, count uint32) ([]vault.Entry, error) {
	if first >= count {
		return nil, nil
	}

	if first > fewEntries && first == count-1 { // An opening usually finds only its own entry new.
		if e := c.entryInPlace(ctx, entryKey{mint: mint, entry: first}); e != nil {
			return []vault.Entry{*e}, nil
		}
	}

	var pages []uint32
	for i := first / vault.PageEntries; i <= (count-1)/vault.PageEntries; i++ {
		pages = append(pages, i)
	}

	entries, err := c.entriesOn(ctx, mint, pages)
	return slices.DeleteFunc(entries, func(e vault.Entry) bool { return e.Number < first }), err
}

// entriesOn returns the entries on some pages of a purse.
func (c *Client) entriesOn(ctx context.Context, mint intent.Key, pages []uint32) ([]vault.Entry, error) {
	purse, _ := c.cfg.Addresses.Purse(mint)

	var keys []solana.PublicKey
	for _, i := range pages {
		k, _ := c.cfg.Addresses.Page(purse, i)
		keys = append(keys, k)
	}

	var out []vault.Entry
	for some := range slices.Chunk(keys, pagesPerRead) {
		entries, err := c.readPages(ctx, some)
		if err != nil {
			return nil, err
		}
		out = append(out, entries...)
	}

	return out, nil
}

// pagesPerRead keeps an answer of full pages (110 kB each) within what RPC nodes give.
const pagesPerRead = 16

func (c *Client) readPages(ctx context.Context, keys []solana.PublicKey) ([]vault.Entry, error) {
	pages, err := chain.ReadAccounts(ctx, c.cfg.RPC, keys, c.cfg.Commitment)
	if err != nil {
		return nil, fmt.Errorf("reading pages: %w", err)
	}

	var out []vault.Entry
	for i, a := range pages {
		if a == nil {
			return nil, errors.New("reading pages: page " + keys[i].String() + " is not there yet")
		}

		p, err := vault.DecodePage(a.Data.GetBinary())
		if err != nil {
			return nil, fmt.Errorf("page %s: %w", keys[i], err)
		}
		out = append(out, p.Entries...)
	}

	return out, nil
}
