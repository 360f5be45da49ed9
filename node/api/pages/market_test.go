package pages

import (
	"math"
	"strings"
	"testing"

	"github.com/phantom-paradox/paradox/intent"
)

func TestAUnitPriceIsNeverLessThanTheTrueOne(t *testing.T) {
	usd := intent.Mint{Symbol: "USD", Decimals: 6}
	sol := intent.Mint{Symbol: "SOL", Decimals: 9}

	for want, ask := range map[string][2]uint64{
		"150":                     {300e6, 2e9},
		"0.333334":                {1e6, 3e9},
		"0.0000003334":            {1, 3e9},
		"18446744073709551615000": {math.MaxUint64, 1},
	} {
		if got := strings.ReplaceAll(unitPrice(ask[0], usd, ask[1], sol), ",", ""); got != want+" USD per SOL" {
			t.Errorf("%d for %d: got %q, want %s USD per SOL", ask[0], ask[1], got, want)
		}
	}
}

func TestAnEndIsToldFromNow(t *testing.T) {
	for seconds, want := range map[int64]string{0: "has ended", 59: "ends in under a minute", 3599: "ends in 59 min",
		3*3600 - 5: "ends in 3 h", 7*86400 - 5: "ends in 7 days"} {
		if got := endsIn(seconds); got != want {
			t.Errorf("%d s: got %q, want %q", seconds, got, want)
		}
	}
}
