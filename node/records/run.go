package records

import (
	"bytes"
	"cmp"
	"encoding/binary"
	"errors"
	"fmt"
	"slices"

	"github.com/phantom-paradox/paradox/storage"
)

// A run is the index of a range of heights: sorted rows in pages, and a descriptor without which the pages count for
// nothing. A page is stored under its last row, so that one seek finds it, and begins with the last row of the page
// before it, so that a missing page is noticed.

const (
	runRowSize     = 6 + 6
	runPageRows    = storage.LargeValue/runRowSize + 1
	descriptorSize = 3 * 8
	max48          = 1<<48 - 1
)

// errDamagedRun means that a page of a run cannot be read, and that the run is to be rebuilt.
var errDamagedRun = errors.New("the index is damaged")

// A run describes the part of the index that has the heights from first through last.
type run struct {
	number      uint64 // number is at least 1.
	first, last uint64
	rows        uint64
}

func (r run) encode() []byte {
	data := binary.BigEndian.AppendUint64(binary.BigEndian.AppendUint64(nil, r.first), r.last)
	return binary.BigEndian.AppendUint64(data, r.rows)
}

func parseRun(number uint64, data []byte) (r run, ok bool) {
	if len(data) != descriptorSize {
		return run{}, false
	}

	word := binary.BigEndian.Uint64
	r = run{number: number, first: word(data), last: word(data[8:]), rows: word(data[16:])}
	return r, 0 < r.first && r.first <= r.last && r.last <= maxHeight
}

// A runRow states that the tables of a height may have a subject. The zero row precedes the rows of a run.
type runRow struct{ subject, height uint64 }

func (a runRow) compare(b runRow) int {
	if a.subject != b.subject {
		return cmp.Compare(a.subject, b.subject)
	}
	return cmp.Compare(a.height, b.height)
}

// next returns the lowest row that can follow.
func (a runRow) next() runRow { return runRow{a.subject, a.height + 1} }

func (a runRow) appendTo(data []byte) []byte {
	data = binary.BigEndian.AppendUint64(data, a.subject<<16|a.height>>32)
	return binary.BigEndian.AppendUint32(data, uint32(a.height))
}

func parseRunRow(data []byte) runRow {
	high := binary.BigEndian.Uint64(data)
	return runRow{high >> 16, high&0xffff<<32 | uint64(binary.BigEndian.Uint32(data[8:]))}
}

// runPageKey returns the key of the page that ends with a row.
func (l *indexLayout) runPageKey(number uint64, last runRow) []byte {
	return last.appendTo(heightKey(l.pagePrefix, number))
}

// lastPageKey returns the key of a run's last page, which follows every row.
func (l *indexLayout) lastPageKey(number uint64) []byte {
	return l.runPageKey(number, runRow{max48, max48})
}

// A runWriter cuts ascending rows into pages.
type runWriter struct {
	run
	*indexLayout
	bucket *storage.Bucket
	batch  *storage.Batch // batch gets the pages, and may be replaced between rows.
	page   []byte
	latest runRow
}

func (x *index) newRun(batch *storage.Batch, first, last uint64) *runWriter {
	w := &runWriter{run: run{number: x.numbers.Add(1), first: first, last: last}, bucket: x.store.bucket, batch: batch}
	w.indexLayout = &x.indexLayout
	w.beginPage()
	return w
}

func (w *runWriter) beginPage() { w.page = w.latest.appendTo(make([]byte, 0, runPageRows*runRowSize)) }

func (w *runWriter) add(row runRow) {
	if len(w.page) == runPageRows*runRowSize {
		w.batch.SetAhead(w.bucket, w.runPageKey(w.number, w.latest), w.page)
		w.beginPage()
	}

	w.page, w.latest = row.appendTo(w.page), row
	w.rows++
}

// finish adds the last page and the descriptor to the batch.
func (w *runWriter) finish() run {
	w.batch.SetAhead(w.bucket, w.lastPageKey(w.number), w.page)
	w.batch.Set(w.bucket, heightKey(w.runPrefix, w.number), w.encode())
	return w.run
}

// setRun adds the run of at most 2*runHeights heights to a write batch.
func (x *index) setRun(batch *storage.Batch, list []indexedHeight) run {
	// A subject and the position of its height fit into one integer, and integers sort fastest.
	const positionBits = 16

	w := x.newRun(batch, list[0].height, list[len(list)-1].height)

	var rows []uint64

	for position, h := range list {
		rows = slices.Grow(rows, len(h.subjects))
		for _, subject := range h.subjects {
			rows = append(rows, subject<<positionBits|uint64(position))
		}
	}

	slices.Sort(rows)

	for _, row := range rows {
		w.add(runRow{row >> positionBits, list[uint16(row)].height})
	}
	return w.finish()
}

// A runReader reads a run in a snapshot.
type runReader struct {
	run
	index *index
	snap  *storage.Snapshot
}

func (x *index) reader(snap *storage.Snapshot, r run) runReader {
	return runReader{r, x, snap}
}

// seek returns a page, cut before its first row that is not below a target. The lower part is not empty. The upper part
// is empty only in the last page.
func (r runReader) seek(target runRow) (lower, upper []byte, last bool, err error) {
	var page []byte

	pages := storage.Range{Prefix: heightKey(r.index.pagePrefix, r.number), From: r.index.runPageKey(r.number, target)}
	err = r.snap.Scan(r.index.store.bucket, pages, func(key, value []byte) bool {
		page, last = value, bytes.Equal(key, r.index.lastPageKey(r.number))
		return false
	})

	cut := lowerBound(page, runRowSize, target.appendTo(nil)) * runRowSize
	if err == nil && (cut == 0 || cut == len(page) && !last || len(page)%runRowSize != 0) {
		err = fmt.Errorf("%w: a page is missing or incomplete", storage.ErrCorrupted)
	}
	if errors.Is(err, storage.ErrCorrupted) {
		err = cmp.Or(r.index.condemn(r.run), errDamagedRun)
	}
	if err != nil {
		return nil, nil, false, err
	}
	return page[:cut], page[cut:], last, nil
}

// ascend visits a subject's heights from first on, and reports whether the visitor wants more.
func (r runReader) ascend(subject, first uint64, visit visitor) (more bool, err error) {
	for target := (runRow{subject, first}); ; {
		_, rows, last, err := r.seek(target)
		if errors.Is(err, errDamagedRun) {
			return r.ascendAll(target.height, visit)
		}
		if err != nil {
			return false, err
		}

		for ; len(rows) > 0; rows = rows[runRowSize:] {
			row := parseRunRow(rows)
			if row.subject != subject {
				return true, nil
			}
			if more, err := visit(row.height); !more || err != nil {
				return false, err
			}

			target = row.next()
		}
		if last {
			return true, nil
		}
	}
}

// descend visits a subject's heights up to last, the newest first, and reports whether the visitor wants more.
func (r runReader) descend(subject, last uint64, visit visitor) (more bool, err error) {
	for target := (runRow{subject, last + 1}); ; {
		rows, _, _, err := r.seek(target)
		if errors.Is(err, errDamagedRun) {
			return r.descendAll(target.height-1, visit)
		}
		if err != nil {
			return false, err
		}

		for ; len(rows) > 0; rows = rows[:len(rows)-runRowSize] {
			target = parseRunRow(rows[len(rows)-runRowSize:])
			if target.subject != subject || target.height == 0 {
				return true, nil
			}
			if more, err := visit(target.height); !more || err != nil {
				return false, err
			}
		}
	}
}
