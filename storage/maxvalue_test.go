package storage

import "testing"

func TestASmallVolumeTakesValuesUpToMaxValue(t *testing.T) {
	free := func(string) (uint64, error) { return 100 << 20, nil }

	s, err := Open(t.TempDir(), Options{volume: 200 << 20, free: free})
	check(t, err)

	defer func() { check(t, s.Close()) }()

	a := bucket(t, s, "a")
	check(t, a.Set([]byte("largest"), make([]byte, s.MaxValue()), Durable))

	if err := a.Set([]byte("larger"), make([]byte, s.MaxValue()+1), Durable); err == nil {
		t.Errorf("a value of %d bytes: got no error, want one", s.MaxValue()+1)
	}
}
