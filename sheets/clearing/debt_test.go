package clearing

import (
	"testing"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/sheets/paid"
)

func TestOnlyItsOwnPaymentPaysADebt(t *testing.T) {
	debtor, creditor, mint, other := intent.Key{1}, intent.Key{2}, intent.Key{3}, intent.Key{4}

	for name, c := range map[string]struct {
		change func(*Debt, *intent.Intent)
		want   bool
	}{
		"its payment":       {func(*Debt, *intent.Intent) {}, true},
		"an ask":            {func(_ *Debt, i *intent.Intent) { i.Kind, i.To = intent.Ask, nil }, false},
		"another payer":     {func(_ *Debt, i *intent.Intent) { i.From = other }, false},
		"another payee":     {func(_ *Debt, i *intent.Intent) { i.To = &other }, false},
		"another mint":      {func(_ *Debt, i *intent.Intent) { i.Mint = &other }, false},
		"another amount":    {func(_ *Debt, i *intent.Intent) { i.Amount-- }, false},
		"another reference": {func(_ *Debt, i *intent.Intent) { i.Memo = "b" }, false},
	} {
		d := &Debt{Debtor: debtor, Creditor: creditor, Mint: mint, Amount: 5, Reference: "a"}
		i := &intent.Intent{Kind: intent.Pay, From: debtor, To: &creditor, Mint: &mint, Amount: 5, Memo: "a"}
		c.change(d, i)

		if got := d.PaidBy(paid.Payment{Transfer: paid.Transfer{Amount: 5}, Memo: "a"}, i); got != c.want {
			t.Errorf("%s: got %v, want %v", name, got, c.want)
		}
	}
}
