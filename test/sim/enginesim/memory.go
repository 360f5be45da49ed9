package enginesim

import (
	"fmt"
	"math/rand/v2"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/ledger"
	"github.com/phantom-paradox/paradox/node/consensus"
	"github.com/phantom-paradox/paradox/node/statesync/snapshot"
)

// stateMemory returns the node's bound on the state in memory. It has dice of its own, so it changes no other choice.
// The small bounds have one bucket and the large one holds everything, so no run depends on the cache's random hash.
func (n *node) stateMemory() int {
	const stream = 1 << 16

	own := dice{Rand: rand.New(rand.NewPCG(n.w.scenario.Seed, stream+uint64(n.index)))}

	return pick(own, 1, 200, 1000, 4000, 1<<18)
}

// A memoryCheck has what was so when a node's memory was last compared with its disk.
type memoryCheck struct {
	state      *ledger.State
	generation uint32
	failed     bool
}

// checkMemory compares what the engine reads of its settled state with the disk: after each start, merge, jump and
// rollback, and after the first failure of the disk.
func (c *oracle) checkMemory(p *process, s *consensus.Status) {
	now := memoryCheck{state: s.State, generation: s.Generation, failed: p.disk.hasFailed()}
	if now == p.seen.memory || s.State == nil {
		return
	}

	p.seen.memory = now

	disk := sure(snapshot.Settled(p.Store, p.File))
	if disk.Height() != s.State.Height() { // The engine has stopped between the write and its status.
		return
	}

	must(disk.AllEntries(func(e ledger.Entry) bool {
		want := describeWallet(disk, e.Owner)
		if got := describeWallet(s.State, e.Owner); got != want {
			c.w.fail("%v has %s in memory, and %s on disk", p.node, got, want)
		}

		return true
	}))
}

// describeWallet returns all that a state has of a wallet.
func describeWallet(s *ledger.State, wallet intent.Key) string {
	const maxItems = 100

	var facts []any

	for _, e := range sure(s.Accounts(wallet)) {
		facts = append(facts, e.Number, e.Balance, e.Requested, sure(s.Total(e.Mint)))
	}

	for _, session := range sure(s.Sessions(wallet)) {
		facts = append(facts, session, sure(s.NonceWindow(wallet, session.Key)))
	}

	for _, item := range sure(s.ItemsOf(wallet, "", maxItems)) {
		owner, _, err := s.Item(item)
		facts = append(facts, owner == wallet, err)
	}

	return fmt.Sprint(facts, sure(s.NonceWindow(wallet, wallet)))
}
