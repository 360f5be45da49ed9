// Package unsettled reads a part of the move files of version 1 (docs/spec/move.md): the height above a node's settled
// state, with the certificates of its slices, its decided header, and the blocks that the member has promised to keep
// by voting. It also has the voids of all heights.
package unsettled

import (
	"bytes"
	"crypto/sha256"
	"errors"
	"fmt"
	"time"

	"github.com/fxamacker/cbor/v2"

	"github.com/phantom-paradox/paradox/ledger"
	"github.com/phantom-paradox/paradox/network"
	"github.com/phantom-paradox/paradox/node/batch"
	"github.com/phantom-paradox/paradox/node/records"
	"github.com/phantom-paradox/paradox/node/statesync/snapshot"
	"github.com/phantom-paradox/paradox/storage"
)

// MaxBytes bounds an encoded height. It has room for many proposals of the largest batch.
const MaxBytes = 32 * network.MaxBatchBytes

// A Height is what a node holds of an unsettled height. It is encoded as CBOR, followed by the SHA-256 of that.
type Height struct {
	_      struct{} `cbor:",toarray"`
	Number uint64
	// Slices are encoded certificates.
	Slices [][]byte
	// Round is nil unless a header is decided.
	Round  *records.Round
	Blocks [][]byte
	Voids  []Void
}

// Parse decodes a height. The node verifies the certificates when it replays them.
func Parse(data []byte) (*Height, error) {
	end := max(0, len(data)-sha256.Size)
	if sum := sha256.Sum256(data[:end]); !bytes.Equal(sum[:], data[end:]) {
		return nil, errors.New("it does not match its checksum")
	}

	h := new(Height)
	if err := cbor.Unmarshal(data[:end], h); err != nil {
		return nil, err
	}
	return h, nil
}

// Import stores the height in the data directory of a stopped node, or only the voids if its state has settled
// that height. It can be repeated.
func (h *Height) Import(dir string, f *network.File) (err error) {
	store, err := storage.Open(dir, storage.Options{})
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, store.Close()) }()

	return h.importInto(store, f, time.Now())
}

// importInto is Import for an open store. The intents count as received at now.
func (h *Height) importInto(store *storage.Store, f *network.File, now time.Time) error {
	settled, err := snapshot.SettledHeight(store, f)
	if err != nil {
		return err
	}
	recs, err := records.Open(store)
	if err != nil {
		return err
	}

	if err := writeVoids(recs, h.Voids); err != nil || h.Number <= settled {
		return err
	}
	if err := h.pin(store); err != nil {
		return fmt.Errorf("storing the blocks of the unsettled height %d: %w", h.Number, err)
	}
	if err := h.write(store, recs, f, now); err != nil {
		return fmt.Errorf("storing the unsettled height %d: %w", h.Number, err)
	}
	return nil
}

func (h *Height) pin(store *storage.Store) error {
	for _, block := range h.Blocks {
		if err := store.AddPinnedBlock(batch.PinOwner(h.Number), block); err != nil {
			return err
		}
	}
	return nil
}

func (h *Height) write(store *storage.Store, recs *records.Store, f *network.File, now time.Time) error {
	var slices []*ledger.Slice
	for _, data := range h.Slices {
		s, err := putSlice(recs, data)
		if err != nil {
			return err
		}
		slices = append(slices, s)
	}

	if err := h.pool(store, f, slices, now); err != nil || h.Round == nil {
		return err
	}
	return recs.PutRound(h.Number, h.Round)
}

// putSlice stores an encoded certificate, and returns its slice.
func putSlice(recs *records.Store, data []byte) (*ledger.Slice, error) {
	c, err := ledger.ParseSliceCertificate(data)
	if err != nil {
		return nil, err
	}
	s, err := ledger.ParseSlice(c.Body)
	if err != nil {
		return nil, err
	}
	return s, recs.PutSlice(s.Instance, c)
}
