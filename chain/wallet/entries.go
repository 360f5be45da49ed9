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

// OpenEntries opens an entry for each owner that has none, and returns the entry number of each owner (the lowest).
func (c *Client) OpenEntries(ctx context.Context, payer solana.PrivateKey, mint intent.Key, owners []intent.Key) (map[intent.Key]uint32, error) {
	raced := 0
	var entries []vault.Entry
	for first := uint32(0); ; { // Only the pages that were not full are read again.
		count, err := c.countEntries(ctx, mint)
		if err != nil {
			return nil, err
		}
		newer, err := c.entriesFrom(ctx, mint, first, count)
		if err != nil {
			return nil, err
		}

		entries = append(slices.DeleteFunc(entries, func(e vault.Entry) bool { return e.Number >= first }), newer...)
		if n := len(entries); n > 0 {
			first = entries[n-1].Number / vault.PageEntries * vault.PageEntries
		}

		of, missing := missingOwners(entries, owners)
		if len(missing) == 0 {
			c.correctNotes(mint, of)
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

func (c *Client) openUnits(payer solana.PrivateKey, mint intent.Key, owners []intent.Key, count uint32) []unit {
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

	purse, _ := c.cfg.Addresses.Purse(mint)

	var keys []solana.PublicKey
	for i := first / vault.PageEntries; i <= (count-1)/vault.PageEntries; i++ {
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

	return slices.DeleteFunc(out, func(e vault.Entry) bool { return e.Number < first }), nil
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
