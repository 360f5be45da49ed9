package liveness

import (
	"math"
	"testing"
	"time"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/network"
)

// A bench has the detector of the first of some equal members. Those without an entry in others do not answer.
type bench struct {
	Position

	detector  *LagDetector
	others    map[byte]Progress
	questions int
}

func newBench(members byte, own Progress) *bench {
	b := &bench{detector: NewLagDetector(intent.Key{}), others: map[byte]Progress{}}
	b.Own = own
	b.Linked = func(intent.Key) bool { return true }

	for i := range members {
		b.Members = append(b.Members, network.Member{Key: intent.Key{i}, Weight: 1})
	}

	return b
}

func (b *bench) setOthers(p Progress) {
	for _, m := range b.Members[1:] {
		b.others[m.Key[0]] = p
	}
}

func (b *bench) pass(d time.Duration) Finding {
	for range d / Tick {
		b.Now += Tick

		for asked := b.detector.Tick(b.Position); len(asked) > 0; asked = asked[1:] {
			b.questions++

			if a, ok := b.others[asked[0][0]]; ok {
				asked = append(asked, b.detector.Take(b.Position, asked[0], a)...)
			}
		}
	}

	return b.detector.Find(b.Now, b.Own)
}

func (b *bench) want(t *testing.T, after time.Duration, when string, want Finding) {
	t.Helper()

	if got := b.pass(after); got != want {
		t.Fatalf("%s: got %+v, want %+v", when, got, want)
	}
}

func TestOnlyMoreThanAThirdLeavesANodeBehind(t *testing.T) {
	var (
		same  = Progress{Height: 11, Seen: 1000}
		near  = Progress{Height: 13, Seen: 1045}
		later = Progress{Height: 11, Seen: 1046}
		paid  = Progress{Height: 12, Seen: 1046}
		old   = Progress{Height: 14}
		lie   = Progress{Height: math.MaxUint64, Seen: math.MaxInt64}
	)

	for name, c := range map[string]struct {
		others []Progress
		want   Finding
	}{
		"Solana halts":                  {[]Progress{same, same, same}, Finding{}},
		"a provider fails amid traffic": {[]Progress{near, near, near}, Finding{}},
		"a liar":                        {[]Progress{lie, same, same}, Finding{}},
		"exactly a third":               {[]Progress{lie, same}, Finding{}},
		"a negative time":               {[]Progress{{Seen: math.MinInt64}, {Seen: math.MinInt64}}, Finding{}},
		"a quiet network and a liar":    {[]Progress{lie, later, later}, Finding{Trails: true}},
		"one height on a quiet network": {[]Progress{same, paid, paid}, Finding{Trails: true, Lacks: true}},
		"members without a time":        {[]Progress{same, old, old}, Finding{Trails: true, Lacks: true}},
	} {
		t.Run(name, func(t *testing.T) {
			b := newBench(byte(1+len(c.others)), same)
			for i, p := range c.others {
				b.others[byte(i+1)] = p
			}

			b.pass(30 * time.Second)

			for range 100 {
				b.want(t, Tick, "while the members answer", c.want)
			}

			clear(b.others)
			b.want(t, time.Hour, "after they have fallen silent", c.want)

			b.Own = Progress{Height: 14, Seen: 1046}
			b.want(t, 0, "after it has caught up", Finding{})
		})
	}
}

func TestANodeHasFifteenSecondsToCatchUp(t *testing.T) {
	b := newBench(21, Progress{Height: 11, Seen: 1000})
	b.setOthers(Progress{Height: 20, Seen: 1000})

	b.want(t, Tick, "at the first question", Finding{})
	b.want(t, 10*time.Second, "10 s later", Finding{})
	b.want(t, Tick, "15 s later", Finding{Trails: true, Lacks: true})

	b.Own.Height = 19
	b.want(t, time.Minute, "one height before the end", Finding{Trails: true, Lacks: true})

	b.Own.Height = 20
	b.want(t, 0, "at the end", Finding{})
}

func TestTheOwnVaultProvesALackWithoutPeers(t *testing.T) {
	b := newBench(4, Progress{Height: 11, Seen: 1000})
	b.Settled = 10
	b.want(t, time.Minute, "with the vault's height", Finding{})

	b.Settled = 11
	b.want(t, 15*time.Second, "10 s after it has shown the next", Finding{})
	b.want(t, Tick, "15 s after", Finding{Lacks: true})

	b.Settled = 500

	for b.pass(20 * time.Second); b.Own.Height < 500; b.Own.Height += 100 {
		b.want(t, Tick, "while it catches up", Finding{Lacks: true})
	}

	b.want(t, 0, "after it has caught up", Finding{})
}

func TestANodeThatFollowsAtADistanceStaysBehind(t *testing.T) {
	b := newBench(21, Progress{Height: 11, Seen: 1000})

	for i := range 100 {
		b.Own.Seen += 5
		b.setOthers(Progress{Height: 11, Seen: b.Own.Seen + 65})

		if got := b.pass(Tick); i >= 3 && !got.Trails {
			t.Fatalf("after %s at a distance of 65 s: got %+v, want it to trail", b.Now, got)
		}
	}
}

func TestANodeThatIsLeftBehindLearnsOfTheNextHeightInOneTurn(t *testing.T) {
	b := newBench(21, Progress{Height: 11, Seen: 1000})
	b.setOthers(Progress{Height: 11, Seen: 2000})
	b.want(t, time.Hour, "on a quiet network", Finding{Trails: true})

	b.setOthers(Progress{Height: 12, Seen: 3000})
	b.want(t, 10*time.Second, "after a payment", Finding{Trails: true, Lacks: true})
}

func TestTheQuestionsOfAMonthCostAtMostHalfAGigabyte(t *testing.T) {
	const (
		// questionBytes is a question with its answer over TCP, by BenchmarkCall in node/gossip.
		questionBytes = 1480
		// idlePoll is how often an idle node reads the vault, with the time that a read takes.
		idlePoll = 20*time.Second + 200*time.Millisecond
	)

	for name, progressAt := range map[string]func(time.Duration) Progress{
		"idle": func(now time.Duration) Progress {
			return Progress{Height: 1, Seen: founded + int64(now.Truncate(idlePoll).Seconds())}
		},
		"busy": func(now time.Duration) Progress {
			return Progress{Height: uint64(now / time.Second), Seen: founded + int64(now.Seconds())}
		},
	} {
		b := newBench(21, Progress{})

		for b.Now < day {
			b.Own = progressAt(b.Now)
			b.setOthers(b.Own)
			b.others[1] = Progress{Height: math.MaxUint64, Seen: math.MaxInt64}
			b.want(t, Tick, name, Finding{})
		}

		// A member answers as many questions as it asks.
		got := float64(2*30*b.questions*questionBytes) / 1e9
		t.Logf("%s: %d questions a day, %.2f GB a month", name, b.questions, got)

		if got > 0.5 {
			t.Errorf("%s: got %.2f GB a month, want at most 0.5", name, got)
		}
	}
}

func TestANodeThatStandsStillAsksOneMemberPerTurn(t *testing.T) {
	b := newBench(21, Progress{Height: 11, Seen: 1000})
	b.setOthers(Progress{Height: 20, Seen: 2000})
	b.pass(time.Minute)

	b.questions = 0
	b.pass(time.Hour)

	if b.questions != 360 {
		t.Errorf("got %d questions in an hour, want 360", b.questions)
	}
}

func TestARestartedMemberTakesNoEvidenceBack(t *testing.T) {
	b := newBench(4, Progress{Height: 11, Seen: 1000})
	b.setOthers(Progress{Height: 15, Seen: 1100})
	b.want(t, time.Minute, "behind", Finding{Trails: true, Lacks: true})

	b.setOthers(Progress{})
	b.want(t, time.Minute, "after their restarts", Finding{Trails: true, Lacks: true})
}

func TestATimeThatAllTakeBackLeavesNoNodeBehind(t *testing.T) {
	future := Progress{Height: 11, Seen: 9000}
	b := newBench(21, future)
	b.setOthers(future)
	b.want(t, 10*time.Minute, "at the false time", Finding{})

	b.Own.Seen = 1000
	b.setOthers(b.Own)
	b.want(t, 30*time.Second, "after the correction", Finding{})
}
