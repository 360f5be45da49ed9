package records

import (
	"iter"
	"maps"
	"slices"
	"strings"
	"testing"

	"github.com/phantom-paradox/paradox/node/outcome"
	"github.com/phantom-paradox/paradox/storage"
)

// A hookedMedium is a storage.Medium that can call a function before its next read.
type hookedMedium struct {
	keys       keyMap
	beforeRead func()
}

func (m *hookedMedium) Write(pairs iter.Seq2[[]byte, []byte]) error {
	for key, value := range pairs {
		if m.keys[string(key)] = value; value == nil {
			delete(m.keys, string(key))
		}
	}
	return nil
}

func (*hookedMedium) Flush() error { return nil }

func (m *hookedMedium) View() storage.MediumView {
	if fn := m.beforeRead; fn != nil {
		m.beforeRead = nil

		fn()
	}
	return maps.Clone(m.keys)
}

// A keyMap is a storage.MediumView that scans only forwards.
type keyMap map[string][]byte

func (m keyMap) Get(key []byte) []byte { return slices.Clone(m[string(key)]) }

func (m keyMap) Scan(r storage.Range, fn func(key, value []byte) bool) {
	for _, key := range slices.Sorted(maps.Keys(m)) {
		if strings.HasPrefix(key, string(r.Prefix)) && key >= string(r.From) && !fn([]byte(key), m.Get([]byte(key))) {
			return
		}
	}
}

// The write that settles a dropped intent deletes its key. Here it comes between the steps of a look-up.
func TestAnIntentThatSettlesDuringItsLookupIsNotUnknown(t *testing.T) {
	medium, height := &hookedMedium{keys: keyMap{}}, newSample(1, 3)

	s, err := Open(storage.OpenOn(medium))
	check(t, err)
	check(t, s.index.load())

	batch := s.store.Batch()
	check(t, s.SetOutcome(batch, height.ids[0], IntentOutcome{State: outcome.Dropped}))
	check(t, batch.Commit(storage.Buffered))

	medium.beforeRead = func() { (&home{Store: s, tb: t}).write((*sample).asTables, height) }

	if o, ok, err := s.Outcome(height.ids[0]); !ok || o.State != outcome.Settled {
		t.Errorf("got %+v, %v, %v; want it settled", o, ok, err)
	}
}
