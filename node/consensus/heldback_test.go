package consensus

import (
	"testing"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/node/mempool"
)

func TestAWalletNearALimitOfThePoolClosesItsHeightAfterTheTick(t *testing.T) {
	s := newSlicer(t, 1)
	var cancels []*intent.Signed
	for range mempool.MaxCancelsPerWallet {
		cancels = append(cancels, s.signed(intent.Intent{Kind: intent.Cancel}))
	}
	id := s.take(cancels...)
	s.confirmed(id)

	s.pass(testTick / 2)
	s.want("closed before the tick", s.union().Closed(), false)
	s.pass(testTick / 2)
	s.settled(id)
	s.pass(testSlice)
	s.confirmed(s.take(s.signed(intent.Intent{Kind: intent.Cancel})))
}
