package records

import (
	"crypto/sha256"
	"errors"
	"testing"

	"github.com/phantom-paradox/paradox/storage"
)

// Height 2 loses the first page of a table while no run covers it, so a start has to index it.
func TestADamagedPageOfANewHeightLosesNothingElse(t *testing.T) {
	for name, kind := range map[string]tableKind{"outcomes": outcomeTable, "balances": balanceTable} {
		t.Run(name, func(t *testing.T) {
			h, list := openHome(t, t.TempDir()), samples(1, 4, sized(1300))
			h.index.runRows = runRows
			h.write((*sample).asTables, list[:3]...)
			check(t, h.bucket.Delete(pageID{2, kind, 0}.key(), storage.Buffered))

			h.restart()
			h.write((*sample).asTables, list[3])
			wantOnlyFirstPageLost(t, h.Store, kind, list)

			check(t, h.MergeIndex(t.Context()))
			h.restart() // now a run covers it
			wantOnlyFirstPageLost(t, h.Store, kind, list)

			for _, height := range list[:2] {
				check(t, height.prune(h.Store))
			}

			if _, err := h.Earned(sampleMint(0), 0, 0, 9); err != nil || h.keys(unindexedPrefix) != 0 {
				t.Errorf("after pruning: got %v and %d marks, want neither", err, h.keys(unindexedPrefix))
			}
		})
	}
}

// wantOnlyFirstPageLost asks for the first and the last outcome and balance of each height.
func wantOnlyFirstPageLost(t *testing.T, s *Store, kind tableKind, list []*sample) {
	t.Helper()

	for _, h := range list {
		for end := range 2 {
			want := map[tableKind]error{}
			if h.height == 2 && end == 0 {
				want[kind] = storage.ErrCorrupted
			}

			o, _, err := s.Outcome(h.ids[end*(len(h.ids)-1)])
			if !errors.Is(err, want[outcomeTable]) || err == nil && o.Height != h.height {
				t.Errorf("height %d: got an outcome of %d, %v; want %v", h.height, o.Height, err, want[outcomeTable])
			}

			row := h.balances[end*(len(h.balances)-1)]

			b, err := s.Balance(row.Mint, row.Entry, h.height, 0)
			if !errors.Is(err, want[balanceTable]) || err == nil && b.Closing != row.Closing {
				t.Errorf("height %d: got %+v, %v; want %+v, %v", h.height, b, err, row, want[balanceTable])
			}

			sum, err := s.Earned(row.Mint, row.Entry, h.height-1, h.height)
			if !errors.Is(err, want[balanceTable]) || err == nil && sum != row.Earned {
				t.Errorf("height %d: got %s earned, %v; want %s, %v", h.height, sum, err, row.Earned, want[balanceTable])
			}
		}
	}
}

// A start deletes a value that it cannot read, and leaves the round that names it.
func TestAJumpSkipsAnUnsettledRoundWithoutItsBody(t *testing.T) {
	s := open(t)
	settleHeights(t, s, 1, 3)
	check(t, s.PutRound(4, &Round{Certificate: *certificateOf(4)}))

	digest := sha256.Sum256(certificateOf(4).Body)
	check(t, s.bucket.Delete(append(heightKey(roundBodyPrefix, 4), digest[:]...), storage.Buffered))

	check(t, s.FinishImport(nil, certificateOf(6), "state"))
	wantGaps(t, "after a jump", s, Gap{4, 6})
}
