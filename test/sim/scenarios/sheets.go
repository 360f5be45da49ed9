package scenarios

import (
	"time"

	"github.com/phantom-paradox/paradox/clients/go/draft"
	"github.com/phantom-paradox/paradox/intent"
)

// In these lives another home pays a part of the sheet. They end after one call, since only the user knows the way on.

// payRowElsewhere pays the payee from another device, and leaves some nonces free.
func (l *life) payRowElsewhere(memo string, skipped int) {
	l.elsewhere(l.wallet, func(b *draft.Builder) (*intent.Intent, error) {
		b.Memo = memo
		b.Nonce += uint64(skipped) //nolint:gosec // It counts rows.

		return b.Pay(l.net, Amount, Money, public(l.payee).String())
	})
}

// loseRowInMissingHeights lets the rows of a payout go astray, and another home pay them in heights that all nodes then
// delete. The user retries once the first row has lost its nonce.
func (l *life) loseRowInMissingHeights() {
	l.fund()

	c := l.call
	c.Nodes = []string{l.archive.address}

	l.archive.become(pick(l, deaf, full))
	l.runProgram(l.Current, c)
	l.archive.become(well)
	l.pass(pick(l, time.Minute, time.Hour))

	rows := append([]string{l.call.Reference}, l.call.OtherRows...)
	for k, reference := range rows {
		l.payRowElsewhere(reference, len(rows)+k)
	}

	l.t.Log("all nodes prune")

	for _, n := range l.nodes {
		n.prune(l.oneIn(2))
	}

	for range rows {
		l.payElsewhere()
	}

	l.call.Renew = true
	l.runProgram(l.Current, l.call)
	l.expectPaid("after the retry")
}

// shareInvoice lets two rows name one invoice, for which an earlier round has made one payment.
func (l *life) shareInvoice() {
	const (
		earlier = "clr-0123456789abcdef-1 RE-2041"
		second  = "clr-fedcba9876543210-2 RE-2041"
		third   = "clr-fedcba9876543210-3 RE-2041"
	)

	l.fund()
	l.payRowElsewhere(earlier, 0)

	l.owed = 2
	l.call.Reference = pick(l, "RE-2041", earlier, third)
	l.call.OtherRows = []string{second}
	l.runProgram(l.Current, l.call)

	if got := l.payments(); got > l.owed {
		l.t.Fatalf("wrong sum: got %d payments, want at most %d", got, l.owed)
	}
}
