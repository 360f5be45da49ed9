package watching

import (
	"testing"
	"time"

	"github.com/phantom-paradox/paradox/chain/vault"
)

func TestABacklogIsStalledWhileItDoesNotShrink(t *testing.T) {
	var b backlog

	now := start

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
		b.set(now, step.size)
		now = now.Add(backlogReview)

		if size, stalled := b.state(now); size != step.size || stalled != step.stalled {
			t.Errorf("%s: got %d, stalled for %s, want %d and %s", step.what, size, stalled, step.size, step.stalled)
		}
	}
}

func TestASlotAgesWhileNobodyAsks(t *testing.T) {
	var b board

	now := start

	for i, want := range []time.Duration{time.Minute, 2 * time.Minute, time.Minute} {
		b.publishAccount(now, &vault.Vault{}, vault.Clock{Slot: 516 + uint64(i/2)})
		now = now.Add(time.Minute)

		if got := b.SlotAge(now); got != want {
			t.Errorf("after poll %d: got %s, want %s", i+1, got, want)
		}
	}
}
