package storage

import (
	"bytes"
	"errors"
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/ipfs/boxo/blockstore"
	blocks "github.com/ipfs/go-block-format"
	format "github.com/ipfs/go-ipld-format"
)

// cuts are what a loss of power can leave of a value log whose last value begins at an offset.
func cuts() map[string]func(log []byte, at int) []byte {
	return map[string]func([]byte, int) []byte{
		"the end is cut off": func(log []byte, at int) []byte { return log[:at] },
		"the end is zero":    func(log []byte, at int) []byte { clear(log[at:]); return log },
		"one page is zero":   func(log []byte, at int) []byte { clear(log[at+4096 : at+8192]); return log },
	}
}

// cutValue damages a value in the value log of a directory.
func cutValue(t *testing.T, dir string, value []byte, cut func([]byte, int) []byte) {
	t.Helper()
	path := filepath.Join(dir, dbName, "000001.vlog")
	log, err := os.ReadFile(path)
	check(t, err)
	check(t, os.WriteFile(path, cut(log[:min(len(log), 1<<20)], bytes.Index(log, value)), 0o600))
}

// On Linux, nothing but SyncWrites flushes the logs that are being written.
func TestEveryValueIsFlushedBeforeItsPointer(t *testing.T) {
	if !open(t, t.TempDir()).db.Opts().SyncWrites {
		t.Error("got a database without SyncWrites, want Badger to flush the value log before it writes a pointer")
	}
}

func TestAValueWithoutItsBytesIsNeverEmpty(t *testing.T) {
	first, last := bytes.Repeat([]byte("f"), 40<<10), bytes.Repeat([]byte("l"), 40<<10)
	for name, cut := range cuts() {
		closed, crashed := t.TempDir(), t.TempDir()
		s, err := Open(closed, Options{volume: smallVolume - 1})
		check(t, err)
		check(t, bucket(t, s, "a").Set([]byte("first"), first, Durable))
		check(t, bucket(t, s, "a").Set([]byte("last"), last, Buffered))
		check(t, errors.Join(copyStore(crashed, os.DirFS(closed)), s.Close()))

		cutValue(t, crashed, last, cut)
		check(t, os.WriteFile(filepath.Join(crashed, dbName, "00002.mem"), nil, 0o600))
		check(t, os.WriteFile(filepath.Join(crashed, dbName, "00003.mem"), make([]byte, 7), 0o600))
		b := bucket(t, open(t, crashed), "a")
		if v, err := b.Get([]byte("last")); err != nil || v != nil {
			t.Errorf("%s in a crash: got %d bytes, %v; want the key to be absent", name, len(v), err)
		}
		if v, err := b.Get([]byte("first")); err != nil || !bytes.Equal(v, first) {
			t.Errorf("%s in a crash: got %d bytes of the earlier value, %v; want all", name, len(v), err)
		}

		cutValue(t, closed, last, cut)
		b = bucket(t, open(t, closed), "a")
		_, err = b.Get([]byte("last"))
		scan := b.Iterate(nil, func(_, _ []byte) bool { return true })
		if !errors.Is(err, ErrCorrupted) || !errors.Is(scan, ErrCorrupted) {
			t.Errorf("%s long ago: got %v and %v, want ErrCorrupted from both reads", name, err, scan)
		}
	}
}

func TestADamagedBlockIsAbsentAndWanted(t *testing.T) {
	s := open(t, t.TempDir())
	kept := newTrackedBlocks(blockstore.NewBlockstore(s.Datastore(blocksNamespace)), s)
	good := blocks.NewBlock([]byte("a bundle"))
	bad, err := blocks.NewBlockWithCid(nil, good.Cid())
	check(t, err)

	check(t, kept.Blockstore.Put(t.Context(), bad))
	if _, err := kept.Get(t.Context(), good.Cid()); !format.IsNotFound(err) || len(kept.damaged) != 1 {
		t.Errorf("got %v and %d blocks to fetch again, want it absent and 1", err, len(kept.damaged))
	}

	check(t, errors.Join(kept.Blockstore.Put(t.Context(), bad), kept.Put(t.Context(), good)))
	if b, err := kept.Get(t.Context(), good.Cid()); err != nil || !bytes.Equal(b.RawData(), good.RawData()) {
		t.Errorf("stored over a damaged copy: got %v, %v; want the block", b, err)
	}
}

func TestAPinnedBlockThatIsDamagedIsFetchedAgain(t *testing.T) {
	ctx, data := testContext(t), bytestring(40_000, 1)
	here, there := newHost(t), newHost(t)
	own, other := newIPFS(t, here, nil), newIPFS(t, there, nil)
	id, err := other.Put(ctx, data)
	check(t, err)
	bad, err := blocks.NewBlockWithCid(nil, id)
	check(t, err)
	check(t, errors.Join(own.Pin("height", id), own.blocks.Blockstore.Put(ctx, bad), here.Connect(ctx, info(there))))

	tick := time.NewTicker(10 * time.Millisecond)
	defer tick.Stop()
	for got, err := own.Get(ctx, id); !bytes.Equal(got, data); got, err = own.Get(ctx, id) {
		if !errors.Is(err, ErrNotFound) || ctx.Err() != nil {
			t.Fatalf("got %d bytes, %v; want ErrNotFound, and then the block", len(got), err)
		}
		<-tick.C
	}
}
