package obligations

import (
	"cmp"
	"fmt"
	"maps"
	"slices"

	"github.com/phantom-paradox/paradox/internal/userfile"
	"github.com/phantom-paradox/paradox/netting"
	"github.com/phantom-paradox/paradox/sheets/openitems"
)

// noteObjections keeps what the list has against a row. No money moves, so the row counts all the same.
func (o *obligations) noteObjections(row *openitems.Item) {
	o.objections.AddAt(row.Line, cmp.Or(row.Doubt, row.Guess))

	if !o.options.AllowSimilar && o.fractions { // ReadObligations returns no warnings.
		o.seen.Add(row)
	}
}

// finish completes the sums and the warnings.
func (o *obligations) finish() error {
	if err := cmp.Or(openitems.CheckFlags(o.Reading), o.applyCredits()); err != nil {
		return err
	}

	for _, line := range slices.Sorted(maps.Keys(o.table.Late)) {
		o.objections.AddAt(line, cmp.Or(o.table.Late[line].Doubt, o.table.Late[line].Guess))
	}

	o.seen.Warn(&o.objections)
	o.Warnings = append(o.Warnings, o.objections.List()...)

	return nil
}

// applyCredits sets the credit notes against the debts of their pairs.
func (o *obligations) applyCredits() error {
	if o.credits == nil {
		return nil
	}

	if o.Flows.Wallets() == 0 {
		return fmt.Errorf("it has only negative amounts; %s", openitems.NegativeDebtsHint)
	}

	gross := o.Flows.Gross

	if o.Flows.PairCount() >= netting.MaxPairs || o.credits.PairCount() >= netting.MaxPairs {
		return fmt.Errorf("a list with credit notes has fewer than %d pairs of debtor and creditor; split it",
			netting.MaxPairs)
	}

	for _, pair := range o.credits.Pairs() {
		debtor := pair.From
		creditor := pair.To
		credit := pair.Amount

		if owed := o.Flows.Between(debtor, creditor); credit.Cmp(owed) > 0 {
			o.objections.Add(fmt.Sprintf("the credit notes are %s more than %s owes %s; that much stays unused",
				o.Format(credit.Sub(owed)), userfile.Quote(debtor), userfile.Quote(creditor)))
			credit = owed
		}

		if credit == (netting.Int128{}) {
			continue
		}

		payments := o.Flows.Payments
		o.Flows.AddSum(debtor, creditor, credit.Neg())
		o.Flows.Payments = payments
	}

	o.Reading.Notef("credit notes of %s are set against the debts of their parties", o.Format(gross.Sub(o.Flows.Gross)))

	return nil
}
