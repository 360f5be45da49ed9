package rollcall

import (
	"math/rand/v2"
	"testing"

	"github.com/phantom-paradox/paradox/agreement"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/internal/testseed"
	"github.com/phantom-paradox/paradox/ledger"
	"github.com/phantom-paradox/paradox/network"
	"github.com/phantom-paradox/paradox/node/committee/membership"
	"github.com/phantom-paradox/paradox/node/consensus"
	"github.com/phantom-paradox/paradox/node/consensus/consensustest"
	"github.com/phantom-paradox/paradox/storage"
)

// approvalsExpire is the end of the approvals of approvedRemoval, in unix seconds.
const approvalsExpire = 1000

// approvedRemoval returns a network whose members have all approved the removal of one.
func approvedRemoval(t *testing.T) (*network.File, *membership.Approvals) {
	file, members := consensustest.NewNetwork(t, 4, func(*network.File) {})

	store, err := storage.Open(t.TempDir(), storage.Options{})
	must(t, err)
	t.Cleanup(func() { must(t, store.Close()) })

	disk, err := membership.OpenDisk(store)
	must(t, err)

	approvals, err := membership.New(file.Hash(), file.Members[0].Key, disk, func(intent.Key) bool { return true })
	must(t, err)

	removal := membership.Approval{Change: membership.Change{Remove: &file.Members[3].Key}, Expires: approvalsExpire}
	for _, m := range members {
		must(t, approvals.Add(membership.Sign(m.Key, file.Hash(), removal), membership.Committee{Members: file.Members}, 0))
	}

	return file, approvals
}

// No inquiry has cleared the change, so the board never proposes it.
func TestDrawnVotesBeginARoundOnlyForAWantedChange(t *testing.T) {
	file, approvals := approvedRemoval(t)

	genesis, err := ledger.Genesis(file)
	must(t, err)

	opening, err := genesis.Open(nil)
	must(t, err)

	for seed := range testseed.Range(t, 0, 500) {
		random := rand.New(rand.NewPCG(seed, 0))
		view := random.Uint32N(10)

		status := consensus.NewLatestStatus()
		status.Publish(&consensus.Status{Member: true, Opening: opening, View: view})

		m := &agreement.Message{Attempt: random.Uint32N(3)}
		m.Kind = []agreement.Kind{agreement.RoundChange, agreement.Prepare}[random.IntN(2)]
		m.View = view + random.Uint32N(3)
		m.Instance = opening.Instance()
		m.Instance.Height += random.Uint64N(2)

		b := NewBoard(approvals, status)
		b.Hear(m)

		clock := approvalsExpire * random.Int64N(2)
		insists := m.Kind == agreement.RoundChange && m.Attempt > 0 && m.View > view && m.Instance == opening.Instance()
		want := insists && clock < approvalsExpire && int(view) < joinedTurns*len(file.Members)

		if next, got := b.Next(membership.Committee{Members: file.Members}, clock); got != want || next != nil {
			t.Fatalf("seed %d: got a round: %t, with the change %+v, want a round: %t, and no change",
				seed, got, next, want)
		}
	}
}
