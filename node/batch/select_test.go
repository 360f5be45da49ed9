package batch_test

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"pgregory.net/rapid"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/ledger"
	"github.com/phantom-paradox/paradox/node/batch"
	"github.com/phantom-paradox/paradox/node/monitor/metrics"
)

// selection returns what the leader of the first height selects.
func (l *line) selection() *ledger.Selection {
	l.t.Helper()
	s, err := l.executor(l.now).Select(l.op, l.file.Time, intent.Hash{}, "")
	if err != nil {
		l.t.Fatal(err)
	}
	return s
}

// Each wallet pays the next one, and the honest wallet, 0, pays the head of that chain.
func TestAHeightCostsTheSameInAnyBacklog(t *testing.T) {
	const room, most = 40, 4 * 40
	for name, c := range map[string]struct {
		amount uint64
		parked bool
	}{"covered": {amount: 1}, "covered at first": {amount: 400_000}, "unfunded": {amount: 1 << 40}, "parked": {1 << 40, true}} {
		t.Run(name, func(t *testing.T) {
			l := newLine(t, room)
			for _, more := range []int{20, 200} {
				for n := range 5 {
					l.payAmount(n+1, more, c.amount)
				}
				if c.parked {
					l.pool.Park(l.fullSelection().Pending, l.pool.Version())
				}

				honest := l.pay(0, 1)
				s, run := l.selection(), l.dryRun(l.now)
				if netted := max(len(s.Taken)+len(s.Pending), len(run.Taken)+len(run.Pending)); netted > most || !takes(s, honest) || run.Selectable == 0 {
					t.Errorf("%d pooled: got %d netted, the honest payment taken: %t; want at most %d, true", l.pool.Stats().Intents, netted, takes(s, honest), most)
				}
			}
		})
	}
}

// fullSelection nets all that is proposable.
func (l *line) fullSelection() *ledger.Selection {
	l.t.Helper()
	s, err := l.op.Select(l.pool.Proposable(l.now), ledger.SelectParams{Time: l.file.Time})
	if err != nil {
		l.t.Fatal(err)
	}
	return s
}

func takes(s *ledger.Selection, id intent.ID) bool {
	return slices.ContainsFunc(s.Intents, func(i ledger.BatchIntent) bool { return i.ID == id })
}

func TestUnfundedWalletsTakeNoTurnsFromAFundedOne(t *testing.T) {
	const room = 40
	l := newLine(t, room)
	for n := range attackers {
		l.payAmount(n+2, 5, 1<<40)
	}
	l.pay(0, room)

	l.selection() // finds out which wallets are blocked
	if got := len(l.selection().Taken); got != room {
		t.Errorf("got %d payments taken, want %d", got, room)
	}
}

func TestALowNonceAtTheEndOfABacklogGoesFirst(t *testing.T) {
	l := newLine(t, 10)
	l.nonces[0] = 1
	l.pay(0, 50)
	l.nonces[0] = 0
	want := l.payAmount(0, 1, 1_000_000) // the whole balance

	if s := l.selection(); len(s.Intents) != 1 || !takes(s, want) {
		t.Errorf("got %+v, want the payment with the lowest nonce alone", s)
	}
}

func (m *market) executor() *batch.Executor {
	clock := func() time.Time { return time.Unix(m.now, 0) }
	return batch.New(batch.Config{File: m.file, Pool: m.pool, Metrics: metrics.New().Batch, Clock: clock})
}

// backlog pools covered payments.
func (m *market) backlog() {
	money := m.file.Mints[0].Mint
	for n := range uint32(traders) {
		m.emit(ledger.Event{Tag: ledger.EventDeposit, Mint: money, Entry: n, Amount: 1000})
	}
	for range 20 + m.draw("intents", 0, 40) {
		from := m.draw("from", 0, traders-1)
		m.add(from, intent.Intent{Kind: intent.Pay, To: &intent.Key{byte((from ^ 1) + 1)}, Mint: &money, Amount: 1})
	}
}

func TestTheFirstTurnsGiveTheBatchOfACoveredBacklog(t *testing.T) {
	shortened := 0
	rapid.Check(t, func(t *rapid.T) {
		m := newMarket(t)
		m.backlog()
		x := m.executor()

		for room := traders; room < 16; room++ {
			m.file.Params.MaxIntents = room
			got, err := x.Select(m.op, m.now, m.seed, "")
			m.must(err)
			want := m.selectFrom(m.pool.Proposable(0))
			if !slices.Equal(got.Intents, want.Intents) {
				t.Fatalf("room for %d: got %v, want %v", room, got.Intents, want.Intents)
			}
			if len(got.Pending) < len(want.Pending) {
				shortened++
			}
		}
	})

	if shortened == 0 {
		t.Error("every selection netted the whole backlog, want some that do not")
	}
}

// In any history, a leader finds a batch within a second if the whole pool has one. Its verdicts tell it when to look again, and park no wallet
// that the batch needs.
func TestABacklogHidesNoBatch(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		m := newMarket(t)
		m.file.Params.MaxIntents = m.draw("room", 1, 3)
		for range 60 {
			m.step(false)
			x, clock := m.executor(), m.now
			x.Clock = func() time.Time { return time.Unix(clock, 0) }
			selection := func() *ledger.Selection {
				s, err := x.Select(m.op, m.now, m.seed, "")
				m.must(err)
				return s
			}

			want, got := m.selectFrom(m.pool.Proposable(0)), selection()
			if len(got.Taken) == 0 && slices.ContainsFunc(got.Pending, func(s ledger.Skipped) bool { return s.RecheckAt == clock+1 }) {
				m.pool.Park(got.Pending, m.pool.Version())
				clock++
				got = selection()
			}
			if len(got.Taken) == 0 && len(want.Taken) > 0 {
				t.Fatalf("got no batch, want one such as %v", want.Intents)
			}
		}
	})
}

// A covered payment waits behind others in a mint that its wallet lacks, while another wallet has a payment for every height.
func TestALaterTurnIsTakenAtAFullHeight(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		m := newMarket(t)
		m.file.Params.MaxIntents = 2
		hidden, x := m.hiddenPayment(m.draw("unfunded", 7, 14)), m.executor() // the pool then has more than 8 intents, and at most 16

		for height := 1; height <= 4; height++ {
			m.add(2, intent.Intent{Kind: intent.Pay, To: &intent.Key{4}, Mint: &m.file.Mints[0].Mint, Amount: 1})
			s, err := x.Select(m.op, m.now, m.seed, "")
			m.must(err)
			if got, want := takes(s, hidden), height == 4; got != want {
				t.Fatalf("height %d takes the payment: got %t, want %t", height, got, want)
			}
			m.execute(s)
		}
	})
}

// hiddenPayment pools a number of payments of wallet 1 in a mint that it lacks, and behind them one that is covered.
func (m *market) hiddenPayment(unfunded int) intent.ID {
	pay := func(mint int) intent.ID {
		return m.add(1, intent.Intent{Kind: intent.Pay, To: &intent.Key{4}, Mint: &m.file.Mints[mint].Mint, Amount: 1})
	}
	for n := range uint32(traders) {
		m.emit(ledger.Event{Tag: ledger.EventDeposit, Mint: m.file.Mints[0].Mint, Entry: n, Amount: 1000})
	}
	for range unfunded {
		pay(1)
	}
	return pay(0)
}

// A stranger's withdrawal requests make empty heights, each of which starts the wait in seconds anew.
func TestEmptyHeightsDoNotHideALaterTurn(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		m := newMarket(t)
		m.file.Params.MaxIntents = 2
		hidden, x := m.hiddenPayment(m.draw("unfunded", 8, 15)), m.executor()

		for height := 1; height <= 4; height++ {
			m.emit(ledger.Event{Tag: ledger.EventRequest, Mint: m.file.Mints[0].Mint, Entry: 2, Amount: uint64(height)})
			s, err := x.Select(m.op, m.now, m.seed, "")
			m.must(err)
			if got, want := takes(s, hidden), height == 4; got != want {
				t.Fatalf("height %d takes the payment: got %t, want %t", height, got, want)
			}
			m.execute(s)
		}
	})
}

// The hidden payment is in the first turns only while its wallet is ready: in the blocked line it shares them with two other wallets.
func TestALeaderFindsTheBatchOfItsDryRun(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		m := newMarket(t)
		m.file.Params.MaxIntents = 4
		for n := range 10 {
			m.add(2+n%2, intent.Intent{Kind: intent.Pay, To: &intent.Key{1}, Mint: &m.file.Mints[1].Mint, Amount: 1})
		}
		x := m.executor()
		_, err := x.ExactDryRun(m.op)
		m.must(err)

		hidden := m.hiddenPayment(3)
		run, err := x.ExactDryRun(m.op)
		m.must(err)
		s, err := x.Select(m.op, m.now, m.seed, "")
		m.must(err)
		if run.Selectable != 1 || !takes(s, hidden) {
			t.Fatalf("got %d selectable, and the payment taken: %t; want 1, true", run.Selectable, takes(s, hidden))
		}
	})
}

func TestNewIntentsDoNotMakeFullSelectionsMoreFrequent(t *testing.T) {
	l := newLine(t, 10)
	l.payAmount(5, 100, 1<<40)
	x, full := l.executor(0), 0
	x.Clock = func() time.Time { return time.UnixMilli(l.now + l.file.Params.BundleAge) }

	for range 31 {
		l.now += 99
		l.payAmount(5, 1, 1<<40) // takes a millisecond
		run, err := x.DryRun(l.op)
		if err != nil {
			t.Fatal(err)
		}

		isFull := len(run.Pending) > 100
		if isFull {
			full++
		}
		if rests := x.RestUntil(x.Clock().Add(-time.Millisecond)).After(x.Clock()); rests == isFull {
			t.Errorf("after netting %d intents: got a rest: %t, want %t", len(run.Pending), rests, !isFull)
		}
	}
	if full != 3 {
		t.Errorf("got %d full selections in three seconds, want 3", full)
	}
}

// BenchmarkUnfundedChain measures the selection for one payment to the head of a chain of unfunded wallets, with room for 1,000 intents.
func BenchmarkUnfundedChain(b *testing.B) {
	for _, each := range []int{100, 1000} {
		l := newLine(b, 1000)
		for n := range attackers {
			l.payAmount(n+1, each, 1<<40)
		}
		l.pay(0, 1)

		for name, selection := range map[string]func() *ledger.Selection{"first-turns": l.selection, "full": l.fullSelection} {
			b.Run(fmt.Sprintf("%s=%d", name, each*attackers), func(b *testing.B) {
				for b.Loop() {
					selection()
				}
			})
		}
	}
}
