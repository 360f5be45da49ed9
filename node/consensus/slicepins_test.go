package consensus

import (
	"testing"

	"github.com/phantom-paradox/paradox/ledger"
)

// watchedUnpins calls a function before each unpinning.
type watchedUnpins struct {
	Blocks

	before func()
}

func (b watchedUnpins) Unpin(owner string, blocks ...ledger.CID) error {
	b.before()

	return b.Blocks.Unpin(owner, blocks...)
}

// A crash after the unpinning would leave slices whose bundles are gone, and so voids that cannot be told.
func TestSlicesAreDeletedBeforeTheirHeightUnpinsItsBlocks(t *testing.T) {
	s := newSlicer(t, 4)
	id := s.payment(1)
	rival := s.rivalHeader()
	unpinned := 0

	s.change(func() {
		s.Certificates = onePeer{rival.Certificate}
		s.Blocks = watchedUnpins{Blocks: s.Blocks, before: func() {
			unpinned++

			if left, err := s.Records.LastSlices(0, 1); err != nil || len(left) > 0 {
				t.Errorf("got the slices %v, %v, want none", left, err)
			}
		}}
		s.pins.held[ledger.BlockCID([]byte("a bundle that the settled batch lacks"))] = true
	})
	s.certify(s.slice(true))

	s.vault.Settle(rival)
	s.settled(id)

	if unpinned == 0 {
		t.Error("got nothing unpinned, want the blocks of height 1")
	}
}
