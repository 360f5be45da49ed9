package obligations

import (
	"strings"
	"testing"
)

func TestFundsInAnotherCurrencyCountForNothing(t *testing.T) {
	const funds = "party,amount,currency\nA,5,EUR\nB,7,USD\n"

	for unit, wantError := range map[string]bool{"EUR": false, "": true} {
		d, err := ReadDebts(strings.NewReader("A,B,5\n"), true, nil)
		if err != nil {
			t.Fatal(err)
		}

		d.Unit = unit

		got, err := d.ReadFunds(strings.NewReader(funds), ListOptions{})
		if (err != nil) != wantError || got["B"].Sign() != 0 {
			t.Errorf("debts in %q: got %v, %v, want nothing for B, and an error: %v", unit, got, err, wantError)
		}
	}
}
