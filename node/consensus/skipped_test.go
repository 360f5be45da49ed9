package consensus

import (
	"bytes"
	"testing"
	"time"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/node/statesync/snapshot"
)

// The node has decided a height with a payment, and takes a state in which that has not settled.
func TestAJumpFreesAReservedIntentThatDidNotSettle(t *testing.T) {
	m := newMember(t, 1)
	a, poor := m.wallets()
	m.settled(m.take(m.pay(a, poor, 10)))
	id := m.take(m.pay(poor, a, 1<<40))

	var file bytes.Buffer
	_, err := snapshot.Export(m.Store, m.File, &file)
	m.must(err)
	state, err := snapshot.Stage(m.Store, m.File, &file)
	m.must(err)

	m.do(func() {
		m.Pool.Reserve([]intent.ID{id}, 2, time.Now().UnixMilli())
		err = m.jump(state, nil)
		if e, ok := m.Pool.Get(id); !ok || e.ReservedBy != 0 {
			t.Errorf("got pooled %t and reserved by height %d, want it pooled and free", ok, e.ReservedBy)
		}
	})
	m.must(err)
}
