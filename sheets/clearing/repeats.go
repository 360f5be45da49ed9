package clearing

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/internal/userfile"
	"github.com/phantom-paradox/paradox/sheets/invoicename"
	"github.com/phantom-paradox/paradox/sheets/openitems"
	"github.com/phantom-paradox/paradox/sheets/paid"
)

// A pair is a debtor, a creditor and a mint.
type pair struct{ debtor, creditor, mint intent.Key }

func (d *Debt) pair() pair { return pair{d.Debtor, d.Creditor, d.Mint} }

// checkRepeats objects to two rows that seem to be one.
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
			Part: d.part,
		})
		if first == nil {
			continue
		}

		switch other := rows[first.ID]; {
		case (d.isConfirmed && other.isConfirmed) || paid.AreOfOneRound(d.Invoice, other.Invoice):
		case how.IsProof() || other.source != d.source:
			doubtBoth(other, d, string(how)+"; remove one")
		default:
			d.guess = cmp.Or(d.guess, places(other, d)+" "+string(how))
		}
	}
}

func doubtBoth(a, b *Debt, why string) {
	if a.doubt != "" && b.doubt != "" {
		return
	}

	if cmp.Or(cmp.Compare(a.File, b.File), a.Line-b.Line) > 0 {
		a, b = b, a
	}

	doubt := fmt.Sprintf("%s %s, or pass --allow-similar", places(a, b), why)
	a.doubtAsRepeat(doubt)
	b.doubtAsRepeat(doubt)
}

func (d *Debt) doubtAsRepeat(doubt string) {
	if d.doubt == "" {
		d.doubt = doubt
		d.mayRepeat = true
	}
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

// keepDoubt makes the doubt about a row that is not among the debts a problem of the round.
func (r *Round) keepDoubt(d *Debt) {
	if d.doubt != "" {
		r.problems = append(r.problems, d.doubt)
	}
}
