package mempool

import (
	"context"
	"encoding/binary"
	"fmt"
	"log/slog"
	"sync"

	"github.com/fxamacker/cbor/v2"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/internal/groupcommit"
	"github.com/phantom-paradox/paradox/ledger"
	"github.com/phantom-paradox/paradox/storage"
)

// bucketName is the bucket of the pool's records. It is part of the format of a data directory.
const bucketName = "pool"

// DiskConfig has the parts that a DiskStore needs. All fields are required.
type DiskConfig struct {
	Store *storage.Store
	// ReadBundle returns a block of the same store, or storage.ErrNotFound. The block of a bundle stays there while the bundle carries a pooled intent.
	ReadBundle func(ledger.CID) ([]byte, error)
	Logger     *slog.Logger
}

// A DiskStore is the Disk of a node. It stores intents that arrive together in pages, because the database's cost is mostly per key. A page
// goes when its last intent does; until then it has a record of those that are gone. So an intent that stays for long keeps at most maxPageBytes on disk.
type DiskStore struct {
	DiskConfig
	bucket     *storage.Bucket
	shortLists *groupcommit.Queue[[]Record]

	mu   sync.Mutex
	next uint64            // page
	live map[uint64]uint64 // by page: its intents that are not gone, as bits
}

// Keys of the bucket. Numbers are big-endian, so that pages are loaded in the order in which they were written.
const (
	pagePrefix   = 'p' // page u64 -> pageRecord
	gonePrefix   = 'g' // page u64 -> the intents of the page that are gone, as a bitmap
	bundlePrefix = 'c' // bundle's binary CID, id of its first intent in the record -> bundleRecord
)

const (
	// maxPage bounds the intents of a page: they are the bits of its bitmap.
	maxPage = 64
	// maxPageBytes bounds the wire bytes of a page. A larger one would go to the value log, which frees space only when half of a file is dead.
	maxPageBytes = 12 << 10
	// maxShortList is the length up to which concurrent lists share their pages and their transaction. Longer ones fill pages of their own.
	maxShortList = 8
)

// A pageRecord has either the wire bytes of its intents or their places in a bundle, whose block has those bytes already.
type pageRecord struct {
	_        struct{} `cbor:",toarray"`
	IDs      intent.IDList
	Received []int64 // unix milliseconds
	Wires    [][]byte
	Bundle   *pageBundle
}

type pageBundle struct {
	_        struct{} `cbor:",toarray"`
	CID      []byte
	Received int64 // unix milliseconds
	Indexes  []int
}

// A bundleRecord has the places of intents in a bundle that came after their pages.
type bundleRecord struct {
	_        struct{} `cbor:",toarray"`
	Received int64    // unix milliseconds
	IDs      intent.IDList
	Indexes  []int
}

// A Location is where a record is stored: a page, and a bit of its bitmap.
type Location uint64

func locate(page uint64, bit int) Location { return Location(page*maxPage + uint64(bit)) }

func (l Location) page() uint64 { return uint64(l) / maxPage }
func (l Location) mask() uint64 { return 1 << (l % maxPage) }

// OpenDisk opens the pool's records in a data directory.
func OpenDisk(cfg DiskConfig) (*DiskStore, error) {
	bucket, err := cfg.Store.Bucket(bucketName, intoPages, timeEachIntent)
	if err != nil {
		return nil, fmt.Errorf("opening the pool's records: %w", err)
	}
	d := &DiskStore{DiskConfig: cfg, bucket: bucket, live: map[uint64]uint64{}}
	d.shortLists = groupcommit.New(d.write)
	return d, nil
}

func pageKey(kind byte, number uint64) []byte {
	return binary.BigEndian.AppendUint64([]byte{kind}, number)
}

func bundleKey(bundle ledger.CID) []byte { return append([]byte{bundlePrefix}, bundle...) }

// Put stores records durably and sets their locations. A record has at most one bundle, whose block is stored already.
func (d *DiskStore) Put(_ context.Context, records []Record) error {
	if len(records) <= maxShortList {
		return d.shortLists.Commit(records)
	}
	return d.write([][]Record{records})
}

// write stores lists of records in one durable write.
func (d *DiskStore) write(lists [][]Record) error {
	pages, batch := paginate(lists), d.Store.Batch()
	first := d.takePages(len(pages))
	for n, page := range pages {
		data, err := encodePage(page)
		if err != nil {
			return fmt.Errorf("encoding a page of the pool: %w", err)
		}
		batch.Set(d.bucket, pageKey(pagePrefix, first+uint64(n)), data)
	}
	if err := batch.Commit(storage.Durable); err != nil {
		return err
	}

	d.mu.Lock()
	defer d.mu.Unlock()
	for n, page := range pages {
		d.live[first+uint64(n)] = firstBits(len(page))
		for bit, r := range page {
			r.Location = locate(first+uint64(n), bit)
		}
	}
	return nil
}

// firstBits returns the bitmap of a page with n intents, none of which is gone.
func firstBits(n int) uint64 { return 1<<n - 1 }

// takePages returns the first of n unused page numbers.
func (d *DiskStore) takePages(n int) (first uint64) {
	d.mu.Lock()
	defer d.mu.Unlock()
	first, d.next = d.next, d.next+uint64(n)
	return first
}

// paginate divides records into pages, in their order. The records of a page have the same bundle, or none.
func paginate(lists [][]Record) (pages [][]*Record) {
	var page []*Record
	size := 0
	for _, list := range lists {
		for i := range list {
			r, bytes := &list[i], 0
			if len(r.Bundles) == 0 {
				bytes = len(r.Wire)
			}

			if len(page) == maxPage || len(page) > 0 && (size+bytes > maxPageBytes || r.carrier() != page[0].carrier()) {
				pages, page, size = append(pages, page), nil, 0
			}
			page, size = append(page, r), size+bytes
		}
	}

	if len(page) > 0 {
		pages = append(pages, page)
	}
	return pages
}

// carrier returns the bundle of a new record without its index, or the zero Ref.
func (r *Record) carrier() Ref {
	if len(r.Bundles) == 0 {
		return Ref{}
	}
	return Ref{Bundle: r.Bundles[0].Bundle, Received: r.Bundles[0].Received}
}

func encodePage(page []*Record) ([]byte, error) {
	p := pageRecord{IDs: make(intent.IDList, len(page)), Received: make([]int64, len(page))}
	if c := page[0].carrier(); c.Bundle != "" {
		p.Bundle = &pageBundle{CID: []byte(c.Bundle), Received: c.Received, Indexes: make([]int, len(page))}
	} else {
		p.Wires = make([][]byte, len(page))
	}

	for i, r := range page {
		p.IDs[i], p.Received[i] = r.ID, r.Received
		if p.Bundle != nil {
			p.Bundle.Indexes[i] = r.Bundles[0].Index
		} else {
			p.Wires[i] = r.Wire
		}
	}
	return cbor.Marshal(&p)
}

// SetBundles stores the bundles that have come to carry intents. It is not durable: after a crash, intents without a bundle are bundled again.
func (d *DiskStore) SetBundles(records []Record) error {
	carried := map[ledger.CID]*bundleRecord{}
	for _, r := range records {
		for _, ref := range r.Bundles {
			b := carried[ref.Bundle]
			if b == nil {
				b = &bundleRecord{Received: ref.Received}
				carried[ref.Bundle] = b
			}
			b.IDs, b.Indexes = append(b.IDs, r.ID), append(b.Indexes, ref.Index)
		}
	}

	batch := d.Store.Batch()
	for bundle, b := range carried {
		data, err := cbor.Marshal(b)
		if err != nil {
			return fmt.Errorf("encoding a bundle of the pool: %w", err)
		}
		batch.Set(d.bucket, append(bundleKey(bundle), b.IDs[0][:]...), data)
	}
	return batch.Commit(storage.Buffered)
}
