package scenarios

import (
	"testing"
	"testing/synctest"
	"time"

	client "github.com/phantom-paradox/paradox/clients/go"
	"github.com/phantom-paradox/paradox/clients/go/draft"
	"github.com/phantom-paradox/paradox/intent"
)

// A Script is a life at one honest node, whose steps a test chooses. Its wish has the reference "rent".
type Script struct {
	l *life
	// copied is the network as [Script.Copy] has found it.
	copied *view
}

// Follow runs a script for an [Invoice], a [Job], a [Wage] or a [Refund]. The wallet has funds.
func Follow(t *testing.T, program Program, wish Wish, script func(*Script)) {
	synctest.Test(t, func(t *testing.T) {
		l := newLife(t, Cast{Current: program}, 1, wish)
		l.call.Nodes = []string{l.archive.address}
		l.call.Reference = "rent"
		l.call.IsExempt = true // A script also pays from another device.

		l.mu.Lock()
		defer l.mu.Unlock()

		l.fund()

		if wish == Job {
			l.call.Key = l.sessionKeys[0]
			l.openSession()
		}

		if wish == Refund {
			l.call.ID = l.transfer(l.payee, l.wallet, Amount)
		}

		script(&Script{l: l})
	})
}

// Call makes the user's call. The test fails if that calls an unpaid wish paid.
func (s *Script) Call() Outcome { return s.l.runProgram(s.l.Current, s.l.call) }

// Renew makes the call with the option that renews it.
func (s *Script) Renew() Outcome {
	c := s.l.call
	c.Renew = true

	return s.l.runProgram(s.l.Current, c)
}

// Glance makes a command's call without a wait.
func (s *Script) Glance() Outcome {
	c := s.l.call
	c.IsHasty = true

	return s.l.runProgram(s.l.Current, c)
}

// Run makes the call with another program.
func (s *Script) Run(program Program) Outcome { return s.l.runProgram(program, s.l.call) }

// Payments counts the settled payments to the payee.
func (s *Script) Payments() int { return s.l.payments() }

// Expire makes a call that is not covered, lets its payment expire, and then covers it.
func (s *Script) Expire() {
	s.l.drain()
	s.Call()
	s.l.pass(time.Hour)
	s.l.fund()
}

// PayElsewhere pays an amount to the payee from another device.
func (s *Script) PayElsewhere(amount string) intent.ID {
	return s.l.transfer(s.l.wallet, s.l.payee, amount)
}

// PayAhead makes a payment to a stranger from another device, which leaves the wallet's next nonce free.
func (s *Script) PayAhead() {
	s.l.elsewhere(s.l.wallet, func(b *draft.Builder) (*intent.Intent, error) {
		b.Nonce++
		return b.Pay(s.l.net, "1", Money, public(s.l.bank).String())
	})
}

// PayRowAhead is [Script.PayAhead] for a payment that equals the user's.
func (s *Script) PayRowAhead() { s.l.payRowElsewhere("", 1) }

// List makes an offer from the user's home.
func (s *Script) List() Outcome { return s.l.runProgram(s.l.Current, s.l.aside(Offer)) }

// Race makes a call whose payment loses its nonce during the wait, to an equal one from another device.
func (s *Script) Race() (lost Outcome, winner intent.ID) {
	l := s.l
	l.drain()

	timer := time.AfterFunc(Timeout/4, func() {
		l.mu.Lock()
		defer l.mu.Unlock()

		rival := l.heard[len(l.heard)-1].Intent
		rival.Created--
		winner = must(rival.ID(l.net))

		l.add(winner, must(intent.Sign(l.wallet, l.net, rival)))
		l.find(must(l.heard[len(l.heard)-1].ID(l.net))).state = client.Dropped
		l.submit(l.signElsewhere(l.bank, func(b *draft.Builder) (*intent.Intent, error) {
			return b.Pay(l.net, "500", Money, public(l.wallet).String())
		}))
	})
	defer timer.Stop()

	lost = s.Call()

	return lost, winner
}

// Copy keeps the network's state for [Script.Restore].
func (s *Script) Copy() { s.copied = s.l.clone() }

// Restore undoes all heights since [Script.Copy].
func (s *Script) Restore() {
	s.l.view = *s.copied
	s.l.pass(time.Minute)
}

// Lag makes the node answer from the state at [Script.Copy].
func (s *Script) Lag() {
	s.l.archive.frozen = s.copied
	s.l.archive.become(lagging)
}

// Stall does what [Script.Lag] does, and makes the node mark its histories.
func (s *Script) Stall() {
	s.Lag()
	s.l.archive.become(stuck)
}

// Prune makes the node delete all settled heights.
func (s *Script) Prune() { s.l.archive.prune(true) }

// Stop takes the node down.
func (s *Script) Stop() { s.l.archive.become(down) }

// Mute makes the node's answers to submissions go astray.
func (s *Script) Mute() { s.l.archive.become(mute) }

// Deafen makes submissions go astray before they reach the node.
func (s *Script) Deafen() { s.l.archive.become(deaf) }

// Wait lets some time pass.
func (s *Script) Wait(d time.Duration) { s.l.pass(d) }

// Heal ends the node's mishaps, and lets a minute pass.
func (s *Script) Heal() {
	s.l.archive.become(well)
	s.l.pass(time.Minute)
}
