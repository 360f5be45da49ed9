package paying

import (
	"cmp"
	"context"
	"fmt"
	"time"

	client "github.com/phantom-paradox/paradox/clients/go"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/internal/plural"
	"github.com/phantom-paradox/paradox/sheets/invoicename"
	"github.com/phantom-paradox/paradox/sheets/paid"
	"github.com/phantom-paradox/paradox/sheets/paymenthistory"
)

// progressEvery is the time between two notes about the reading of a history.
const progressEvery = 5 * time.Second

// A DoubtError means that the debt of a reference, or else of a memo, may be paid already, so nothing was signed.
type DoubtError struct {
	Reference, Reason string
	// IsUnread reports whether another node could end the doubt, because this one has not shown the whole history.
	IsUnread bool
}

// Error returns the reference and the reason.
func (e *DoubtError) Error() string { return fmt.Sprintf("%q: %s", e.Reference, e.Reason) }

// sources returns the places that know of a wallet's payments.
func (p *Payer) sources(wallet intent.Key) paymenthistory.Sources {
	n := p.File.Intents()

	return paymenthistory.Sources{
		Node: p.Node, Network: n, Wallet: wallet, Dir: p.dir(wallet), Now: p.Now,
		Rounds: paymenthistory.NewRounds(p.Home, n, p.Others...), Others: p.Others,
	}
}

// markRow lets later payments find an intent, if it pays a row of a clearing round. The caller holds the outbox.
func (p *Payer) markRow(i *intent.Intent) {
	if i.Kind == intent.Pay && paid.IsOfRound(i.Memo) {
		_ = p.sources(i.From).MarkRow(*i.To) // Sending reports an outbox that cannot be written.
	}
}

// A check compares a payment with the earlier ones to its payee.
type check struct {
	*sending

	// debt has the whole price, of which the payee of a payment with shares receives less.
	debt  paid.Debt
	known *paymenthistory.Facts
	// name is the user's reference, or else the memo.
	name string
	// own is what the outbox has for the reference, or nil.
	own *intent.Signed
}

// checkPaid returns an error if the payment's invoice is on record as paid another way. A mere doubt only keeps it from
// being signed, since what is signed already can be sent again. Without the user's reference, it is a warning.
// The caller holds the outbox.
func (s *sending) checkPaid(ctx context.Context) error {
	i := &s.intent
	reference := s.reference

	if s.isUnnamed {
		reference = ""
	}

	if i.Kind != intent.Pay || (reference == "" && !invoicename.IsNumber(i.Memo)) {
		return nil
	} else if s.order.PayAgain {
		return s.payer.sources(i.From).AcceptGaps()
	}

	own, isSettled, _ := s.reader().Lookup(reference) // Sending reports errors.
	if isSettled {
		return nil
	}

	c := &check{sending: s, name: cmp.Or(reference, i.Memo), own: own}
	_, invoice := paid.Split(c.name)
	c.debt = paid.Debt{
		Transfer: paid.Transfer{To: *i.To, Mint: *i.Mint, Amount: i.Total()}, Reference: reference,
		Memo: i.Memo, Invoice: invoice,
	}

	return c.run(ctx)
}

func (c *check) run(ctx context.Context) error {
	known, unread := c.readPayee(ctx)
	if known == nil {
		return unread
	}

	c.known = known

	if known.OutboxErr != nil {
		c.payer.User.Note("warning: %q was compared with only a part of this home's own records: %v\n",
			c.name, known.OutboxErr)
	}

	if c.own != nil && known.Listed(known.Add(c.own, false, c.debt.Reference).ID) != nil {
		return nil
	} else if known.Unwitnessed != nil {
		return known.Unwitnessed
	}

	v, err := known.JudgeOne(ctx, c.debt)
	if err != nil {
		return err
	}

	d := paid.Decide(v, paid.Situation{Command: paid.SinglePayment})
	if d.Action == paid.Stop {
		return &DoubtError{Reference: c.name, Reason: v.Explain(known.Network)}
	}

	c.warn(&d, unread)

	if c.debt.Reference != "" {
		c.doubt = cmp.Or(c.doubtEqual(&d), c.doubtHistory(ctx, unread))
	}

	return nil
}

// warn sets the warning for a decision to pay.
func (c *check) warn(d *paid.Decision, unread error) {
	switch n := c.known.Network; {
	case d.Reason == paid.OnTop, d.Reason == paid.MayBeRest:
		c.Warning = fmt.Sprintf("%q: it comes on top of the payment of %s", c.name, d.Cause.Describe(n))
	case d.Reason == paid.Resembles:
		c.Warning = fmt.Sprintf("%q: it resembles the payment of %s", c.name, d.Cause.Describe(n))
	case d.Reason != "" && !c.isOwnTwin(d):
		c.Warning = fmt.Sprintf("%q: %s", c.name, d.Verdict.Explain(n))
	case unread != nil:
		c.Warning = fmt.Sprintf("%q was compared only with what this home knows: %v", c.name, unread)
	}
}

// isOwnTwin reports whether a reference only resembles a payment that this home has made for another, such as last
// month's rent. Of equal payments only the newest counts.
func (c *check) isOwnTwin(d *paid.Decision) bool {
	isTwin := d.Verdict.Kind == paid.Similar && c.debt.Equals(d.Cause)
	if c.debt.Reference == "" || !isTwin || d.Cause.IsSplit() || paid.IsOfRound(d.Cause.Memo) {
		return false
	}

	return c.known.ForeignEqual(c.debt) == nil
}

// doubtEqual returns an error if an earlier payment may be this very one, as a payout would. A reference that is signed
// has passed this check, so only a newer payment stops its renewal.
func (c *check) doubtEqual(d *paid.Decision) error {
	part := c.debt
	part.Amount = c.intent.Amount
	cause := cmp.Or(c.known.ForeignEqual(c.debt), c.known.ForeignEqual(part))

	if d.Cause != nil && d.Cause.IsSplit() && (cause == nil || cause.Time < d.Cause.Time) {
		cause = d.Cause
	}

	switch v := d.Verdict; {
	case c.own != nil:
		if c.order.Renew || (cause != nil && cause.State == client.Settled && cause.Time < c.own.Created) {
			cause = nil
		}
	case d.Reason == paid.MayBeRest:
		return &DoubtError{Reference: c.name, Reason: "no figure shows that it is still owed after the payment of " +
			d.Cause.Describe(c.known.Network)}
	case d.Reason == paid.OnTop:
	case v.Own != nil && (v.Own.Amount == c.debt.Amount || c.debt.Memo == c.debt.Reference):
		cause = v.Own
	case v.Kind == paid.Similar && !c.isOwnTwin(d):
		cause = cmp.Or(cause, d.Cause)
	}

	if cause == nil {
		return nil
	}

	return &DoubtError{Reference: c.name, Reason: "it resembles the payment of " + cause.Describe(c.known.Network)}
}

// doubtHistory returns an error if the history may lack a payment of a reference that is not signed yet.
func (c *check) doubtHistory(ctx context.Context, unread error) error {
	if c.own != nil {
		return nil
	}

	mayHide := unread != nil
	if !mayHide {
		mayHide, unread = c.known.MayHide(ctx, c.intent.SigningKey())
	}

	if !mayHide && unread == nil {
		return nil
	}

	reason := c.known.Incomplete
	if unread != nil {
		reason = unread.Error()
	}

	return &DoubtError{Reference: c.name, Reason: "another home may have paid it unseen: " + reason, IsUnread: true}
}

// readPayee reads the wallet's payments to the payee. Strangers decide how long that takes, so for a reference the
// time limit begins anew afterwards. A memo gets a quarter of the time, since an unread history does not stop it.
func (c *check) readPayee(ctx context.Context) (*paymenthistory.Facts, error) {
	p := c.payer
	sources := p.sources(c.intent.From)

	if c.debt.Reference == "" {
		ctx, cancel := context.WithTimeout(ctx, p.Timeout/4)
		defer cancel()

		sources.IsBrief = true

		return sources.ReadFor(ctx, c.debt)
	}

	defer c.limit.pause()()

	shown := p.Now()
	sources.Patience = p.Timeout / 4
	sources.Progress = func(pages int) {
		if now := p.Now(); now.Sub(shown) >= progressEvery {
			shown = now

			p.User.Note("looking for earlier payments of %q: read %s\n", c.name, plural.Count(pages, "page"))
		}
	}

	return sources.ReadFor(ctx, c.debt)
}
