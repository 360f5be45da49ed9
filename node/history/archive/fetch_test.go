package archive

import (
	"bytes"
	"context"
	"crypto/ed25519"
	"errors"
	"io"
	"log/slog"
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/ipfs/go-cid"

	"github.com/phantom-paradox/paradox/ledger"
	"github.com/phantom-paradox/paradox/network"
	"github.com/phantom-paradox/paradox/p2p"
	"github.com/phantom-paradox/paradox/storage"
)

func TestManyChunksAreFetchedFromAPeer(t *testing.T) {
	file := &network.File{Name: "chunks"}
	store, err := storage.Open(t.TempDir(), storage.Options{})
	check(t, err)
	host, err := p2p.New(t.Context(), p2p.Config{Key: ed25519.NewKeyFromSeed(pattern(ed25519.SeedSize)), Prefix: file.Prefix(),
		Listen: []string{"/ip4/127.0.0.1/tcp/0"}, Agent: "test", Logger: slog.New(slog.DiscardHandler)})
	check(t, err)
	ipfs, err := storage.NewIPFS(storage.IPFSConfig{Store: store, Host: host.LibP2P()})
	check(t, err)
	t.Cleanup(func() { check(t, errors.Join(ipfs.Close(), host.Close(), store.Close())) })

	want := pattern(2*chunksAtOnce*chunkBytes + 1)
	blocks, id := chunked(t, want)
	for _, block := range blocks {
		_, err := ipfs.Put(t.Context(), block)
		check(t, err)
	}

	var got []byte
	f := Fetcher{File: file, Dir: t.TempDir(), Bootstrap: host.Addrs(), Timeout: time.Minute}
	err = f.Fetch(t.Context(), ledger.CID(id.Bytes()), func(r io.Reader, _ int64) (err error) { got, err = io.ReadAll(r); return err })
	if err != nil || !bytes.Equal(got, want) {
		t.Errorf("got %d bytes, %v, want the %d that the peer has", len(got), err, len(want))
	}
	if left, err := os.ReadDir(f.Dir); err != nil || len(left) > 0 {
		t.Errorf("got the files %v, %v, want none left", left, err)
	}
}

func TestChunksAreRetriedUntilTheContextEnds(t *testing.T) {
	m, id := chunked(t, pattern(3))

	// One character per fetch: + delivers, - finds nothing, x ends the context.
	for script, want := range map[string]error{"-": storage.ErrNotFound, "+---+": nil, "+--x": storage.ErrNotFound} {
		ctx, cancel := context.WithCancel(t.Context())
		calls := 0
		fetch := retryAfterRoot(ctx, func(ids ...cid.Cid) ([][]byte, error) {
			calls++
			switch script[calls-1] {
			case '+':
				return m.fetch(ids...)
			case '-':
				return nil, storage.ErrNotFound
			}
			cancel()
			return nil, ctx.Err()
		})

		err := readChunks(id, fetch, func(r io.Reader, _ int64) error { _, err := io.ReadAll(r); return err })
		cancel()
		if !errors.Is(err, want) || calls != len(script) {
			t.Errorf("%s: got %v after %d fetches, want %v after %d", script, err, calls, want, len(script))
		}
	}
}

func TestOnlyStaleFetchesAreRemoved(t *testing.T) {
	dir, stays := t.TempDir(), map[string]bool{"fetch-1": false, "fetch-2": true, "fetch-notes": true}
	for name := range stays {
		check(t, os.Mkdir(filepath.Join(dir, name), 0o700))
	}
	running, err := storage.Open(filepath.Join(dir, "fetch-2"), storage.Options{})
	check(t, err)
	t.Cleanup(func() { check(t, running.Close()) })

	removeStaleFetches(dir)
	for name, want := range stays {
		if _, err := os.Stat(filepath.Join(dir, name)); (err == nil) != want {
			t.Errorf("%s exists: got %v, want %v", name, err == nil, want)
		}
	}
}
