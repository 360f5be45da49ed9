package consensus

import (
	"testing"

	"github.com/phantom-paradox/paradox/network"
)

func TestTheCutMarginDelaysDepositsButNotTheNextHeight(t *testing.T) {
	m := newMemberOf(t, 1, func(f *network.File) { f.Params.CutMargin = network.MaxCutMargin })
	rich, poor := m.wallets()
	m.vault.Pass(network.MaxCutMargin)
	m.settled(m.take(m.pay(rich, poor, 1)))
	settled := m.vault.Cut()

	m.vault.Wallet(2, 1000)
	m.wait("it sees the deposit", func() bool { return m.Status.Status().Opening.Cut() == m.vault.Cut() })
	m.do(func() {
		if op := m.proposable(); op == nil {
			t.Error("got no cut to propose at, want that of the settled event")
		} else if op.Cut() != settled {
			t.Errorf("got the cut %d, want %d, that of the settled event", op.Cut().Number, settled.Number)
		}
	})
}
