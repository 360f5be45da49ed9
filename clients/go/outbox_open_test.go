package client

import (
	"errors"
	"net/http"
	"testing"
	"time"

	"github.com/phantom-paradox/paradox/intent"
)

// payAndReopen makes a payment whose wait has ended, and gives it a state at the node.
func (p *payer) payAndReopen(state State) *intent.Signed {
	p.t.Helper()

	first := p.pay("").Signed
	if err := p.box.Reopen(first); err != nil {
		p.t.Fatal(err)
	}

	p.set(first, state)

	if state == Dropped {
		delete(p.nonces, first.Nonce)
	}

	p.restart()

	return first
}

func TestAnOpenRecordIsContinuedOnlyWithinItsLifetime(t *testing.T) {
	const week = 7 * 24 * time.Hour

	for name, c := range map[string]struct {
		state   State
		pruned  bool
		later   time.Duration
		resumed bool
	}{
		"settled in time":      {Settled, false, 30*time.Minute - time.Second, true},
		"settled at the end":   {Settled, false, 30 * time.Minute, false},
		"settled and pruned":   {Settled, true, week, false},
		"dropped":              {Dropped, false, week, false},
		"dropped and pruned":   {Dropped, true, week, false},
		"pending for too long": {Pending, false, week, false},
	} {
		p := newPayer(t)
		first := p.payAndReopen(c.state)

		if c.pruned {
			clear(p.states)
		}

		p.now = p.now.Add(c.later)
		got := p.pay("")

		want := Pending
		if c.resumed {
			want = c.state
		}

		same := got.Err == nil && got.Signed.Sig == first.Sig
		if got.State != want || same != c.resumed || got.Resumed != c.resumed || got.Result.Resumed != c.resumed {
			t.Errorf("%s: got %+v, want a %s intent, resumed: %t", name, got, want, c.resumed)
		}

		if next := p.pay(""); next.Resumed || next.State != Pending {
			t.Errorf("%s: the next call: got %+v, want a payment of its own", name, next)
		}
	}
}

func TestRetriesOutlastAnOutageThatIsLongerThanTheLifetime(t *testing.T) {
	p := newPayer(t)
	first := p.payAndReopen(Settled)
	down := clientOf(t, func(w http.ResponseWriter, _ *http.Request) { w.WriteHeader(http.StatusBadGateway) })

	for retry := range 4 {
		p.now = p.now.Add(20 * time.Minute)

		p.lose = retry%2 == 0
		if !p.lose {
			p.box.node = down
		}

		if got := p.pay(""); !errors.Is(got.Err, ErrUncertain) {
			t.Fatalf("retry %d: got %+v, want %v", retry, got, ErrUncertain)
		}

		p.restart()
	}

	if got := p.pay(""); !got.Resumed || got.Signed.Sig != first.Sig {
		t.Errorf("got %+v, want the first intent", got)
	}
}

func TestACallThatOutlastsItsIntentCanBeRepeated(t *testing.T) {
	for name, call := range map[string]func(*payer) *intent.Signed{
		"a wait": func(p *payer) *intent.Signed { return p.payAndReopen(Accepted) },
		"a lost answer": func(p *payer) *intent.Signed {
			p.lose = true
			return p.pay("").Signed
		},
	} {
		p := newPayer(t)
		p.now = p.now.Add(-time.Hour) // the call takes until now
		first := call(p)
		p.set(first, Settled)
		p.restart()

		p.now = time.Now().Add(time.Minute)
		if got := p.pay(""); !got.Resumed || got.Signed.Sig != first.Sig {
			t.Errorf("%s: got a %s intent with nonce %d, want the first one", name, got.State, got.Signed.Nonce)
		}
	}
}

func TestAWishIsConcludedOnlyByItsEnd(t *testing.T) {
	for state, resumed := range map[State]bool{"": true, Accepted: true, Settled: false, Dropped: false} {
		p := newPayer(t)
		p.payAndReopen(Pending)

		if err := p.box.Conclude(func(*intent.Signed) State { return state }); err != nil {
			t.Fatal(err)
		}

		p.restart()

		if got := p.pay(""); got.Err != nil || got.Resumed != resumed {
			t.Errorf("%q: got %+v, want resumed: %t", state, got, resumed)
		}
	}
}
