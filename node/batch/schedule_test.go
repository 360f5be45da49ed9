package batch

import "testing"

func TestFullSelectionsAreDueAtCommonTimes(t *testing.T) {
	var s schedule
	for _, step := range []struct {
		what    string
		height  uint64
		now     int64
		waiting int
		want    int64
	}{
		{"a full pool", 1, 801, 200_000, 808},
		{"a pool that has shrunk", 1, 802, 60_000, 804},
		{"one that grows again", 1, 803, 200_000, 804},
		{"after the time", 1, 805, 200_000, 804},
		{"the next height", 2, 805, 200_000, 808},
		{"a clock that was set back", 2, 100, 200_000, 104},
		{"a small backlog", 3, 100, 30, 101},
	} {
		if got := s.next(step.height, step.now, step.waiting); got != step.want {
			t.Errorf("%s: got %d, want %d", step.what, got, step.want)
		}
	}
}
