package wallet

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/gagliardetto/solana-go"

	"github.com/phantom-paradox/paradox/chain/vault"
	"github.com/phantom-paradox/paradox/intent"
)

// openAttempts is how often OpenEntriesBy tries again if others open entries between its reading and its sending.
const openAttempts = 8

// ErrOpenedUnseen means that every missing entry has been opened, and that no read has shown their numbers.
var ErrOpenedUnseen = errors.New("the opening has landed, but its entry cannot be read yet")

// OpenEntriesBy opens an entry for each owner that has none, and returns the entry number of each owner (the lowest).
// It never sends a second opening for an owner whose first has landed. The error can be [ErrOpenedUnseen].
func (c *Client) OpenEntriesBy(
	ctx context.Context, payer Signer, mint intent.Key, owners []intent.Key,
) (map[intent.Key]uint32, error) {
	o := &entryOpening{client: c, payer: payer, mint: mint, owners: owners, opened: map[intent.Key]bool{}}

	ctx, err := c.Newest(ctx, payer.PublicKey(), solana.PublicKey(mint))
	if err == nil {
		err = o.read(ctx)
	}

	for raced := 0; err == nil && len(o.missing) > 0; {
		err = o.sendPage(ctx)
		if isCode(err, vault.BadAddress) || isCode(err, vault.BadPage) || errors.Is(err, errSomeExpired) ||
			errors.Is(err, ErrExpired) { // The next reading shows which entries are open.
			if raced++; raced < openAttempts {
				_, err = c.Newest(ctx)
			}
		}

		if err != nil {
			return nil, fmt.Errorf("opening entries: %w", err)
		}

		err = o.readAgain(ctx)
	}

	if err != nil {
		return nil, err
	}

	return o.numbers, nil
}

// An entryOpening is the state of one call of [Client.OpenEntriesBy].
type entryOpening struct {
	client *Client
	payer  Signer
	mint   intent.Key
	owners []intent.Key

	// entries are the owners' entries with numbers below next. The purse has opened count.
	entries     []vault.Entry
	next, count uint32

	// numbers and missing divide the owners by whether entries has one of theirs.
	numbers map[intent.Key]uint32
	missing []intent.Key
	// opened has the owners whose openings have landed, whatever a read shows.
	opened map[intent.Key]bool
}

// read finds the owners that have no entry. Later calls read only the new entries.
func (o *entryOpening) read(ctx context.Context) error {
	count, err := o.client.countEntries(ctx, o.mint)
	if err != nil {
		return err
	}

	var newer []vault.Entry

	if o.next == 0 {
		o.entries, o.next, err = o.client.entriesOf(ctx, o.mint, count, o.owners...)
	} else if newer, err = o.client.entriesFrom(ctx, o.mint, o.next, count); err == nil && len(newer) > 0 {
		o.entries = append(o.entries, newer...)
		o.next = newer[len(newer)-1].Number + 1
	}

	if err != nil {
		return err
	}

	o.count = count
	o.numbers, o.missing = missingOwners(o.entries, o.owners)

	if slices.ContainsFunc(o.missing, func(owner intent.Key) bool { return o.opened[owner] }) {
		return fmt.Errorf("%w: it does not show an entry whose opening has landed", ErrStale)
	}

	return nil
}

// readAgain is read after a sending, with a few more attempts.
func (o *entryOpening) readAgain(ctx context.Context) error {
	err := o.read(ctx)
	if err == nil || TryRead(ctx, o.read) {
		return nil
	}

	if slices.ContainsFunc(o.missing, func(owner intent.Key) bool { return !o.opened[owner] }) {
		return err
	}

	return fmt.Errorf("%w: %w", ErrOpenedUnseen, err)
}

// sendPage opens the missing entries that fit the newest page: transactions may run in any order, and each names the
// page of its entries.
func (o *entryOpening) sendPage(ctx context.Context) error {
	room := int(vault.PageEntries - o.count%vault.PageEntries)
	groups := slices.Collect(slices.Chunk(o.missing[:min(len(o.missing), room)], entriesPerTransaction))
	units := make([]unit, len(groups))

	for i, owners := range groups {
		units[i] = unit{payer: o.payer, keepsFailure: true}

		for _, owner := range owners {
			open := o.client.cfg.Addresses.OpenEntry(o.payer.PublicKey(), o.mint, owner, o.count)
			units[i].instructions = append(units[i].instructions, open)
		}
	}

	err := o.client.send(ctx, units)

	for i, owners := range groups {
		for _, owner := range owners {
			o.opened[owner] = units[i].hasLanded
		}
	}

	// Another payer may come to open the same entries. One note of the mint stands for all their owners.
	_, slot := operationOf(ctx).slots()
	o.client.rememberLanding(solana.PublicKey(o.mint), slot)

	return err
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
			seen[k] = true

			missing = append(missing, k)
		}
	}

	return of, missing
}
