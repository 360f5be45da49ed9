package liveness

import (
	"cmp"
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/internal/testseed"
	"github.com/phantom-paradox/paradox/network"
)

// A gaugeModel follows the section "Progress" of docs/spec/members.md for the first member. It keeps all history.
type gaugeModel struct {
	Position

	answers map[intent.Key]Progress
	history []sample
	// isBehind is the finding at the last tick or answer.
	isBehind bool

	lastTurn, lastPoll   time.Duration
	ownAtTurn, ownAtPoll Progress
}

func newLagDetectorModel(random *rand.Rand) *gaugeModel {
	m := &gaugeModel{answers: map[intent.Key]Progress{}, history: []sample{{}}, lastTurn: -time.Hour}
	unlinked := intent.Key{byte(2 + random.IntN(8))}
	m.Linked = func(key intent.Key) bool { return key != unlinked }

	for i := range byte(3 + random.IntN(4)) {
		m.Members = append(m.Members, network.Member{Key: intent.Key{i}, Weight: 1 + uint16(random.IntN(3))})
	}

	return m
}

func (m *gaugeModel) trails(other Progress) bool {
	return other.Height > m.Own.Height+2 || (m.Own.Seen != 0 && other.Seen > m.Own.Seen+45)
}

// front sorts one answer per unit of weight, and takes the best one below the top third.
func (m *gaugeModel) front() Progress {
	var (
		heights []uint64
		times   []int64
	)

	for _, member := range m.Members {
		for range member.Weight {
			heights = append(heights, m.answers[member.Key].Height)
			times = append(times, m.answers[member.Key].Seen)
		}
	}

	slices.Sort(heights)
	slices.Sort(times)

	at := len(heights) - 1 - len(heights)/3

	return Progress{Height: heights[at], Seen: times[at]}
}

func (m *gaugeModel) finding() Finding {
	var old sample

	for _, s := range m.history {
		if s.at+15*time.Second <= m.Now {
			old = s
		}
	}

	hasCaughtUp := m.Own.Height >= old.front.Height && !m.trails(m.front())
	isBehind := m.trails(old.front) || (m.isBehind && !hasCaughtUp)
	isVaultAhead := old.settled >= max(m.Own.Height, 1)

	return Finding{Trails: isBehind, Lacks: isVaultAhead || (isBehind && m.front().Height > m.Own.Height)}
}

// tick returns the number of members to ask.
func (m *gaugeModel) tick() int {
	m.isBehind = m.finding().Trails
	m.history = append(m.history, sample{at: m.Now, front: m.front(), settled: m.Settled})

	interval := 20 * time.Second
	if m.isBehind || m.Own == m.ownAtTurn {
		interval = 10 * time.Second
	}

	if m.Now < m.lastTurn+interval {
		return 0
	}

	m.lastTurn = m.Now
	m.ownAtTurn = m.Own

	return 1
}

// take returns the members to ask after an answer.
func (m *gaugeModel) take(from intent.Key, a Progress) (asked []intent.Key) {
	m.isBehind = m.finding().Trails

	was := m.answers[from]
	a = Progress{Height: cmp.Or(a.Height, was.Height), Seen: cmp.Or(a.Seen, was.Seen)}
	m.answers[from] = a

	front := m.front()
	m.history = append(m.history, sample{at: m.Now, front: front, settled: m.Settled})

	known := Progress{Height: max(was.Height, front.Height), Seen: max(was.Seen, front.Seen)}
	showsLag := m.trails(a) && !m.trails(known)
	showsHeight := m.trails(front) && known.Height <= m.Own.Height && m.Own.Height < a.Height
	isFollowing := m.isBehind && m.trails(a) && m.Own != m.ownAtPoll

	if m.lastPoll == m.Now || !cmp.Or(showsLag, showsHeight, isFollowing) {
		return nil
	}

	m.lastPoll = m.Now
	m.ownAtPoll = m.Own

	for _, member := range m.Members[1:] {
		if member.Key != from && m.Linked(member.Key) {
			asked = append(asked, member.Key)
		}
	}

	return asked
}

// advance lets one tick pass, in which the node and its view of the vault may move.
func (m *gaugeModel) advance(random *rand.Rand) {
	m.Now += Tick

	switch random.IntN(8) {
	case 0:
		m.Own.Height += random.Uint64N(4)
	case 1, 2:
		m.Own.Seen += random.Int64N(40)
	case 3:
		m.Settled = max(m.Settled, random.Uint64N(m.Own.Height+2))
	}
}

// progressNear returns an answer around the limits of trailing. Some lack a height or a time.
func progressNear(random *rand.Rand, own Progress) Progress {
	heights := []uint64{0, own.Height / 2, own.Height, own.Height, own.Height + 1, own.Height + 2, own.Height + 3}
	times := []int64{0, own.Seen, own.Seen + 45, own.Seen + 46, own.Seen + 90}

	return Progress{Height: heights[random.IntN(len(heights))], Seen: times[random.IntN(len(times))]}
}

func TestALagDetectorFindsAndAsksAsSpecified(t *testing.T) {
	for seed := range testseed.Range(t, 0, 50) {
		random := rand.New(rand.NewPCG(seed, 0))
		m := newLagDetectorModel(random)
		g := NewLagDetector(m.Members[0].Key)

		for range 100 {
			m.advance(random)

			wantCount := m.tick()
			if got := g.Tick(m.Position); len(got) != wantCount {
				t.Fatalf("at %s: got questions to %v, want %d", m.Now, got, wantCount)
			}

			for range random.IntN(3) {
				from := m.Members[1+random.IntN(len(m.Members)-1)].Key
				a := progressNear(random, m.Own)

				want := m.take(from, a)
				if got := g.Take(m.Position, from, a); !slices.Equal(got, want) {
					t.Fatalf("at %s with %+v, after %+v: got questions to %v, want %v", m.Now, m.Own, a, got, want)
				}
			}

			want := m.finding()
			if got := g.Find(m.Now, m.Own); got != want || g.Front() != m.front() {
				t.Fatalf("at %s: got %+v and the front %+v, want %+v and %+v", m.Now, got, g.Front(), want, m.front())
			}
		}
	}
}
