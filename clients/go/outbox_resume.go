package client

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/phantom-paradox/paradox/clients/go/internal/outboxstate"
	"github.com/phantom-paradox/paradox/intent"
)

// NotResumed is the code of a wish that [Outbox.Resume] has not sent, and that the node does not have. No node gives
// it.
const NotResumed intent.Code = "not_resumed"

// Resume sends the intents whose last calls were uncertain again, and returns their results in the order of nonces.
// Call it at the start of a process. It never sends an intent whose last call was refused, and leaves that out.
//
// It also lists, without sending them, the references that a node has taken, and those whose records do not show
// whether they were refused, as 0.10.0 has stored them. If the node lacks one, its code is [NotResumed].
//
// It leaves out a reference whose settlement a call, a wait or an earlier Resume has seen, and an expired one that an
// earlier Resume has reported without a receipt. Repeat the call of such a reference to learn its state.
//
// It signs nothing, and a refusal among its results is not final: submit that wish again.
// A damaged record is an error, which comes with the results of the others.
func (o *Outbox) Resume(ctx context.Context) ([]Result, error) {
	c := &call{Outbox: o, done: make(chan struct{})}
	defer c.release()

	records, damaged, err := c.claimResumable()
	if err != nil {
		return nil, err
	}

	records = c.endByKeptReceipts(ctx, records)

	answers, err := c.resend(ctx, only(records, (*record).isSentAtRestart))
	if err == nil {
		err = c.lookUpAll(ctx, only(records, func(r *record) bool { return answers[r] == nil }), answers)
	}

	records = only(records, func(r *record) bool { return answers[r] != nil })
	results := make([]Result, len(records))
	list := make([]*intent.Signed, len(records))

	for k, r := range records {
		results[k], list[k] = r.best(answers[r])
		results[k] = notFinal(results[k])
		results[k].Foreign = false // The first sending may have been this outbox's.
	}

	o.node.proveResults(ctx, list, results)

	for k, r := range records {
		results[k] = o.resumedResult(ctx, r, list[k], results[k])
		c.endByResult(r, results[k])
	}

	if err == nil && len(damaged) > 0 {
		return results, damaged
	}

	return results, err
}

// isSentAtRestart reports whether a record is known to be uncertain.
func (r *record) isSentAtRestart() bool {
	_, actions := outboxstate.Step(r.state(), outboxstate.Restart{})

	return slices.Contains(actions, outboxstate.Send) && (r.suffix != keptSuffix || r.mark.Stage == outboxstate.Uncertain)
}

// claimResumable takes the records that a restart sends or lists, apart from those on which a call works.
func (c *call) claimResumable() ([]*record, damage, error) {
	c.mu.Lock()
	defer c.mu.Unlock()

	records, damaged, err := c.readOpen()
	if err := cmp.Or(err, c.load()); err != nil {
		return nil, nil, err
	}

	_ = c.loadOffers() // Upkeep reports a damaged offer.

	var claimed []*record

	for _, r := range records {
		isOpen := r.stage == outboxstate.Uncertain || (r.stage == outboxstate.Taken && r.suffix == keptSuffix)
		if isOpen && c.busy[r.name] == nil && !c.isWithdrawn(r.last()) {
			claimed = append(claimed, r)
		}
	}

	for _, r := range only(claimed, (*record).isSentAtRestart) {
		c.busy[r.name] = c.done
	}

	slices.SortStableFunc(claimed, func(a, b *record) int { return cmp.Compare(a.last().Nonce, b.last().Nonce) })

	return claimed, damaged, nil
}

// resend sends records, and returns the results of their attempts. It stores each refusal, so that the next restart
// does not send what the program then gives up.
func (c *call) resend(ctx context.Context, records []*record) (map[*record][]Result, error) {
	answers := map[*record][]Result{}

	for k, answer := range c.send(ctx, records) {
		if answer.err != nil {
			return answers, answer.err
		}

		r := records[k]
		answers[r] = answer.results

		best, _ := r.best(answer.results)
		if next, _ := outboxstate.Step(r.state(), hintOf(best, nil)); !answer.doubt {
			if err := c.storeResumed(r, next.Stage); err != nil {
				return answers, fmt.Errorf("writing to the outbox: %w", err)
			}
		}
	}

	return answers, nil
}

// storeResumed stores the stage of a record that a restart has sent. A payment without a reference stays unfinished,
// because its job can still come back.
func (c *call) storeResumed(r *record, stage outboxstate.Stage) error {
	c.mu.Lock()
	defer c.mu.Unlock()

	switch {
	case r.suffix == keptSuffix:
		return c.storeStage(r, stage)
	case needsReference(r.last().Kind):
		return c.storeUnfinished(r, stage)
	}

	c.indexUnnamed(r)

	return c.storeUnnamed(r, stage)
}

// lookUpAll adds what the node says of the attempts of some records, without sending them.
func (c *call) lookUpAll(ctx context.Context, records []*record, answers map[*record][]Result) error {
	networks := map[mintUse]*intent.Network{}

	var (
		ids      []intent.ID
		askedFor []*record // askedFor has the record of each id.
	)

	for _, r := range records {
		use := mintUseOf(&r.last().Intent)
		if _, isAsked := networks[use]; !isAsked {
			networks[use] = c.node.networkOf(ctx, r.last())
		}

		if networks[use] == nil {
			answers[r] = slices.Repeat([]Result{notResumed()}, len(r.attempts))
			continue
		}

		for _, s := range r.newestFirst() {
			ids = append(ids, idOf(networks[use], &s.Intent))
			askedFor = append(askedFor, r)
		}
	}

	var results []Result

	for s, err := range c.node.Statuses(ctx, ids) {
		switch {
		case errors.Is(err, ErrUnknown):
			results = append(results, notResumed())
		case err != nil:
			return err
		default:
			results = append(results, Result{State: s.State})
		}

		if r := askedFor[0]; len(results) == len(r.attempts) {
			answers[r] = results
			results = nil
		}

		askedFor = askedFor[1:]
	}

	return nil
}

func notResumed() Result {
	return Result{Code: NotResumed, Detail: "the node does not have it, and a restart does not send it"}
}

// resumedResult adds what the outbox knows to the result of a record's attempt.
func (o *Outbox) resumedResult(ctx context.Context, r *record, sent *intent.Signed, result Result) Result {
	if result.ID != nil && r.suffix == keptSuffix {
		o.node.receiptPaths.put(*result.ID, o.receiptPath(r.name))
	} else if result.ID != nil && r.isOpening() {
		o.node.dropPaths.put(*result.ID, o.dropPath(r.name))
	}

	if result.Code != "" {
		if paid := o.provenByKept(ctx, r); paid != nil {
			return Result{ID: computedID(o.node.networkOf(ctx, paid), paid), State: Settled}
		}
	}

	result, _ = o.resultOfOffer(ctx, sent, result)

	return result
}
