package cli

import (
	"math/big"
	"strings"
	"testing"

	"github.com/phantom-paradox/paradox/cli/internal/totals"
	"github.com/phantom-paradox/paradox/intent"
)

func TestIncomeLeavesTheOtherColumnsOfTotalsAlone(t *testing.T) {
	mints := []intent.Mint{{Mint: intent.Key{1}, Symbol: "USD", Decimals: 2}}
	payer := intent.Key{}
	sums := []totals.Group{{Key: &payer, Mint: mints[0].Mint, Sums: &totals.Sums{Count: 1, Received: *big.NewInt(700)}}}
	income := incomeLines([]*totals.Income{
		{Mint: mints[0].Mint, FeesEarned: *big.NewInt(150), PaidToSettlers: *big.NewInt(25)},
	}, mints)

	records := totalsRecords("signer", totalsLines(sums, mints, contacts{}))
	want := []string{
		strings.Join(records[0], ",") + ",fees earned,paid to settlers,rewards",
		strings.Join(records[1], ",") + ",0,0,0",
		",,USD,0,0,0,0,0,0,0,0,0,1.5,0.25,0",
	}

	got := withIncome(records, income)
	if len(got) != len(want) {
		t.Fatalf("got %q, want %q", got, want)
	}

	for k, record := range got {
		if line := strings.Join(record, ","); line != want[k] {
			t.Errorf("got %s, want %s", line, want[k])
		}
	}
}
