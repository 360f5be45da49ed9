package storage

import (
	"bytes"
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"io"

	blocks "github.com/ipfs/go-block-format"
	"github.com/ipfs/go-cid"
	"github.com/ipld/go-car/v2"
	carstorage "github.com/ipld/go-car/v2/storage"
	"github.com/ipld/go-ipld-prime/codec/dagcbor"
	cidlink "github.com/ipld/go-ipld-prime/linking/cid"
	"github.com/ipld/go-ipld-prime/node/basicnode"
	"github.com/ipld/go-ipld-prime/traversal"
	"github.com/multiformats/go-multihash"
)

const (
	maxCARBlocks = 100_000 // per archive: more than the bundles of the largest batch and the roots before it
	maxCARHeader = 64 << 10
)

// ErrBadCAR means that an archive cannot be read.
var ErrBadCAR = errors.New("not a readable CAR")

// ExportCAR writes a CARv1 with root and the blocks that it links to, down to depth levels: depth 1 is a batch with its bundles.
// Blocks in skip are left out, such as the root of the batch before. A block that is not stored is an error.
func (f *IPFS) ExportCAR(ctx context.Context, w io.Writer, root cid.Cid, depth int, skip ...cid.Cid) error {
	out, err := carstorage.NewWritable(w, []cid.Cid{root}, car.WriteAsCarV1(true))
	if err != nil {
		return fmt.Errorf("export %s: %w", root, err)
	}

	seen := map[cid.Cid]bool{}
	for _, id := range skip {
		seen[id] = true
	}

	level := []cid.Cid{root}
	for d := 0; len(level) > 0; d++ {
		var next []cid.Cid
		for _, id := range level {
			if seen[id] {
				continue
			}

			if seen[id] = true; len(seen) > maxCARBlocks {
				return fmt.Errorf("export %s: more than %d blocks", root, maxCARBlocks)
			}

			data, err := f.Get(ctx, id)
			if err != nil {
				return fmt.Errorf("export %s: %w", root, err)
			}

			if err := out.Put(ctx, id.KeyString(), data); err != nil {
				return fmt.Errorf("export %s: %w", root, err)
			}
			if d == depth {
				continue
			}

			links, err := Links(id, data)
			if err != nil {
				return fmt.Errorf("export %s: %w", root, err)
			}

			next = append(next, links...)
		}

		level = next
	}

	if err := out.Finalize(); err != nil {
		return fmt.Errorf("export %s: %w", root, err)
	}

	return nil
}

// AppendCAR adds a dag-cbor block to the end of a CARv1 that has been written whole.
func AppendCAR(w io.Writer, data []byte) error {
	id, err := cid.V1Builder{Codec: cid.DagCBOR, MhType: multihash.SHA2_256}.Sum(data)
	if err != nil {
		return fmt.Errorf("export a block: %w", err)
	}
	section := binary.AppendUvarint(nil, uint64(id.ByteLen()+len(data)))
	section = append(section, id.Bytes()...)
	_, err = w.Write(append(section, data...))
	return err
}

// ReadCAR passes each block of an archive to take, in order, and returns the archive's roots. Each block has the bytes that its
// CID promises. An error of take ends it.
func ReadCAR(r io.Reader, take func(blocks.Block) error) ([]cid.Cid, error) {
	in, err := car.NewBlockReader(r, car.MaxAllowedSectionSize(MaxBlock+128), car.MaxAllowedHeaderSize(maxCARHeader))
	if err != nil {
		return nil, fmt.Errorf("%w: %w", ErrBadCAR, err)
	}

	for n := 0; ; n++ {
		b, err := in.Next()
		if errors.Is(err, io.EOF) {
			return in.Roots, nil
		}
		if err != nil {
			return nil, fmt.Errorf("block %d: %w: %w", n, ErrBadCAR, err)
		}
		if n == maxCARBlocks {
			return nil, fmt.Errorf("%w: more than %d blocks", ErrBadCAR, maxCARBlocks)
		}

		if err := verify(b.Cid(), b.RawData()); err != nil {
			return nil, fmt.Errorf("block %d: %w", n, err)
		}
		if err := take(b); err != nil {
			return nil, fmt.Errorf("block %d: %w", n, err)
		}
	}
}

// Links returns the CIDs that a dag-cbor block links to, in order of appearance. Blocks of other codecs have none.
func Links(id cid.Cid, data []byte) ([]cid.Cid, error) {
	if id.Prefix().Codec != cid.DagCBOR {
		return nil, nil
	}

	nb := basicnode.Prototype.Any.NewBuilder()
	if err := dagcbor.Decode(nb, bytes.NewReader(data)); err != nil {
		return nil, fmt.Errorf("read the links of %s: %w", id, err)
	}

	found, err := traversal.SelectLinks(nb.Build())
	if err != nil {
		return nil, fmt.Errorf("read the links of %s: %w", id, err)
	}

	var out []cid.Cid
	for _, l := range found {
		if link, ok := l.(cidlink.Link); ok {
			out = append(out, link.Cid)
		}
	}

	return out, nil
}
