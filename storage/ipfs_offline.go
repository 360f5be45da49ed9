package storage

import (
	"context"
	"errors"
	"fmt"

	"github.com/ipfs/boxo/blockstore"
	"github.com/ipfs/go-cid"
	format "github.com/ipfs/go-ipld-format"
)

// offlineIPFS returns the pins and blocks of the store without a host. It can neither fetch nor serve.
func (s *Store) offlineIPFS() (*IPFS, error) {
	pins, err := s.Bucket(pinsBucket)
	if err != nil {
		return nil, err
	}
	return &IPFS{pins: pins, blocks: newTrackedBlocks(blockstore.NewBlockstore(s.Datastore(blocksNamespace)), s)}, nil
}

// PinnedBlocks returns the stored blocks that an owner pins. It reads the pins of all owners.
func (s *Store) PinnedBlocks(ctx context.Context, owner string) ([][]byte, error) {
	f, err := s.offlineIPFS()
	if err != nil {
		return nil, err
	}

	var list [][]byte
	var failed error
	err = f.Pins(func(id cid.Cid, by string) bool {
		if by != owner {
			return true
		}
		b, err := f.blocks.Blockstore.Get(ctx, id)
		if err == nil && intact(b) {
			list = append(list, b.RawData())
		} else if !format.IsNotFound(err) {
			failed = err
		}
		return failed == nil
	})

	if err := errors.Join(err, failed); err != nil {
		return nil, fmt.Errorf("read the blocks of %s: %w", owner, err)
	}
	return list, nil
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
