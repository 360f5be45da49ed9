package lookalike

import "testing"

func FuzzLookalikes(f *testing.F) {
	f.Add("march-1", "1.2E+4")
	f.Fuzz(func(t *testing.T, a, b string) {
		finds := func(paid, row string) bool {
			var l Set[bool]
			l.Add(paid, true)
			_, found := l.Find(row)
			return found
		}
		got := finds(a, b)
		if want := finds(b, a); got != want {
			t.Errorf("%q and %q: got %t one way round and %t the other, want the same", a, b, got, want)
		}
		Fold(a)
		Originals(a)
	})
}
