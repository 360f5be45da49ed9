package wallet

import (
	"context"
	"encoding/binary"
	"slices"

	"github.com/phantom-paradox/paradox/chain/vault"
	"github.com/phantom-paradox/paradox/intent"
)

// An ownersNote has a tag of the owner of each entry of a purse, by number, up to the newest entry that was read. An
// entry that was closed by then has 0.
type ownersNote struct{ Tags []uint64 }

// tagOf shortens an owner. Two owners with one tag only cost a further read.
func tagOf(owner intent.Key) uint64 { return binary.LittleEndian.Uint64(owner[:]) | 1 }

// entriesOf returns all entries of some owners in ascending order, in a purse that has opened count: the noted ones,
// and those that were opened since. next is the number from which entries are still unread.
func (c *Client) entriesOf(
	ctx context.Context, mint intent.Key, count uint32, owners ...intent.Key,
) (own []vault.Entry, next uint32, _ error) {
	noted, note := c.notedEntries(ctx, mint, count, owners)

	newer, err := c.entriesFrom(ctx, mint, uint32(len(note.Tags)), count)
	if err != nil {
		return nil, 0, err
	}

	// The count can come from an endpoint that is ahead of the one that gave the pages, so the entries set the length.
	for _, e := range newer {
		if closed := int(e.Number) - len(note.Tags); closed >= 0 && e.Number < count {
			note.Tags = append(append(note.Tags, make([]uint64, closed)...), tagOf(e.Owner))
		}
	}

	if len(newer) > 0 && count > fewEntries {
		c.notes.write(c.noteName("owners", mint), note)
	}

	isWanted := make(map[intent.Key]bool, len(owners))
	for _, owner := range owners {
		isWanted[owner] = true
	}

	own = slices.DeleteFunc(append(noted, newer...), func(e vault.Entry) bool { return !isWanted[e.Owner] })

	return own, uint32(len(note.Tags)), nil
}

// notedEntries returns a purse's note and the entries that it names for some owners, or nothing if it no longer holds.
// No read by number shows that a wallet has no entry. So it also reads the note's newest entry, which tells another
// chain from the noted one.
func (c *Client) notedEntries(
	ctx context.Context, mint intent.Key, count uint32, owners []intent.Key,
) ([]vault.Entry, ownersNote) {
	var note ownersNote
	if !c.notes.read(c.noteName("owners", mint), &note) || len(note.Tags) > int(count) {
		return nil, ownersNote{}
	}

	isWanted := make(map[uint64]bool, len(owners))
	for _, owner := range owners {
		isWanted[tagOf(owner)] = true
	}

	var numbers []uint32

	for number, tag := range note.Tags {
		if isWanted[tag] || number == len(note.Tags)-1 {
			numbers = append(numbers, uint32(number))
		}
	}

	entries, ok := c.entriesAt(ctx, mint, numbers)
	if !ok || slices.ContainsFunc(entries, func(e vault.Entry) bool { return tagOf(e.Owner) != note.Tags[e.Number] }) {
		return nil, ownersNote{}
	}

	return entries, note
}
