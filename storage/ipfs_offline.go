package storage

import (
	"fmt"

	"github.com/ipfs/boxo/blockstore"
	"github.com/ipfs/go-cid"
)

// offlineIPFS returns the pins and blocks of the store without a host. It can neither fetch nor serve.
func (s *Store) offlineIPFS() (*IPFS, error) {
	pins, err := s.Bucket(pinsBucket)
	if err != nil {
		return nil, err
	}
	return &IPFS{pins: pins, blocks: newTrackedBlocks(blockstore.NewBlockstore(s.Datastore(blocksNamespace)), s)}, nil
}

// AddPinnedBlock durably stores a block and pins it for an owner, in a store on which no IPFS node runs.
func (s *Store) AddPinnedBlock(owner string, data []byte) error {
	if len(data) > MaxBlock {
		return fmt.Errorf("put a block of %d bytes: %w", len(data), ErrTooLarge)
	}
	f, err := s.offlineIPFS()
	if err != nil {
		return err
	}

	id, batch := CIDOf(data), s.Batch()
	if err := f.addPins(batch, owner, []cid.Cid{id}); err != nil {
		return err
	}
	batch.setKey(blockKey(id), data)
	return batch.Commit(Durable)
}
