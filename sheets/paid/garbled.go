package paid

import (
	"cmp"
	"slices"
	"strings"

	"github.com/phantom-paradox/paradox/sheets/garbled"
	"github.com/phantom-paradox/paradox/sheets/invoicename"
)

// garbledNames returns the spellings that the debt's names have if a file's code page is misread, or was.
func (d *Debt) garbledNames() (names []string) {
	for _, form := range append(garbled.Forms(d.Invoice), garbled.Forms(d.Number)...) {
		names = append(names, form, Published(form))
	}

	return names
}

// garbledLink compares a payment with the other spellings of the debt's names. Different names can be garbled alike,
// so the result is at most a guess.
func (d *Debt) garbledLink(p *Payment) link {
	serial, memo := Split(p.Memo)
	isName := func(form string) bool { return form == memo || form == p.Reference || isStoredAs(form, p.Number) }

	switch {
	case slices.ContainsFunc(d.forms, isName), serial != "" && slices.Contains(d.Renamed, serial):
		return quoted
	case d.hasLostName() && d.mayBeRestoredIn(p):
		return resembled
	}

	return none
}

// IsGarbled reports whether the number of a payment may be that of a debt, misread.
func IsGarbled(number, stored string) bool {
	return slices.ContainsFunc(garbled.Forms(number), func(form string) bool { return isStoredAs(form, stored) })
}

// isStoredAs reports whether a number is stored as itself, as in a record, or as its key, as beside an outbox.
func isStoredAs(number, stored string) bool {
	return stored != "" && (number == stored || invoicename.Key(number) == stored)
}

// hasLostName reports whether a name of the debt is garbled beyond repair. A spreadsheet writes a question mark for a
// character that its code page lacks.
func (d *Debt) hasLostName() bool {
	return garbled.IsLossy(d.Invoice+d.Number) || strings.Contains(d.Invoice+d.Number, "?")
}

// mayBeRestoredIn reports whether a payment may have the name that the debt has lost. Garbling keeps the digits.
func (d *Debt) mayBeRestoredIn(p *Payment) bool {
	serial, memo := Split(p.Memo)

	switch {
	case d.hasChecked(p), serial != "" && RoundOf(p.Memo) == RoundOf(d.Reference):
		return false
	case p.Number != "":
		return garbled.IsIntact(p.Number) && digitsOf(p.Number) == digitsOf(cmp.Or(d.Number, d.Invoice))
	case serial != "":
		return strings.HasPrefix(memo, "#") // Only the name's hash is known.
	}

	return p.Transfer == d.Transfer && p.Memo == d.Memo && p.Reference == "" // The outbox cannot list references.
}

// digitsOf returns the digits of a name's [invoicename.Key].
func digitsOf(name string) string {
	return strings.Map(func(r rune) rune {
		if r < '0' || r > '9' {
			return -1
		}

		return r
	}, invoicename.Key(name))
}

// garbledTwin returns a payment to another payee under another spelling of the debt's reference, or nil. Two contacts
// can have been one.
func (h *History) garbledTwin(d *Debt) *Payment {
	for _, form := range d.forms {
		if p := h.byReference[form]; p != nil && p.To != d.To && p.Amount == d.Amount && !d.isOnTopOf(p) {
			return p
		}
	}

	return nil
}
