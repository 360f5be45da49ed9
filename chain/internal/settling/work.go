package settling

import (
	"slices"
	"time"

	"github.com/gagliardetto/solana-go/rpc"

	"github.com/phantom-paradox/paradox/chain/routine"
	"github.com/phantom-paradox/paradox/chain/vault"
	"github.com/phantom-paradox/paradox/internal/lifecycle"
)

// Bounds of sending.
const (
	resendAfter = 2 * time.Second // the same bytes are sent again, until the blockhash expires
	basePrice   = 1_000           // micro-lamports a compute unit, where others pay less; doubles with each expiry
	maxPrice    = 1_000_000       // at 500,000 units, 0.0005 SOL a transaction

	// transactionsAtOnce are sent together when nothing else is on its way. They come in order or not at all: what
	// comes too soon fails, pays its fee and is sent again. Eight ask for a fifth of what a block lets one account use.
	transactionsAtOnce = 8

	// refusalsToUndo is how often the vault must refuse a chunk before its height is taken back once the drop time is
	// over.
	refusalsToUndo = 3
)

// work does the next step of the next job. again reports whether something is under way.
func (m *Machine) work(sc *routine.Scope) (again bool, err error) {
	j := m.next()
	if j == nil {
		return false, nil
	}

	m.rotation.advance(sc.Now(), j, m.cfg.Poll, len(m.cfg.Endpoints()))

	final, finalAt, err := m.final(sc)
	if err != nil {
		return false, err
	}

	if stage, over := m.outcome(j, final); over {
		if m.othersConfirm(sc, j, stage) {
			if err := m.track(sc, j); err != nil {
				return true, err
			}

			return true, m.finish(j, stage)
		}

		final = nil
	}
	// Track the sent transactions before reading the vault. In the other order, one that lands in between would be sent
	// again.
	if err := m.track(sc, j); err != nil {
		return true, err
	}

	if sc.Now().Before(j.readAfter) {
		return len(j.sent) > 0, nil
	}

	v, now, err := m.readVault(sc, rpc.CommitmentProcessed)
	if err != nil || v == nil {
		return false, err
	}

	if final != nil && now.Slot < finalAt.Slot {
		v = final
		now = finalAt
	}

	j.readAfter = sc.Now().Add(m.readPause(sc.Now(), j, v))

	calls, err := m.planner.plan(sc.Now(), j, v, now)
	if err != nil {
		return true, err
	}

	if m.cfg.Disabled || sc.Now().Before(j.from) {
		return false, nil
	}

	plan := slices.DeleteFunc(m.planner.pack(j, calls), func(b draft) bool { return j.sends(b.what) })
	plan = plan[:min(len(plan), j.quota.left(sc.Now(), len(j.chunks), len(m.cfg.Endpoints()), m.cfg.Poll))]

	if len(plan) == 0 {
		awaitsGap := j.status.Stage == lifecycle.StageWaiting && v.Height+1 == j.header.Height // for some slots

		return len(j.sent) > 0 || awaitsGap, nil
	}

	return true, m.sendAll(sc, j, plan, len(calls), m.cfg.priceCap(j, v, now, max(sc.Now().Unix(), finalAt.Time)))
}

// readPause returns how long the vault need not be read for a job. A node that only looks on reads
// it four times in its delay, and a height that has landed is read only in case a fork loses it.
func (m *Machine) readPause(now time.Time, j *Job, v *vault.Vault) time.Duration {
	longest := restingPolls * m.cfg.Poll
	if m.cfg.Disabled || v.Height >= j.header.Height {
		return longest
	}
	return min(longest, j.delay/4, j.from.Sub(now)/2)
}

// final returns the vault as it is finalised, from the watcher or else from the endpoint. The watcher's sources
// agree on its events, height, epoch, generation and floor. The other fields are one endpoint's word.
func (m *Machine) final(sc *routine.Scope) (*vault.Vault, vault.Clock, error) {
	if m.cfg.Watcher != nil {
		v, now := m.cfg.Watcher.Finalized()
		return v, now, nil
	}
	return m.readVault(sc, rpc.CommitmentFinalized)
}

// outcome reports whether the finalised vault shows that a job is over, and at which stage.
// The vault is nil while the watcher has verified none. A job does not wait for that, because a
// stranger can keep a watcher busy.
func (m *Machine) outcome(j *Job, v *vault.Vault) (lifecycle.Stage, bool) {
	h := j.header
	if m.cfg.Watcher != nil { // The event is proved, and the account's last digest is one endpoint's word.
		if e, ok := m.cfg.Watcher.Settled(h.Height); ok && e.Digest == j.digest {
			return lifecycle.StageSettled, true
		} else if ok {
			return lifecycle.StageDropped, true
		}
	}

	switch {
	case v == nil:
	case v.Height == h.Height && v.LastDigest == j.digest:
		return lifecycle.StageSettled, true
	case v.Height == h.Height:
		return lifecycle.StageDropped, true
	case v.Height > h.Height && v.Generation == h.Generation: // no header of an instance but one can be certified
		return lifecycle.StageSettled, true
	case v.Height > h.Height:
		return lifecycle.StagePassed, true
	case v.Generation > h.Generation || v.Epoch > h.Epoch:
		return lifecycle.StageDropped, true
	}
	return "", false
}

// finish ends a job at a stage.
func (m *Machine) finish(j *Job, stage lifecycle.Stage) error {
	j.status.Stage = stage
	j.status.LastError = ""
	j.sent = nil

	if stage == lifecycle.StageSettled {
		j.status.Applied = j.status.Chunks
	}

	m.cfg.Logger.Info("settler: height over", "height", j.header.Height, "stage", stage)

	return m.write(j, j.Record(), j.sentRecord())
}

// readVault reads the vault from the pool.
func (m *Machine) readVault(sc *routine.Scope, at rpc.CommitmentType) (*vault.Vault, vault.Clock, error) {
	a, err := routine.Ask[Account](sc, ReadVault{Via: m.pool(), Commitment: at})

	return a.Vault, a.Clock, err
}
