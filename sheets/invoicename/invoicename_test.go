package invoicename

import "testing"

func TestCompare(t *testing.T) {
	for want, pairs := range map[Match][][2]string{
		Equal:       {{"F-1001", "F-1001"}, {"rent", "rent"}},
		Respelled:   {{"INV-0041", "Invoice 41"}},
		Reformatted: {{"00123", "123"}, {"Müller 7", "MÜLLER/07"}},
		Damaged:     {{"march-1", "01-Mar"}, {"123456789012", "1.23457E+11"}, {"1,234", "1234"}},
		Different:   {{"F-1001", "F-1002"}, {"INV-1-11", "INV-11-1"}, {"A-7", "B-7"}, {"", ""}},
	} {
		for _, pair := range pairs {
			for k := range pair {
				if got := Compare(pair[k], pair[1-k]); got != want {
					t.Errorf("%q and %q: got %d, want %d", pair[k], pair[1-k], got, want)
				}
			}
		}
	}
}

func FuzzCompareIsSymmetric(f *testing.F) {
	f.Add("INV-007", "7.0")
	f.Fuzz(func(t *testing.T, a, b string) {
		want := Compare(b, a)
		if got := Compare(a, b); got != want {
			t.Errorf("%q and %q: got %d, want %d as in the other order", a, b, got, want)
		}
	})
}
