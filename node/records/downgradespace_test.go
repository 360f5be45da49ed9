package records

import (
	"errors"
	"fmt"
	"testing"

	"github.com/phantom-paradox/paradox/storage"
)

// used returns the size of the database. The store is closed, so that no compaction is under way.
func (h *home) used() uint64 {
	h.tb.Helper()

	u, err := h.store.Usage()
	h.must(err)
	return u.Tree + u.Values
}

func TestTheEstimateOfADowngrade(t *testing.T) {
	t.Parallel()

	for _, c := range []struct{ heights, intents int }{{1, 8000}, {8, 1000}, {100, 30}} {
		t.Run(fmt.Sprint(c.intents, " intents a height"), func(t *testing.T) {
			t.Parallel()

			h := openHome(t, t.TempDir())
			h.write((*sample).asTables, samples(1, uint64(c.heights), sized(c.intents))...)

			estimate, err := h.downgradeGrowth()
			check(t, errors.Join(err, h.store.Close()))

			before := h.used()
			_, err = downgrade(t.Context(), h.dir, func(*storage.Store) uint64 { return estimate - 1 })
			h.restart()

			if _, ok := errors.AsType[*SpaceError](err); !ok || h.keys(headPrefix) != c.heights {
				t.Fatalf("a byte short: got %v and %d heads, want a refusal and all", err, h.keys(headPrefix))
			}

			check(t, h.store.Close())

			_, err = downgrade(t.Context(), h.dir, func(*storage.Store) uint64 { return estimate })
			check(t, err)

			// Heights without pages take less as soon as a compaction has removed their heads.
			growth := max(h.used(), before) - before
			if estimate < growth || (c.intents > inlineRows && estimate > growth*3/2) {
				t.Errorf("got an estimate of %d bytes, want the growth of %d or up to half more", estimate, growth)
			}
		})
	}
}

// The database shrinks with its history, and so does what its downgrade needs.
func TestADowngradeFitsUnderTheSizeThatItsRefusalNames(t *testing.T) {
	e := &SpaceError{Need: 9 << 30, Spare: 3 << 30, Used: 6 << 30}

	size := e.fittingSize()
	need := e.Need >> 20 * size / (e.Used >> 20)

	if volume := e.Used + e.Spare; size+need > volume || size+need < volume*4/5 {
		t.Errorf("got %d bytes, which need %d more; want them to nearly fill %d", size, need, volume)
	}
}
