package clearing

import (
	"cmp"
	"fmt"
	"strings"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/internal/usererr"
	"github.com/phantom-paradox/paradox/internal/userfile"
	"github.com/phantom-paradox/paradox/sheets/invoicename"
	"github.com/phantom-paradox/paradox/sheets/paid"
)

// compareInOrder sorts two invoices of one order by their numbers, so that their serials do not depend on their
// lines. Debts without a reference compare as equal, because releases have paid them in the order of their lines.
func compareInOrder(a, b *Debt) int {
	if a.Invoice == "" || a.Invoice != b.Invoice {
		return 0
	}

	return strings.Compare(invoicename.Key(a.Number), invoicename.Key(b.Number))
}

// checkSharedReferences returns an error if two debts have the same parties and reference, unless they are
// different invoices of one order. The debts are sorted by parties and reference.
func checkSharedReferences(sorted []*Debt) error {
	var numbers map[string]*Debt // numbers has the earlier invoices of the current order.

	for k, d := range sorted {
		if k == 0 || d.Invoice == "" || sorted[k-1].invoice() != d.invoice() {
			numbers = nil
			continue
		}

		if numbers == nil {
			numbers = map[string]*Debt{}
		}

		numbers[invoicename.Key(sorted[k-1].Number)] = sorted[k-1]

		if other := cmp.Or(numbers[invoicename.Key(d.Number)], sorted[k-1]); !areOfOneOrder(other, d) {
			return usererr.Input.Errorf("%s have the same parties and reference; if they are different debts, give each "+
				"its own reference, or pass --ignore-column with the title of that column", places(other, d))
		}
	}

	return nil
}

// areOfOneOrder reports whether two debts with one reference are different invoices. Two books can number one
// invoice differently, and so can two entries of it, whose reference is then the supplier's invoice number.
func areOfOneOrder(a, b *Debt) bool {
	return paid.OtherNumber(a.Number, b.Number) && a.source == b.source && !a.part.ReferenceIsInvoice &&
		!paid.IsOfRound(a.Invoice)
}

// sharedPayments returns a problem for each earlier payment that names only an order, and so would count for
// several of its invoices.
func (r *Round) sharedPayments() (problems []string) {
	first := map[intent.ID]*Debt{}

	for _, d := range r.Debts {
		for _, p := range d.Payments() {
			if other := first[p.ID]; other == nil {
				first[p.ID] = d
			} else if d.Invoice != "" && other.Invoice == d.Invoice && other.Creditor == d.Creditor {
				problems = append(problems, fmt.Sprintf("%s would both count the payment of %s for %s; pass --pay-again "+
					"with the number of each invoice that it has not paid",
					places(other, d), r.Format(p.Amount, p.Mint), userfile.Quote(d.Invoice)))
			}
		}
	}

	return problems
}
