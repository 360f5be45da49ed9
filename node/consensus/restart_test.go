package consensus

import (
	"testing"
	"time"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/ledger"
	"github.com/phantom-paradox/paradox/node/consensus/consensustest"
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
		m.Pool.SetGate(openGate{gate{m.follower.gate}})
		list := []mempool.Candidate{{ID: intent.ID{1}, Signed: used, Wire: used.Encode()}, {ID: intent.ID{2}, Signed: free, Wire: free.Encode()}}
		m.Pool.Add(t.Context(), list, time.Now().UnixMilli())
		if _, err := New(m.Config); err != nil || m.Pool.Stats().Intents != 1 || !m.Pool.Known(list[1].ID) || m.Records.HasOutcome(list[0].ID) {
			t.Errorf("got %v and %d pooled intents, want the one with a free nonce, and no outcome of the other", err, m.Pool.Stats().Intents)
		}
	})
}

// A session key's window stays stored after its time, until the next height. An intent that came after that time may use its nonces again.
func TestAStartKeepsAnIntentOfAForgottenWindow(t *testing.T) {
	const end = 1 << 39 // of the session, in unix seconds
	m := newMember(t, 1)
	rich, poor := m.wallets()
	game, e := consensustest.NewWallet(7), m.entryOf(rich)
	m.vault.Delegate(e.Mint, e.Number, ledger.Delegation{Key: game.Public, Actions: ledger.ActionBits([]intent.Action{"pay"}), Volume: 100, End: end})
	m.wait("the engine sees the delegation", func() bool { return m.Status.Status().Opening.Cut() == m.vault.Cut() })

	i := m.pay(game, poor, 10).Intent
	i.From, i.Signer = rich.Public, &game.Public
	s := consensustest.Sign(t, m.net, game.Key, i)
	m.settled(m.take(s))

	m.do(func() {
		m.Pool.SetGate(openGate{gate{m.follower.gate}})
		for _, c := range []struct {
			received int64 // unix milliseconds
			kept     bool
		}{{time.Now().UnixMilli(), false}, {2 * end * 1000, true}} {
			m.Pool.Add(t.Context(), []mempool.Candidate{{ID: intent.ID{1}, Signed: s, Wire: s.Encode()}}, c.received)
			if err := m.upkeep.forgetSkipped(); err != nil || m.Pool.Known(intent.ID{1}) != c.kept {
				t.Errorf("received at %d: got %v and kept %t, want kept %t", c.received, err, m.Pool.Known(intent.ID{1}), c.kept)
			}
		}
	})
}

// An openGate admits every intent.
type openGate struct{ gate }

func (openGate) Admit(*intent.Intent, int64, ledger.AskLookup) error { return nil }
