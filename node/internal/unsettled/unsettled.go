// Package unsettled carries the height above a node's settled state to another home: the certificates of its slices,
// its decided header, and the blocks that the member has promised to keep by voting. A vote log is useless without them
// if no other member has a copy. It also carries the voids of all heights. A snapshot has none of these.
package unsettled

import (
	"bytes"
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"time"

	"github.com/fxamacker/cbor/v2"

	"github.com/phantom-paradox/paradox/ledger"
	"github.com/phantom-paradox/paradox/network"
	"github.com/phantom-paradox/paradox/node/batch"
	"github.com/phantom-paradox/paradox/node/records"
	"github.com/phantom-paradox/paradox/node/snapshot"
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

// Export returns the encoded height above the settled state, or nil if there is nothing to carry. The node may run.
// A snapshot that is taken afterwards is either of the height before, or makes all but the voids unnecessary.
func Export(ctx context.Context, store *storage.Store, f *network.File) ([]byte, error) {
	return ExportFrom(ctx, store, store, f)
}

// Blocks has the pinned blocks of a home. *storage.Store implements it.
type Blocks interface {
	PinnedBlocks(ctx context.Context, owner string) ([][]byte, error)
	AddPinnedBlock(owner string, data []byte) error
}

// ExportFrom is Export for a store that keeps its blocks elsewhere.
func ExportFrom(ctx context.Context, store *storage.Store, blocks Blocks, f *network.File) ([]byte, error) {
	settled, err := snapshot.SettledHeight(store, f)
	if err != nil {
		return nil, err
	}
	recs, err := records.Open(store)
	if err != nil {
		return nil, err
	}

	// A node pins blocks before it stores the certificate that names them, and stores a void before it unpins them.
	h := Height{Number: settled + 1}
	if h.Round, err = recs.Round(h.Number); err != nil {
		return nil, err
	}
	if h.Slices, err = recs.EncodedSlicesOf(h.Number); err != nil {
		return nil, err
	}
	if h.Blocks, err = blocks.PinnedBlocks(ctx, batch.PinOwner(h.Number)); err != nil {
		return nil, err
	}
	if h.Voids, err = voidsOf(recs, h.Number); err != nil {
		return nil, err
	}

	if h.Round == nil && len(h.Slices) == 0 && len(h.Blocks) == 0 && len(h.Voids) == 0 {
		return nil, nil
	}
	return h.encode()
}

func (h *Height) encode() ([]byte, error) {
	data, err := cbor.Marshal(h)
	if err != nil {
		return nil, fmt.Errorf("encoding height %d: %w", h.Number, err)
	}
	if len(data)+sha256.Size > MaxBytes {
		return nil, fmt.Errorf("height %d has more than %d bytes; wait until it is settled", h.Number, MaxBytes)
	}

	sum := sha256.Sum256(data)
	return append(data, sum[:]...), nil
}

// Parse decodes the output of Export. The node verifies the certificates when it replays them.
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

	return h.ImportInto(store, store, f, time.Now())
}

// ImportInto is Import for an open store. The intents count as received at now.
func (h *Height) ImportInto(store *storage.Store, blocks Blocks, f *network.File, now time.Time) error {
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
	if err := h.pin(blocks); err != nil {
		return fmt.Errorf("storing the blocks of the unsettled height %d: %w", h.Number, err)
	}
	if err := h.write(store, recs, f, now); err != nil {
		return fmt.Errorf("storing the unsettled height %d: %w", h.Number, err)
	}
	return nil
}

func (h *Height) pin(blocks Blocks) error {
	for _, block := range h.Blocks {
		if err := blocks.AddPinnedBlock(batch.PinOwner(h.Number), block); err != nil {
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
