package archive

import (
	"errors"
	"io"
	"log/slog"
	"maps"
	"testing"
	"time"

	"github.com/ipfs/go-cid"
	"github.com/libp2p/go-libp2p"

	"github.com/phantom-paradox/paradox/node/consensus"
	"github.com/phantom-paradox/paradox/node/statesync/snapshot"
	"github.com/phantom-paradox/paradox/storage"
)

// stateAt stands for a snapshot. All heights share the first chunk.
func stateAt(height uint64) []byte { return pattern(chunkBytes + int(height)) }

func publisherConfig(t *testing.T, status *consensus.Status) PublisherConfig {
	t.Helper()
	store, err := storage.Open(t.TempDir(), storage.Options{})
	check(t, err)
	host, err := libp2p.New(libp2p.NoListenAddrs)
	check(t, err)
	ipfs, err := storage.NewIPFS(storage.IPFSConfig{Store: store, Host: host})
	check(t, err)
	t.Cleanup(func() { check(t, errors.Join(ipfs.Close(), host.Close(), store.Close())) })

	return PublisherConfig{Store: store, IPFS: ipfs, Archive: true, Logger: slog.New(slog.DiscardHandler), Status: func() *consensus.Status { return status },
		Export: func(w io.Writer) (*snapshot.Info, error) {
			_, err := w.Write(stateAt(status.Height))
			return &snapshot.Info{Height: status.Height}, err
		}}
}

// wantOnly checks that the blocks of these heights are stored and pinned, and no others.
func wantOnly(t *testing.T, ipfs *storage.IPFS, heights ...uint64) {
	t.Helper()
	want, got := blockMap{}, blockMap{}
	for _, h := range heights {
		m, _ := chunked(t, stateAt(h))
		maps.Copy(want, m)
	}

	check(t, ipfs.Pins(func(id cid.Cid, _ string) bool { got[id], _ = ipfs.Get(t.Context(), id); return true }))
	stored, err := ipfs.GC(t.Context())
	check(t, err)
	if !maps.EqualFunc(got, want, func(a, b []byte) bool { return len(a) == len(b) }) || stored != (storage.GCResult{Kept: len(want)}) {
		t.Errorf("got %d pinned blocks and stored %+v, want the %d of heights %v", len(got), stored, len(want), heights)
	}
}

func TestSnapshotsArePublishedHourly(t *testing.T) {
	var status consensus.Status
	p, err := NewPublisher(publisherConfig(t, &status))
	check(t, err)
	for _, step := range []struct {
		minute       int64
		synced       bool
		height, want uint64
	}{{0, true, 0, 0}, {1, false, 4, 0}, {2, true, 5, 5}, {61, true, 6, 5}, {62, true, 6, 6}, {200, true, 6, 6}, {201, true, 7, 7}} {
		status.Synced, status.Height = step.synced, step.height
		check(t, p.publishIfDue(t.Context(), time.Unix(60*step.minute, 0)))
		if got := p.Newest().Height; got != step.want {
			t.Errorf("minute %d: got a snapshot of height %d, want %d", step.minute, got, step.want)
		}
	}
}

func TestTwoSnapshotsAreKeptAcrossRestarts(t *testing.T) {
	status := consensus.Status{Synced: true}
	cfg := publisherConfig(t, &status)
	for status.Height = 1; status.Height <= 4; status.Height++ {
		p, err := NewPublisher(cfg)
		check(t, err)
		_, err = p.put(t.Context(), p.Newest().Number+1, []byte("left by a crash"))
		check(t, err)
		check(t, p.publishIfDue(t.Context(), time.Unix(0, 0)))
	}
	wantOnly(t, cfg.IPFS, 3, 4)

	cfg.Archive = false
	p, err := NewPublisher(cfg)
	check(t, err)
	check(t, p.Run(t.Context()))
	wantOnly(t, cfg.IPFS)
	_, err = NewPublisher(cfg)
	check(t, err)
}

func TestPublishingStopsAboveTheStoresReserve(t *testing.T) {
	cfg := publisherConfig(t, &consensus.Status{Synced: true, Height: 1})
	p, err := NewPublisher(cfg)
	check(t, err)
	reserves := uint64(reserveFactor + 1) // enough for one block
	p.free = func(dir string) (uint64, error) { reserves--; return reserves * storage.MinFreeOn(dir), nil }

	if err := p.publishIfDue(t.Context(), time.Unix(0, 0)); !errors.Is(err, errLowSpace) {
		t.Errorf("got %v, want %v", err, errLowSpace)
	}
	wantOnly(t, cfg.IPFS)
}

func TestAnOversizedSnapshotIsTriedOnce(t *testing.T) {
	cfg := publisherConfig(t, &consensus.Status{Synced: true, Height: 1})
	cfg.Export = func(io.Writer) (*snapshot.Info, error) { return nil, errTooLarge }
	p, err := NewPublisher(cfg)
	check(t, err)

	for i, want := range []error{errTooLarge, nil} {
		if got := p.publishIfDue(t.Context(), p.due); !errors.Is(got, want) {
			t.Errorf("hour %d: got %v, want %v", i, got, want)
		}
	}
}
