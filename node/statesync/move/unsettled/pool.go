package unsettled

import (
	"context"
	"log/slog"
	"time"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/ledger"
	"github.com/phantom-paradox/paradox/network"
	"github.com/phantom-paradox/paradox/node/mempool"
	"github.com/phantom-paradox/paradox/storage"
)

// pool adds the intents that the height has confirmed to the pool's records, so that they wait again after a void,
// and those of earlier voids that still wait.
func (h *Height) pool(store *storage.Store, f *network.File, slices []*ledger.Slice, now time.Time) error {
	blocks := make(map[ledger.CID][]byte, len(h.Blocks))
	for _, block := range h.Blocks {
		blocks[ledger.BlockCID(block)] = block
	}
	read := func(c ledger.CID) ([]byte, error) {
		if block, ok := blocks[c]; ok {
			return block, nil
		}
		return nil, storage.ErrNotFound
	}

	quiet := slog.New(slog.DiscardHandler)
	disk, err := mempool.OpenDisk(mempool.DiskConfig{Store: store, ReadBundle: read, Logger: quiet})
	if err != nil {
		return err
	}
	pooled := map[intent.ID]bool{}
	if err := disk.Load(func(r mempool.Record) error { pooled[r.ID] = true; return nil }); err != nil {
		return err
	}

	var list []mempool.Record
	add := func(id intent.ID, wire []byte) {
		if !pooled[id] {
			pooled[id], list = true, append(list, mempool.Record{ID: id, Received: now.UnixMilli(), Wire: wire})
		}
	}
	for _, v := range h.Voids {
		for _, x := range v.Intents {
			if !v.Ended[x.ID] {
				add(x.ID, x.Wire)
			}
		}
	}

	for _, b := range confirmed(f, slices, read) {
		add(b.ID, b.Signed.Encode())
	}
	if len(list) == 0 {
		return nil
	}
	return disk.Put(context.Background(), list)
}

// confirmed returns the intents of slices. It leaves out a slice whose bundles are missing: those of a void are not
// kept, and the node fetches any others from its peers.
func confirmed(f *network.File, slices []*ledger.Slice, read func(ledger.CID) ([]byte, error)) []ledger.BatchIntent {
	net := f.Intents()
	readBundle := func(c ledger.CID) ([]ledger.BundleIntent, error) {
		block, err := read(c)
		if err != nil {
			return nil, err
		}
		return ledger.ReadBundle(block, net)
	}

	var all []ledger.BatchIntent
	for _, s := range slices {
		if list, err := s.Intents(readBundle, &f.Params); err == nil {
			all = append(all, list...)
		}
	}
	return all
}
