package clearing

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/phantom-paradox/paradox/cli/internal/payout"
	client "github.com/phantom-paradox/paradox/clients/go"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/internal/invoicename"
)

// A named is a payee and what a memo calls an invoice.
type named struct {
	payee intent.Key
	name  string
}

// match gives each debt of a debtor the payment that has its reference, and the earlier ones that have its
// invoice. payments are the debtor's, the settled and older ones first.
func match(debts []*Debt, payments []payout.Payment) {
	references := map[string]bool{}
	for _, d := range debts {
		references[d.Reference] = true
	}

	own := map[string][]payout.Payment{}
	earlier := map[named][]payout.Payment{}
	marks := map[string]bool{}

	for _, p := range payments {
		marks[p.Mark()] = true

		if p.Memo != "" && references[p.Memo] { // An invoice that credit notes cover has no reference.
			own[p.Memo] = append(own[p.Memo], p)
			continue
		}

		for _, name := range namesIn(p.Memo) {
			earlier[named{p.To, name}] = append(earlier[named{p.To, name}], p)
		}
	}

	for _, d := range debts {
		d.takeOwn(own[d.Reference])

		d.earlier = nil

		for _, name := range []string{d.invoice().text, d.Number, d.serial()} {
			for _, p := range earlier[named{d.Creditor, name}] {
				if !slices.Contains(d.earlier, p) {
					d.earlier = append(d.earlier, p)
				}
			}
		}

		d.lacksPart = slices.ContainsFunc(d.onTopOf, func(mark string) bool { return !marks[mark] })
		d.settle()
	}
}

// namesIn returns the names under which a later list can have the debt of a memo: its invoice, and the
// number that its round gave it. A memo such as "rent" has none.
func namesIn(memo string) []string {
	invoice, isDebt := payout.InvoiceOf(memo)

	switch {
	case invoice != "":
		return []string{invoice, strings.TrimSuffix(memo, " "+invoice)}
	case isDebt || invoicename.IsNumber(memo):
		return []string{memo}
	}

	return nil
}

// serial returns a debt's reference without its invoice.
func (d *Debt) serial() string {
	serial, _, _ := strings.Cut(d.Reference, " ")
	return serial
}

// takeOwn takes the first of the payments with a debt's reference that goes to its creditor.
func (d *Debt) takeOwn(payments []payout.Payment) {
	d.own = nil
	d.conflict = ""

	for _, p := range payments {
		if d.own == nil && p.To == d.Creditor && p.Mint == d.Mint {
			d.own = &p
		} else if d.own == nil || p.State == client.Settled {
			d.conflict = fmt.Sprintf("its reference also belongs to the %s payment %s of %d base units to %s; "+
				"list only what is still owed, under a new reference", p.State, p.ID, p.Amount, p.To)
		}
	}
}

// settle sets a debt's state and amounts from its payments.
func (d *Debt) settle() {
	d.selectEarlier()

	if d.Amount == 0 { // Credit notes cover it.
		return
	}

	before := sum(d.earlier)
	d.Rest = d.Amount - min(before, d.Amount)
	d.Pays = d.Rest
	d.State = Unsigned

	switch unsettled := slices.IndexFunc(d.earlier, func(p payout.Payment) bool { return p.State != client.Settled }); {
	case d.own != nil && d.own.State == client.Settled:
		d.Pays = d.own.Amount
		d.Rest -= min(d.Pays, d.Rest)
		d.State = client.Settled
	case d.own != nil:
		d.Pays = d.own.Amount
		d.State = d.own.State
	case unsettled >= 0:
		d.Rest = d.Amount
		d.State = d.earlier[unsettled].State
	case before > 0:
		d.State = PaidEarlier
	}

	if d.Rest > 0 && (d.State == client.Settled || d.State == PaidEarlier) {
		d.State = PaidInPart
	}

	d.describeLatest()
}

// selectEarlier leaves of a debt's earlier payments those that count towards its amount.
func (d *Debt) selectEarlier() {
	d.earlier = slices.DeleteFunc(d.earlier, func(p payout.Payment) bool { return slices.Contains(d.onTopOf, p.Mark()) })

	if at := slices.IndexFunc(d.earlier, func(p payout.Payment) bool { return p.Mint != d.Mint }); at >= 0 {
		d.conflict = fmt.Sprintf("the payment %s has its invoice, in another mint; "+
			"list only what is still owed, under a new reference", d.earlier[at].ID)
		d.earlier = slices.DeleteFunc(d.earlier, func(p payout.Payment) bool { return p.Mint != d.Mint })
	}

	before := sum(d.earlier)

	isBooked := before <= d.booked // The list shows that much as paid, and its amount is the rest.
	if isBooked || (d.own != nil && before > d.Amount-min(d.own.Amount, d.Amount)) {
		d.passOverEarlier()
	}
}

// passOverEarlier makes a debt come on top of its earlier payments.
func (d *Debt) passOverEarlier() {
	for _, p := range d.earlier {
		d.onTopOf = append(d.onTopOf, p.Mark())
	}

	d.earlier = nil
}

func (d *Debt) describeLatest() {
	d.ID = nil
	d.Height = 0
	d.Date = ""
	d.Earlier = d.own == nil && len(d.earlier) > 0

	if list := d.Payments(); len(list) > 0 {
		d.ID = &list[0].ID
		d.Height = list[0].Height
		d.Date = dateOf(list[0])
	}
}

func dateOf(p payout.Payment) string { return time.Unix(p.Time, 0).UTC().Format(time.DateOnly) }

// sum returns the amount of payments. It stops at more than any debt can be.
func sum(payments []payout.Payment) (total uint64) {
	const ceiling = 1 << 62

	for _, p := range payments {
		total = min(total+min(p.Amount, ceiling), ceiling)
	}

	return total
}
