package paid

import (
	"cmp"
	"slices"
	"strings"
)

// maxCombined bounds the payments of one invoice whose combinations are tried. Older ones are booked in order.
const maxCombined = 12

// listed returns what the debt's list shows as open.
func (d *Debt) listed() uint64 { return cmp.Or(d.Listed, d.Amount) }

func (r Record) reflects(p Payment) bool { return slices.Contains(strings.Fields(r.OnTopOf), p.Mark()) }

// lastRecord returns the record of the latest payment whose open amount is known, or an empty one.
func lastRecord(payments []Payment) (last Record) {
	for _, p := range payments {
		if p.Open > 0 {
			last = p.Record
		}
	}

	return last
}

// laterRecords returns those of rounds that have paid nothing of a debt, and have listed less as open than the
// record of its latest payment, if any. Records have no date, so that is the sign of a later one.
func (d *Debt) laterRecords(payments []Payment) (later []Record) {
	last := lastRecord(payments)

	for _, r := range d.Records {
		hasPaid := slices.ContainsFunc(payments, func(p Payment) bool { return p.Record == r })
		isLater := last.Open == 0 || r.Open < last.Open

		if isLater && !hasPaid {
			later = append(later, r)
		}
	}

	return later
}

// undoesBooking reports whether a later record has booked one of those payments that now seem to be unbooked.
func (d *Debt) undoesBooking(payments, unbooked []Payment) bool {
	return slices.ContainsFunc(d.laterRecords(payments), func(r Record) bool {
		return d.Listed <= r.Open && slices.ContainsFunc(unbooked, r.reflects)
	})
}

// unbooked returns the payments that a debt's amount does not reflect yet, and reports whether the figures prove
// that. marked are the payments that it is known to reflect.
//
// Unbooked payments are carried from one record to the next. Those that add up to the fall of the open amount since
// the last record become booked, and stay booked. A fall that credit notes explain books no payment.
func (d *Debt) unbooked(payments, marked []Payment) (_ []Payment, isProven bool) {
	openNow := d.listed() + Sum(marked)

	last := lastRecord(payments)
	if last.Open == 0 {
		return d.unbookedWithoutRecord(payments, openNow)
	}

	all := slices.Concat(payments, marked)
	openAtRecord := last.Open + Sum(all) - Sum(last.unbooked(all))
	payments = last.withoutUnseen(payments, saturatingSub(d.Total, openAtRecord+last.bookedCredits()))

	// If the record lacks the paid amount, all that was booked before it may have been credit notes.
	creditsAtRecord := saturatingSub(d.Total, openAtRecord)
	if last.Unpaid > 0 {
		creditsAtRecord = last.bookedCredits()
	}

	f := fall{from: openAtRecord, payments: payments, mayExceed: d.mayHaveFallenFurther(payments)}

	// A list that is older than the record lacks its bookings. Once all is paid, it does not matter which are booked.
	if d.isPlanned() && d.Listed <= last.Open && Sum(all) != openAtRecord {
		f.payments = last.unbooked(payments)
		f.from -= Sum(payments) - Sum(f.payments)
	}

	if newCredits := saturatingSub(d.bookedCredits(), creditsAtRecord); newCredits > 0 {
		return f.to(openNow + newCredits)
	}

	rest, fits := f.to(openNow + d.creditsGone(last))
	if !fits && d.isPlanned() {
		return f.to(openNow)
	}

	return rest, fits
}

// unbookedWithoutRecord compares the open amount with the invoice's total, or else with the other party's books.
func (d *Debt) unbookedWithoutRecord(payments []Payment, openNow uint64) (_ []Payment, isProven bool) {
	if d.Total == 0 && d.Gap == Sum(payments) {
		return nil, true
	}

	f := fall{from: d.Total, payments: payments, mayExceed: d.mayHaveFallenFurther(payments)}
	rest, fits := f.to(openNow + d.bookedCredits())

	return rest, fits && (d.Total > openNow || d.Number != "")
}

// bookedCredits returns the credit notes that the list shows as booked on the invoice.
func (d *Debt) bookedCredits() uint64 { return saturatingSub(d.Unpaid, d.listed()) }

func (r Record) bookedCredits() uint64 { return saturatingSub(r.Unpaid, r.Open) }

// unbooked returns those of some payments that the record's open amount did not reflect.
func (r Record) unbooked(payments []Payment) []Payment {
	return slices.DeleteFunc(slices.Clone(payments), r.reflects)
}

// withoutUnseen removes the direct payments that add up to an amount which was booked before the record. Its plan
// did not see them, because another home had made them.
func (r Record) withoutUnseen(payments []Payment, amount uint64) []Payment {
	direct := slices.DeleteFunc(r.unbooked(payments), func(p Payment) bool { return p.Open > 0 })
	rest, _ := withoutSum(direct, amount)
	isBooked := func(p Payment) bool { return slices.Contains(direct, p) && !slices.Contains(rest, p) }

	return slices.DeleteFunc(slices.Clone(payments), isBooked)
}

// saturatingSub returns the difference of two amounts, or 0 if the second is larger.
func saturatingSub(a, b uint64) uint64 { return a - min(a, b) }

// creditsGone returns how much of a record's credit notes is no longer set against the invoice. That has usually
// been booked on it, within the bounds of what the parties' credit notes have fallen by.
func (d *Debt) creditsGone(last Record) uint64 {
	gone := saturatingSub(last.Credited, d.Credited)
	if last.Notes == "" {
		return gone
	}

	var left uint64
	for key := range strings.SplitSeq(last.Notes, ",") {
		left += d.Notes[key]
	}

	return min(max(gone, saturatingSub(last.Credited, left)), saturatingSub(last.NotesOpen, left))
}

// mayHaveNewCredits reports whether the debt's round may have set credit notes against its invoice that the last
// payment's round did not. They lower the amount on its sheet just as a booked payment does. So only a column of paid
// amounts proves a booking, and only if it has risen by all payments that seem to be booked since.
func (d *Debt) mayHaveNewCredits(payments, unbooked, marked []Payment) bool {
	r := d.Origin
	last := lastRecord(payments)
	isOld := func(key string) bool { return slices.Contains(strings.Split(last.Notes, ","), key) }
	areAllNew := r.Notes != "" && last.Notes != "" && !slices.ContainsFunc(strings.Split(r.Notes, ","), isOld)

	isUnbooked := func(p Payment) bool { return slices.Contains(unbooked, p) }
	booked := slices.DeleteFunc(slices.Concat(marked, payments), isUnbooked)
	newlyBooked := Sum(last.unbooked(booked))
	hasFallen := r.Unpaid > 0 && r.Unpaid < last.Unpaid && last.Unpaid-r.Unpaid >= newlyBooked

	// Unpaid also falls with the invoice's total.
	showsBooking := hasFallen && d.Total >= d.Amount+max(Sum(booked), last.Paid+newlyBooked)

	return last.Open > 0 && !showsBooking && (r.Credited > last.Credited || areAllNew || d.IsOriginUnreadable)
}

// mayHaveBooked reports whether the figures also fit fewer unbooked payments, if the credit notes that rounds have
// set against the invoice were booked on another.
func (d *Debt) mayHaveBooked(payments, marked []Payment, unbooked uint64) bool {
	payments = slices.Clone(payments)
	for k := range payments {
		payments[k].Credited = 0
	}

	rest, fits := d.unbooked(payments, marked)

	return fits && Sum(rest) < unbooked
}

// HasBooked reports whether some of the booked payments add up to an amount.
func (v *Verdict) HasBooked(amount uint64) bool {
	_, fits := withoutSum(v.Booked, amount)

	return fits
}

// A fall is a change of the open amount, which some payments may explain.
type fall struct {
	from     uint64
	payments []Payment
	// mayExceed reports whether a fall by more than all payments is taken to include them.
	mayExceed bool
}

// to returns the payments that a fall to an amount leaves unbooked, and reports whether the others add up to it.
func (f fall) to(open uint64) (_ []Payment, fits bool) {
	switch {
	case f.from < open:
		return f.payments, false
	case f.mayExceed && f.from-open > Sum(f.payments):
		return nil, false
	}

	return withoutSum(f.payments, f.from-open)
}

// mayHaveFallenFurther reports whether a list may have booked other amounts beside some payments. If just the latest
// payments' amount is open, it is more likely that only these are not booked.
func (d *Debt) mayHaveFallenFurther(payments []Payment) bool {
	return d.isPlanned() && !endsWith(payments, d.Listed)
}

// endsWith reports whether the latest payments add up to an amount.
func endsWith(payments []Payment, amount uint64) bool {
	for _, p := range slices.Backward(payments) {
		if p.Amount >= amount {
			return p.Amount == amount
		}

		amount -= p.Amount
	}

	return false
}

// withoutSum removes payments that add up to an amount, and prefers the older ones. If none do, all are left.
func withoutSum(payments []Payment, amount uint64) (_ []Payment, fits bool) {
	if amount == 0 || len(payments) == 0 {
		return payments, amount == 0
	}

	if first := payments[0].Amount; first <= amount {
		if rest, fits := withoutSum(payments[1:], amount-first); fits {
			return rest, true
		}
	}

	if len(payments) > maxCombined {
		return payments, false
	}

	rest, fits := withoutSum(payments[1:], amount)

	return slices.Concat(payments[:1], rest), fits
}

// hasRoomFor reports whether a list shows so much as paid that some payments may be a part of it.
func (d *Debt) hasRoomFor(payments []Payment) bool {
	return d.isPlanned() && d.Total >= max(d.Listed, d.Unpaid)+Sum(payments)
}

// isAmountOf reports whether payments, or one of them, have the debt's amount, and none is on record as a part.
func (d *Debt) isAmountOf(payments []Payment) bool {
	if d.hasRoomFor(payments) {
		return false
	}

	isWhole := func(amount uint64) bool { return amount == d.listed() || amount == d.listed()-d.Credited }

	return !slices.ContainsFunc(payments, func(p Payment) bool { return p.Open > p.Amount+p.Credited }) &&
		(isWhole(Sum(payments)) || slices.ContainsFunc(payments, func(p Payment) bool { return isWhole(p.Amount) }))
}
