package netting

import (
	"errors"
	"fmt"
	"maps"
	"slices"

	"github.com/phantom-paradox/paradox/internal/openitems"
	"github.com/phantom-paradox/paradox/internal/userfile"
)

// checkItem returns an error if another column speaks against a row, or if the row repeats an earlier one.
func (o *obligations) checkItem(row *openitems.Item) error {
	if row.Doubt != "" {
		return errors.New(row.Doubt)
	}

	if o.options.AllowSimilar || row.Name() == "" {
		return nil
	}

	other, how := o.seen.Add(openitems.Entry{
		Pair:   fmt.Sprintln(row.Cells[debtorColumn], "\n", row.Cells[creditorColumn], row.Credit),
		Amount: row.Amount, Reference: row.Reference, Number: row.Number, ID: row.Line,
	})
	if other != nil {
		return fmt.Errorf("it and line %d %s; remove one, or pass --allow-similar", other.ID, how)
	}

	return nil
}

// finish checks that the user's flags fit the list, and sets the credit notes against the debts of their pairs.
func (o *obligations) finish() error {
	if err := openitems.CheckFlags(o.Reading); err != nil || o.credits == nil {
		return err
	}

	if len(o.Flows.pairs) >= MaxPairs || len(o.credits.pairs) >= MaxPairs {
		return fmt.Errorf("a list with credit notes has fewer than %d pairs of debtor and creditor; split it", MaxPairs)
	}

	for _, pair := range slices.Sorted(maps.Keys(o.credits.pairs)) {
		debtor := o.credits.names[pair>>32]
		creditor := o.credits.names[uint32(pair)]
		credit := o.credits.pairs[pair]

		if owed := o.Flows.Between(debtor, creditor); credit.Cmp(owed) > 0 {
			return openitems.ExcessCredit(userfile.Quote(debtor), userfile.Quote(creditor), o.Format(credit.Sub(owed)))
		}

		payments := o.Flows.Payments
		o.Flows.add(debtor, creditor, credit.Neg())
		o.Flows.Payments = payments
	}

	o.Reading.Notef("credit notes of %s are set against the debts of their parties", o.Format(o.credits.Gross))

	return nil
}
