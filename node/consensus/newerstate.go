package consensus

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/ledger"
	"github.com/phantom-paradox/paradox/node/snapshot"
	"github.com/phantom-paradox/paradox/storage"
)

// A node that is behind re-executes what the vault shows settled. Where no peer keeps the next height any more, or a new node lacks too many,
// it takes a newer state instead. The members' certificate proves that state, and the vault's own event must confirm it before the node
// votes or answers wallets.

// skipAhead returns what the engine does with a newer state, nil if the height is to be re-executed.
func (e *Engine) skipAhead(ctx context.Context, base *ledger.State, height uint64) func() {
	if e.NewerState == nil {
		return nil
	}
	state, err := e.NewerState(ctx, height, func(s *ledger.State) error { return e.checkSettled(ctx, s) })
	if err == nil && state == nil {
		return nil
	}
	var own []*decision
	if err == nil {
		own = e.ownCommits(ctx, height, state.Height)
	}

	return func() {
		e.endCatchUp()
		switch {
		case e.settled != base:
			return
		case err != nil:
			e.sync.after = e.Clock().Add(retryCatchUp)
			e.reportDelay("cannot take a newer state yet; it is tried again", height, err)
			return
		}

		e.leaveHeight(own)
		if err := e.take(state); err != nil {
			e.fail(err)
			return
		}
		e.follow()
	}
}

// shownPolls is how many seconds a peer may see a height settled before this node does.
const shownPolls = 15

// checkSettled checks that the vault has settled the header of a peer's state. Its certificate alone does not show that: members of long ago can sign
// anything. It is called by workers.
func (e *Engine) checkSettled(ctx context.Context, s *ledger.State) error {
	for range shownPolls {
		own, err := e.settledBehind(s.Cut().Number)
		switch {
		case err != nil:
			return err
		case own != nil && own.Height == s.Height() && own.Digest == s.HeaderDigest():
			return nil
		case own != nil:
			return fmt.Errorf("%w: the vault settled height %d with header %s, not height %d with %s", ErrForeignState, own.Height, own.Digest.Hex(), s.Height(), s.HeaderDigest().Hex())
		}

		t := time.NewTimer(time.Second)
		select {
		case <-ctx.Done():
			t.Stop()
			return ctx.Err()
		case <-t.C:
		}
	}
	return fmt.Errorf("the vault does not show yet that height %d is settled", s.Height())
}

// settledBehind returns the first settled event behind a number, nil if there is none yet.
func (e *Engine) settledBehind(number uint64) (*ledger.Event, error) {
	head, _ := e.Vault.Head()
	for after := number; after < head.Number; after += pageEvents {
		page, err := e.Vault.Events(after, min(after+pageEvents, head.Number))
		if err != nil {
			return nil, fmt.Errorf("reading events after %d: %w", after, err)
		}
		if i := slices.IndexFunc(page, func(e ledger.Event) bool { return e.Tag == ledger.EventSettled }); i >= 0 {
			return &page[i], nil
		}
	}
	return nil, nil
}

// skipped reports whether the node's view of the vault begins behind its state: at the state of a peer, which the node is about to take.
func (e *Engine) skipped() bool { return e.settled.Cut().Number < e.Vault.LogStart() }

// takeNewer takes the state at which the view of the vault begins.
func (e *Engine) takeNewer() {
	if e.sync.cancel != nil || e.Clock().Before(e.sync.after) {
		return
	}
	ctx, cancel := context.WithCancel(e.ctx)
	e.sync.cancel = cancel
	base := e.settled

	e.work(ctx, &e.sync.running, func(ctx context.Context) func() {
		if take := e.skipAhead(ctx, base, base.Height()+1); take != nil {
			return take
		}
		return func() {
			e.endCatchUp()
			e.sync.after = e.Clock().Add(retryCatchUp)
			e.reportDelay("the state at which the vault's events begin is not here yet; it is asked for again", base.Height()+1, nil)
		}
	})
}

// take makes a state that a peer has settled this node's own.
func (e *Engine) take(state *snapshot.Staged) error {
	e.leave()
	states, cert, err := state.Commit()
	if err != nil {
		return err
	}

	cache, err := ledger.NewCache(states, ledger.CacheSize)
	if err != nil {
		return err
	}

	settled, err := ledger.Load(e.File, cache)
	if err != nil {
		return err
	}
	h, err := ledger.ParseHeader(cert.Body)
	if err != nil {
		return err
	}

	e.Logger.Info("took a newer state from a peer", "from", e.settled.Height(), "height", h.Height, "state", settled.Digest().Hex()[:16])
	from := e.settled.Height()
	e.compareVotes(&decision{cert: cert, header: h, digest: h.Digest()})
	e.states, e.cache, e.settled, e.lastBatch = states, cache, settled, h.Batch
	e.gate, e.cached, e.sync.confirmed = nil, cachedOpening{}, false
	e.Pool.UnparkAll()
	e.sync.prefetcher.Stop()
	clear(e.sync.certificates)
	e.Metrics.Height.Set(float64(h.Height))
	defer e.releaseSkipped(from) // afterwards, so that no intent that has settled is shown as undone
	return e.forgetSkipped()
}

// forgetSkipped lets go of pooled intents whose nonces the settled state has used. After a newer state, most were settled in a height that this node has skipped. It
// cannot tell which, and a wallet that is told that a settled payment was dropped would pay again. So the node knows nothing of them any more, as if they had
// been handed to another one, and a wallet that asks for one is sent to those that have it.
//
// The same goes for intents whose nonces a newer state may have forgotten. They cannot be left to the
// sweep, which after a restart takes all that is pooled for unsettled.
func (e *Engine) forgetSkipped() error {
	origin, err := e.Records.SnapshotHeight()
	if err != nil {
		return fmt.Errorf("reading the height of the last snapshot: %w", err)
	}

	var ids []intent.ID
	for _, p := range e.Pool.All() {
		if origin != 0 && origin == e.settled.Height() && e.mayLackNonce(p.Signed) {
			ids = append(ids, p.ID)
			continue
		}

		nonces, err := e.settled.NonceWindow(p.Signed.From, p.Signed.SigningKey())
		if err != nil {
			return fmt.Errorf("the nonces of %s: %w", p.Signed.From, err)
		}
		if nonces.Used(p.Signed.Nonce) && !nonces.ForgottenBy(p.Received/1000) { // a key with a new session begins at nonce 1 again
			ids = append(ids, p.ID)
		}
	}

	tx := e.Store.FreeingBatch()
	deleted := e.PoolDisk.DeleteWith(tx, e.Pool.Locations(ids))
	if err := tx.Commit(storage.Durable); err != nil {
		return fmt.Errorf("forgetting %d intents of skipped heights: %w", len(ids), err)
	}
	deleted()
	e.forget(ids)
	return nil
}
