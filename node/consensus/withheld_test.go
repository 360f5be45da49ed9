package consensus_test

import (
	"slices"
	"testing"
	"time"

	"github.com/phantom-paradox/paradox/agreement"
	"github.com/phantom-paradox/paradox/internal/needs"
	"github.com/phantom-paradox/paradox/internal/testseed"
	"github.com/phantom-paradox/paradox/test/sim/enginesim"
)

// While one member is down, another gets the commits that no one else does, settles the height, and loses its disk. A
// Byzantine member could withhold the certificate in the same way. The third and fourth may restart too.
func TestAHeightWhoseCertificateIsLostIsDecidedAgain(t *testing.T) {
	needs.Time(t)
	t.Parallel()

	cue := enginesim.Cue{Node: 0, Vote: agreement.Commit, Header: true, Within: 5 * time.Second}

	for seed := range testseed.Range(t, 0, 24) {
		s := enginesim.Scenario{
			Seed: seed, Nodes: slices.Repeat([]enginesim.Role{{Weight: 1}}, 4), MaxIntents: 100, Latency: 40 * time.Millisecond,
			Window: time.Duration(seed%2) * time.Second,
			Acts: []enginesim.Act{
				{Kind: enginesim.Crash, For: 12 * time.Second, Who: 3},
				{Kind: enginesim.Pay, At: time.Second},
				{Kind: enginesim.Outage, At: time.Second, For: 10 * time.Second, Cue: cue},
				{Kind: enginesim.LoseDisk, At: 8 * time.Second, For: time.Second, Who: 0},
			},
		}

		for who := range int(seed % 3) {
			s.Acts = append(s.Acts, enginesim.Act{Kind: enginesim.Crash, At: 9 * time.Second, For: time.Second, Who: 1 + who})
		}

		if r := simulate(t.Context(), s, nil); r.Err != nil {
			t.Errorf("seed %d: got %v, want all payments settled", seed, r.Err)
		}
	}
}

// As TestAHeightWhoseCertificateIsLostIsDecidedAgain, but a fifth member is not in the network file. The member that
// is down is a founder, or the one that was admitted. It starts twice, so that its watcher shows the height settled
// from the beginning.
func TestALostCertificateIsMadeAgainAfterAChangeOfMembers(t *testing.T) {
	needs.Time(t)
	t.Parallel()

	const at = 20 * time.Second // the change has settled by then

	cue := enginesim.Cue{Node: 0, Vote: agreement.Commit, Header: true, Within: 5 * time.Second}

	for _, down := range []int{3, 4} {
		for _, seed := range []uint64{2, 13, 16, 17, 18, 22, 27, 29} {
			s := enginesim.Scenario{
				Seed: seed, Nodes: []enginesim.Role{{Weight: 1}, {Weight: 1}, {Weight: 1}, {Weight: 1}, {}}, MaxIntents: 100,
				Latency: 40 * time.Millisecond, Window: time.Duration(seed%2) * time.Second,
				Acts: []enginesim.Act{
					{Kind: enginesim.Admit, Who: 4},
					{Kind: enginesim.Crash, At: at, For: 7 * time.Second, Who: down},
					{Kind: enginesim.Crash, At: at + 9*time.Second, For: 3 * time.Second, Who: down},
					{Kind: enginesim.Pay, At: at + time.Second},
					{Kind: enginesim.Outage, At: at + time.Second, For: 10 * time.Second, Cue: cue},
					{Kind: enginesim.LoseDisk, At: at + 8*time.Second, For: time.Second, Who: 0},
				},
			}

			if r := simulate(t.Context(), s, nil); r.Err != nil {
				t.Errorf("n%d is down, seed %d: got %v, want all payments settled", down, seed, r.Err)
			}
		}
	}
}
