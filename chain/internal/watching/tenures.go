package watching

import (
	"encoding/binary"
	"fmt"
	"slices"

	"github.com/phantom-paradox/paradox/chain"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/ledger"
)

// The log has an index of the events that opened and closed entries: the ledger forgets an entry that is closed, and
// its owner's history needs it. The key "w/o", owner, number (u64, big-endian) tells that the event of that number
// may have opened an entry of the owner's, and "w/c", mint, entry (u32, big-endian), number that it may have closed
// the entry: older versions can have left others. "w/i" has the number up to which the index is complete: older
// versions wrote events without it.
const (
	openingPrefix = "w/o"
	closingPrefix = "w/c"
	indexedKey    = "w/i"
)

// maxTenures bounds how many entries of a wallet are looked at: anyone can open more for it.
const maxTenures = 1024

func openingsOf(owner intent.Key) []byte { return append([]byte(openingPrefix), owner[:]...) }

func closingsOf(mint intent.Key, entry uint32) []byte {
	return binary.BigEndian.AppendUint32(append([]byte(closingPrefix), mint[:]...), entry)
}

// indexKey returns the key of an event in the index, nil if it is not in there.
func indexKey(e *ledger.Event) []byte {
	switch e.Tag {
	case ledger.EventOpen:
		return binary.BigEndian.AppendUint64(openingsOf(e.Owner), e.Number)
	case ledger.EventClosed:
		return binary.BigEndian.AppendUint64(closingsOf(e.Mint, e.Entry), e.Number)
	}
	return nil
}

// logged returns the changes by which the log keeps an event.
func logged(e *ledger.Event) []ledger.Change {
	out := []ledger.Change{{Key: eventKey(e.Number), Value: encodeEvent(e)}}
	if key := indexKey(e); key != nil {
		out = append(out, ledger.Change{Key: key, Value: []byte{1}})
	}
	return out
}

// indexed returns the change by which the index is complete up to an event.
func indexed(n uint64) ledger.Change {
	return ledger.Change{Key: []byte(indexedKey), Value: binary.BigEndian.AppendUint64(nil, n)}
}

// completeIndex adds the events that the index lacks, up to the last one of the log.
func (l *eventLog) completeIndex(last uint64) error {
	b, err := l.store.Get([]byte(indexedKey))
	if err != nil {
		return fmt.Errorf("watcher: reading the log: %w", err)
	}
	from := uint64(0)
	if len(b) == 8 {
		from = binary.BigEndian.Uint64(b)
	}

	if err := l.checkBlocks(from, last); err != nil {
		return fmt.Errorf("watcher: %w", err)
	}

	var changes []ledger.Change
	for n := from + 1; n <= last; n++ {
		e, err := logArea.read(l.store, n)
		if err != nil {
			return fmt.Errorf("watcher: %w", err)
		}

		if key := indexKey(&e); key != nil {
			changes = append(changes, ledger.Change{Key: key, Value: []byte{1}})
		}
		if n == last || len(changes) == maxChanges {
			if err := l.store.Write(append(changes, indexed(n))); err != nil {
				return fmt.Errorf("watcher: writing the log: %w", err)
			}
			changes = nil
		}
	}
	return nil
}

// Tenures returns the entries that were opened for a wallet, those that are closed by now included: the first 1,024,
// the oldest first.
func (x *Index) Tenures(owner intent.Key) ([]ledger.Tenure, error) {
	if x.Start() > 0 {
		return nil, chain.ErrEarlierEvents
	}
	opened, err := x.indexedEvents(openingsOf(owner), maxTenures)
	if err != nil {
		return nil, fmt.Errorf("reading the entries that were opened for %s: %w", owner, err)
	}

	out := make([]ledger.Tenure, len(opened))
	for i, e := range opened {
		out[i] = ledger.Tenure{Mint: e.Mint, Entry: e.Entry, Opened: e.Number}
		closed, err := x.indexedEvents(closingsOf(e.Mint, e.Entry), 1)
		if err != nil {
			return nil, fmt.Errorf("reading the end of entry %d of %s: %w", e.Entry, e.Mint, err)
		}
		if len(closed) > 0 {
			out[i].Closed = closed[0].Number
		}
	}
	return out, nil
}

// indexedEvents returns the first events that the index has under a prefix, as far as they are in the log.
func (x *Index) indexedEvents(prefix []byte, limit int) ([]ledger.Event, error) {
	var numbers []uint64
	err := x.stored.Iterate(prefix, func(k, _ []byte) bool {
		if len(k) == len(prefix)+8 {
			numbers = append(numbers, binary.BigEndian.Uint64(k[len(prefix):]))
		}
		return len(numbers) < maxTenures
	})
	if err != nil {
		return nil, err
	}

	var out []ledger.Event
	for _, n := range numbers {
		list, err := x.Events(n-1, n)
		if err != nil {
			return nil, err
		}
		if len(list) == 1 && slices.Equal(indexKey(&list[0]), binary.BigEndian.AppendUint64(slices.Clone(prefix), n)) {
			out = append(out, list[0])
		}
		if len(out) == limit {
			break
		}
	}
	return out, nil
}
