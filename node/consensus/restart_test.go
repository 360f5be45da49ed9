package consensus

import (
	"testing"
	"time"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/ledger"
	"github.com/phantom-paradox/paradox/node/mempool"
)

// A crash can leave the record of a settled intent in the pool, for instance right after the node has taken a newer state. The node may have no outcome of
// that intent, and would tell its wallet that it was dropped.
func TestAStartForgetsIntentsWhoseNoncesAreUsed(t *testing.T) {
	m := newMember(t, 1)
	rich, poor := m.wallets()
	m.settled(m.take(m.pay(rich, poor, 10)))
	rich.Nonce--
	used, free := m.pay(rich, poor, 20), m.pay(rich, poor, 30)

	m.do(func() {
		m.Pool.SetGate(openGate{gate{m.gate}})
		list := []mempool.Candidate{{ID: intent.ID{1}, Signed: used, Wire: used.Encode()}, {ID: intent.ID{2}, Signed: free, Wire: free.Encode()}}
		m.Pool.Add(t.Context(), list, time.Now().UnixMilli())
		if _, err := New(m.Config); err != nil || m.Pool.Stats().Intents != 1 || !m.Pool.Known(list[1].ID) || m.Records.HasOutcome(list[0].ID) {
			t.Errorf("got %v and %d pooled intents, want the one with a free nonce, and no outcome of the other", err, m.Pool.Stats().Intents)
		}
	})
}

// An openGate admits every intent.
type openGate struct{ gate }

func (openGate) Admit(*intent.Intent, int64, ledger.AskLookup) error { return nil }
