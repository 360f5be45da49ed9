package consensus

import (
	"testing"
	"time"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/ledger"
	"github.com/phantom-paradox/paradox/network"
	"github.com/phantom-paradox/paradox/node/consensus/consensustest"
	"github.com/phantom-paradox/paradox/node/outcome"
)

// fate is what a node says of an intent: its state, and a code.
func (m *member) fate(id intent.ID) (outcome.State, intent.Code) {
	m.t.Helper()
	if e, ok := m.Pool.Get(id); ok {
		return outcome.Pending, e.Code
	}
	s, ok, err := m.Records.Outcome(id)
	if err != nil || !ok {
		m.t.Fatalf("%s is neither pooled nor filed: %v", id, err)
	}
	return s.State, s.Code
}

func (m *member) wantFate(what string, id intent.ID, state outcome.State, code intent.Code) {
	m.t.Helper()
	if s, k := m.fate(id); s != state || k != code {
		m.t.Errorf("%s: got %s %s; want %s %s", what, s, k, state, code)
	}
}

// A node says that an intent was dropped when no header can take it any more, and until then that it waits.
func TestWhatMaySettleIsNotCalledDropped(t *testing.T) {
	m := newMember(t, 1)
	a, poor := m.wallets()
	first, second := m.take(m.pay(poor, a, 10)), m.take(m.pay(poor, a, 11))
	m.wait("the pool is netted", m.isNetted)
	over := time.Now().Add(600*time.Second + 2*expiryGrace) // the payments live for 600 s
	sweep := func(now time.Time, reach bool) {
		m.do(func() {
			m.ConnectedToQuorum = func([]network.Member) bool { return reach }
			m.sweep(now)
		})
	}

	sweep(over.Add(-3*expiryGrace), true)
	m.wantFate("before its expiry", first, outcome.Pending, intent.Uncovered)
	sweep(over, false)
	m.wantFate("out of touch with the members", first, outcome.Pending, intent.Expired)

	m.vault.Refuse(true)
	paid := m.take(m.pay(a, poor, 1))
	m.wait("a height is decided", func() bool { return m.Status.Status().Provisional })
	sweep(over, true)
	m.wantFate("with a header under way", first, outcome.Pending, intent.Expired)
	m.do(func() { m.vault.Refuse(false); m.submit(m.round, m.round.decision) })
	m.settled(paid)

	m.wait("the next round waits", func() (ok bool) {
		m.do(func() { ok = m.quiet() })
		return ok
	})
	sweep(over.Add(-expiryGrace-expiryGrace/2), true)
	m.wantFate("when a proposal may still travel", first, outcome.Pending, intent.Expired)
	sweep(over, true)
	m.wantFate("in a quiet market", first, outcome.Dropped, intent.Expired)
	m.wantFate("in a quiet market", second, outcome.Dropped, intent.Expired)
}

// Once the settled header's time has passed an expiry, no peer needs to be asked.
func TestSettledTimeIsCertain(t *testing.T) {
	m := newMember(t, 1)
	a, poor := m.wallets()
	m.do(func() { m.ConnectedToQuorum = func([]network.Member) bool { return false } })
	id := m.take(poor.Pay(t, m.net, a.Public, 1<<40, 2)) // more than any wallet has, for two seconds
	m.wait("a header's time passes the expiry", func() bool {
		m.settled(m.take(m.pay(a, poor, 1)))
		s, _ := m.fate(id)
		return s == outcome.Dropped
	})
	m.wantFate("after it", id, outcome.Dropped, intent.Expired)
}

// A session that has run out is no reason to call an intent dropped while a header may still take it.
func TestASessionThatHasRunOut(t *testing.T) {
	m := newMember(t, 1)
	a, b := m.wallets()
	game := consensustest.NewKey("game", 0)
	key, mint, now := consensustest.Public(game), m.File.Mints[0].Mint, time.Now().Unix()
	until := now + 600
	a.Nonce++
	m.settled(m.take(consensustest.Sign(t, m.net, a.Key, intent.Intent{Kind: intent.Session, From: a.Public, To: &key, Mint: &mint, MaxVolume: 1 << 40,
		Actions: []intent.Action{"pay"}, Nonce: a.Nonce, Created: now, Expires: until})))
	id := m.take(consensustest.Sign(t, m.net, game, intent.Intent{Kind: intent.Pay, From: a.Public, Signer: &key, To: &b.Public, Mint: &mint, Amount: 1 << 30,
		Fee: intent.Fee(1<<30, m.File.FeeBps), Nonce: 1, Created: now, Expires: until + 600}))

	m.do(func() {
		expired := []ledger.Skipped{{ID: id, Code: intent.SessionExpired, Permanent: true}}
		clock, reach := m.Clock, m.ConnectedToQuorum
		defer func() { m.Clock, m.ConnectedToQuorum = clock, reach }()
		at := func(seconds int64) { m.Clock = func() time.Time { return time.Unix(until+seconds, 0) } }
		at(1)
		m.explain(expired, nil)

		m.wantFate("when a proposal may still travel", id, outcome.Pending, intent.SessionExpired)
		at(int64(2 * expiryGrace / time.Second))
		m.ConnectedToQuorum = func([]network.Member) bool { return false }
		m.explain(expired, nil)
		m.wantFate("out of touch with the members", id, outcome.Pending, intent.SessionExpired)
		m.ConnectedToQuorum = reach
		m.explain(expired, nil)
		m.wantFate("in a quiet market", id, outcome.Dropped, intent.SessionExpired)
	})
}
