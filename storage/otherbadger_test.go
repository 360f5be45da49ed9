package storage

import (
	"bytes"
	"log/slog"
	"strings"
	"testing"
)

func TestABuildWithAnotherBadgerWarnsOnce(t *testing.T) {
	for isOther, want := range map[bool]int{false: 0, true: 1} {
		var log bytes.Buffer

		s, err := Open(t.TempDir(), Options{Logger: slog.New(slog.NewTextHandler(&log, nil)), hasOtherBadger: isOther})
		if err != nil {
			t.Fatal(err)
		}

		if err := s.Close(); err != nil {
			t.Fatal(err)
		}

		if got := strings.Count(log.String(), "another version of Badger"); got != want {
			t.Errorf("with another Badger %t: got %d warnings, want %d:\n%s", isOther, got, want, &log)
		}
	}
}
