package netting

import "testing"

func TestAPercentageClaimsNeitherTooMuchNorNothing(t *testing.T) {
	for _, c := range []struct {
		owed, moved uint64
		want        string
	}{
		{0, 0, "0"}, {5005, 5005, "0"}, {1_000_000, 999_999, "<0.1"}, {77, 21, "72.7"}, {190, 95, "50"},
		{1_000_000, 1, "99.9"}, {7, 0, "100"},
	} {
		if got := (Netted{Owed: FromUint64(c.owed), Moved: FromUint64(c.moved)}).Percent(); got != c.want {
			t.Errorf("%d owed and %d moved: got %s, want %s", c.owed, c.moved, got, c.want)
		}
	}
}
