package payout

import (
	"cmp"
	"regexp"
)

// debtText matches the reference that a round of clearing gives a debt, and captures its invoice.
var debtText = regexp.MustCompile(`^clr-[0-9a-f]{16}-\d+(?: (.+))?$`)

// InvoiceOf reports whether a reference is that of a debt in any round of clearing. invoice is the part
// that stays the same across rounds, and may be empty.
func InvoiceOf(reference string) (invoice string, isDebt bool) {
	if m := debtText.FindStringSubmatch(reference); m != nil {
		return m[1], true
	}
	return "", false
}

// userPart returns the part of a reference that the user wrote: a debt's invoice, or else all of it.
func userPart(reference string) string {
	invoice, _ := InvoiceOf(reference)
	return cmp.Or(invoice, reference)
}

// addDebt notes a payment if a round of clearing has made it.
func (t *twins) addDebt(e *payment) {
	invoice, isDebt := InvoiceOf(e.memo)
	if !isDebt {
		return
	}

	t.debt = e
	if invoice == "" {
		t.unnamedDebt = e
	} else {
		t.memos.add(invoice, e)
	}
}

// findDebt returns a payment that may have paid the debt of a reference outside its round, or nil.
// Where either has no invoice, nothing tells the two apart.
func (t *twins) findDebt(reference string) *payment {
	invoice, isDebt := InvoiceOf(reference)
	if !isDebt {
		return nil
	}
	if invoice == "" {
		return t.debt
	}

	e, _ := t.memos.find(invoice)
	return cmp.Or(e, t.unnamedDebt)
}
