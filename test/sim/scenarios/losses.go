package scenarios

import (
	"fmt"
	"os"
	"regexp"
	"strings"
)

// newToKey is part of the error of an outbox whose key has paid without it.
const newToKey = "is new to that key"

var advisesAfter = regexp.MustCompile(`with After: "(\w+@\w+)"`)

// acceptPast gives the program the option After for what the wallet has paid before its first call.
func (l *life) acceptPast() {
	l.call.After = fmt.Sprintf("%d@%s", l.opening.SettledHeight(), l.net.Hash.String()[:8])
}

// mayLoseOutbox reports whether the life is free of the limits of docs/spec/new-outbox.md: an exempt outbox, another
// session key, forgotten nonces, and a node that hides a payment. An offer would become that of another outbox.
func (l *life) mayLoseOutbox() bool {
	isChecked := l.ChecksNewOutbox && (l.wish == Invoice || l.wish == Prize || l.wish == Job)

	return isChecked && !l.hasReplacedKey && !l.hasForgottenNonces && !l.hasLiar && !l.hasListed
}

// loseOutbox deletes the outbox, if the life allows that.
func (l *life) loseOutbox() {
	if !l.mayLoseOutbox() {
		return
	}

	l.t.Log("the outbox is lost")
	must(0, os.RemoveAll(l.call.Outbox))

	l.hasLostOutbox = true
	l.heardBeforeLoss = len(l.heard)

	for _, n := range l.nodes { // A node that lags from before the loss would hide payments.
		if n.frozen != nil {
			n.frozen = l.clone()
		}
	}
}

// followAfter compares the wish with the history when a new outbox has stopped, and accepts the past if it is unpaid.
func (l *life) followAfter() {
	named := advisesAfter.FindStringSubmatch(l.last.Text)

	switch {
	case named == nil:
	case l.payments() < l.owed:
		l.call.After = named[1]
	case !l.hasLostOutbox:
		l.t.Fatalf("needless stop: got %q, want it paid, since the outbox has made that payment", l.last.Text)
	default:
		l.t.Log("the history has it")

		l.last.End = Paid
		l.isPaidByLostOutbox = true
	}
}

// repeatAfterLoss runs a paid job again with an empty outbox.
func (l *life) repeatAfterLoss() {
	if !l.mayLoseOutbox() {
		return
	}

	l.loseOutbox()
	l.expectStop(l.runProgram(l.Current, l.call))
}

func (l *life) expectStop(got Outcome) {
	if !strings.Contains(got.Text, newToKey) {
		l.t.Errorf("not stopped: got %s %q from a new outbox, want the error for a key that has paid", got.End, got.Text)
	}
}
