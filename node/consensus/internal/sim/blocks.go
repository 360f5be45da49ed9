package sim

import (
	"context"
	"fmt"
	"maps"
	"slices"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/ledger"
	"github.com/phantom-paradox/paradox/storage"
)

// A blockStore stands in for a node's IPFS node. A block that no reachable node has fails at once, where the real
// search would take until its timeout.
type blockStore struct {
	node   *node
	blocks map[ledger.CID][]byte
	pins   map[ledger.CID][]string
}

func newBlockStore(n *node) *blockStore {
	return &blockStore{node: n, blocks: map[ledger.CID][]byte{}, pins: map[ledger.CID][]string{}}
}

// Get implements consensus.Blocks.
func (s *blockStore) Get(_ context.Context, c ledger.CID) ([]byte, error) {
	if data, ok := s.blocks[c]; ok {
		return data, nil
	}
	return nil, fmt.Errorf("block %s: %w", c, storage.ErrNotFound)
}

// Put implements batch.Blocks.
func (s *blockStore) Put(_ context.Context, owner string, data []byte) (ledger.CID, error) {
	c := ledger.BlockCID(data)
	s.blocks[c] = data
	return c, s.Pin(owner, c)
}

// PutUnannounced implements admission.Blocks.
func (s *blockStore) PutUnannounced(ctx context.Context, owner string, data []byte) (ledger.CID, error) {
	return s.Put(ctx, owner, data)
}

// Fetch implements batch.Blocks.
func (s *blockStore) Fetch(
	_ context.Context, _ intent.Key, admit func(ledger.CID, int) error, list ...ledger.CID,
) ([][]byte, error) {
	out := make([][]byte, len(list))
	for i, c := range list {
		if out[i] = s.blocks[c]; out[i] != nil {
			continue
		}

		for _, peer := range s.node.peers() {
			if data := peer.blocks.blocks[c]; data != nil {
				out[i] = data
			}
		}
		if out[i] == nil {
			return nil, fmt.Errorf("no peer has block %s", c)
		}
		if admit != nil {
			if err := admit(c, len(out[i])); err != nil {
				return nil, err
			}
		}

		s.blocks[c] = out[i]
	}
	return out, nil
}

// Pin implements consensus.Blocks.
func (s *blockStore) Pin(owner string, list ...ledger.CID) error {
	if s.node.dying() {
		return errCrashed
	}

	for _, c := range list {
		if !slices.Contains(s.pins[c], owner) {
			s.pins[c] = append(s.pins[c], owner)
		}
	}
	return nil
}

// Unpin implements consensus.Blocks.
func (s *blockStore) Unpin(owner string, list ...ledger.CID) error {
	if s.node.dying() {
		return errCrashed
	}

	for _, c := range list {
		s.pins[c] = slices.DeleteFunc(s.pins[c], func(o string) bool { return o == owner })
	}
	return nil
}

// Pins implements admission.Blocks.
func (s *blockStore) Pins(owner string, fn func(ledger.CID) bool) error {
	for _, c := range slices.Sorted(maps.Keys(s.pins)) {
		if slices.Contains(s.pins[c], owner) && !fn(c) {
			break
		}
	}
	return nil
}

// DeleteUnpinned implements consensus.Blocks.
func (s *blockStore) DeleteUnpinned(_ context.Context, list ...ledger.CID) error {
	for _, c := range list {
		if len(s.pins[c]) == 0 {
			delete(s.blocks, c)
		}
	}
	return nil
}

// collect deletes all blocks that are not pinned, as a node does now and then.
func (s *blockStore) collect() {
	maps.DeleteFunc(s.blocks, func(c ledger.CID, _ []byte) bool { return len(s.pins[c]) == 0 })
}
