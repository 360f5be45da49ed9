package archive

import (
	"bytes"
	"encoding/hex"
	"encoding/json"
	"errors"
	"io"
	"os"
	"strings"
	"testing"

	"github.com/ipfs/go-cid"

	"github.com/phantom-paradox/paradox/ledger"
	"github.com/phantom-paradox/paradox/storage"
)

func check(tb testing.TB, err error) {
	tb.Helper()
	if err != nil {
		tb.Fatalf("got %v, want no error", err)
	}
}

func pattern(size int) []byte {
	b := make([]byte, size)
	for i := range b {
		b[i] = byte(i % 251)
	}
	return b
}

type blockMap map[cid.Cid][]byte

func (m blockMap) put(block []byte) (cid.Cid, error) {
	id := storage.CIDOf(block)
	m[id] = block
	return id, nil
}

func (m blockMap) fetch(ids ...cid.Cid) (out [][]byte, _ error) {
	for _, id := range ids {
		out = append(out, m[id])
	}
	return out, nil
}

func chunked(tb testing.TB, data []byte) (blockMap, cid.Cid) {
	tb.Helper()
	m := blockMap{}
	w := &chunkWriter{put: m.put}
	_, err := w.Write(data)
	check(tb, err)
	id, err := w.finish()
	check(tb, err)
	return m, id
}

func TestChunksMatchTheVectors(t *testing.T) {
	file, err := os.ReadFile("../../../docs/spec/vectors/snapshot.json")
	check(t, err)
	var vectors []struct {
		Size      int
		Root, CID string
	}
	check(t, json.Unmarshal(file, &vectors))

	for _, v := range vectors {
		m, id := chunked(t, pattern(v.Size))
		if got := hex.EncodeToString(m[id]); got != v.Root || id.String() != v.CID {
			t.Errorf("%d bytes: got root %s with CID %s, want %s with %s", v.Size, got, id, v.Root, v.CID)
		}
		check(t, readChunks(id, m.fetch, func(r io.Reader, size int64) error {
			got, err := io.ReadAll(r)
			if size != int64(v.Size) || !bytes.Equal(got, pattern(v.Size)) {
				t.Errorf("got %d bytes of %d, want the %d that were written", len(got), size, v.Size)
			}
			return err
		}))
	}
}

func TestBadRootsAreRejected(t *testing.T) {
	chunk := storage.CIDOf([]byte("\x41x"))
	encode := func(size int64, chunks ...cid.Cid) string {
		block, err := root{size, chunks}.encode()
		check(t, err)
		return string(block)
	}

	for name, tc := range map[string]struct{ block, want string }{
		"empty":            {encode(0, chunk), "1 chunks for 0 bytes"},
		"too many chunks":  {encode(1, chunk, chunk), "2 chunks for"},
		"too few chunks":   {encode(chunkBytes+1, chunk), "1 chunks for"},
		"another codec":    {encode(1, cid.NewCidV1(cid.Raw, chunk.Hash())), "link 0"},
		"another version":  {strings.Replace(encode(1, chunk), "v\x01", "v\x02", 1), "of version 1"},
		"a padded integer": {strings.Replace(encode(1, chunk), "v\x01", "v\x18\x01", 1), "not canonical"},
	} {
		if _, err := parseRoot([]byte(tc.block)); !errors.Is(err, ledger.ErrSnapshot) || !strings.Contains(err.Error(), tc.want) {
			t.Errorf("%s: got %v, want %v with %q", name, err, ledger.ErrSnapshot, tc.want)
		}
	}
}

func TestAShortChunkIsRejected(t *testing.T) {
	if _, err := parseChunk([]byte("\x41x"), 2); !errors.Is(err, ledger.ErrSnapshot) {
		t.Errorf("got %v, want %v", err, ledger.ErrSnapshot)
	}
}

func FuzzSnapshotBlocks(f *testing.F) {
	m, _ := chunked(f, pattern(3))
	for _, block := range m {
		f.Add(block)
	}
	f.Fuzz(func(t *testing.T, block []byte) {
		if r, err := parseRoot(block); err == nil && (r.size < 1 || r.size > maxChunks*chunkBytes) {
			t.Errorf("got a root of %d bytes, want 1 byte to 4 GiB", r.size)
		}
		if data, err := parseChunk(block, 3); err == nil && !bytes.Equal(data, block[1:]) {
			t.Errorf("got chunk %x, want %x", data, block[1:])
		}
	})
}
