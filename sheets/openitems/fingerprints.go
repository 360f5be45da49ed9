package openitems

import (
	"cmp"
	"encoding/binary"
	"fmt"
	"hash/fnv"
	"slices"

	"github.com/phantom-paradox/paradox/sheets/invoicename"
)

// Fingerprints finds the debts that have the same parties, amount and name. Unlike [Seen] it keeps only twelve
// bytes per row, which is enough for a warning. The zero value is empty.
type Fingerprints struct {
	// buckets are by the first byte of the hash, so that no large slice is copied as they grow.
	buckets [256][]fingerprint
	count   int
	key     []byte
}

type fingerprint struct{ high, low, line uint32 }

// Add remembers a debt if its name has a number.
func (f *Fingerprints) Add(item *Item) {
	if f.count == maxSeen || !invoicename.IsNumber(item.Name()) {
		return
	}

	f.key = binary.LittleEndian.AppendUint64(f.key[:0], item.value.low)
	f.key = binary.LittleEndian.AppendUint64(f.key, item.value.high)

	for _, text := range []string{item.Cells[Debtor], item.Cells[Creditor], invoicename.Key(item.Name())} {
		f.key = append(append(f.key, text...), 0)
	}

	hash := fnv.New64a()
	_, _ = hash.Write(f.key) // A hash takes everything.
	sum := hash.Sum64()

	f.count++
	f.buckets[sum>>56] = append(f.buckets[sum>>56],
		fingerprint{high: uint32(sum >> 32), low: uint32(sum), line: uint32(item.Line)})
}

// Warn adds a warning for each debt that repeats an earlier one.
func (f *Fingerprints) Warn(w *Warnings) {
	var repeats [][2]uint32

	for _, bucket := range &f.buckets {
		slices.SortFunc(bucket, func(a, b fingerprint) int {
			if a.high != b.high {
				return cmp.Compare(a.high, b.high)
			}

			return cmp.Or(cmp.Compare(a.low, b.low), cmp.Compare(a.line, b.line))
		})

		for k := 1; k < len(bucket); k++ {
			if before := bucket[k-1]; before.high == bucket[k].high && before.low == bucket[k].low {
				repeats = append(repeats, [2]uint32{before.line, bucket[k].line})
			}
		}
	}

	slices.SortFunc(repeats, func(a, b [2]uint32) int { return cmp.Compare(a[0], b[0]) })

	for _, lines := range repeats {
		w.Add(fmt.Sprintf("lines %d and %d have the same parties, amount and invoice; both count", lines[0], lines[1]))
	}
}
