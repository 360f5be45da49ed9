package batch

import (
	"cmp"
	"fmt"
	"time"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/ledger"
)

// A backlog is a pool with more candidates than two batches hold. A selection nets only its first turns, and now and then all of it
// (docs/decisions/0030-selecting-from-a-backlog.md).

// backlogFrom returns the number of candidates above which a pool is a backlog.
func (x *Executor) backlogFrom() int { return 2 * x.File.Params.MaxIntents }

// Select chooses a batch over an opening, as the leader would whose VRF output is seed. at is the time of the header, in unix seconds. Pending may have
// no reasons for parked wallets, nor for the later turns of a backlog.
func (x *Executor) Select(op *ledger.Opening, at int64, seed intent.Hash, previous ledger.CID) (*ledger.Selection, error) {
	return x.selectBatch(op, request{SelectParams: ledger.SelectParams{Time: at, Seed: seed, PreviousBatch: previous}, leads: true})
}

// A request asks for the selection of a leader, or for that of a dry run.
type request struct {
	ledger.SelectParams
	leads bool
	// isLast is true if no further selection follows, so that nothing may overtake a postponed intent.
	isLast bool
}

// maxResumptions bounds how often a selection is repeated. A longer chain of postponed payments continues in the next.
const maxResumptions = 2

// selectBatch selects, and does so again if that shows that postponed intents can settle.
func (x *Executor) selectBatch(op *ledger.Opening, params request) (*ledger.Selection, error) {
	defer x.took("select", time.Now())
	x.Pool.WakeFor(params.Time)

	for range maxResumptions {
		sel, err := x.selectOnce(op, params)
		if err != nil || !x.Pool.Resume(sel) {
			return sel, err
		}
	}

	params.isLast = true
	sel, err := x.selectOnce(op, params)
	if err == nil {
		x.Pool.Resume(sel) // Nothing else would wake the rest of an account whose first intents settle.
	}
	return sel, err
}

// selectOnce nets the pool, or the first turns of a backlog. It nets all of a backlog for a proposal at a full height,
// and if the first turns make no batch and a full selection is due.
func (x *Executor) selectOnce(op *ledger.Opening, params request) (*ledger.Selection, error) {
	if all, ok := x.Pool.ProposableUpTo(x.heldBefore(), x.backlogFrom()); ok {
		return x.selectFrom(op, all, params)
	}

	first, err := x.selectFirstTurns(op, params)
	if err != nil {
		return nil, err
	}
	requests, err := op.HasOpenRequests() // with one, a leader proposes an empty batch too
	if err != nil {
		return nil, fmt.Errorf("looking for withdrawal requests: %w", err)
	}

	switch fullHeight := op.Instance().Height%uint64(interval(x.waiting(), x.backlogFrom())) == 0; {
	case params.leads && fullHeight && (len(first.Taken) > 0 || requests):
		return x.selectAllOr(op, params, first)
	case len(first.Taken) == 0:
		return x.selectAllIfDue(op, params, first)
	}
	return first, nil
}

// selectAllOr nets all of a backlog. It returns first if that takes nothing.
func (x *Executor) selectAllOr(op *ledger.Opening, params request, first *ledger.Selection) (*ledger.Selection, error) {
	all, err := x.selectFrom(op, x.Pool.Proposable(x.heldBefore()), params)
	if err == nil && len(all.Taken) == 0 {
		return first, nil // the other members expect a proposal
	}
	return all, err
}

// selectFirstTurns nets the first turns of a backlog.
func (x *Executor) selectFirstTurns(op *ledger.Opening, params request) (*ledger.Selection, error) {
	room := x.File.Params.MaxIntents
	candidates := x.Pool.FirstTurns(x.heldBefore(), room+room/4) // some may be rejected
	sel, err := x.selectFrom(op, candidates, params)
	if err != nil {
		return nil, err
	}

	for i := range sel.Pending {
		sel.Pending[i].Unfunded = false // a later turn may pay its wallet, so that must not be parked
		if sel.Pending[i].AwaitsGoods() {
			sel.Pending[i].Awaits = ledger.Subject{}
		}
	}
	return sel, nil
}

// selectAllIfDue nets all of a backlog whose first turns make no batch. Until that is due it returns first, whose verdicts then end at that time.
func (x *Executor) selectAllIfDue(op *ledger.Opening, params request, first *ledger.Selection) (*ledger.Selection, error) {
	now := x.Clock()
	if due := x.full.next(op.Instance().Height, now.Unix(), x.waiting()); now.Unix() < due {
		for i, s := range first.Pending {
			first.Pending[i].RecheckAt = min(cmp.Or(s.RecheckAt, due), due)
		}
		return first, nil
	}

	all, err := x.selectFrom(op, x.Pool.Proposable(x.heldBefore()), params)
	if err == nil && len(all.Taken) == 0 {
		x.full.foundNothing(now)
	}
	return all, err
}

// waiting returns the number of intents that a full selection may have to net, asks left out.
func (x *Executor) waiting() int {
	s := x.Pool.Stats()
	return s.Free - s.Asks
}

// selectFrom nets candidates, and tells the pool which wallets are blocked. A dry run that finds a batch does not: the leader's first turns would
// then be others, perhaps without that batch.
func (x *Executor) selectFrom(op *ledger.Opening, candidates []ledger.Candidate, params request) (*ledger.Selection, error) {
	if params.isLast {
		candidates = x.Pool.WithoutOvertakers(candidates)
	}

	sel, err := x.selectWithCutoffs(op, candidates, params.SelectParams)
	if err != nil {
		return nil, fmt.Errorf("selecting from %d intents: %w", len(candidates), err)
	}
	if params.leads || len(sel.Taken) == 0 {
		x.Pool.Requeue(candidates, sel.Pending)
	}
	return sel, nil
}

// selectWithCutoffs selects, and leaves out what is superseded or cannot be judged yet.
func (x *Executor) selectWithCutoffs(
	op *ledger.Opening, candidates []ledger.Candidate, params ledger.SelectParams,
) (_ *ledger.Selection, err error) {
	if x.CutoffsMissingUntil != nil {
		params.CutoffsMissingUntil, err = x.CutoffsMissingUntil()
		if err != nil {
			return nil, err
		}
	}

	params.Cutoffs = x.Cutoffs
	return op.Select(candidates, params)
}
