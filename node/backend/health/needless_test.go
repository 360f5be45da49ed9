package health

import (
	"testing"
	"time"

	"github.com/phantom-paradox/paradox/node/consensus"
)

// A node can be alone in the round for a withdrawal request that was cancelled at once.
func TestANeedlessRoundIsNotOverdue(t *testing.T) {
	began := time.Unix(1_800_000_000, 0)
	for _, member := range []bool{true, false} {
		for needless, want := range map[bool]time.Duration{true: 0, false: time.Minute} {
			var tr tries
			s := &consensus.Status{Member: member, RoundHeight: 1, View: 1, Started: began, Needless: needless}
			tr.last(s, began)
			if got := tr.last(s, began.Add(time.Minute)); got != want {
				t.Errorf("member: %t, needless: %t: got a round that lasts %s, want %s", member, needless, got, want)
			}
		}
	}
}
