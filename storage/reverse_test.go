package storage

import (
	"slices"
	"testing"
)

func TestAReverseScanShowsTheVersionsOfItsSnapshot(t *testing.T) {
	s, err := Open(t.TempDir(), Options{})
	check(t, err)

	defer s.Close()

	b, err := s.Bucket("b")
	check(t, err)

	write := func(pairs ...string) { // A key without a value is deleted.
		for _, pair := range pairs {
			if len(pair) == 1 {
				check(t, b.Delete([]byte(pair), Buffered))
			} else {
				check(t, b.Set([]byte(pair[:1]), []byte(pair[1:]), Buffered))
			}
		}
	}

	write("a1", "a2", "b1", "b", "c1", "c", "c2", "d1", "d2", "e1")

	snap, err := s.Snapshot()
	check(t, err)

	defer snap.Close()

	write("a", "b3", "c3")

	var got []string

	check(t, snap.Scan(b, Range{From: []byte("d"), Reverse: true}, func(key, value []byte) bool {
		got = append(got, string(key)+string(value))

		return true
	}))

	if want := []string{"d2", "c2", "a2"}; !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}
