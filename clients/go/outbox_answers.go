package client

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strings"

	"github.com/phantom-paradox/paradox/intent"
)

// A fate is what an answer shows of a record.
type fate int

const (
	// mayArrive means that no node is known to have the record, and that one may.
	mayArrive fate = iota
	// known means that a node has told its state.
	known
	// failed means that nothing of it has left, or that it is refused for good.
	failed
)

func uncertain(cause error) error { return fmt.Errorf("%w; %w", cause, ErrUncertain) }

// foreignResult is the refusal of a wish whose intent another outbox has submitted for another wish.
func foreignResult(id *intent.ID) Result {
	return Result{ID: id, Code: intent.Equivocation, Foreign: true,
		Detail: "another process with this key has signed the same intent for another payment, so this one is not made",
		Remedy: "Pay again, under another reference if it has one, and give each process a session key of its own."}
}

// notFinal adds to a refusal that it does not end an intent which was sent before.
func notFinal(r Result) Result {
	if r.Code != "" {
		r.Remedy = strings.TrimSpace(r.Remedy + " It may have been sent before: repeat the same call, and make no other.")
	}
	return r
}

// best returns the result that stands for a record, of the results of its attempts, and that attempt.
func (r *record) best(results []Result) (Result, *intent.Signed) {
	rank := func(r Result) int {
		if r.Code == intent.Pruned {
			return 1
		}
		return 2 * (1 + slices.Index([]State{Pending, Accepted, Settled}, r.State))
	}

	best := len(results) - 1
	for k := best - 1; k >= 0; k-- {
		if rank(results[k]) > rank(results[best]) {
			best = k
		}
	}
	return results[best], r.attempts[best]
}

// judge sets a job's result by the answer to its record.
func (c *call) judge(ctx context.Context, j *job, answer submitted) fate {
	first := !j.Resumed && !answer.doubt
	j.Renewed = len(j.record.attempts) > 1
	if answer.err != nil {
		if j.Err = answer.err; first && isUndelivered(answer.err) {
			return failed
		}
		j.Err = uncertain(answer.err)
		return mayArrive
	}

	j.Result, j.Signed = j.record.best(answer.results)
	if c.net != nil && j.ID != nil { // callers wait for this id, so the node must not choose it
		if id, err := j.Signed.ID(c.net); err == nil {
			j.ID = &id
		}
	}

	// Without a reference, the note only keeps Resume from sending the intent under the key's next session.
	always := first || (j.record.refused && !answer.doubt)
	j.record.refused = isSessionOver(j.Code) && (always || j.record.suffix == openSuffix)
	if j.record.refused && j.Signed.Signer != nil {
		c.markRefused(j.record)
	}

	refusal := fmt.Errorf("the node refuses it as %s: %s", j.Code, j.Detail)
	switch {
	case j.Foreign && first:
		j.Result = foreignResult(j.ID)
		j.Err = c.markForeign(j.record)
		return failed
	case j.Code == "":
		return known
	case j.Code == intent.Pruned:
		j.Err = uncertain(refusal)
	case first:
		return failed

	case j.Code == intent.NonceUsed:
		if j.Err = c.hiddenByPruning(ctx, j.ID); j.Err == nil {
			return failed // another intent has the nonce, and the node knows none of the attempts as settled
		}
	case j.Code == intent.Expired && j.Resumed && !j.renew:
		if j.renew = true; j.Signed.Signer != nil { // the network forgets the nonces of a session key
			j.Err = c.hiddenByPruning(ctx, j.ID)
		}

	case j.Code == intent.Expired, answer.doubt:
		j.Err = uncertain(refusal)
	default:
		j.Result = notFinal(j.Result)
	}
	return mayArrive
}

// isUndelivered reports whether an error without a lost answer shows that no node took the intents. A
// status of 500 and above does not: it may be that of a proxy which gave up on the node.
func isUndelivered(err error) bool {
	if p, ok := errors.AsType[*Problem](err); ok {
		return p.StatusCode >= http.StatusBadRequest && p.StatusCode < http.StatusInternalServerError
	}
	return isDialError(err)
}

// hiddenByPruning returns ErrUncertain if a refused intent may have settled in a height that the node
// lacks. A node that lists its missing heights would have refused it as [intent.Pruned]; an older one
// only names its first height.
func (o *Outbox) hiddenByPruning(ctx context.Context, id *intent.ID) error {
	if id == nil {
		return uncertain(ErrNoNode)
	}

	s, err := o.node.Intent(ctx, *id)
	p, _ := errors.AsType[*Problem](err)
	switch {
	case err == nil:
		return uncertain(fmt.Errorf("the node refuses it, and also has it as %s", s.State))
	case !errors.Is(err, ErrUnknown), p.First > 0 && len(p.Missing) == 0:
		return uncertain(err)
	}
	return nil
}

// keep updates the files and holds of a job's record by its fate.
func (c *call) keep(j *job, f fate) {
	c.mu.Lock()
	defer c.mu.Unlock()
	r := j.record
	if f != known || j.State == Dropped {
		c.weaken(r)
	}

	var err error
	switch {
	case r.suffix == keptSuffix:
		if j.State == Settled && c.net != nil {
			_ = c.markSettled(r, j.Signed) // without the mark, a node is asked again
		}
	case f == mayArrive, j.lapsed && j.hasOutlived():
		c.open[r.name] = r
		if !j.lapsed || j.renewed {
			c.prolong(r, j.retriedAt)
		}

	case f == known, j.Code == intent.NonceUsed, j.Code == intent.Equivocation:
		err = c.closeRecord(r)
	default:
		// The next wish gets the nonce, so the network can take at most one of the two.
		err = c.remove(r.name)
		delete(c.held, keyOf(r))
	}

	if err != nil { // the record is still open, so an equal wish will continue it
		c.open[r.name], j.Err = r, uncertain(fmt.Errorf("writing to the outbox: %w", err))
	}
}
