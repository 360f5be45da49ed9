package records

import (
	"errors"
	"slices"
	"testing"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/ledger"
	"github.com/phantom-paradox/paradox/storage"
)

func certificateOf(height uint64) *ledger.Certificate {
	h := ledger.Header{Instance: ledger.Instance{Height: height}, Batch: ledger.CID(storage.CIDOf(nil).Bytes())}
	return &ledger.Certificate{Body: h.Body()}
}

func settleHeights(t *testing.T, s *Store, first, last uint64) {
	t.Helper()
	for h := first; h <= last; h++ {
		check(t, s.PutRound(h, &Round{Certificate: *certificateOf(h), Settlement: Settlement{Settled: true}}))
	}
}

func wantGaps(t *testing.T, when string, s *Store, want ...Gap) {
	t.Helper()
	got, err := s.Gaps()
	if err != nil || !slices.Equal(got, want) {
		t.Errorf("%s: got the gaps %v, %v; want %v", when, got, err, want)
	}
	if first, err := s.FirstComplete(); err != nil || first != Gaps(want).end()+1 {
		t.Errorf("%s: got complete records from %d on, %v; want %d", when, first, err, Gaps(want).end()+1)
	}
}

func TestGapsFollowJumpsAndPruning(t *testing.T) {
	s := open(t)
	settleHeights(t, s, 1, 3)
	wantGaps(t, "at first", s)

	check(t, s.PutRound(4, &Round{Certificate: *certificateOf(4)}))
	check(t, s.FinishImport(nil, certificateOf(6), "state"))
	wantGaps(t, "after a jump", s, Gap{4, 6})
	if c, err := s.Certificate(4); err != nil || c != nil {
		t.Errorf("the height that was decided and not settled: got %v, %v; want no certificate", c, err)
	}

	check(t, s.FinishImport(nil, certificateOf(8), "state"))
	wantGaps(t, "after two jumps in a row", s, Gap{4, 8})

	settleHeights(t, s, 9, 10)
	check(t, s.FinishImport(nil, certificateOf(20), "state"))
	check(t, s.PruneHeight(1, nil))
	wantGaps(t, "after another jump, and pruning", s, Gap{1, 1}, Gap{4, 8}, Gap{11, 20})

	check(t, s.PruneHeight(3, nil))
	wantGaps(t, "after pruning up to a gap", s, Gap{1, 8}, Gap{11, 20})
}

func TestAJumpOfAnOlderVersionLeavesNoHeightBelowIt(t *testing.T) {
	s := open(t)
	check(t, s.bucket.Set([]byte{originPrefix}, heightKey(0, 7)[1:], storage.Durable))
	wantGaps(t, "as it was stored", s, Gap{1, 7})

	settleHeights(t, s, 8, 9)
	check(t, s.FinishImport(nil, certificateOf(12), "state"))
	wantGaps(t, "after a jump", s, Gap{1, 7}, Gap{10, 12})
}

// Heights 4 to 6 are skipped, and raise each entry's balance from 10 to 50.
func TestNoBalanceIsCarriedAcrossAGap(t *testing.T) {
	s, mint := open(t), intent.Key{1}
	settleHeights(t, s, 1, 3)
	check(t, s.FinishImport(nil, certificateOf(6), "state"))
	batch := s.store.Batch()
	check(t, s.AddBalances(batch, 2, []ledger.BalanceChange{{Mint: mint, Entry: 1, Opening: 9, Closing: 10}}))
	check(t, s.AddBalances(batch, 8, []ledger.BalanceChange{{Mint: mint, Entry: 2, Opening: 50, Closing: 51}}))
	check(t, batch.Commit(storage.Buffered))

	for _, c := range []struct {
		entry        uint32
		height, want uint64 // 0: unknown
	}{{1, 1, 9}, {1, 3, 10}, {1, 5, 0}, {1, 7, 50}, {2, 3, 0}, {2, 7, 50}, {3, 3, 0}, {3, 7, 50}} {
		b, err := s.Balance(mint, c.entry, c.height, 50)
		_, unknown := errors.AsType[*GapError](err)
		if unknown != (c.want == 0) || !unknown && (err != nil || b.Closing != c.want) {
			t.Errorf("entry %d at height %d: got %+v, %v; want %d (0: a GapError)", c.entry, c.height, b, err, c.want)
		}
	}
}
