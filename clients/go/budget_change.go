package client

import (
	"context"
	"slices"
	"time"

	"github.com/phantom-paradox/paradox/intent"
)

// defaultEnd returns the end of the last whole period within 366 days. A remainder after it would have a whole limit.
func (b *Budget) defaultEnd(replaced *StandingSession, now int64) int64 {
	if b.Period.Number() == 0 {
		return now + intent.MaxStandingLife
	}

	start := now
	if replaced != nil {
		start = min(max(replaced.Start, 0), now) // It is a node's word.
	}

	return b.Period.Begin(start, now+intent.MaxStandingLife)
}

// end returns when the budget ends if it is set now. The old end is a node's word, so the default caps it.
func (b *Budget) end(replaced *StandingSession, now int64) int64 {
	if b.Life != 0 {
		return now + int64(b.Life/time.Second)
	}

	if replaced != nil && replaced.Expires > now && !b.hasTermsOf(replaced) {
		return min(replaced.Expires, b.defaultEnd(replaced, now))
	}

	return b.defaultEnd(replaced, now)
}

// hasTermsOf reports whether a session has the budget's limit, payees and actions.
func (b *Budget) hasTermsOf(s *StandingSession) bool {
	return b.Limit == s.MaxVolume && slices.Equal(intent.SortPayees(b.Payees), intent.SortPayees(s.Payees)) &&
		slices.Equal(b.actions(), slices.Sorted(slices.Values(withoutCancel(s.Actions))))
}

// PlanBudget is [Client.PlanBudget] for the owner's outbox. If that has a failed change which has taken effect all the
// same, an equal call continues it instead of extending the budget.
func (o *Owner) PlanBudget(ctx context.Context, b Budget) (*BudgetPlan, error) {
	plan, err := o.Node.PlanBudget(ctx, o.File, b)
	if err != nil || plan.Replaced == nil || b.Life != 0 {
		return plan, err
	}

	var failed []*intent.Signed

	if o.box != nil {
		if failed, err = o.box.failedOpenings(); err != nil {
			return nil, err
		}
	} else if o.Unanswered != nil {
		failed = o.Unanswered()
	}

	for _, s := range failed {
		plan.continueChange(s.Intent)
	}

	return plan, nil
}

// continueChange makes the draft the repeat of a failed change, if that has its terms and the listed session's end.
func (p *BudgetPlan) continueChange(failed intent.Intent) {
	listed, again := p.Replaced, *p.Draft
	again.Replaces = failed.Replaces

	isCurrent := failed.Nonce == listed.Nonce || failed.Replaces == listed.Nonce
	if failed.Replaces == 0 || !isCurrent || failed.Ends != listed.Expires || !sameTerms(failed, again) {
		return
	}

	p.Draft.Ends = min(p.Draft.Ends, failed.Ends)
	p.Draft.Expires = min(p.Draft.Expires, p.Draft.Ends)

	if failed.Expires > p.Draft.Created { // An outbox continues no expired opening, so that one is replaced.
		p.Draft.Replaces = failed.Replaces
	}
}
