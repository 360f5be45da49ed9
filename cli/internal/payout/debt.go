package payout

import (
	"cmp"
	"regexp"
	"strconv"
	"strings"
)

// These are the titles of the columns that a round of clearing can add to a sheet.
const (
	CreditorNameTitle = "creditor name"
	DebtorNameTitle   = "debtor name"
	// OnTopOfTitle names the column with the marks of earlier payments that an amount takes into account.
	OnTopOfTitle = "on top of"
)

// DebtMark returns the mark of a payment for a debt's reference.
func DebtMark(reference string, amount uint64) string {
	debt, _, _ := strings.Cut(reference, " ")
	return debt + "/" + strconv.FormatUint(amount, 10)
}

// Mark returns the word by which a list names the payment. That of a debt's payment is known before it is signed.
func (x Payment) Mark() string {
	if _, isDebt := InvoiceOf(x.Memo); isDebt {
		return DebtMark(x.Memo, x.Amount)
	}
	return x.ID.String()
}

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
		t.memos.Add(invoice, e)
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

	e, _ := t.memos.Find(invoice)
	if _, isCarried := InvoiceOf(invoice); isCarried { // Its reference of an earlier round tells it from the others.
		return e
	}
	return cmp.Or(e, t.unnamedDebt)
}
