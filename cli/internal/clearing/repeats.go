package clearing

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/internal/invoicename"
	"github.com/phantom-paradox/paradox/internal/openitems"
	"github.com/phantom-paradox/paradox/internal/userfile"
)

// A pair is a debtor, a creditor and a mint.
type pair struct{ debtor, creditor, mint intent.Key }

func (d *Debt) pair() pair { return pair{d.Debtor, d.Creditor, d.Mint} }

// checkRepeats gives a doubt to both of two rows that seem to be one.
func checkRepeats(rows []*Debt) {
	var seen openitems.Seen

	for k, d := range rows {
		if d.Name() == "" {
			continue
		}

		key := slices.Concat(d.Debtor[:], d.Creditor[:], d.Mint[:])
		if d.credit {
			key = append(key, '-')
		}

		first, how := seen.Add(openitems.Entry{
			Pair: string(key), Amount: userfile.Amount{Digits: d.Amount}, Reference: d.Invoice, Number: d.Number, ID: k,
		})
		if first != nil {
			doubtBoth(rows[first.ID], d, string(how)+"; remove one")
		}
	}
}

func doubtBoth(a, b *Debt, why string) {
	doubt := fmt.Sprintf("%s %s, or pass --allow-similar", places(a, b), why)
	a.doubt = cmp.Or(a.doubt, doubt)
	b.doubt = cmp.Or(b.doubt, doubt)
}

// A mirrorKey finds a row in the export of the other party: by a name, or else by the amount.
type mirrorKey struct {
	pair
	credit bool
	name   string
	amount uint64
}

// mirrorKeys returns the keys of a row's names, and that of its amount.
func (d *Debt) mirrorKeys() (names []mirrorKey, amount mirrorKey) {
	for _, name := range []string{d.Number, d.Invoice} {
		if name != "" {
			names = append(names, mirrorKey{pair: d.pair(), credit: d.credit, name: invoicename.Key(name)})
		}
	}

	return names, mirrorKey{pair: d.pair(), credit: d.credit, amount: d.Amount}
}

// withoutMirrors returns the rows without those of a creditor's export that the debtor's export has too.
// Rows of the two that agree only in the name or only in the amount get a doubt, unless they are allowed.
func (r *Round) withoutMirrors(rows []*Debt, allowSimilar bool) []*Debt {
	bills := map[mirrorKey][]*Debt{}

	for _, d := range rows {
		if d.side == openitems.DebtorSide {
			names, amount := d.mirrorKeys()
			for _, key := range append(names, amount) {
				bills[key] = append(bills[key], d)
			}
		}
	}

	matched := map[*Debt]bool{}
	find := func(keys []mirrorKey, fits func(*Debt) bool) *Debt {
		for _, key := range keys {
			if at := slices.IndexFunc(bills[key], func(bill *Debt) bool { return !matched[bill] && fits(bill) }); at >= 0 {
				return bills[key][at]
			}
		}

		return nil
	}

	rows = slices.DeleteFunc(rows, func(sale *Debt) bool {
		if sale.side != openitems.CreditorSide {
			return false
		}

		names, _ := sale.mirrorKeys()

		bill := find(names, func(bill *Debt) bool { return bill.Amount == sale.Amount })
		if bill != nil {
			matched[bill] = true
			sale.source.Skip(sale.Line, "the same invoice is in "+cmp.Or(bill.File, "the debtor's export"))
			r.keepDoubt(sale)
		}

		return bill != nil
	})

	for _, sale := range rows {
		if sale.side != openitems.CreditorSide || allowSimilar {
			continue
		}

		names, amount := sale.mirrorKeys()
		if bill := find(append(names, amount), func(*Debt) bool { return true }); bill != nil {
			doubtBoth(bill, sale, "may be one invoice in the books of both parties; make them agree or remove one")
		}
	}

	return rows
}

// keepDoubt makes the doubt about a row that is not among the debts a problem of the round.
func (r *Round) keepDoubt(d *Debt) {
	if d.doubt != "" {
		r.problems = append(r.problems, d.doubt)
	}
}
