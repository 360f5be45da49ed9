package pages

import (
	"testing"

	"github.com/phantom-paradox/paradox/intent"
)

func TestASavingComparesMoneyWithMoneyAndIsRounded(t *testing.T) {
	for _, c := range []struct {
		decimals   uint8
		gross, net string
		want       saving
	}{
		{6, "390000000", "70000000", saving{Owed: "390", Unmoved: "320", Share: 82}},
		{6, "5000000", "5005000", saving{Owed: "5", Unmoved: "0"}}, // A lone payment moves its fee too.
		{6, "1234567890", "1222222000", saving{Owed: "1\u202f235", Unmoved: "12.35", Share: 1}},
		{6, "999999999", "999998765", saving{Owed: "1\u202f000", Unmoved: "0.0012"}},
		{9, "1", "0", saving{Owed: "0.000000001", Unmoved: "0.000000001", Share: 100}},
		{0, "12345", "12338", saving{Owed: "12\u202f345", Unmoved: "7"}},
		{0, "154494333882", "154493333882", saving{Owed: "154.49 billion", Unmoved: "1 million"}},
		{0, "5000000000000000", "4999999999000001", saving{Owed: "5\u202f000 trillion", Unmoved: "999\u202f999"}},
		{18, "36893488147419103232", "0", saving{Owed: "36.89", Unmoved: "36.89", Share: 100}},
	} {
		if got, ok := savingOf(intent.Mint{Decimals: c.decimals}, c.gross, c.net); !ok || got != c.want {
			t.Errorf("%s and %s: got %+v, %t, want %+v", c.gross, c.net, got, ok, c.want)
		}
	}

	for _, gross := range []string{"", "0"} {
		if got, ok := savingOf(intent.Mint{}, gross, "5"); ok {
			t.Errorf("a gross of %q: got %+v, want no saving", gross, got)
		}
	}
}
