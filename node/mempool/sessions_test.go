package mempool

import (
	"testing"

	"github.com/phantom-paradox/paradox/intent"
)

func TestConfirmedRevocationsLeaveRoomForThoseOfNewSessions(t *testing.T) {
	p := open(t, newDisk(), openGate{})
	nonce := uint64(0)

	fill := func() (ids []intent.ID) {
		for {
			nonce++

			c := revoke(t, 0, nonce)
			if code(add(t, p, c)[0]) == intent.PoolFull {
				return ids
			}

			ids = append(ids, c.ID)
		}
	}

	for round, want := range []int{MaxRevocationsPerWallet, MaxRevocationsPerWallet, 0} {
		ids := fill()
		if len(ids) != want {
			t.Fatalf("after %d slices: got room for %d revocations, want %d", round, len(ids), want)
		}

		p.Confirm(ids, 1, 1)
	}
}
