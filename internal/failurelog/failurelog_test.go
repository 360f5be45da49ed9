package failurelog

import (
	"log/slog"
	"testing"
	"time"
)

func TestFailures(t *testing.T) {
	var f Failures
	cases := []struct {
		second int
		kind   string
		passed bool // before it
		level  slog.Level
		news   bool
	}{
		{0, "refused", false, slog.LevelInfo, true},
		{1, "refused", false, slog.LevelInfo, false},
		{30, "timeout", false, slog.LevelInfo, true},
		{59, "timeout", true, slog.LevelInfo, true},
		{60, "timeout", false, slog.LevelWarn, true},
		{90, "timeout", false, slog.LevelWarn, false},
		{95, "timeout", true, slog.LevelWarn, true},
		{300, "timeout", false, slog.LevelInfo, true},
	}

	for _, c := range cases {
		if c.passed {
			f.Passed()
		}
		level, news := f.Record(time.Unix(int64(c.second), 0), c.kind)
		if level != c.level || news != c.news {
			t.Errorf("%s after %d s: got %v, news %v; want %v, %v", c.kind, c.second, level, news, c.level, c.news)
		}
	}
}
