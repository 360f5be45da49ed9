package batch

import (
	"fmt"
	"slices"
	"time"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/ledger"
)

// Select chooses a batch over an opening, as the leader would whose VRF output is seed. at is the time of the header, in unix seconds. Pending has
// no reasons for parked wallets, nor for the later turns of a backlog.
func (x *Executor) Select(op *ledger.Opening, at int64, seed intent.Hash, previous ledger.CID) (*ledger.Selection, error) {
	defer x.took("select", time.Now())
	params := ledger.SelectParams{Time: at, Seed: seed, PreviousBatch: previous}
	if sel := x.selectFirstTurns(op, params); sel != nil {
		return sel, nil
	}
	return x.selectAll(op, params)
}

// selectAll nets all that is proposable.
func (x *Executor) selectAll(op *ledger.Opening, params ledger.SelectParams) (*ledger.Selection, error) {
	candidates := x.Pool.Proposable(x.heldBefore())
	sel, err := op.Select(candidates, params)
	if err != nil {
		return nil, fmt.Errorf("selecting from %d intents: %w", len(candidates), err)
	}
	return sel, nil
}

// selectFirstTurns nets only the first turns of a backlog. It returns nil unless those fill the batch with covered intents, and no wallet loses a turn.
func (x *Executor) selectFirstTurns(op *ledger.Opening, params ledger.SelectParams) *ledger.Selection {
	first, cut := x.Pool.FirstTurns(x.heldBefore(), x.File.Params.MaxIntents)
	if first == nil || !x.allCovered(op, cut) {
		return nil
	}

	sel, err := op.Select(first, params)
	if err != nil || !sel.Saturated || !allDeferred(cut, first, sel.Pending) { // selectAll meets an error of the store again
		return nil
	}

	// An intent of a later turn may fund what was rejected here.
	sel.Pending = slices.DeleteFunc(sel.Pending, func(s ledger.Skipped) bool { return s.Code != intent.Deferred && !s.Permanent })
	return sel
}

// allCovered reports whether the balances of wallets cover all of their pooled intents. Otherwise one that came late, with a low nonce, would have
// the first claim to the money.
func (x *Executor) allCovered(op *ledger.Opening, wallets map[intent.Key]bool) bool {
	for wallet := range wallets {
		for _, m := range x.File.Mints {
			if x.Pool.Covered(wallet, m.Mint, 0) {
				continue // it spends none of this mint
			}
			if e, _, err := op.Account(wallet, m.Mint); err != nil || !x.Pool.Covered(wallet, m.Mint, e.Spendable()) {
				return false
			}
		}
	}
	return true
}

// allDeferred reports whether each of the wallets has a candidate that found no room, and none that was rejected.
func allDeferred(wallets map[intent.Key]bool, candidates []ledger.Candidate, pending []ledger.Skipped) bool {
	deferred := map[intent.Key]bool{}
	for _, s := range pending {
		i := candidates[s.Place].Signed
		if !wallets[i.From] || i.Kind == intent.Ask {
			continue
		}
		if s.Code != intent.Deferred {
			return false
		}
		deferred[i.From] = true
	}
	return len(deferred) == len(wallets)
}
