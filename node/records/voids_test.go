package records

import (
	"slices"
	"testing"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/ledger"
	"github.com/phantom-paradox/paradox/storage"
)

func TestVoidIntentsArePrunedWithTheirHeightAndVoidsStay(t *testing.T) {
	s, wallet := open(t), intent.Key{1}
	once, twice := intent.ID{1}, intent.ID{2}
	for height, ids := range [][]intent.ID{1: {once, twice}, 2: {twice}} {
		if height == 0 {
			continue
		}
		inst := ledger.Instance{Height: uint64(height), Slice: 1}
		var intents []VoidIntent
		for _, id := range ids {
			intents = append(intents, VoidIntent{ID: id, Instance: inst, Wallets: []intent.Key{wallet}})
		}

		batch := s.store.Batch()
		check(t, s.SetRound(batch, inst.Height, &Round{}))
		check(t, batch.Commit(storage.Durable))
		check(t, s.PutVoid(&Void{Height: inst.Height, Intents: len(ids)}, intents))
	}
	if got, err := s.VoidIDs(wallet, 10); err != nil || !slices.Equal(got, []intent.ID{twice, once}) {
		t.Fatalf("the wallet's void intents: got %v, %v, want each once, the newest first", got, err)
	}

	check(t, s.PruneHeight(1, nil))
	if got, err := s.VoidIDs(wallet, 10); err != nil || !slices.Equal(got, []intent.ID{twice}) {
		t.Errorf("after pruning: got %v, %v, want only that of height 2", got, err)
	}
	if got, err := s.VoidIntent(once); got != nil || err != nil {
		t.Errorf("a pruned intent: got %+v, %v, want none", got, err)
	}
	if got, err := s.VoidIntent(twice); err != nil || got == nil || got.Instance.Height != 2 {
		t.Errorf("an intent that was voided again: got %+v, %v, want its void of height 2", got, err)
	}

	var heights []uint64
	check(t, s.Voids(func(v Void) bool {
		heights = append(heights, v.Height)
		return true
	}))
	if latest, err := s.LatestVoid(); err != nil || latest.Height != 2 || !slices.Equal(heights, []uint64{1, 2}) {
		t.Errorf("got the voids %v and the latest %+v, %v, want both in order", heights, latest, err)
	}
}
