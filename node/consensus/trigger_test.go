package consensus

import (
	"slices"
	"testing"
	"time"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/network"
	"github.com/phantom-paradox/paradox/node/consensus/consensustest"
	"github.com/phantom-paradox/paradox/node/consensus/height"
)

// A wallet's clock may be ahead. Its payment settles when its time has come, although nothing else happens.
func TestAnEarlyPaymentSettlesInAQuietMarket(t *testing.T) {
	t.Parallel()
	m := newMember(t, 1)
	rich, poor := m.wallets()
	early := m.pay(rich, poor, 1).Intent
	early.Created = time.Now().Unix() + 3
	m.settled(m.take(consensustest.Sign(t, m.net, rich.Key, early)))
}

// A payment without funds holds up the later ones of its wallet, but only until it expires.
func TestAPaymentSettlesWhenTheOneBeforeItExpires(t *testing.T) {
	t.Parallel()
	m := newMember(t, 1)
	rich, poor := m.wallets()
	blocker := rich.Pay(t, m.net, poor.Public, 1<<40, 3)
	m.settled(m.take(m.pay(rich, poor, 1), blocker))
}

// The first turns are payments that lack funds. Nothing else happens that would make the engine select again.
func TestALaterTurnOfABacklogSettlesInAQuietMarket(t *testing.T) {
	t.Parallel()
	m := newMemberOf(t, 1, func(f *network.File) { f.Params.MinIntents, f.Params.MaxIntents = 1, 2 })
	rich, poor := m.wallets()
	var list []*intent.Signed
	for range 10 {
		list = append(list, m.pay(rich, poor, 1<<40))
	}

	issue := m.signed(rich, intent.Intent{Kind: intent.Issue, To: &rich.Public, Item: rich.Public.String() + "/sword"})
	m.settled(m.take(slices.Insert(list, 0, issue)...))
}

// isNetted reports whether a dry run has seen the pool and the vault as they are now.
func (m *member) isNetted() (ok bool) {
	m.do(func() {
		op, rests := m.proposable(), m.advance().Equal(height.Never())
		ok = op != nil && op.Cut() == m.vault.Cut() && len(m.Wake) == 0 && len(m.upkeep.ripening) == 0
		ok = ok && rests && !m.isWorking()
	})
	return ok
}

// A backlog that cannot be parked has one full selection at its time, which plans no other.
func TestAQuietBacklogIsNettedOnce(t *testing.T) {
	t.Parallel()
	m := newMemberOf(t, 1, func(f *network.File) { f.Params.MinIntents, f.Params.MaxIntents = 1, 2 })
	seller := m.vault.Wallet(2, 0)
	rich, poor := m.wallets()
	buy := m.offer(seller)

	var list []*intent.Signed
	for range 10 {
		list = append(list, m.pay(rich, poor, 1<<40))
	}
	m.take(append(list, m.signed(rich, buy))...) // the balance covers the buy, so its wallet is not parked

	m.wait("no selection is planned before the intents expire", func() (quiet bool) {
		netted := m.isNetted()
		m.do(func() { quiet = m.upkeep.recheck == 0 || m.upkeep.recheck >= list[0].Expires })
		return netted && quiet && m.isNetted()
	})
}
