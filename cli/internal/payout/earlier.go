package payout

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	client "github.com/phantom-paradox/paradox/clients/go"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/internal/lookalike"
)

// recall compares each row with what the outbox has for its reference.
func (p *Payout) recall(ctx context.Context) error {
	for _, r := range p.Sheet.Rows {
		draft := p.draftOf(r)
		if r.Reference == "" {
			continue
		}
		signed, settled, err := p.Outbox.Lookup(r.Reference, draft)
		conflict := errors.Is(err, client.ErrReferenceConflict)
		if err != nil && !conflict {
			return err
		}
		if signed == nil {
			continue
		}

		e := paymentOf(p.Network, signed)
		if settled {
			e.state = client.Settled
		}

		if conflict && !settled {
			if err := p.checkReplaced(ctx, r, e, signed.Expires); err != nil {
				return err
			}
		}

		switch {
		case r.replaces:
		case conflict || r.State == Invalid:
			if err := p.askState(ctx, e); err != nil {
				return err
			}
			p.conflict(r, e)
		case settled:
			r.State, r.ID = Paid, &e.id
		default:
			r.State, r.ID = Pending, &e.id
		}
	}
	return nil
}

// draftOf returns the payment of a row, or nil if the row is invalid, as which it marks it.
func (p *Payout) draftOf(r *Row) *intent.Intent {
	if r.State == Invalid {
		return nil
	}

	draft, err := p.draft(r, 1)
	if r.To == p.Wallet() {
		err = errors.New("it pays the wallet itself")
	}
	if r.debtor != nil && *r.debtor != p.Wallet() {
		err = fmt.Errorf("it is a debt of %s, and the key is that of %s", r.debtor, p.Wallet())
	}
	if err != nil {
		r.invalid(err)
		return nil
	}
	return draft
}

// askState sets the state of a payment of the outbox, if the node knows it.
func (p *Payout) askState(ctx context.Context, e *payment) error {
	if listed := p.past.listed[e.id]; listed != nil && e.state == "" {
		e.state = listed.state
	}
	if e.state != "" {
		return nil
	}

	s, err := p.Node.Intent(ctx, e.id)
	if errors.Is(err, client.ErrUnknown) {
		return nil
	}
	if err == nil && (s.Dropped == nil || s.Dropped.Code != intent.NonceUsed) { // else an earlier attempt may count
		e.state = s.State
	}
	return err
}

// describe returns a payment's amount, payee, memo and state.
func (p *Payout) describe(e *payment) string {
	state := "which is signed and may settle, or may have"
	switch e.state {
	case client.Settled:
		state = "which is settled"
	case client.Dropped:
		state = "which was dropped and has paid nothing"
	case client.Pending, client.Accepted:
		state = fmt.Sprintf("which is %s and may still settle", e.state)
	}

	m, _ := p.Network.MintOf(e.mint) // only the network's mints can be paid
	return fmt.Sprintf("%s to %s with the memo %q of %s, %s", intent.FormatUnits(e.amount, m), e.to, e.memo,
		time.Unix(e.time, 0).UTC().Format(time.DateOnly), state)
}

// conflict marks a row whose reference belongs to a payment with other content, or adds that payment
// to the problem which the row has.
func (p *Payout) conflict(r *Row, e *payment) {
	if r.State == Invalid {
		r.ID, r.Detail = &e.id, fmt.Sprintf("%s; its reference belongs to %s", r.Detail, p.describe(e))
		return
	}

	remedy := "restore the row, and pay only what is still owed in a row with a new reference"
	if e.state == client.Dropped {
		remedy = "give the row a new reference"
	}
	r.object(e, fmt.Sprintf("%v: %s; %s", client.ErrReferenceConflict, p.describe(e), remedy))
}

// object keeps a row from being sent because of an earlier payment, if e is not nil. A signed row keeps its state.
func (r *Row) object(e *payment, detail string) {
	r.held, r.Detail = r.State != Unpaid, detail
	if r.held {
		return
	}
	if r.State = Invalid; e != nil {
		r.ID = &e.id
	}
}

// adopt takes a payment that the outbox does not have for a row as that row's.
func (r *Row) adopt(e *payment) {
	r.State, r.ID, r.Detail = Paid, &e.id, ""
	r.adopted, r.held, r.nonce = true, false, 0
	r.replaces = false
	if e.state != client.Settled {
		r.State, r.Detail = Pending, "it was signed elsewhere, and is not settled yet"
	}
}

// A comparison has earlier payments, arranged to find those that a row repeats.
type comparison struct {
	*Payout
	// claimed has the payments that belong to a row of the sheet.
	claimed    map[intent.ID]bool
	byID       map[intent.ID]*payment
	byMemo     map[string][]*payment
	byTransfer map[transfer]*twins
	bySpelling map[spelling]*payment
}

// twins are unclaimed payments with the same transfer.
type twins struct {
	// byMemo has one payment per memo, and one that is not in the outbox if there is such a one.
	byMemo map[string]*payment
	memos  lookalike.Set[*payment]
	// debt is one that a round of clearing has made, and unnamedDebt such a one without an invoice.
	debt, unnamedDebt *payment
}

// A spelling is a payee and a memo, without what differs among spellings of the memo.
type spelling struct {
	to   intent.Key
	memo string
}

// compare finds the rows that earlier payments have paid, and objects to those that they may have paid.
func (p *Payout) compare(earlier []*payment, rows []*Row) {
	c := &comparison{
		Payout: p, claimed: map[intent.ID]bool{}, byID: map[intent.ID]*payment{}, byMemo: map[string][]*payment{},
		byTransfer: map[transfer]*twins{}, bySpelling: map[spelling]*payment{},
	}
	for _, e := range earlier {
		c.byID[e.id], c.byMemo[e.memo] = e, append(c.byMemo[e.memo], e)
	}
	for _, r := range p.Sheet.Rows {
		if r.ID != nil && r.State != Invalid {
			c.claimed[*r.ID] = true
		}
	}

	// What a row has paid is known before any payment counts against a row that only resembles it.
	rows = slices.DeleteFunc(slices.Clone(rows), func(r *Row) bool {
		return r.State == Paid || r.State == Invalid && r.ID != nil || r.State == Pending && p.past.listed[*r.ID] != nil
	})
	rows = slices.DeleteFunc(rows, c.findSame)
	if len(rows) == 0 || p.Allow.Similar {
		return
	}

	for _, e := range earlier {
		c.index(e)
	}
	for _, r := range rows {
		e := c.findSimilar(r)
		if e != nil && r.isOnTopOf(e) {
			p.Sheet.Reading.Notef("line %d comes on top of the payment of %s", r.Line, p.describe(e))
			e = c.without(r, earlier).findSimilar(r)
		}
		if e != nil {
			p.resembles(r, e)
		}
	}
}

// resembles keeps a row from being sent because an earlier payment may be its own.
func (p *Payout) resembles(r *Row, e *payment) {
	r.object(e, fmt.Sprintf("it resembles the payment of %s; remove the row if that was its payment, "+
		"or else pass --allow-similar", p.describe(e)))
}

// isOnTopOf reports whether the row's amount takes an earlier payment into account.
func (r *Row) isOnTopOf(e *payment) bool {
	return len(r.onTopOf) > 0 && slices.Contains(r.onTopOf, e.exported().Mark())
}

// without returns a comparison with the payments to a row's payee that the row is not on top of.
func (c *comparison) without(r *Row, earlier []*payment) *comparison {
	rest := *c
	rest.byTransfer = map[transfer]*twins{}
	rest.bySpelling = map[spelling]*payment{}
	for _, e := range earlier {
		if e.to == r.To && !r.isOnTopOf(e) {
			rest.index(e)
		}
	}
	return &rest
}

// findSame looks for a payment that has a row's reference as its memo. It reports whether the row
// needs no further comparison.
func (c *comparison) findSame(r *Row) bool {
	var other *payment
	for _, e := range c.byMemo[r.Reference] {
		switch {
		case c.claimed[e.id] || r.Reference == "":
		case e.transfer == r.transfer() && r.State != Invalid:
			c.claimed[e.id] = true
			r.adopt(e)
			return true
		case other == nil && (e.to == r.To && r.Memo == r.Reference || r.State == Invalid):
			other = e
		}
	}

	if other != nil {
		c.conflict(r, other)
	}
	return other != nil || r.State == Invalid
}

// index adds a payment to those that findSimilar searches.
func (c *comparison) index(e *payment) {
	if key := (spelling{e.to, lookalike.Fold(userPart(e.memo))}); key.memo != "" && c.bySpelling[key] == nil {
		c.bySpelling[key] = e
	}
	if c.claimed[e.id] {
		return
	}

	t := c.byTransfer[e.transfer]
	if t == nil {
		t = &twins{byMemo: map[string]*payment{}}
		c.byTransfer[e.transfer] = t
	}
	if t.byMemo[e.memo] == nil {
		t.memos.Add(e.memo, e)
		t.addDebt(e)
	}
	if t.byMemo[e.memo] == nil || c.past.own[e.id] == nil {
		t.byMemo[e.memo] = e
	}
}

// findSimilar returns a payment that may be a row's although its reference or its payee differs, or nil.
func (c *comparison) findSimilar(r *Row) *payment {
	if r.recorded != nil && c.byID[*r.recorded] != nil {
		return c.byID[*r.recorded]
	}
	if e := c.findTwin(r); e != nil || r.Memo != r.Reference {
		return e
	}

	for _, e := range c.byMemo[r.Reference] {
		if !c.claimed[e.id] {
			return e // the row's address may have been corrected
		}
	}
	if e := c.bySpelling[spelling{r.To, lookalike.Fold(userPart(r.Reference))}]; e != nil && e.memo != r.Reference {
		return e
	}
	return nil
}

// findTwin returns a payment with a row's payee and amount whose memo may be the row's, or nil.
func (c *comparison) findTwin(r *Row) *payment {
	t := c.byTransfer[r.transfer()]
	if t == nil {
		return nil
	}
	if e := t.findDebt(r.Reference); e != nil {
		return e
	}
	if e, found := t.memos.Find(r.Reference); found || r.Memo == r.Reference {
		return e
	}

	// The reference is private. The outbox knows that its own payments had other ones, such as that of
	// last month's salary, but not whether a spreadsheet has changed this one since.
	e := t.byMemo[r.Memo]
	if e == nil {
		e, _ = t.memos.Find(r.Memo)
	}
	if e == nil || c.past.own[e.id] == nil || lookalike.LooksDamaged(r.Reference) {
		return e
	}

	for _, original := range lookalike.Originals(r.Reference) {
		s, _, _ := c.Outbox.Lookup(original, nil) // readHistory has reported a file that cannot be read
		if s == nil {
			continue
		}
		if e := c.byID[paymentOf(c.Network, s).id]; e != nil && e.to == r.To {
			return e
		}
	}
	return nil
}
