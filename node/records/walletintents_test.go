package records

import (
	"slices"
	"testing"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/storage"
)

// indexes returns the places that a wallet's history has below a bound.
func indexes(t *testing.T, s *Store, wallet intent.Key, height uint64, below uint32) (list []uint32) {
	t.Helper()
	check(t, s.WalletIntents(wallet, height, below, func(index uint32, id intent.ID) bool {
		if id != (intent.ID{byte(index)}) {
			t.Errorf("index %d: got intent %s", index, id)
		}
		list = append(list, index)
		return len(list) < 3
	}))
	return list
}

func TestTheHistoryOfAWallet(t *testing.T) {
	s, a, b := open(t), intent.Key{1}, intent.Key{2}
	histories := WalletIntents{}
	for _, n := range []uint32{7, 44, 2, 9, 1} {
		histories.Add(a, n, intent.ID{byte(n)})
	}
	histories.Add(b, 5, intent.ID{5})
	batch := s.store.Batch()
	s.SetWalletIntents(batch, 4, histories)
	check(t, batch.Commit(storage.Buffered))

	for _, c := range []struct {
		wallet intent.Key
		height uint64
		below  uint32
		want   []uint32
	}{{a, 4, ^uint32(0), []uint32{44, 9, 7}}, {a, 4, 9, []uint32{7, 2, 1}}, {a, 4, 0, nil}, {b, 4, 6, []uint32{5}}, {a, 5, 6, nil}} {
		if got := indexes(t, s, c.wallet, c.height, c.below); !slices.Equal(got, c.want) {
			t.Errorf("wallet %x at height %d below %d: got %v, want %v", c.wallet[0], c.height, c.below, got, c.want)
		}
	}
}
