package paid

import (
	"cmp"
	"slices"

	client "github.com/phantom-paradox/paradox/clients/go"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/sheets/invoicename"
)

// A Kind is the answer to whether payments other than its own have paid a debt.
type Kind string

// These are the kinds of a verdict.
const (
	// New means that no payment counts, and none is in doubt.
	New Kind = "new"
	// Paid means that settled payments cover the debt.
	Paid Kind = "paid"
	// PaidInPart means that they cover a part, and that the figures prove the rest.
	PaidInPart Kind = "paid in part"
	// Pending means that a payment for the debt may still settle.
	Pending Kind = "pending"
	// Conflicting means that payments are on record for the debt, but do not fit it.
	Conflicting Kind = "conflicting"
	// Similar means that only a guess links a payment to what is left of the debt.
	Similar Kind = "similar"
	// Unknown means that a round has paid the payee, and that the record of its invoices is missing.
	Unknown Kind = "unknown"
)

// A Verdict is what a debtor's payments say about one debt. Commands show its payments, and leave it to [Decide]
// what follows from them.
type Verdict struct {
	Debt    *Debt
	history *History

	Kind Kind
	// explanation is a sentence that the description of cause completes. Most new debts have neither.
	explanation string
	cause       Payment

	// Own is the payment with the debt's reference, whatever its amount. clash is another one that has the
	// reference. Either may be nil.
	Own, clash *Payment
	// Earlier are the other payments that count, and Covered is the part of the debt that they pay.
	Earlier []Payment
	Covered uint64
	// Booked are the payments that the debt's amount reflects, and suspects those that only a guess links to it.
	Booked, suspects []Payment
	// splits are the parts of payments with shares that may have paid the debt. No other field takes them into account.
	splits []Payment

	// isQuoted reports whether all suspects have the debt's very name.
	isQuoted bool
	// isInOtherMint reports whether one of the suspects would count, if it were in the debt's mint.
	isInOtherMint bool
	// isUncertain reports whether one of the suspects would count, if it were known to have settled.
	isUncertain bool
	// isByMemo reports whether one of Earlier counts only by its memo.
	isByMemo bool
	// fitsRest reports whether all payments for the invoice leave room for the debt's amount.
	fitsRest bool
	// isRestKnown reports whether a record or a sheet shows that room.
	isRestKnown bool
	// mayRecur reports whether Earlier count by a name that a later debt can have again.
	mayRecur bool
	// mayBeBooked reports whether no figure shows that the amount does not reflect Earlier already.
	mayBeBooked bool
	// mayBeUnbooked reports whether payments are among Booked only because the amount has fallen by more.
	mayBeUnbooked bool
}

// Judge returns the verdict on one of the history's debts.
func (h *History) Judge(d Debt) Verdict {
	d.forms = d.garbledNames()
	v := Verdict{Debt: &d, history: h, Kind: New, splits: h.splitsFor(&d)}

	own := v.findOwn()
	linked, links := v.findLinked()
	fits := v.count(&d, linked, links)

	isInexact := func(p Payment) bool { return links[p.ID] < quoted || p.Mint != d.Mint || p.IsUncertain }
	v.isQuoted = len(v.suspects) > 0 && !slices.ContainsFunc(v.suspects, isInexact)
	v.fitsRest = len(v.Earlier) > 0 && !v.isInOtherMint && d.fitsRest(slices.Concat(linked, own), v.Earlier)
	_, v.isRestKnown = d.recordedRest(slices.Concat(linked, own))

	if p := h.twin(&d); p != nil && len(v.suspects) == 0 && links[p.ID] == none {
		v.suspects = []Payment{*p}
	}

	v.conclude(&d, fits)
	v.checkRest(slices.DeleteFunc(linked, func(p Payment) bool { return links[p.ID] != recorded }), own)
	v.checkUnrecorded()

	return v
}

// findOwn notes and returns the payments to the debt's payee that have its reference as their memo.
func (v *Verdict) findOwn() (own []Payment) {
	for _, p := range v.history.WithMemo(v.Debt.Reference) {
		if p.To == v.Debt.To {
			v.takeOwn(v.Debt, p)
			own = append(own, *p)
		}
	}

	return own
}

// findLinked returns the other payments that may count for the debt, and the links of all that have one of its names.
// It notes those that cannot count, because they are marked as booked or are in another mint.
func (v *Verdict) findLinked() (linked []Payment, links map[intent.ID]link) {
	d := v.Debt
	links = map[intent.ID]link{}

	for _, p := range v.history.named(d) {
		l := d.link(p)
		links[p.ID] = l

		switch {
		case l == none && p.Transfer == d.Transfer && p.Number != "" && invoicename.IsUnique(d.Invoice):
			v.set(New, "its reference and amount, but not its number, are those of the payment of", *p)
		case l == none:
		case d.isOnTopOf(p):
			v.Booked = append(v.Booked, *p)
		case p.Mint != d.Mint:
			v.suspects = append(v.suspects, *p)
			v.isInOtherMint = v.isInOtherMint || (l >= numbered && l != repeated)
		default:
			linked = append(linked, *p)
		}
	}

	return linked, links
}

// checkRest objects to an amount that was the rest after a round, but is more than the rest by now. A round's debt
// and a row with a total have figures of their own.
func (v *Verdict) checkRest(proven, own []Payment) {
	d := v.Debt
	if v.Kind != New || IsOfRound(d.Reference) || d.Total > 0 {
		return
	}

	if p := d.excessOver(proven, own); p != nil {
		v.set(Conflicting, "its invoice is on record with a smaller rest, after the payment of", *p)
	}
}

// checkUnrecorded notes a round's payment that may have been for the debt's private number.
func (v *Verdict) checkUnrecorded() {
	d := v.Debt

	p := v.history.unrecorded[d.To]
	if p == nil || d.Number == "" || d.isOnTopOf(p) || d.hasChecked(p) {
		return
	}

	if v.Kind == New || (v.Kind == PaidInPart && v.isByMemo) {
		v.set(Unknown, "no record names the invoice of the payment of", *p)
	}
}

// takeOwn notes a payment with the debt's reference. Among several, one of the debt's amount is its own.
func (v *Verdict) takeOwn(d *Debt, p *Payment) {
	switch {
	case p.Mint != d.Mint || OtherNumber(d.Number, p.Number):
		v.clash = p
	case v.Own == nil || (p.Amount == d.Amount && v.Own.Amount != d.Amount):
		v.clash = cmp.Or(v.Own, v.clash)
		v.Own = p
	case p.State == client.Settled:
		v.clash = p
	}
}

// count sorts the payments that are linked to a debt, and reports whether those that count fit its figures.
func (v *Verdict) count(d *Debt, linked []Payment, links map[intent.ID]link) (fits bool) {
	unbooked, isProven := d.unbooked(linked, v.Booked)
	isAmbiguous := d.mayHaveBooked(linked, v.Booked, Sum(unbooked))
	memosMayBeBooked := (d.hasRoomFor(linked) || d.Gap > 0) && (!isProven || Sum(unbooked) > d.listed())
	hasNewCredits := d.mayHaveNewCredits(linked, unbooked, v.Booked)
	hasOtherPart := false

	for _, p := range linked {
		switch l := links[p.ID]; {
		case !slices.Contains(unbooked, p) && (d.wouldHaveMarked(p) || hasNewCredits):
			v.suspects = append(v.suspects, p)
		case !slices.Contains(unbooked, p):
			v.Booked = append(v.Booked, p)
		case l < numbered, l == numbered && memosMayBeBooked:
			v.suspects = append(v.suspects, p)
		case p.IsUncertain && !d.trustsUncertain:
			v.suspects = append(v.suspects, p)
			v.isUncertain = true
		default:
			v.Earlier = append(v.Earlier, p)
			v.isByMemo = v.isByMemo || l == numbered
			v.mayRecur = v.mayRecur || l == repeated
			hasOtherPart = hasOtherPart || l == partly
		}
	}

	sum := Sum(v.Earlier)
	v.Covered = min(saturatingSub(sum, d.Ahead), d.Amount)

	if v.Own != nil && v.Covered > saturatingSub(d.Amount, v.Own.Amount) { // It was signed on top of them.
		v.Booked = append(v.Booked, v.Earlier...)
		v.Earlier = nil
		v.Covered = 0
	}

	v.mayBeBooked = v.Covered > 0 && (!isProven || isAmbiguous) && d.Total != d.listed()
	v.mayBeUnbooked = len(linked) > 0 && len(unbooked) == 0 && !isProven

	swapsBookings := len(v.Booked) > 0 && d.undoesBooking(linked, v.Earlier)
	if hasOtherPart || (swapsBookings && v.Covered < d.Amount) {
		return false
	}

	return (isProven && sum <= d.listed()) || d.isAmountOf(v.Earlier)
}

func (v *Verdict) conclude(d *Debt, fits bool) {
	unsettled := slices.IndexFunc(v.Earlier, Payment.maySettle)

	switch last := len(v.Earlier) - 1; {
	case unsettled >= 0:
		v.set(Pending, "its invoice already has the payment of", v.Earlier[unsettled])
	case last >= 0 && !fits:
		v.set(Conflicting, "its invoice is on record with another amount or reference, in the payment of", v.Earlier[last])
	case last >= 0 && v.Covered == d.Amount:
		v.set(Paid, "its invoice is paid, with the payment of", v.Earlier[last])
	case len(v.suspects) > 0 && d.garbledLink(&v.suspects[len(v.suspects)-1]) != none:
		v.set(Similar, "a file that was not UTF-8 may have given it another name, in the payment of",
			v.suspects[len(v.suspects)-1])
	case len(v.suspects) > 0:
		v.set(Similar, "it resembles the payment of", v.suspects[len(v.suspects)-1])
	case v.Covered > 0:
		v.set(PaidInPart, "its invoice is paid in part, with the payment of", v.Earlier[last])
	}
}

func (v *Verdict) set(kind Kind, reason string, cause Payment) {
	v.Kind = kind
	v.explanation = reason
	v.cause = cause
}

// Explain returns the reason with its payment, for people.
func (v *Verdict) Explain(n *intent.Network) string { return v.explanation + " " + v.cause.Describe(n) }
