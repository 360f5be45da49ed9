package mempool

import (
	"cmp"
	"testing"

	"pgregory.net/rapid"

	"github.com/phantom-paradox/paradox/intent"
)

// TestRanksOrderAsEntriesDo holds the order of a queue against the fields that it stands for, also with nonces that do not fit into a rank.
func TestRanksOrderAsEntriesDo(t *testing.T) {
	entries := rapid.Custom(func(r *rapid.T) *Entry {
		return &Entry{arrival: rapid.Uint64Range(1, 2).Draw(r, "arrival"), Signed: &intent.Signed{Intent: intent.Intent{
			Kind:   rapid.SampledFrom([]intent.Kind{intent.Pay, intent.Cancel, intent.Revoke}).Draw(r, "kind"),
			Signer: rapid.SampledFrom([]*intent.Key{nil, {1}}).Draw(r, "signer"),
			Nonce:  rapid.SampledFrom([]uint64{1, 2, maxRankedNonce, maxRankedNonce + 1, intent.MaxInt}).Draw(r, "nonce"),
		}}}
	})

	rapid.Check(t, func(r *rapid.T) {
		a, b := entries.Draw(r, "a"), entries.Draw(r, "b")
		want := cmp.Or(cmp.Compare(laneOf(a.Signed), laneOf(b.Signed)), cmp.Compare(a.Signed.Nonce, b.Signed.Nonce), byArrival(a, b))
		if got := byNonce(queuedOf(a), queuedOf(b)); got != want {
			r.Fatalf("got %d, want %d", got, want)
		}
	})
}
