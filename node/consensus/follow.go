package consensus

import (
	"errors"
	"fmt"

	"github.com/phantom-paradox/paradox/ledger"
)

// The state follows the vault: each height that the vault shows settled is merged, from the round that decided it or by catching up.

// follow brings the settled state up to what the vault shows, then the round up to the settled state.
func (e *Engine) follow() {
	defer e.announce()
	defer e.reviewObjection()
	for e.failed == nil {
		if e.skipped() {
			e.takeNewer()
			return
		}
		since := e.seenSinceStart() // before the look: what is read now is no older
		if e.isCurrent() {
			e.endSilence(since)
			return
		}

		events, shown, err := e.readEvents()
		e.note(&e.failures.events, "the vault's events cannot be read", err)
		if e.sync.unread = err != nil; e.sync.unread {
			return
		}
		if !e.confirm(events, shown) {
			return
		}

		if shown == nil {
			e.sync.behind = false
			e.sync.prefetcher.Stop()
			e.refresh(events, since)
			return
		}

		d := e.round.decisionOn(shown.Digest)
		if d == nil && e.round.executing(shown.Digest) {
			return
		}
		if e.sync.behind = d == nil; e.sync.behind {
			e.catchUp(*shown)
			return
		}
		e.merge(*shown, d)
	}
}

// isCurrent reports whether the round and the gate stand on the vault's newest event.
func (e *Engine) isCurrent() bool {
	head, _ := e.Vault.Head()
	return e.gate != nil && e.round != nil && e.round.base == e.settled && e.gate.Cut().Number == head.Number
}

// pageEvents is how many events are read at once: a node far behind needs those of the next heights, not all.
const pageEvents = 256

// readEvents reads the vault's events after the settled state's cut up to the one that settles the next height, or all.
func (e *Engine) readEvents() (events []ledger.Event, shown *ledger.Event, err error) {
	head, _ := e.Vault.Head()
	for after := e.settled.Cut().Number; after < head.Number; {
		to := min(after+pageEvents, head.Number)
		page, err := e.recent.read(e.Vault, after, to)
		if err != nil {
			return nil, nil, fmt.Errorf("reading events after %d up to %d: %w", after, to, err)
		}
		if shown := settledEvent(page, e.settled.Height()+1); shown != nil {
			return append(events, page...), shown, nil
		}
		events, after = append(events, page...), to
	}
	return events, nil, nil
}

// confirm holds the state that the node started from, its own or a snapshot's, against the vault: until that shows the very
// header settled, nothing is voted and no wallet answered.
func (e *Engine) confirm(events []ledger.Event, shown *ledger.Event) bool {
	height := e.settled.Height()
	if e.sync.confirmed || height == 0 {
		return true
	}
	own := settledEvent(events, height)
	switch {
	case own != nil && own.Digest == e.settled.HeaderDigest():
		e.sync.confirmed = true
		return true
	case own != nil:
		e.fail(fmt.Errorf("%w: the vault settled %s at height %d, this is the state after %s", ErrForeignState, own.Digest.Hex(), height, e.settled.HeaderDigest().Hex()))
	case shown != nil:
		e.fail(fmt.Errorf("%w: the vault settled height %d, and not height %d behind its cut", ErrForeignState, shown.Height, height))
	}
	return false
}

// ErrForeignState means that the state in the data directory is not what the vault settled.
var ErrForeignState = errors.New("the state in the data directory is not the vault's; " +
	"move the directory away and start again, or from another snapshot")

// settledEvent finds the event that settles a height.
func settledEvent(events []ledger.Event, height uint64) *ledger.Event {
	for i := range events {
		if events[i].Tag == ledger.EventSettled && events[i].Height == height {
			return &events[i]
		}
	}
	return nil
}

// refresh opens the state at the newest cut: new intents are checked against it, and it has the current instance.
func (e *Engine) refresh(events []ledger.Event, newer bool) {
	op, err := e.settled.Open(events)
	switch {
	case errors.Is(err, ledger.ErrNotSettled):
		return // the watcher is behind the node's own state
	case err != nil:
		e.halt("the vault's events contradict this node's state: " + err.Error())
		return
	}

	e.gate = op
	e.endSilence(newer)
	e.Pool.SetGate(windowGate{gate{op}, e.Status})
	e.poolChanged()
	e.stopCatchUp()
	if e.round == nil || e.round.inst.OfHeader() != op.Instance() || e.round.base != e.settled {
		e.enter(op)
	}
	e.retryHeld()
}
