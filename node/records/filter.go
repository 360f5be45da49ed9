package records

import (
	"encoding/binary"
	"sync/atomic"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/node/outcome"
	"github.com/phantom-paradox/paradox/storage"
)

// filterBits is the size of the filter of dropped intents, 512 kB. With MaxDropped of them, one new intent in twenty is looked up in vain.
const filterBits = 1 << 22

// An outcomeFilter tells without a read of the disk that an intent has no outcome. It learns of an outcome before that is written and forgets none
// until the next start, so it can cause a needless read, and never hide an outcome.
type outcomeFilter struct {
	settled atomic.Uint64                  // the newest height whose outcomes were written as keys since the start
	dropped [filterBits / 64]atomic.Uint64 // one bit per dropped intent, chosen by its id
	blind   bool                           // the dropped intents on disk could not be read
}

// loadFilter makes the filter of the outcomes on disk.
func (s *Store) loadFilter() *outcomeFilter {
	f := new(outcomeFilter)
	err := s.bucket.Scan(storage.Range{Prefix: []byte{droppedPrefix}, KeysOnly: true}, func(k, _ []byte) bool {
		if len(k) == 1+8+len(intent.ID{}) {
			f.add(intent.ID(k[9:]), &IntentOutcome{State: outcome.Dropped})
		}
		return true
	})
	f.blind = err != nil
	return f
}

// add notes an outcome. Heights come in ascending order.
func (f *outcomeFilter) add(id intent.ID, o *IntentOutcome) {
	if o.State != outcome.Dropped {
		f.settled.Store(o.Height)
		return
	}
	word, mask := f.bit(id)
	word.Or(mask)
}

func (f *outcomeFilter) bit(id intent.ID) (word *atomic.Uint64, mask uint64) {
	n := binary.BigEndian.Uint32(id[:]) % filterBits
	return &f.dropped[n/64], 1 << (n % 64)
}

// MayHaveOutcome reports whether HasOutcome can be true of an intent whose nonce is unused in the state of a height. It reads no disk. The height
// is no older than the state on disk was at Open, and all outcomes since then were written through s.
func (s *Store) MayHaveOutcome(id intent.ID, height uint64) bool {
	f := s.filter()
	return f.mayBeDropped(id) || f.settled.Load() > height || s.index.mayHaveAbove(idSubject(id[:]), height)
}

func (f *outcomeFilter) mayBeDropped(id intent.ID) bool {
	word, mask := f.bit(id)
	return f.blind || word.Load()&mask != 0
}
