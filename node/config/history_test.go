package config

import "testing"

func TestHistorySettings(t *testing.T) {
	for _, c := range []struct {
		History
		bytes uint64
		good  bool
	}{
		{History{Size: "6GiB"}, 6 << 30, true},
		{History{Size: "200 MiB", Heights: 1, Days: 1, URL: "https://archive.example.org"}, 200 << 20, true},
		{History{Size: "auto"}, 6 << 30, true},
		{History{}, 0, true},
		{History{Size: "100MiB"}, 100 << 20, false},
		{History{Size: "much"}, 0, false},
		{History{Heights: -1}, 0, false},
		{History{URL: "archive.example.org"}, 0, false},
	} {
		if err := c.Check(); c.Bytes() != c.bytes || (err == nil) != c.good {
			t.Errorf("%+v: got %d bytes, %v; want %d bytes, good %v", c.History, c.Bytes(), err, c.bytes, c.good)
		}
	}
}
