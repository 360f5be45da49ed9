package records

import (
	"fmt"
	"math"
	"slices"
	"testing"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/storage"
)

// withTraits is asTables with traits. Wallet 0 receives the even leaves, whose memos name their heights and indexes.
func (h *sample) withTraits(s *Store, batch *storage.Batch) error {
	for index := range h.ids {
		i := intent.Intent{Kind: intent.Pay, From: sampleWallet(1), Mint: new(sampleMint(0))}
		i.Memo = fmt.Sprint(h.height, "-", index)
		s.AddTraits(batch, h.height, &i, new(sampleWallet(uint32(index%2*2))), false)
	}

	return h.asTables(s, batch)
}

// sifted returns the heights that the lists of a sieve's one condition name, and the intents that pass in them.
func (h *home) sifted(sieve Sieve, last uint64) (heights []uint64, passed int) {
	lists := h.HeightsFor(sampleWallet(0), sieve)[0]

	for ; last > 0; last-- {
		isListed := func(list HeightList) bool {
			height, err := list(last)
			h.must(err)

			return height == last
		}
		if !slices.ContainsFunc(lists, isListed) {
			continue
		}

		_, err := h.SiftIntents(sampleWallet(0), sieve, last, math.MaxUint32, func(uint32, intent.ID) bool {
			passed++
			return true
		})
		h.must(err)

		heights = append(heights, last)
	}

	return heights, passed
}

func TestASieveSkipsOnlyWhatHasTraits(t *testing.T) {
	const threePages = 3000

	h := openHome(t, t.TempDir())
	h.index.traits.runRows = smallRuns
	h.write((*sample).asKeys, newSample(1, 10))
	h.write((*sample).withTraits, newSample(2, threePages), newSample(3, 10))
	h.write((*sample).asTables, newSample(4, 10))
	h.write((*sample).withTraits, newSample(5, 10))

	want := func(heights ...uint64) {
		t.Helper()

		// One intent has the memo, and each height without traits has five of the wallet.
		if got, passed := h.sifted(Sieve{Memo: "2-2998"}, 5); !slices.Equal(got, heights) || passed != 11 {
			t.Errorf("got %d intents in the heights %v, want 11 in %v", passed, got, heights)
		}
	}

	want(5, 4, 3, 2, 1)
	h.wantIndexed()
	want(4, 2, 1)
	h.restart()
	h.wantIndexed()
	want(4, 2, 1)
}

func TestTheIndexLeadsToAShareThatNoRowNames(t *testing.T) {
	payer, payee, sharer := sampleWallet(1), sampleWallet(2), sampleWallet(0)
	signing := func(kind intent.Kind, hasShares bool) layout {
		return func(h *sample, s *Store, batch *storage.Batch) error {
			for range h.ids {
				i := intent.Intent{Kind: kind, From: payer, Mint: new(sampleMint(0))}
				s.AddTraits(batch, h.height, &i, &payee, hasShares)
			}

			return h.asTables(s, batch)
		}
	}

	h := openHome(t, t.TempDir())
	h.index.traits.runRows = 1
	h.write(signing(intent.Pay, true), newSample(1, 10))
	h.write(signing(intent.Pay, false), newSample(2, 10))
	h.write(signing(intent.Buy, true), newSample(3, 10))
	h.wantIndexed()

	for name, sieve := range map[string]Sieve{
		"what it has received": {Skips: func(_ intent.Kind, isSigner bool) bool { return isSigner }},
		"with the payer":       {With: &payer},
	} {
		if got, passed := h.sifted(sieve, 3); !slices.Equal(got, []uint64{3, 1}) || passed != 10 {
			t.Errorf("%s: got %d intents in the heights %v, want 10 in [3 1]", name, passed, got)
		}
	}

	// The payer's history with the payee of the share has those heights too.
	lists := h.HeightsFor(payer, Sieve{With: &sharer})[0]
	if !slices.ContainsFunc(lists, func(list HeightList) bool {
		height, err := list(2)
		return err == nil && height == 1
	}) {
		t.Error("the payer with the payee of a share: got no list with height 1, want one")
	}
}

// BenchmarkTraits measures what a node spends on the traits of one payment, apart from its disk.
func BenchmarkTraits(b *testing.B) {
	const payments = 5000

	h := openHome(b, b.TempDir())
	h.write((*sample).withTraits, newSample(1, payments))

	i := intent.Intent{Kind: intent.Pay, Mint: new(sampleMint(0)), To: new(sampleWallet(0))}

	for b.Loop() {
		batch := h.store.Batch()
		for range payments {
			h.AddTraits(batch, 2, &i, i.To, false)
		}

		subjects, err := h.traitSubjects(1)
		h.must(err)
		h.index.traits.setRun(batch, []indexedHeight{{height: 1, subjects: subjects}})
	}

	b.ReportMetric(float64(b.Elapsed().Nanoseconds())/float64(b.N*payments), "ns/payment")
}
