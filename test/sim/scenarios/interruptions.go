package scenarios

import (
	"context"
	"net/http"
	"os"
)

// An interruption is a mishap within a call. It happens when a node receives a drawn request.
type interruption struct {
	// skips is the number of requests that pass before it. With onlySubmissions, no others count.
	skips           int
	onlySubmissions bool
	happen          func()
}

// interrupt counts a request, and lets the call's interruption happen if it is due. Surveys do not count,
// because they arrive in no fixed order.
func (w *world) interrupt(r *http.Request) {
	i := w.interruption

	switch {
	case i == nil, isSurvey(r), i.onlySubmissions && r.Method != http.MethodPost:
	case i.skips > 0:
		i.skips--
	default:
		w.interruption = nil

		i.happen()
	}
}

func (l *life) drawRequest() *interruption {
	if l.oneIn(2) {
		return &interruption{skips: pick(l, 0, 0, 1, 2), onlySubmissions: true}
	}

	return &interruption{skips: l.random.IntN(12)}
}

// drawInterruption draws what happens within the next call, and returns the program that makes the call.
func (l *life) drawInterruption() Program {
	switch {
	case l.oneIn(3):
		l.changeMoodAt(l.drawRequest())
	case l.oneIn(2):
	default:
		return l.killedAt(l.drawRequest())
	}

	return l.Current
}

// changeMoodAt gives a node another mood within the next call.
func (l *life) changeMoodAt(at *interruption) {
	k := l.random.IntN(len(l.nodes))
	next := pick(l, well, well, well, down, slow, full, deaf, mute, lagging)

	if l.isWitness(k) {
		return
	}

	l.interruption = at
	at.happen = func() {
		l.t.Logf("within the call, node %d turns %s", k, next)
		l.nodes[k].become(next)
	}
}

// killedAt returns a program that is killed while a node handles a request. No later request or write has an effect.
func (l *life) killedAt(at *interruption) Program {
	l.interruption = at

	return func(ctx context.Context, c Call) Outcome {
		ctx, cancel := context.WithCancel(ctx)
		defer cancel()

		saved := l.t.TempDir()
		at.happen = func() {
			l.isKilled = true

			copyTree(c.Home, saved)
			cancel()
		}

		got := l.Current(ctx, c)

		l.mu.Lock()
		defer l.mu.Unlock()

		if !l.isKilled {
			return got
		}

		l.noteEndOfOffer(got)
		must(0, os.RemoveAll(c.Home))
		copyTree(saved, c.Home)

		return Outcome{End: Failed, Text: "killed"}
	}
}
