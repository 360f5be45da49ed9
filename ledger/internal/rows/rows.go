// Package rows keeps named byte strings in a bounded amount of memory.
//
// A row's name hashes to a bucket, which is one byte slice. So a row costs two bytes beside its name and body, and the
// collector has no pointer per row to follow. A bucket that has never lost a row is whole: it also knows which names
// have no row.
package rows

import (
	"bytes"
	"hash/maphash"
	"slices"
)

const (
	// bucketBytes is the average size of a bucket in a full table. A lookup scans one bucket.
	bucketBytes = 2048
	// maxBuckets bounds the memory of an empty table, at 32 bytes per bucket.
	maxBuckets = 1 << 21
)

// A Table maps names to bodies. An empty body means that a name has no row. A Table is not safe for concurrent use.
type Table struct {
	// seed is random, so that a stranger cannot choose names that share a bucket.
	seed    maphash.Seed
	buckets []bucket
	// size is the total length of the buckets. It never exceeds limit.
	size, limit int
	// hand is the bucket that last gave up a row for another bucket.
	hand int
	// fetched has no meaning. It keeps the compiler from removing the reads of prefetch.
	fetched byte
}

type bucket struct {
	// rows has the rows that were used last in front, unless the bucket is whole.
	rows  List
	whole bool
}

// New returns a table of at most limit bytes, which knows no name.
func New(limit int) *Table {
	count := min(max(1, limit/bucketBytes), maxBuckets)

	return &Table{seed: maphash.MakeSeed(), buckets: make([]bucket, count), limit: limit}
}

// Size returns the bytes that the rows take.
func (t *Table) Size() int { return t.size }

// Add adds a row under a name that the table does not have, and reports whether there was space for it.
func (t *Table) Add(name, body []byte) bool {
	if t.size+pairSize(name, body) > t.limit {
		return false
	}

	b := t.bucketOf(name)
	t.insert(b, len(b.rows), name, body)

	return true
}

// MarkWhole declares that the table has all rows that exist.
func (t *Table) MarkWhole() {
	for i := range t.buckets {
		t.buckets[i].whole = true
	}
}

// Get returns the body of a row, if the table knows it. The body is valid until the next call.
func (t *Table) Get(name []byte) (body []byte, known bool) {
	b := t.bucketOf(name)
	t.prefetch(b)

	from, to, body := b.rows.find(name)
	if len(body) == 0 || b.whole || from == 0 { // A name without a row never moves to the front.
		return body, body != nil || b.whole
	}

	row := bytes.Clone(b.rows[from:to])
	copy(b.rows[len(row):], b.rows[:from])
	copy(b.rows, row)

	return row[len(row)-len(body):], true
}

// Put sets a row, and drops others if it needs their space. The body must not be one that Get has returned.
func (t *Table) Put(name, body []byte) {
	b := t.bucketOf(name)
	t.prefetch(b)

	from, to, old := b.rows.find(name)
	if old != nil && len(old) == len(body) {
		copy(old, body)

		return
	}

	t.remove(b, from, to)

	switch size := pairSize(name, body); {
	case len(body) == 0 && b.whole:
	case size > t.limit:
		b.whole = false
	case len(body) == 0: // Questions about unknown names displace nothing in the front half.
		t.makeSpace(b, size)
		_, middle := b.rows.around(len(b.rows) / 2)
		t.insert(b, middle, name, body)
	default:
		t.makeSpace(b, size)
		t.insert(b, 0, name, body)
	}
}

// Forget makes a name unknown.
func (t *Table) Forget(name []byte) {
	b := t.bucketOf(name)
	from, to, _ := b.rows.find(name)
	t.remove(b, from, to)
	b.whole = false
}

func (t *Table) bucketOf(name []byte) *bucket {
	return &t.buckets[maphash.Bytes(t.seed, name)%uint64(len(t.buckets))]
}

// prefetch lets the processor load a bucket's cache lines side by side. A scan would wait for one after the other.
func (t *Table) prefetch(b *bucket) {
	const cacheLine = 64

	for i := 0; i < len(b.rows); i += cacheLine {
		t.fetched += b.rows[i]
	}
}

// makeSpace drops the last rows of a bucket, and then those of others, until size more bytes fit.
func (t *Table) makeSpace(own *bucket, size int) {
	for t.size+size > t.limit {
		b := own
		for len(b.rows) == 0 {
			t.hand = (t.hand + 1) % len(t.buckets)
			b = &t.buckets[t.hand]
		}

		from, to := b.rows.around(len(b.rows) - 1)
		t.remove(b, from, to)
		b.whole = false
	}
}

func (t *Table) insert(b *bucket, at int, name, body []byte) {
	size := pairSize(name, body)
	t.size += size

	rows := b.rows
	if need := len(rows) + size; need > cap(rows) { // append would double the capacity
		rows = append(slices.Grow(List(nil), need+need/16), rows...)
	}

	b.rows = rows[:len(rows)+size]
	copy(b.rows[at+size:], rows[at:])
	b.rows[:at].Append(name, body)
}

func (t *Table) remove(b *bucket, from, to int) {
	t.size -= to - from

	b.rows = slices.Delete(b.rows, from, to)
	if 4*len(b.rows) < 3*cap(b.rows) {
		b.rows = append(List(nil), b.rows...)
	}
}
