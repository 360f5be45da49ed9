package roundbench

import (
	"bytes"
	"strings"
	"testing"

	"go.uber.org/goleak"

	"github.com/phantom-paradox/paradox/internal/needs"
)

func TestMain(m *testing.M) {
	// One sweeper a process, of the library that measures bandwidth.
	goleak.VerifyTestMain(m, goleak.IgnoreAnyFunction("github.com/libp2p/go-flow-metrics.(*sweeper).run"))
}

// Propose, prepare, commit; and without the leader round change, propose, prepare, commit.
func TestDelaysAreQBFTs(t *testing.T) {
	for _, n := range []int{4, 7, 10, 21} {
		if d, err := CountDelays(n); err != nil || d != (Delays{Decision: 3, LeaderLoss: 4}) {
			t.Errorf("%d members: got %+v, %v, want 3 delays to a decision and 4 after a leader's loss", n, d, err)
		}
	}
	if _, err := CountDelays(22); err == nil {
		t.Error("22 members: got no error, want one")
	}
}

func TestACommitteeIsMeasured(t *testing.T) {
	needs.Time(t)

	told := 0
	r, err := Measure(t.Context(), Options{Members: []int{4}, Heights: 3, Losses: 1, Dir: t.TempDir()}, func(Size) { told++ })
	if err != nil {
		t.Fatal(err)
	}
	s := r.Sizes[0]
	// The proposal, and a quorum's prepares and commits. A slow fourth member decides on those and sends none of its own.
	if told != 1 || s.Messages < 7 || s.Bytes <= 0 || s.Wire < s.Bytes {
		t.Errorf("told %d times of %+v, want once, with 7 messages or more, and no fewer bytes on the wire than in them", told, s)
	}
	if s.P50 <= 0 || s.P99 < s.P50 || s.Loss == nil || s.Loss.Beyond <= 0 {
		t.Errorf("got %+v, %+v, want times above 0, also for a lost leader", s, s.Loss)
	}

	var out bytes.Buffer
	r.Text(&out)
	if want := "message delays: 3 to decide, 4 after"; !strings.Contains(out.String(), want) {
		t.Errorf("got %s, want %q in it", out.String(), want)
	}
}
