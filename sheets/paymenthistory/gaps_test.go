package paymenthistory

import "testing"

func TestACacheServesOnlyWhileItsGapsAreStillMissing(t *testing.T) {
	cached := gaps{3: 5}

	for gap, want := range map[[2]uint64]bool{{3, 5}: true, {1, 9}: true, {4, 9}: false, {1, 4}: false, {7, 9}: false} {
		if got := (gaps{gap[0]: gap[1]}).contain(cached); got != want {
			t.Errorf("the gap %v contains %v: got %v, want %v", gap, cached, got, want)
		}
	}
}
