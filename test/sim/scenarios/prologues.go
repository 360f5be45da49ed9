package scenarios

import (
	"slices"
	"time"

	client "github.com/phantom-paradox/paradox/clients/go"
	"github.com/phantom-paradox/paradox/intent"
)

// drawPrologue lets some lives begin with a series of mishaps that independent draws would hardly ever produce.
func (l *life) drawPrologue() {
	keepsReceipt := l.wish == Invoice || l.wish == Job || l.wish == Refund

	switch {
	case l.wish == Job && l.oneIn(2):
		l.outlastNonces()
	case l.wish == Job && l.oneIn(3):
		l.recheckBeforeNewKey()
	case l.mayLoseOutbox() && l.oneIn(3):
		l.loseOutboxAfterKill()
	case keepsReceipt && l.hasLiar && !l.MarksSettled && l.oneIn(4):
		l.undoAfterReceipt()
	}
}

// outlastNonces kills a job while its payment leaves, and waits until the network has forgotten the nonces of its
// session key. The same key then gets a new session.
func (l *life) outlastNonces() {
	if !l.oneIn(4) {
		l.fund()
	}

	l.makeCall(l.killedAt(&interruption{onlySubmissions: true}), l.call)

	l.t.Log("the network forgets the nonces")
	l.hasForgottenNonces = true
	l.pass(longSession + time.Duration(l.net.MaxAge.Session)*time.Second)
	l.fund()
	l.openSession()

	if l.hasLiar || l.oneIn(2) {
		l.prune()
	}

	if l.hasLiar && !l.isWitness(0) {
		l.denyForgotten()
	}
}

// denyForgotten lets the liar deny the old payment, while the other nodes miss the first question about it.
func (l *life) denyForgotten() {
	for _, n := range l.nodes {
		n.become(waking)
	}

	l.t.Log("the liar denies the payment")

	liar := l.nodes[0]
	liar.become(lying)
	liar.prune(true)
	liar.lie = pick(l, client.Result{Code: intent.Expired}, client.Result{State: client.Dropped})

	l.makeCall(l.Current, l.call)
}

// isWitness reports whether the node with an index must stay honest and within reach. Once the nonces are forgotten, a
// liar without a witness can have a payment made twice (docs/spec/answers.md).
func (l *life) isWitness(k int) bool {
	return l.hasForgottenNonces && l.hasLiar && (k == len(l.nodes)-1 || l.TakesOneNode)
}

// undoAfterReceipt lets the liar call the user's accepted payment settled, so that the outbox keeps its receipt. That
// height is then undone, replaced and pruned, and the user asks again.
func (l *life) undoAfterReceipt() {
	l.fund()
	l.isHalted = true
	l.nodes[0].become(boasting)

	// The outcome is not checked, since it is a node's word that a height is final (docs/spec/answers.md).
	l.runUnchecked(l.Current, l.call)

	l.t.Log("the height is undone, and the payment expires")
	l.nodes[0].become(well)
	l.entries = slices.DeleteFunc(l.entries, func(e entry) bool { return e.state == client.Accepted })
	l.undoHeight()
	l.pass(time.Hour)
	pick(l, l.fund, l.payElsewhere)()
	l.prune()
}

// loseOutboxAfterKill kills the first call while its payment leaves, and deletes its outbox.
func (l *life) loseOutboxAfterKill() {
	l.makeCall(l.killedAt(&interruption{onlySubmissions: true}), l.call)
	l.loseOutbox()
}

// recheckBeforeNewKey lets a repeat find a job settled. A node then denies that payment, the program rechecks it, and
// the job comes back with another key. Only the outbox remembers that it was paid.
func (l *life) recheckBeforeNewKey() {
	l.fund()

	c := l.call
	c.Nodes = []string{l.archive.address}
	c.IsHasty = true

	for range 2 {
		l.runProgram(l.Current, c)
	}

	l.pass(time.Minute)
	l.t.Log("a node denies the payment")

	denial := l.clone()
	denial.ticked = time.Now().Unix()

	for k, e := range denial.entries {
		if e.Signed.Signer != nil {
			denial.entries[k].state = client.Dropped
		}
	}

	l.archive.frozen = denial
	l.replaceKey()

	c.Key = l.call.Key
	for _, wish := range []Wish{Recheck, Job} {
		c.Wish = wish
		l.runProgram(l.Current, c)
	}

	l.archive.become(well)
	l.expectPaid("after the change of key")
}
