package watch

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/phantom-paradox/paradox/chain/vault"
)

func TestABacklogIsStalledWhileItDoesNotShrink(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var b backlog

		for _, step := range []struct {
			what    string
			size    uint64
			stalled time.Duration
		}{
			{"it stays", 800, backlogReview},
			{"it grows", 900, 2 * backlogReview},
			{"it shrinks, though not to where it began", 850, 0},
			{"it grows again", 851, backlogReview},
			{"it is read", 0, 0},
		} {
			b.set(step.size)
			time.Sleep(backlogReview) // The clock is synctest's.

			if size, stalled := b.state(); size != step.size || stalled != step.stalled {
				t.Errorf("%s: got %d, stalled for %s, want %d and %s", step.what, size, stalled, step.size, step.stalled)
			}
		}
	})
}

func TestASlotAgesWhileNobodyAsks(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := reopened(t, &memoryLog{})

		for i, want := range []time.Duration{time.Minute, 2 * time.Minute, time.Minute} {
			w.publish(&vault.Vault{}, vault.Clock{Slot: 516 + uint64(i/2)}, nil)
			time.Sleep(time.Minute) // The clock is synctest's.

			if got := w.SlotAge(); got != want {
				t.Errorf("after poll %d: got %s, want %s", i+1, got, want)
			}
		}
	})
}
