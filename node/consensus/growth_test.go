package consensus

import (
	"runtime"
	"testing"
	"time"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/network"
)

// Allocations stand for the work, so the test runs alone. The network has a window and an open request, for which
// the events are searched too.
func TestANewEventCostsTheSameBehindManyUnsettledOnes(t *testing.T) {
	m := newMemberOf(t, 4, func(f *network.File) { f.Params.SetWindow(10*time.Second, 4) })
	m.do(func() {
		counted := &countedVault{View: m.vault}
		m.follower.Vault = counted
		opened := 0

		open := func(entries int) {
			for range entries {
				opened++
				m.vault.Open(m.File.Mints[0].Mint, intent.Key{1, byte(opened), byte(opened >> 8)})
			}

			m.follow()
			m.vault.Pass(m.File.Params.CutMargin)

			if op := m.proposable(); op == nil || op.Cut() != m.vault.Cut() {
				t.Errorf("after %d entries: got no opening with all of them to propose on", opened)
			}
		}
		cost := func() (reads int, allocated uint64) {
			var before, after runtime.MemStats

			counted.read = 0

			runtime.ReadMemStats(&before)

			for range 20 {
				open(1)
			}

			runtime.ReadMemStats(&after)

			return counted.read, after.Mallocs - before.Mallocs
		}

		m.vault.RequestItem(intent.Key{2}, intent.Key{3})
		open(100)

		_, early := cost()

		open(maxRecentEvents + 1000)

		if reads, late := cost(); reads > 60 || late > 3*early {
			t.Errorf("20 entries: got %d events read and %d allocations, want about 20 and %d", reads, late, early)
		}

		m.vault.Deposit(m.File.Mints[0].Mint, 0, 1)

		counted.read = 0

		_, err := openAt(counted, m.Engine.settled.State, m.vault.Cut(), m.follower.gate)
		if err != nil || counted.read != 1 {
			t.Errorf("a proposal with one more event: got %v and %d events read, want 1", err, counted.read)
		}
	})
}
