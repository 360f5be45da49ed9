//go:build upgrade && linux

package years

import (
	"log/slog"
	"time"

	"github.com/phantom-paradox/paradox/chain"
	"github.com/phantom-paradox/paradox/chain/watch"
	"github.com/phantom-paradox/paradox/ledger"
	"github.com/phantom-paradox/paradox/node/backend/eventindex"
	"github.com/phantom-paradox/paradox/node/config"
	"github.com/phantom-paradox/paradox/node/history/thinning"
	"github.com/phantom-paradox/paradox/node/records"
	"github.com/phantom-paradox/paradox/node/statesync/snapshot"
	"github.com/phantom-paradox/paradox/storage"
)

const month = 30 * 24 * time.Hour

// A home has the open stores of a stopped member.
type home struct {
	*net

	store       *storage.Store
	records     *records.Store
	states, log *storage.Bucket
}

func (n *net) inHome(use func(*home)) {
	store, err := storage.Open(n.path(memberHome, "data"), storage.Options{MaxBytes: 6 << 30, MaxFiles: 2048})
	n.must(err)

	defer func() { n.must(store.Close()) }()

	h := &home{net: n, store: store}
	h.states, h.records, err = snapshot.OpenState(store)
	n.must(err)

	h.log, err = store.Bucket("chain")
	n.must(err)
	use(h)
}

func (h *home) value(b *storage.Bucket, key string) []byte {
	value, err := b.Get([]byte(key))
	h.must(err)

	return value
}

func (h *home) height() uint64 {
	height, err := snapshot.SettledHeight(h.store, h.file)
	h.must(err)

	return height
}

func (h *home) header(from uint64) *ledger.Header {
	header, err := h.records.HeaderFrom(from)
	h.must(err)

	return header
}

// prune deletes the records up to a height without waiting for the longest exit, as the member would.
func (h *home) prune(last uint64) {
	first, err := h.records.FirstComplete()
	h.must(err)

	for height := first; height <= last; height++ {
		h.must(h.records.PruneHeight(height, nil), h.records.PruneRound(height))
	}
}

// dateBack makes the pruned heights up to one a month older.
func (h *home) dateBack(last uint64) {
	for height := uint64(1); height <= last; height++ {
		header := h.header(height)
		header.Time -= int64(month.Seconds())
		certificate := &ledger.Certificate{Body: header.Body(), Signatures: make([]ledger.MemberSignature, 1)}
		h.must(h.records.PutCertificate(height, certificate))
	}
}

// A logStore is a bucket as the watcher needs it.
type logStore struct {
	*storage.Bucket

	store *storage.Store
}

func (s logStore) Write(changes []ledger.Change) error {
	batch := s.store.Batch()

	for _, c := range changes {
		if c.Value == nil {
			batch.Delete(s.Bucket, c.Key)
		} else {
			batch.Set(s.Bucket, c.Key, c.Value)
		}
	}

	return batch.Commit(storage.Buffered)
}

// index lets a watcher check and mark the log, and indexes it.
func (h *home) index() (*watch.Watcher, *eventindex.Index) {
	log, err := watch.New(watch.Config{
		File: h.file, Sources: []chain.Source{{Name: "unused"}}, Store: logStore{Bucket: h.log, store: h.store},
	})
	h.must(err)

	index := eventindex.New(h.store, log)
	h.must(index.Update(h.tb.Context(), func(uint64) {}))

	return log, index
}

// thin does what the member would do with history.thin in a month.
func (h *home) thin() {
	log, index := h.index()

	h.must(thinning.New(thinning.Config{
		Settings: &config.History{Thin: true}, Store: h.store, Records: h.records, Log: log, Index: index,
		Height: h.height, Clock: func() time.Time { return time.Now().Add(month) }, Logger: slog.New(slog.DiscardHandler),
	}).Pass(h.tb.Context()), h.store.Compact())
}
