package archive

import (
	"bytes"
	"errors"
	"fmt"
	"io"

	"github.com/fxamacker/cbor/v2"
	"github.com/ipfs/go-cid"

	"github.com/phantom-paradox/paradox/internal/canonical"
	"github.com/phantom-paradox/paradox/ledger"
)

// The format of a snapshot on IPFS (docs/spec/state.md).
const (
	rootVersion = 1
	chunkBytes  = 256 << 10 // a gateway must deliver a chunk within seconds
	maxChunks   = 16_384    // 4 GiB, some forty million accounts; their links fit one block
	linkTag     = 42        // of a CID in dag-cbor
)

var errTooLarge = errors.New("the snapshot is larger than 4 GiB; export it as a file")

// A root lists the chunks of a snapshot. All but the last have chunkBytes bytes.
type root struct {
	size   int64
	chunks []cid.Cid
}

type encodedRoot struct {
	Version uint64     `cbor:"v"`
	Size    int64      `cbor:"size"`
	Chunks  []cbor.Tag `cbor:"chunks"`
}

func (r root) encode() ([]byte, error) {
	out := encodedRoot{Version: rootVersion, Size: r.size}
	for _, id := range r.chunks {
		out.Chunks = append(out.Chunks, cbor.Tag{Number: linkTag, Content: append([]byte{0}, id.Bytes()...)})
	}
	return canonical.Encode(out)
}

func parseRoot(block []byte) (root, error) {
	mode, err := canonical.DecMode(canonical.Limits{Nested: 4, List: maxChunks, Pairs: 16}, canonical.AllowTags)
	if err != nil {
		return root{}, err
	}
	var in encodedRoot
	if err := mode.Unmarshal(block, &in); err != nil || in.Version != rootVersion {
		return root{}, fmt.Errorf("%w: the block is not a snapshot's root of version %d", ledger.ErrSnapshot, rootVersion)
	}
	if in.Size < 1 || (in.Size-1)/chunkBytes+1 != int64(len(in.Chunks)) {
		return root{}, fmt.Errorf("%w: its root has %d chunks for %d bytes", ledger.ErrSnapshot, len(in.Chunks), in.Size)
	}

	r := root{size: in.Size}
	for i, tag := range in.Chunks {
		link, _ := tag.Content.([]byte)
		id, err := cid.Cast(bytes.TrimPrefix(link, []byte{0}))
		if err != nil || !ledger.CID(id.Bytes()).Valid() {
			return root{}, fmt.Errorf("%w: link %d of its root is not a dag-cbor CID with SHA-256", ledger.ErrSnapshot, i)
		}
		r.chunks = append(r.chunks, id)
	}

	if again, err := r.encode(); err != nil || !bytes.Equal(again, block) {
		return root{}, fmt.Errorf("%w: its root is not canonical", ledger.ErrSnapshot)
	}
	return r, nil
}

// parseChunk returns the content of the next chunk of a snapshot that has left bytes to go.
func parseChunk(block []byte, left int64) ([]byte, error) {
	var data []byte
	want := min(left, chunkBytes)
	if err := canonical.Decode(block, &data, canonical.Limits{}); err != nil || int64(len(data)) != want {
		return nil, fmt.Errorf("%w: a chunk is not a string of %d bytes", ledger.ErrSnapshot, want)
	}
	return data, nil
}

// A chunkWriter cuts a snapshot into blocks. It holds one chunk in memory.
type chunkWriter struct {
	put     func(block []byte) (cid.Cid, error)
	root    root
	pending []byte
}

func (w *chunkWriter) Write(b []byte) (int, error) {
	for done := 0; done < len(b); {
		if len(w.pending) == chunkBytes {
			if err := w.flush(); err != nil {
				return done, err
			}
		}
		n := min(len(b)-done, chunkBytes-len(w.pending))
		w.pending = append(w.pending, b[done:done+n]...)
		done += n
	}
	return len(b), nil
}

func (w *chunkWriter) flush() error {
	if len(w.root.chunks) == maxChunks {
		return errTooLarge
	}
	block, err := canonical.Encode(w.pending)
	if err != nil {
		return err
	}
	id, err := w.put(block)
	if err != nil {
		return err
	}

	w.root = root{w.root.size + int64(len(w.pending)), append(w.root.chunks, id)}
	w.pending = w.pending[:0]
	return nil
}

// finish writes the last chunk and the root, and returns the root's CID.
func (w *chunkWriter) finish() (cid.Cid, error) {
	if err := w.flush(); err != nil {
		return cid.Undef, err
	}
	block, err := w.root.encode()
	if err != nil {
		return cid.Undef, err
	}
	return w.put(block)
}

// chunksAtOnce is how many chunks are fetched together: 2 MiB, which a slow line carries within the timeout of a fetch.
const chunksAtOnce = 8

// A chunkReader fetches chunks as they are read, so a snapshot with a bad certificate costs one fetch.
type chunkReader struct {
	fetch   func(ids ...cid.Cid) ([][]byte, error)
	left    root // what is not fetched yet
	fetched bytes.Buffer
	err     error
}

func (r *chunkReader) Read(b []byte) (int, error) {
	if r.err == nil && r.fetched.Len() == 0 && len(r.left.chunks) > 0 {
		r.err = r.fill()
	}
	if r.err != nil {
		return 0, r.err
	}
	return r.fetched.Read(b)
}

func (r *chunkReader) fill() error {
	blocks, err := r.fetch(r.left.chunks[:min(chunksAtOnce, len(r.left.chunks))]...)
	if err != nil {
		return err
	}

	for _, block := range blocks {
		data, err := parseChunk(block, r.left.size)
		if err != nil {
			return err
		}
		r.fetched.Write(data)
		r.left = root{r.left.size - int64(len(data)), r.left.chunks[1:]}
	}
	return nil
}

// readChunks passes the snapshot under a root to take. fetch must verify blocks against their CIDs.
func readChunks(id cid.Cid, fetch func(...cid.Cid) ([][]byte, error), take func(r io.Reader, size int64) error) error {
	blocks, err := fetch(id)
	if err != nil {
		return err
	}
	all, err := parseRoot(blocks[0])
	if err != nil {
		return err
	}

	r := &chunkReader{fetch: fetch, left: all}
	err = take(r, all.size)
	if r.err != nil {
		return r.err // an import reports any failed read as a truncated snapshot
	}
	return err
}
