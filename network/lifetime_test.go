package network

import "testing"

func TestThePaymentsOfAWindowOutlastADrop(t *testing.T) {
	for name, c := range map[string]struct {
		slice            int64
		delay, drop      uint64
		maxAge, lifetime int64
	}{
		"no window":        {0, 3600, 7200, 3600, 0},
		"the defaults":     {MinSlice, 3600, 1800, 3600, 3600},
		"short delays":     {MinSlice, 120, 60, 3600, 1920},
		"a long drop time": {MinSlice, 3600, 7200, 9000, 9000},
	} {
		f := &File{WithdrawDelay: c.delay, DropTime: c.drop, Params: Params{Slice: c.slice}}
		f.MaxAge.Default = 3600
		f.FitMaxAge()

		if got := f.Intents().Lifetime; got != c.lifetime || f.MaxAge.Default != c.maxAge {
			t.Errorf("%s: got a lifetime of %d s and max_age %d, want %d and %d",
				name, got, f.MaxAge.Default, c.lifetime, c.maxAge)
		}
	}
}
