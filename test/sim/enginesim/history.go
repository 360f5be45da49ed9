package enginesim

import (
	"bytes"
	"context"
	"time"

	"github.com/phantom-paradox/paradox/ledger"
	"github.com/phantom-paradox/paradox/node/history/retention"
	"github.com/phantom-paradox/paradox/node/statesync/snapshot"
	"github.com/phantom-paradox/paradox/storage"
)

// pruneEvery is how often a node applies the bounds of its history.
const pruneEvery = 2 * time.Second

// startPruner lets the product's pruner delete all heights that it does not have to spare.
func (p *process) startPruner() {
	pruner := sure(retention.New(retention.Config{
		File: p.File, Records: p.Records, Blocks: p.blocks, Disk: unmeasuredDisk{}, Status: p.status, Vault: p.Vault,
		Limits: retention.Limits{Heights: 1}, Clock: p.Guard.Earliest, Logger: p.Logger,
	}))

	var prune func()

	prune = func() {
		first := pruner.Report().First
		p.check(pruner.Apply(p.w.ctx))

		if pruner.Report().First > first {
			p.w.reach(Pruned)
		}

		p.later(pruneEvery, prune)
	}
	p.later(p.w.between(0, pruneEvery), prune)
}

// An unmeasuredDisk has no size, so only the bound in heights applies.
type unmeasuredDisk struct{}

// Usage implements retention.Disk.
func (unmeasuredDisk) Usage() (storage.Usage, error) { return storage.Usage{}, nil }

// Compact implements retention.Disk.
func (unmeasuredDisk) Compact() error { return nil }

// newerState stands in for archive.States. It stages a peer's state if no peer holds a height, or if the scenario
// prefers states. The state arrives at once.
func (p *process) newerState(
	_ context.Context, height uint64, check func(*ledger.State) error,
) (*snapshot.Staged, error) {
	var best *process

	head, _ := p.Vault.Head()
	held := false

	for _, peer := range p.peers() {
		q := peer.process
		at := q.status().Height

		if at < height {
			continue
		}

		held = held || sure(q.Records.Gaps()).Holds(height)

		// The check of a state that the node's vault does not show yet would wait in real time.
		if p.w.oracle.settledAs(at).event <= head.Number && (best == nil || at > best.status().Height) {
			best = q
		}
	}

	if best == nil || (held && !p.w.scenario.Jumps) {
		return nil, nil
	}

	return p.stage(best, check)
}

func (p *process) stage(peer *process, check func(*ledger.State) error) (*snapshot.Staged, error) {
	var file bytes.Buffer
	if _, err := snapshot.Export(peer.Store, p.File, &file); err != nil {
		return nil, err
	}

	staged, err := snapshot.Stage(p.Store, p.File, &file)
	if err != nil {
		return nil, err
	}

	state, err := staged.State(p.File)
	if err == nil {
		err = check(state)
	}

	if err != nil {
		return nil, err
	}

	p.w.reach(NewerState)

	if p.w.now < p.w.end+fuseTime && p.w.oneIn(2) { // taking a state has several writes
		p.crashSoon(Act{Kind: pick(p.w.dice, Crash, PowerCut), At: p.w.now, For: fuseTime})
	}

	return staged, nil
}
