package paid

import (
	"slices"
	"strings"
)

// rest returns what a record leaves open after the payments for its invoice.
func (r Record) rest(payments []Payment) uint64 {
	return saturatingSub(r.Open, r.Credited+Sum(r.unbooked(payments)))
}

// owedAmong returns Owed without the marks of later payments. A sheet that is read or written again after its row
// was paid can have them, but what was owed before cannot reflect them.
func (p Payment) owedAmong(payments []Payment) Record {
	booked := slices.DeleteFunc(slices.Clone(payments), func(other Payment) bool {
		return !p.Owed.reflects(other) || other.isAfter(p)
	})

	return Record{Open: p.Owed.Open, OnTopOf: strings.Join(WithMarks(nil, booked), " ")}
}

// recordedRest returns what is open after some payments, and reports whether any of them has a record or a sheet.
func (d *Debt) recordedRest(payments []Payment) (rest uint64, isKnown bool) {
	var last Record

	for _, p := range payments {
		if p.Open > 0 {
			last = p.Record
		} else if p.Owed.Open > 0 {
			last = p.owedAmong(payments)
		}
	}

	rest = last.rest(payments)

	for _, r := range d.laterRecords(payments) {
		rest = min(rest, r.rest(payments))
	}

	return rest, last.Open > 0
}

// fitsRest reports whether payments have left room for a debt's amount, as one more instalment of its invoice.
// proven are those of them that are more than a guess.
func (d *Debt) fitsRest(payments, proven []Payment) bool {
	if rest, isKnown := d.recordedRest(payments); isKnown {
		return d.Amount <= rest
	}

	// Without a record or a sheet, only an amount that cannot be the whole invoice fits.
	return d.Amount < Sum(proven) && !slices.ContainsFunc(payments, d.hasAmountOf)
}

// excessOver returns the latest of the payments that have left less than a debt's amount open, or nil. proven are
// on record for its invoice, and byMemo have its reference as their memo. One of these counts only if a plan has
// counted it or if it is newer than the proven ones, because a record's open amount may reflect it otherwise.
func (d *Debt) excessOver(proven, byMemo []Payment) *Payment {
	if _, isKnown := d.recordedRest(proven); !isKnown {
		return nil
	}

	counted := slices.Clone(proven)

	for _, p := range byMemo {
		if p.isAfter(proven[len(proven)-1]) || slices.Contains(d.Aliases, p.Alias()) {
			counted = append(counted, p)
		}
	}

	if rest, _ := d.recordedRest(counted); d.Amount <= rest {
		return nil
	}

	return &counted[len(counted)-1]
}

func (d *Debt) hasAmountOf(p Payment) bool { return p.Amount == d.Amount }

// mayBeInstalment reports whether a payout's row can be read like a single payment.
func (d *Debt) mayBeInstalment(earlier []Payment) bool {
	hasNumber := func(p Payment) bool { return p.Number != "" }
	if d.isPublic() || IsOfRound(d.Reference) || d.Number != "" || slices.ContainsFunc(earlier, hasNumber) {
		return false
	}

	// A row with a total may show what the books have as open. That can include an unbooked payment, unless each
	// payment is larger.
	if d.Total > 0 {
		mayBeIncluded := func(p Payment) bool { return p.Amount <= d.Amount }

		return lastRecord(earlier).Open > 0 && !slices.ContainsFunc(earlier, mayBeIncluded)
	}

	return !slices.ContainsFunc(earlier, d.hasAmountOf)
}
