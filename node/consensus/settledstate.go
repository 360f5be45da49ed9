package consensus

import (
	"errors"
	"fmt"
	"slices"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/ledger"
	"github.com/phantom-paradox/paradox/node/batch"
	"github.com/phantom-paradox/paradox/node/mempool"
	"github.com/phantom-paradox/paradox/storage"
)

// A settledState is the settled state and what is derived from it. Of settled the vault has shown that it is settled, or confirm still has to find that
// out after a start. merge and take alone replace it, always together with lastBatch; gate and cached may stand on an older one until refresh has
// run.
type settledState struct {
	states    *storage.Bucket // holds settled on disk; take replaces it together with cache
	cache     *ledger.Cache   // of the states on disk; told of each write to them
	settled   *ledger.State
	lastBatch ledger.CID // of settled's height

	gate   *ledger.Opening // what new intents are checked against, at the newest cut; nil before the vault has been read
	cached cachedOpening   // what a leader would propose on
	merged *merged         // a height that is in settled and not announced yet, nil if there is none
	recent recentEvents
}

// A cachedOpening is the opening on which a leader would propose now. It is good for one settled state and one event number.
type cachedOpening struct {
	base    *ledger.State
	number  uint64
	opening *ledger.Opening
}

// gate lets the pool ask an opening.
type gate struct{ *ledger.Opening }

// Funded reports whether the wallet has a balance in any mint.
func (g gate) Funded(w intent.Key) bool {
	entries, err := g.Accounts(w)
	if err != nil {
		return false
	}
	for _, n := range entries {
		if n.Balance > 0 {
			return true
		}
	}
	return false
}

// Spendable returns the amount that a wallet's moves in a mint may take.
func (g gate) Spendable(wallet, mint intent.Key) uint64 {
	e, ok, err := g.Account(wallet, mint)
	if !ok || err != nil {
		return 0
	}
	return e.Spendable()
}

// A windowGate is a gate that also counts confirmed payments as funds.
type windowGate struct {
	gate
	status *LatestStatus
}

// Funded reports whether the wallet has a balance in any mint, or will have one after the union.
func (g windowGate) Funded(w intent.Key) bool {
	union := g.status.Status().Union
	paid := func(m intent.Mint) bool { return union.Change(w, m.Mint).Sign() > 0 }
	return g.gate.Funded(w) || union != nil && slices.ContainsFunc(g.File().Mints, paid)
}

var _ mempool.Gate = windowGate{}

// events are the vault's events after the settled state's cut, and the finalised slot.
func (e *Engine) events() ([]ledger.Event, uint64, error) {
	head, slot := e.Vault.Head()
	after := e.settled.Cut().Number
	if head.Number <= after {
		return nil, slot, nil
	}
	list, err := e.recent.read(e.Vault, after, head.Number)
	if err != nil {
		return nil, slot, fmt.Errorf("reading events after %d up to %d: %w", after, head.Number, err)
	}
	return list, slot, nil
}

// proposable is the opening on which a leader may propose now: its cut is old enough that the others have it too. It is
// nil while there is none of the current instance, or the view of the vault cannot be trusted.
func (e *Engine) proposable() *ledger.Opening {
	if e.round == nil || e.Vault.Err() != nil {
		return nil
	}
	head, _ := e.Vault.Head()
	if current := e.cached.base == e.settled && e.cached.number == head.Number; !current && !e.moveCut() {
		return nil
	}
	if e.cached.opening.Instance() != e.round.inst.OfHeader() {
		return nil
	}
	return e.cached.opening
}

// moveCut opens the settled state at the newest cut that is old enough, and reports whether it could.
func (e *Engine) moveCut() bool {
	events, slot, err := e.events()
	if err != nil {
		return false
	}
	n, known := len(events), e.gate.Floor() // a member that has not seen that event is not in the height yet
	for n > 0 && events[n-1].Number > known && events[n-1].Slot+e.File.Params.CutMargin > slot {
		n--
	}
	if e.cached.base == e.settled && e.cached.number == e.settled.Cut().Number+uint64(n) {
		return true
	}

	op, err := e.settled.Open(events[:n])
	if err != nil || checkProved(e.Vault, op.Cut()) != nil {
		return false
	}
	e.setProposable(op)
	return true
}

// setProposable replaces the cached opening. Wallets that had no funds a moment ago may have them at its cut.
func (e *Engine) setProposable(op *ledger.Opening) {
	number := op.Cut().Number
	if number < e.cached.number {
		e.Pool.UnparkAll()
	}
	e.Pool.Unpark(op.ChangedWallets(e.cached.number))
	e.cached = cachedOpening{e.settled, number, op}
	e.verdictsChanged()
}

// openAt opens the state at a header's cut. batch.ErrBehind: the watcher has not seen it yet.
func (e *Engine) openAt(base *ledger.State, cut ledger.Cut) (*ledger.Opening, error) {
	head, _ := e.Vault.Head()
	after := base.Cut().Number
	if cut.Number > head.Number {
		return nil, fmt.Errorf("%w: up to event %d, this node has %d", batch.ErrBehind, cut.Number, head.Number)
	}
	if cut.Number < after {
		return nil, fmt.Errorf("%w: its cut is older than the previous header's", batch.ErrInvalid)
	}
	var events []ledger.Event
	if cut.Number > after {
		var err error
		if events, err = e.Vault.Events(after, cut.Number); err != nil {
			return nil, fmt.Errorf("reading events after %d up to %d: %w", after, cut.Number, err)
		}
	}

	op, err := base.Open(events)
	switch {
	case errors.Is(err, ledger.ErrNotSettled), errors.Is(err, ledger.ErrBehind), errors.Is(err, ledger.ErrChain), errors.Is(err, ledger.ErrConflict):
		return nil, fmt.Errorf("%w: %w", batch.ErrInvalid, err)
	case err != nil:
		return nil, fmt.Errorf("opening the state at event %d: %w", cut.Number, err) // this node's own disk
	}
	if op.Cut() != cut {
		return nil, fmt.Errorf("%w: its cut is not a point of this node's event chain", batch.ErrInvalid)
	}
	return op, nil
}
