package consensus

import (
	"errors"
	"testing"
	"time"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/ledger"
	"github.com/phantom-paradox/paradox/node/consensus/consensustest"
	"github.com/phantom-paradox/paradox/node/mempool"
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

// No time on this node's clock makes an intent dropped: a header that it has not heard of may hold it.
func TestWhatMaySettleIsNotCalledDropped(t *testing.T) {
	m := newMember(t, 1)
	a, poor := m.wallets()
	id := m.take(m.pay(poor, a, 10))
	m.wait("the pool is netted", m.isNetted)

	m.do(func() { m.sweep(time.Now().Add(300 * time.Second)) }) // the payment lives for 600 s
	m.wantFate("before its expiry", id, outcome.Pending, intent.Uncovered)
	m.do(func() { m.sweep(time.Now().Add(24 * time.Hour)) })
	m.wantFate("a day later", id, outcome.Pending, intent.Expired)
}

// Once the settled header's time has passed an expiry, no peer needs to be asked.
func TestSettledTimeIsCertain(t *testing.T) {
	m := newMember(t, 1)
	a, poor := m.wallets()
	id := m.take(poor.Pay(t, m.net, a.Public, 1<<40, 2)) // more than any wallet has, for two seconds
	m.wait("a header's time passes the expiry", func() bool {
		m.settled(m.take(m.pay(a, poor, 1)))
		s, _ := m.fate(id)
		return s == outcome.Dropped
	})
	m.wantFate("after it", id, outcome.Dropped, intent.Expired)
}

// The end of a session is not final: the wallet can open another for the same key.
func TestAnIntentOutlastsItsSession(t *testing.T) {
	m := newMember(t, 1)
	a, b := m.wallets()
	game := consensustest.NewKey("game", 0)
	key, mint, now := consensustest.Public(game), m.File.Mints[0].Mint, time.Now().Unix()
	session := ledger.Delegation{Key: key, Actions: 7, Volume: 1000, End: uint64(now + 600)}
	entry := m.entryOf(b).Number
	m.vault.Delegate(mint, entry, session)
	m.wait("the session is open", func() bool { return m.Status.Status().Opening.Cut() == m.vault.Cut() })
	id := m.take(consensustest.Sign(t, m.net, game, intent.Intent{Kind: intent.Pay, From: b.Public, Signer: &key,
		To: &a.Public, Mint: &mint, Amount: 100, Nonce: 1, Created: now, Expires: now + 600}))

	m.vault.Delegate(mint, entry, ledger.Delegation{Key: key})
	m.wait("a selection finds no session", func() bool {
		_, code := m.fate(id)
		return code == intent.UnknownSession
	})
	m.settled(m.take(m.pay(a, b, 500)))
	m.wantFate("after a height without the session", id, outcome.Pending, intent.UnknownSession)

	m.vault.Delegate(mint, entry, session)
	m.settled(id)
}

// An earlyGate admits every intent, as if it had checked it before the next height was merged.
type earlyGate struct{ gate }

func (earlyGate) Admit(*intent.Intent, int64, ledger.AskLookup) error { return nil }

// A node that lacks the records of a height cannot tell which intent used a nonce there.
func TestAnIntentOfAPrunedHeightIsNotCalledDropped(t *testing.T) {
	m := newMember(t, 1)
	a, b := m.wallets()
	before, payment := m.Status.Status().Opening, m.pay(a, b, 10)
	id := m.take(payment)
	m.settled(id)
	m.settled(m.take(m.pay(a, b, 20)))
	m.must(m.Records.PruneHeight(1, nil))

	m.do(func() {
		m.Pool.SetGate(earlyGate{gate{before}})
		late := []mempool.Candidate{{ID: id, Signed: payment, Wire: payment.Encode()}}
		if err := m.Pool.Add(t.Context(), late, time.Now().UnixMilli())[0]; err != nil {
			t.Errorf("pooling the payment again: %v", err)
		}
		m.must(m.upkeep.drop(map[intent.ID]intent.Code{id: intent.NonceUsed}, nil))
	})
	if pooled, recorded := m.Pool.Known(id), m.Records.HasOutcome(id); pooled || recorded {
		t.Errorf("got pooled %t and recorded %t, want the intent forgotten", pooled, recorded)
	}
}

// A longAgoGate admits every intent, as the state did in which its session was open.
type longAgoGate struct{ earlyGate }

func (longAgoGate) AdmitCheap(*intent.Intent) error { return nil }

// A node comes back with a pooled payment of a session key, takes a state that has forgotten the
// key's nonces, and restarts before its first sweep.
func TestAnOldSessionsPaymentIsNotCalledDroppedAfterAJumpAndARestart(t *testing.T) {
	m := newMember(t, 1)
	a, b := m.wallets()
	m.settled(m.take(m.pay(a, b, 10)))
	cert, err := m.Records.Certificate(1)
	m.must(err)

	game, ages := consensustest.NewKey("game", 0), m.File.MaxAge
	key, mint := consensustest.Public(game), m.File.Mints[0].Mint
	then := time.Now().Unix() - 2*max(ages.Default, ages.Ask, ages.Session)
	payment := consensustest.Sign(t, m.net, game, intent.Intent{Kind: intent.Pay, From: a.Public, Signer: &key,
		To: &b.Public, Mint: &mint, Amount: 100, Nonce: 1, Created: then, Expires: then + 600})
	id, err := payment.ID(m.net)
	m.must(err)

	m.do(func() {
		m.Pool.SetGate(longAgoGate{earlyGate{gate{m.follower.gate}}})
		old := []mempool.Candidate{{ID: id, Signed: payment, Wire: payment.Encode()}}
		err = errors.Join(m.Pool.Add(t.Context(), old, then*1000)[0],
			m.Records.FinishImport(nil, cert, m.Engine.settled.bucket.Name()))

		m.upkeep.startHeight = m.Engine.settled.Height()
		err = errors.Join(err, m.upkeep.forgetSkipped())
		m.sweep(time.Now())
	})
	m.must(err)
	if pooled, recorded := m.Pool.Known(id), m.Records.HasOutcome(id); pooled || recorded {
		t.Errorf("got pooled %t and recorded %t, want the intent forgotten", pooled, recorded)
	}
}
