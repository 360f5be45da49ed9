package height

import (
	"testing"
	"time"

	"github.com/phantom-paradox/paradox/agreement"
	"github.com/phantom-paradox/paradox/ledger"
	"github.com/phantom-paradox/paradox/node/consensus/consensustest"
)

func TestThePreparesOfOthersExcuseNoTimeThatIsFarAhead(t *testing.T) {
	const hour = 3600

	for name, c := range map[string]struct {
		header, cluster int64 // seconds ahead of this node's clock
		excused         bool
	}{
		"this node was away":     {-hour, -hour, true},
		"its clock is behind":    {hour, hour, true},
		"the others' have moved": {hour, 0, false},
	} {
		n := newNode(t, 3)
		now := n.facts.Now.Unix()
		n.facts.ClusterTime = now + c.cluster
		h := &ledger.Header{
			Network: n.Network, Instance: n.round.inst, Leader: consensustest.Public(n.keyOf(0)),
			Time: now + c.header, Batch: ledger.BlockCID(nil),
		}

		for member := range uint32(2) {
			n.hear(member, &agreement.Message{Vote: agreement.Vote{Kind: agreement.Prepare, Digest: h.Digest()}})
		}

		n.hear(0, &agreement.Message{Vote: agreement.Vote{Kind: agreement.Propose, Digest: h.Digest()}, Body: h.Body()})

		arrived := time.UnixMilli(asked[CheckHeader](n, 1)[0].Arrived)
		if got := arrived.Unix() == h.Time; got != c.excused {
			t.Errorf("%s: got the clock's check skipped: %t, want %t", name, got, c.excused)
		}
	}
}
