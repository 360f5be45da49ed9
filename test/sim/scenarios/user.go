package scenarios

import (
	"fmt"
	"regexp"
	"strings"
	"testing/synctest"
	"time"

	client "github.com/phantom-paradox/paradox/clients/go"
	"github.com/phantom-paradox/paradox/clients/go/draft"
	"github.com/phantom-paradox/paradox/intent"
)

// The advice that a user follows. After any other error, the user repeats the call.
var (
	advisesRenewal   = regexp.MustCompile(`--renew|--retry-failed|RenewUnpaid`)
	advisesArchive   = regexp.MustCompile(`an archive`)
	advisesCancel    = regexp.MustCompile(`(?i)cancel (?:the ask )?(bafk\w+)(?:, which has| --wait)`)
	advisesReference = regexp.MustCompile(`(?:add --reference |with the reference ")([\w-]+)`)
	advisesNewName   = regexp.MustCompile(`make another with a new|offer it under a new`)
	advisesPayAgain  = regexp.MustCompile(`pass --pay-again if it is unpaid`)
	advisesForget    = regexp.MustCompile(`forget the reference only if it is unpaid`)
	advisesSession   = regexp.MustCompile(`unknown_session|session_expired`)
)

// paidByEarlierKey is part of the error for a reference that the job's earlier session key has paid.
const paidByEarlierKey = "which is settled; another reference would pay"

// unprovenCancel is part of the report of an offer that has ended, because no node has the receipt of its cancel.
const unprovenCancel = "has ended: the node cannot prove that the cancel has settled"

func (l *life) callFor(wish Wish, id intent.ID) Call {
	c := l.call
	c.Wish = wish
	c.ID = id

	return c
}

// runProgram makes one call with a program, checks that the outcome is true, and lets the network catch up.
func (l *life) runProgram(program Program, c Call) Outcome {
	got := l.runUnchecked(program, c)

	if strings.Contains(got.Text, paidByEarlierKey) {
		got.End = Paid
	}

	if got.End == Empty {
		l.t.Fatal("empty result: got nothing, want an error, a code or a state")
	}

	if got.End == Paid && l.payments() < l.owed {
		l.t.Fatalf("called paid: got %d payments, want %d", l.payments(), l.owed)
	}

	l.checkRows(got)
	l.checkShares()
	l.pass(0)

	return got
}

// checkRows checks that each paid row has a settled payment of its own.
func (l *life) checkRows(got Outcome) {
	seen := map[intent.ID]bool{}

	for _, id := range got.Payments {
		if e := l.find(id); seen[id] || e == nil || e.state != client.Settled {
			l.t.Fatalf("shared payment: got %s for a paid row, want a settled one of its own", intent.ID(id))
		}

		seen[id] = true
	}
}

// runUnchecked makes one call with a program, and returns what that reports.
func (l *life) runUnchecked(program Program, c Call) (got Outcome) {
	// A wait and a submission by hand bypass the outbox.
	if c.Wish != Wait && c.Spare == "" {
		l.checkSubmitted = func(s *intent.Signed) { l.checkStored(c.Outbox, s) }
	}

	l.whileNodesAnswer(func() {
		got = program(l.ctx, c)

		synctest.Wait() // Requests that the program has abandoned may still be under way.
	})

	l.noteEndOfOffer(got)
	l.callState = callState{}
	l.t.Logf("%s %s, renew %t: %s %s", time.Now().UTC().Format(time.TimeOnly), c.Wish, c.Renew, got.End, got.Text)
	backdate(c.Outbox)

	return got
}

// noteEndOfOffer accepts the report of an unproven cancel if a node has indeed deleted the height of a cancel.
func (l *life) noteEndOfOffer(got Outcome) {
	for _, n := range append(l.nodes, l.archive) {
		deleted := l.where(func(e entry) bool { return e.Signed.Kind == intent.Cancel && n.forgotten[e.ID] })
		if len(deleted) > 0 && strings.Contains(got.Text, unprovenCancel) {
			l.hasReportedEnd = true
		}
	}
}

func (l *life) callAmongMishaps() {
	c := l.call
	isFirst := l.last.End == ""

	if l.TakesOneNode {
		c.Nodes = []string{pick(l, c.Nodes...)}
	}

	if l.oneIn(4) && l.Previous != nil && c.Sharer == nil {
		l.t.Log("as the previous release")
		l.makeCall(l.Previous, c)

		return
	}

	c.IsHasty = l.oneIn(3) && c.Reference != ""
	if l.wish == Prize && isFirst && l.oneIn(2) {
		c.Spare = l.archive.address
	}

	l.makeCall(l.drawInterruption(), c)
	l.repeatWithoutShare()

	if l.mayGiveUp() && l.oneIn(2) {
		l.t.Log("the user gives up")

		l.hasGivenUp = true
		l.owed = 0
	}
}

// mayGiveUp reports whether the last call was refused, and only a restart could still pay the wish.
func (l *life) mayGiveUp() bool {
	isKept := l.wish == Prize || l.wish == Invoice || l.wish == Job

	return isKept && l.last.End == Refused && !l.hasLiar && l.taken == 0
}

// makeCall makes a call for the user's wish, checks its outcome, and follows the advice that costs nothing.
func (l *life) makeCall(program Program, c Call) {
	before := l.taken
	l.last = l.runProgram(program, c)

	if l.last.End == Unsent && l.taken > before {
		l.t.Fatalf("plain failure: got %q, want it uncertain, since an honest node has the payment", l.last.Text)
	}

	if l.last.End == Taken && strings.Contains(l.last.Text, "is "+string(client.Dropped)) {
		l.t.Fatalf("false success: got %q, want an error", l.last.Text)
	}

	l.call.Renew = l.call.Renew || advisesRenewal.MatchString(l.last.Text)
	l.call.Wish = l.wish

	if named := advisesReference.FindStringSubmatch(l.last.Text); named != nil {
		l.call.Reference = named[1]
	}

	l.followAfter()
}

// followFurther follows the advice that takes more than a flag.
func (l *life) followFurther() {
	text := l.last.Text
	if l.isDone() {
		return
	}

	for _, key := range l.sessionKeys {
		if strings.Contains(text, "repeat the call with the key "+public(key).String()) {
			l.call.Key = key
		}
	}

	// No other home pays the payee. An offer that has lost its nonce has not sold, since nobody buys.
	l.call.PayAgain = l.call.PayAgain || advisesPayAgain.MatchString(text)

	if advisesNewName.MatchString(text) {
		l.names++
		l.call.Reference = fmt.Sprint("order ", l.names)
	}

	if advisesForget.MatchString(text) {
		l.askPayee()
	}

	if advisesSession.MatchString(text) {
		l.openSession()
	}

	if named := advisesCancel.FindStringSubmatch(text); named != nil {
		l.cancel(l.find(must(intent.ParseID(named[1]))).Signed)
	}

	// A payout cannot date what other devices have signed, so any missing height can be a doubt.
	if advisesArchive.MatchString(text) && (l.hasPruned || l.wish == Wage) {
		l.t.Log("the user turns to an archive")
		l.call.Nodes = []string{l.archive.address}
	}
}

// askPayee ends a doubt that no node can: the user forgets the reference if the payee has not been paid.
func (l *life) askPayee() {
	if !l.hasForgottenNonces {
		l.t.Fatalf("needless doubt: got %q, want it signed again", l.last.Text)
	}

	if l.payments() < l.owed {
		l.runProgram(l.Current, l.callFor(Forget, intent.ID{}))
		return
	}

	l.t.Log("the payee has it")

	l.last.End = Paid
	l.hasAskedPayee = true
}

func (l *life) cancel(ask *intent.Signed) {
	if !l.hasListedElsewhere {
		l.t.Fatalf("needless cancel: got %q, want the home's offer moved", l.last.Text)
	}

	l.elsewhere(l.wallet, func(b *draft.Builder) (*intent.Intent, error) { return b.Cancel(l.net, ask.Nonce) })
}
