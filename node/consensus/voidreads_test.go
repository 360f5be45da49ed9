package consensus

import (
	"context"
	"errors"
	"sync/atomic"
	"testing"
	"time"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/ledger"
	"github.com/phantom-paradox/paradox/node/records"
)

// failingBlocks fail a number of reads of one block, or of all blocks if it is empty.
type failingBlocks struct {
	Blocks
	only     ledger.CID
	failures atomic.Int64
}

func (b *failingBlocks) Get(ctx context.Context, c ledger.CID) ([]byte, error) {
	if (b.only == "" || c == b.only) && b.failures.Add(-1) >= 0 {
		return nil, errors.New("input/output error")
	}

	return b.Blocks.Get(ctx, c)
}

func (s *slicer) failReads(only ledger.CID, failures int64) {
	s.change(func() {
		b := &failingBlocks{Blocks: s.Blocks, only: only}
		b.failures.Store(failures)
		s.Blocks = b
	})
}

// voidAfter lets seconds pass, and returns the void of height 1.
func (s *slicer) voidAfter(seconds int) *records.Void {
	s.t.Helper()

	for range seconds {
		s.pass(time.Second)
	}

	void, err := s.Records.Void(1, 0)
	if err != nil || void == nil {
		s.t.Fatalf("after %d s: got the void %v, %v, want one", seconds, void, err)
	}

	return void
}

func TestAVoidOutlastsFailedReads(t *testing.T) {
	for name, restarts := range map[string]bool{"while the node runs": false, "across a restart": true} {
		t.Run(name, func(t *testing.T) {
			s := newSlicer(t, 4)
			kept := s.payment(1)
			rival := s.rivalHeader()
			s.change(func() { s.Certificates = onePeer{rival.Certificate} })
			omitted := s.confirm(2)

			s.failReads("", 5)
			s.vault.Settle(rival)
			s.settled(kept)

			if restarts {
				s.do(func() { *s.voids = voids{voidsConfig: s.forVoids(), settled: s.voids.settled} })
				s.whileOff(func() {})
			}

			s.wantVoid(s.voidAfter(6), records.Omitted, omitted)
		})
	}
}

func TestALostBundleHidesNoOtherVoidConfirmation(t *testing.T) {
	s := newSlicer(t, 4)
	first := s.confirm(1)
	s.confirm(2)

	s.failReads(s.union().Newest().Bundles[0].Bundle, 2*maxVoidReads)
	s.vault.Drop(1, intent.Hash{1})
	s.wait("the generation has changed", func() bool { return s.union().Next().Generation == 1 })

	s.wantVoid(s.voidAfter(maxVoidReads), records.NewGeneration, first)
}
