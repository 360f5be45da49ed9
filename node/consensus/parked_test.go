package consensus

import (
	"math"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	dto "github.com/prometheus/client_model/go"

	"github.com/phantom-paradox/paradox/chain/settle"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/ledger"
	"github.com/phantom-paradox/paradox/node/consensus/consensustest"
	"github.com/phantom-paradox/paradox/node/outcome"
)

// takeParked pools an intent, and returns its id once its wallet is parked.
func (m *member) takeParked(s *intent.Signed) intent.ID {
	m.t.Helper()
	m.take(s)
	return m.awaitParked(s)
}

func (m *member) awaitParked(s *intent.Signed) intent.ID {
	m.t.Helper()
	m.wait("all wallets are parked", func() bool {
		netted := m.isNetted()
		_, proposable := m.Pool.Sample(math.MaxInt64, 1)
		return netted && proposable == 0 && m.isNetted()
	})
	id, err := s.ID(m.net)
	m.must(err)
	return id
}

// signed completes an intent of a wallet with the next nonce.
func (m *member) signed(w *consensustest.Wallet, i intent.Intent) *intent.Signed {
	m.t.Helper()
	w.Nonce++
	i.From, i.Nonce, i.Created = w.Public, w.Nonce, time.Now().Unix()
	i.Expires = i.Created + 600
	return consensustest.Sign(m.t, m.net, w.Key, i)
}

func (m *member) entryOf(w *consensustest.Wallet) ledger.Entry {
	m.t.Helper()
	e, _, err := m.Status.Status().Opening.Account(w.Public, m.File.Mints[0].Mint)
	m.must(err)
	return e
}

func TestAParkedPaymentSettles(t *testing.T) {
	for name, fund := range map[string]func(m *member, rich, poor *consensustest.Wallet){
		"after a deposit": func(m *member, _, poor *consensustest.Wallet) {
			e := m.entryOf(poor)
			m.vault.Deposit(e.Mint, e.Number, 10)
		},
		"with a payment to its wallet": func(m *member, rich, poor *consensustest.Wallet) { m.take(m.pay(rich, poor, 10)) },
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			m := newMember(t, 1)
			rich, poor := m.wallets()

			id := m.takeParked(m.pay(poor, rich, 10))
			fund(m, rich, poor)
			m.settled(id)
		})
	}
}

// The wallet is parked between the decision and the settlement of the height that pays it.
func TestAParkedPaymentSettlesAfterTheHeightThatFundsIt(t *testing.T) {
	t.Parallel()
	m := newMember(t, 1)
	rich, poor := m.wallets()
	m.vault.Refuse(true)
	m.take(m.pay(rich, poor, 10))
	m.wait("a height is decided", func() bool { return m.Status.Status().Provisional })

	id := m.take(m.pay(poor, rich, 10))
	m.Pool.Park([]ledger.Skipped{{ID: id, Unfunded: true, RecheckAt: math.MaxInt64}}, m.Pool.Version())
	if len(m.Pool.Proposable(math.MaxInt64)) > 0 {
		t.Fatal("the wallet is not parked, want it to be")
	}
	m.do(func() { m.vault.Refuse(false); m.submitAgain() })
	m.settled(id)
}

func TestAParkedPaymentSettlesUnderANewDelegation(t *testing.T) {
	t.Parallel()
	m := newMember(t, 1)
	rich, poor := m.wallets()
	game, e := consensustest.NewWallet(7), m.entryOf(rich)
	delegate := func(volume uint64) {
		m.vault.Delegate(e.Mint, e.Number, ledger.Delegation{Key: game.Public, Actions: ledger.ActionBits([]intent.Action{"pay"}), Volume: volume, End: 1 << 39})
		m.wait("the engine sees the delegation", func() bool { return m.Status.Status().Opening.Cut() == m.vault.Cut() })
	}
	pay := func() *intent.Signed {
		i := m.pay(game, poor, 10).Intent
		i.From, i.Signer = rich.Public, &game.Public
		return consensustest.Sign(t, m.net, game.Key, i)
	}

	delegate(15)
	first, second := pay(), pay()
	m.settled(m.take(first, second))
	id := m.awaitParked(second)
	delegate(10)
	m.settled(id)
}

// offer issues an item and pools an ask for it. It returns a buy to be signed.
func (m *member) offer(seller *consensustest.Wallet) intent.Intent {
	m.t.Helper()
	mint := m.File.Mints[0].Mint
	item := seller.Public.String() + "/sword"
	m.settled(m.take(m.signed(seller, intent.Intent{Kind: intent.Issue, To: &seller.Public, Item: item})))
	ask := m.take(m.signed(seller, intent.Intent{Kind: intent.Ask, Mint: &mint, Amount: 10, Item: item}))
	return intent.Intent{Kind: intent.Buy, Mint: &mint, Amount: 10, Ask: &ask}
}

// One of the unfunded buys nearly always has the best rank.
func TestUnfundedBuysDoNotKeepAnAskFromAFundedOne(t *testing.T) {
	t.Parallel()
	m := newMember(t, 1)
	seller := m.vault.Wallet(2, 0)
	rich, poor := m.wallets()
	buy := m.offer(seller)

	list := []*intent.Signed{m.signed(rich, buy)}
	for range 50 {
		list = append(list, m.signed(poor, buy))
	}
	m.settled(m.take(list...))
}

func TestAParkedBuyLosesItsAsk(t *testing.T) {
	t.Parallel()
	m := newMember(t, 1)
	seller := m.vault.Wallet(2, 0)
	rich, poor := m.wallets()
	buy := m.offer(seller)

	unfunded := m.takeParked(m.signed(poor, buy))
	m.settled(m.take(m.signed(rich, buy)))
	m.wait("the unfunded buy has left the pool", func() bool { return !m.Pool.Known(unfunded) })
	m.wantFate("the unfunded buy", unfunded, outcome.Dropped, intent.AskTaken)
}

// Neither a wake-up nor the timer of a view nets a pool that has not changed.
func TestAQuietPoolIsNotNetted(t *testing.T) {
	m := newMember(t, 4)
	rich, poor := m.wallets()
	m.takeParked(m.pay(poor, rich, 10))
	selections := func() uint64 {
		var out dto.Metric
		m.must(m.Executor.Metrics.Netting.WithLabelValues("select").(prometheus.Metric).Write(&out))
		return out.GetHistogram().GetSampleCount()
	}

	before := selections()
	m.do(m.step)
	m.staysInItsView()
	if got := selections() - before; got != 0 {
		t.Errorf("got %d selections, want none", got)
	}
}

// submitAgain hands the decided header to the settler once more.
func (m *member) submitAgain() {
	d := m.machine.Status().Decision
	m.vault.Settle(settle.Job{Header: d.Proposal.Header, Certificate: d.Certificate, Chunks: d.Proposal.Result.Chunks})
}
