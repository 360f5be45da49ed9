package batch_test

import (
	"slices"
	"testing"
	"time"

	"pgregory.net/rapid"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/ledger"
	"github.com/phantom-paradox/paradox/node/batch"
	"github.com/phantom-paradox/paradox/node/metrics"
)

func TestAHeightCostsTheSameInAnyBacklog(t *testing.T) {
	const room = 100
	l := newLine(t, room)
	for _, more := range []int{60, 500} {
		for n := range 5 {
			l.pay(n, more)
		}

		s, err := l.executor(l.now).Select(l.op, l.file.Time, intent.Hash{}, "")
		if err != nil {
			t.Fatal(err)
		}
		if netted := len(s.Taken) + len(s.Pending); len(s.Taken) != room || netted > room*3/2 {
			t.Errorf("%d pooled: got %d taken and %d netted, want %d and at most %d", l.pool.Stats().Intents, len(s.Taken), netted, room, room*3/2)
		}
	}
}

func TestALowNonceAtTheEndOfABacklogGoesFirst(t *testing.T) {
	l := newLine(t, 10)
	l.nonces[0] = 1
	l.pay(0, 50)
	l.nonces[0] = 0
	want := l.payAmount(0, 1, 1_000_000) // the whole balance

	s, err := l.executor(l.now).Select(l.op, l.file.Time, intent.Hash{}, "")
	if err != nil || len(s.Intents) != 1 || s.Intents[0].ID != want {
		t.Errorf("got %+v, %v, want the payment with the lowest nonce alone", s, err)
	}
}

// backlog pools covered payments, among them a few in a mint that no wallet has, and a few cancels.
func (m *market) backlog() {
	money, lacking := m.file.Mints[0].Mint, m.file.Mints[1].Mint
	for n := range uint32(traders) {
		m.emit(ledger.Event{Tag: ledger.EventDeposit, Mint: money, Entry: n, Amount: 1000})
	}

	rare := m.draw("how rare the others are", 3, 40)
	for range 20 + m.draw("intents", 0, 40) {
		from := m.draw("from", 0, traders-1)
		pay := intent.Intent{Kind: intent.Pay, To: &intent.Key{byte((from ^ 1) + 1)}, Mint: &money, Amount: 1}
		switch m.draw("kind", 0, rare) {
		case 4:
			pay.Mint = &lacking
			m.add(from, pay)
			m.add(from, pay)
		case 5:
			m.add(from, pay)
			m.nonce--
			m.add(from, intent.Intent{Kind: intent.Cancel})

		default:
			m.add(from, pay)
		}
	}
}

func TestTheFirstTurnsGiveTheBatchOfTheWholeBacklog(t *testing.T) {
	shortened := 0
	rapid.Check(t, func(t *rapid.T) {
		m := newMarket(t)
		m.backlog()
		clock := func() time.Time { return time.Unix(m.now, 0) }
		x := batch.New(batch.Config{File: m.file, Pool: m.pool, Metrics: metrics.New().Batch, Clock: clock})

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
