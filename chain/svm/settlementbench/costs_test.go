package settlementbench

import (
	"os"
	"strings"
	"testing"
)

// defaults are those of the command's flags.
func defaults() Rates {
	return Rates{Signature: 5000, Price: 1000, Units: 500_000, RentPerByte: 6960, Members: 7, Interval: 30, Wallets: []int{10, 100, 1000, 3000}}
}

// TestDocumentedComparison holds the figures of docs/performance.md against those that the command prints.
func TestDocumentedComparison(t *testing.T) {
	c, err := defaults().Compute()
	if err != nil {
		t.Fatal(err)
	}
	b, err := os.ReadFile("../../../docs/performance.md")
	if err != nil {
		t.Fatal(err)
	}
	if !strings.Contains(string(b), c.Table()) {
		t.Fatalf("docs/performance.md does not have the table that `paradox bench settlement` prints:\n%s", c.Table())
	}
}

// TestCostArithmetic holds a height against the sum done by hand.
func TestCostArithmetic(t *testing.T) {
	c, err := defaults().Compute()
	if err != nil {
		t.Fatal(err)
	}

	x := c.Lines[2] // 1,000 wallets: the certificate and all debits in one transaction, all credits in another
	if x.Transactions != 2 || x.Height != 2*5500 || x.Priority != 2*500 || x.Replaced != 46*5500 || x.OneTransfer != 5_500_000 {
		t.Fatalf("1,000 wallets: got %+v, want 2 transactions at 11000, priority 1000, in place of 46 transfers at 5500", x)
	}
	if c.Rents.Entry != 751_680 {
		t.Fatalf("got rents %+v, want 751680 for an entry", c.Rents)
	}
	largest, err := Rates{Members: 7, Interval: 1, Wallets: []int{60_000}}.Compute()
	if err != nil || largest.Lines[0].Transactions < mostTransactions {
		t.Errorf("60,000 wallets: got %+v, %v, want %d transactions or more", largest, err, mostTransactions)
	}
	for _, bad := range []Rates{
		{Members: 22, Interval: 1}, {Members: 7}, {Members: 7, Interval: 1, Wallets: []int{60_001}},
	} {
		if _, err := bad.Compute(); err == nil {
			t.Errorf("%+v: got no error, want one", bad)
		}
	}
}
