package pages

import "testing"

func TestATotalIsRoundedForAGlance(t *testing.T) {
	for _, c := range []struct {
		decimals    uint8
		units, want string
	}{
		{6, "0", "0"},
		{6, "390000000", "390"},
		{6, "1234567890", "1,235"},
		{6, "12345890", "12.35"},
		{6, "999999999", "1,000"},
		{6, "1234", "0.0012"},
		{9, "1", "0.000000001"},
		{0, "12345", "12,345"},
		{0, "999999", "999,999"},
		{0, "1000000", "1 million"},
		{0, "154494333882", "154.49 billion"},
		{0, "5000000000000000", "5,000 trillion"},
		{18, "36893488147419103232", "36.89"},
	} {
		if got := rounded(c.units, c.decimals); got != c.want {
			t.Errorf("%s with %d decimals: got %q, want %q", c.units, c.decimals, got, c.want)
		}
	}
}
