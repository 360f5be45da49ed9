// Package cutoffs brings the cutoffs, which no snapshot has, to a node that began at one: in a file, or from its peers
// (docs/spec/streams.md).
//
// Nothing proves a cutoff. But reports only add to each other, and count only up to the snapshot's time. So one honest
// report is enough, and a false one makes a leader leave out what it could not judge anyway.
package cutoffs

import (
	"crypto/sha256"
	"errors"
	"fmt"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/internal/canonical"
	"github.com/phantom-paradox/paradox/ledger"
	"github.com/phantom-paradox/paradox/network"
	"github.com/phantom-paradox/paradox/node/records"
	"github.com/phantom-paradox/paradox/node/statesync/snapshot"
	"github.com/phantom-paradox/paradox/storage"
)

const (
	// pageSize is the number of cutoffs and their intents at which a page ends. Storing one holds up the settling of a
	// height for milliseconds.
	pageSize = 2048
	// maxPageBytes has room for such a page, whose last cutoff has the most intents.
	maxPageBytes = 384 << 10
	// maxPages bounds a report to four million cutoffs.
	maxPages = 2048
)

// A page is a part of a node's cutoffs, in the order of their hashes.
type page struct {
	// Height is the node's settled height. Complete is false if the node is itself missing cutoffs.
	Height   uint64 `cbor:"height"`
	Complete bool   `cbor:"complete"`
	Rows     []row  `cbor:"cutoffs,omitempty"`
	// Next is the hash at which the next page begins, if there is one.
	Next []byte `cbor:"next,omitempty"`
}

// A row is the encoding of a [records.HashedCutoff].
type row struct {
	_               struct{} `cbor:",toarray"`
	Subject         [sha256.Size]byte
	Ended           int64
	EndedNonce      uint64
	Bought          int64
	BoughtNonce     uint64
	Parted, Revoked int64
	Intents         []intent.ID
}

func rowOf(c records.HashedCutoff) row {
	return row{
		Subject: c.Subject, Ended: c.Ended.Created, EndedNonce: c.Ended.Nonce,
		Bought: c.Bought.Created, BoughtNonce: c.Bought.Nonce, Parted: c.Parted, Revoked: c.Revoked,
		Intents: append([]intent.ID{}, c.Intents[:min(len(c.Intents), records.MaxCutoffIntents)]...),
	}
}

func (r row) cutoff() records.HashedCutoff {
	return records.HashedCutoff{Subject: r.Subject, Cutoff: ledger.Cutoff{
		Ended:  ledger.Stamp{Created: r.Ended, Nonce: r.EndedNonce},
		Bought: ledger.Stamp{Created: r.Bought, Nonce: r.BoughtNonce},
		Parted: r.Parted, Revoked: r.Revoked, Intents: r.Intents,
	}}
}

func parsePage(data []byte) (*page, error) {
	p := new(page)
	if err := canonical.Decode(data, p, canonical.Limits{Nested: 4, List: records.MaxCutoffIntents}); err != nil {
		return nil, fmt.Errorf("decoding cutoffs: %w", err)
	}

	return p, nil
}

// A Home has the stores of a node.
type Home struct {
	File    *network.File
	Store   *storage.Store
	Records *records.Store
}

// lifetime returns the longest life of an intent, in seconds.
func (h Home) lifetime() int64 {
	return max(h.File.MaxAge.Default, h.File.MaxAge.Ask, h.File.MaxAge.Session)
}

// read returns the page that begins at a hash. It reads the height first, so that the rest is never older.
func (h Home) read(from []byte) (*page, error) {
	height, err := snapshot.SettledHeight(h.Store, h.File)
	if err != nil {
		return nil, err
	}

	missing, err := h.Records.MissingCutoffs()
	if err != nil {
		return nil, err
	}

	p := &page{Height: height, Complete: missing.Height == 0}
	size := 0

	err = h.Records.EachCutoff(from, func(c records.HashedCutoff) bool {
		if size >= pageSize {
			p.Next = c.Subject[:]

			return false
		}

		p.Rows = append(p.Rows, rowOf(c))
		size += 1 + len(c.Intents)

		return true
	})
	if errors.Is(err, storage.ErrCorrupted) { // Damage is a reason to move a node, and must not prevent that.
		p.Complete = false

		return p, nil
	}

	return p, err
}

// add stores the cutoffs of a page.
func (h Home) add(p *page, missing records.MissingCutoffs) error {
	list := make([]records.HashedCutoff, len(p.Rows))
	for i, r := range p.Rows {
		list[i] = r.cutoff()
	}

	return h.Records.AddCutoffs(list, missing, h.lifetime())
}
