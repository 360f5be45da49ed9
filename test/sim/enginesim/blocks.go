package enginesim

import (
	"context"
	"fmt"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/ledger"
	"github.com/phantom-paradox/paradox/storage"
)

// A blockStore stands in for a node's IPFS node. As there, blocks and pins are buffered writes of the node's store. A
// block that no reachable node has fails at once, where the real search would take until its timeout.
type blockStore struct {
	node  *node
	store *storage.Store
	// blocks has the blocks by CID, and pins has a key for each CID with each of its owners.
	blocks, pins *storage.Bucket
}

func openBlocks(n *node, store *storage.Store) *blockStore {
	return &blockStore{node: n, store: store, blocks: sure(store.Bucket("blocks")), pins: sure(store.Bucket("pins"))}
}

func pinKey(c ledger.CID, owner string) []byte { return []byte(string(c) + owner) }

// held returns a block or nil, for a caller whose reads do not fail.
func (s *blockStore) held(c ledger.CID) []byte { return sure(s.blocks.Get([]byte(c))) }

// keeps reports whether a block is stored, and pinned by an owner.
func (s *blockStore) keeps(owner string, c ledger.CID) bool {
	return sure(s.pins.Has(pinKey(c, owner))) && s.held(c) != nil
}

// Get implements consensus.Blocks.
func (s *blockStore) Get(_ context.Context, c ledger.CID) ([]byte, error) {
	data, err := s.blocks.Get([]byte(c))
	if err == nil && data == nil {
		err = fmt.Errorf("block %s: %w", c, storage.ErrNotFound)
	}

	return data, err
}

// Put implements batch.Blocks.
func (s *blockStore) Put(_ context.Context, owner string, data []byte) (ledger.CID, error) {
	return s.put(owner, data, func(tx *storage.Batch) error { return tx.Commit(storage.Buffered) })
}

func (s *blockStore) put(owner string, data []byte, commit func(*storage.Batch) error) (ledger.CID, error) {
	c := ledger.BlockCID(data)
	tx := s.store.Batch()
	tx.Set(s.blocks, []byte(c), data)
	tx.Set(s.pins, pinKey(c, owner), []byte(c))

	if err := commit(tx); err != nil {
		return "", err
	}

	return c, nil
}

// PutUnannounced implements admission.Blocks.
func (s *blockStore) PutUnannounced(_ context.Context, owner string, data []byte) (ledger.CID, error) {
	return s.put(owner, data, (*storage.Batch).Defer)
}

// Fetch implements batch.Blocks.
func (s *blockStore) Fetch(
	_ context.Context, _ intent.Key, admit func(ledger.CID, int) error, list ...ledger.CID,
) ([][]byte, error) {
	out := make([][]byte, len(list))

	for i, c := range list {
		data, err := s.blocks.Get([]byte(c))
		if err == nil && data == nil {
			data, err = s.fetchFromPeer(c, admit)
		}

		if err != nil {
			return nil, err
		}

		out[i] = data
	}

	return out, nil
}

func (s *blockStore) fetchFromPeer(c ledger.CID, admit func(ledger.CID, int) error) ([]byte, error) {
	w := s.node.w
	isLost := w.links.lossy.covers(w.now) && w.oneIn(2)

	for _, peer := range s.node.peers() {
		data := peer.process.blocks.held(c)
		if data == nil || isLost {
			continue
		}

		if admit != nil {
			if err := admit(c, len(data)); err != nil {
				return nil, err
			}
		}

		return data, s.blocks.Set([]byte(c), data, storage.Buffered)
	}

	return nil, fmt.Errorf("no peer has block %s", c)
}

// Pin implements consensus.Blocks.
func (s *blockStore) Pin(owner string, list ...ledger.CID) error {
	tx := s.store.Batch()
	for _, c := range list {
		tx.Set(s.pins, pinKey(c, owner), []byte(c))
	}

	return tx.Defer()
}

// Unpin implements consensus.Blocks.
func (s *blockStore) Unpin(owner string, list ...ledger.CID) error {
	s.node.w.oracle.checkUnpin(s.node, owner, list)

	tx := s.store.FreeingBatch()
	for _, c := range list {
		tx.Delete(s.pins, pinKey(c, owner))
	}

	return tx.Commit(storage.Buffered)
}

// Pins implements admission.Blocks.
func (s *blockStore) Pins(owner string, fn func(ledger.CID) bool) error {
	return s.pins.Iterate(nil, func(key, c []byte) bool { return string(key[len(c):]) != owner || fn(ledger.CID(c)) })
}

// DeleteUnpinned implements consensus.Blocks.
func (s *blockStore) DeleteUnpinned(_ context.Context, list ...ledger.CID) error {
	tx := s.store.FreeingBatch()

	for _, c := range list {
		pinned := false

		err := s.pins.Iterate([]byte(c), func(_, _ []byte) bool {
			pinned = true
			return false
		})
		if err != nil {
			return err
		}

		if !pinned {
			tx.Delete(s.blocks, []byte(c))
		}
	}

	return tx.Commit(storage.Buffered)
}

// collect deletes all blocks that are not pinned, as a node does now and then.
func (s *blockStore) collect() {
	var all []ledger.CID

	must(s.blocks.Scan(storage.Range{KeysOnly: true}, func(c, _ []byte) bool {
		all = append(all, ledger.CID(c))
		return true
	}))
	must(s.DeleteUnpinned(s.node.w.ctx, all...))
}
