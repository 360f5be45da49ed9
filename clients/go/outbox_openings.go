package client

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"slices"

	"github.com/phantom-paradox/paradox/clients/go/internal/outboxstate"
	"github.com/phantom-paradox/paradox/intent"
)

// A node can keep an opening that it calls refused, dropped or stalled, and renew the key with it once a second one is
// spent. So an opening without a reference keeps its record until it expires, and an equal call is signed under the
// same nonce (docs/spec/wishes.md). The ending of the record shows whether its caller was told of a success.

// isOpening reports whether a record is that of an opening without a reference.
func (r *record) isOpening() bool { return r.suffix != keptSuffix && r.last().Kind == intent.Session }

// dropPath returns the empty file which shows that the last wait for an opening has failed.
func (o *Outbox) dropPath(name string) string {
	return filepath.Join(o.dir, receiptsDir, name+".dropped")
}

// noteWait stores how a wait for an opening has ended. A node can make any wait time out, so each error counts as a
// drop does. If the note cannot be written, a repeat asks the nodes.
func (c *Client) noteWait(id intent.ID, s *IntentStatus, err error) {
	switch path := c.dropPaths.get(id); {
	case path == "":
	case err != nil || s.State == Dropped || s.Stalled():
		_ = writeUnflushed(path, nil)
	case s.State != Pending || len(s.Confirmed) > 0:
		_ = os.Remove(path) // If it stays, the next equal call reports that opening once more.
	}
}

// continueOpenings makes each opening without a reference the repeat of an equal one that may still take effect.
func (c *call) continueOpenings(ctx context.Context) {
	for _, j := range where(c.due(outboxstate.SignNew), func(j *job) bool { return j.opening != nil }) {
		r, hasFailed, err := c.claimEqualOpening(ctx, j.opening)
		if r == nil || (!hasFailed && c.hasRun(ctx, r)) {
			j.Err = err
			continue
		}

		c.each([]*job{j}, func(j *job) error {
			if err := c.renameUnnamed(r, openSuffix); err != nil {
				return uncertain(err)
			}

			c.adopt(j, r, outboxstate.Correct{})
			j.state.Renews.Lost = true
			j.State = Dropped

			return nil
		})
	}
}

// claimEqualOpening takes the newest unexpired record with the terms of a draft, or returns nil. hasFailed reports
// whether its caller has not been told of a success, and no node has taken a revoke of the key since.
func (c *call) claimEqualOpening(ctx context.Context, draft *intent.Intent) (r *record, hasFailed bool, _ error) {
	for {
		c.mu.Lock()
		r, hasFailed = c.findEqualOpening(draft)

		var other chan struct{}
		if r != nil {
			if other = c.busy[r.name]; other == nil {
				c.busy[r.name] = c.done
			}
		}

		c.mu.Unlock()

		switch other {
		case nil:
			return r, hasFailed, nil
		case c.done: // The list has the opening twice.
			return nil, false, nil
		}

		select {
		case <-other:
		case <-ctx.Done():
			return nil, false, ctx.Err()
		}
	}
}

// findEqualOpening is claimEqualOpening without the claim. The caller holds o.mu.
func (o *Outbox) findEqualOpening(draft *intent.Intent) (newest *record, hasFailed bool) {
	var revokes []*record

	for _, r := range o.unnamed {
		last := r.last()

		switch {
		case last.Kind == intent.Revoke && signingKeyOf(&last.Intent) == signingKeyOf(draft) && *last.To == *draft.To:
			revokes = append(revokes, r)
		case !r.isOpening() || !sameTerms(last.Intent, *draft) || !mayStillSettle(last.Expires):
		case newest == nil || r.written.After(newest.written):
			newest = r
		}
	}

	if newest == nil {
		return nil, false
	}

	isRevoked := slices.ContainsFunc(revokes, func(r *record) bool {
		return r.suffix == sentSuffix && !r.written.Before(newest.written)
	})

	return newest, !isRevoked && o.hasFailed(newest)
}

// hasFailed reports whether the last call or wait for an opening has ended without a success.
func (o *Outbox) hasFailed(r *record) bool {
	_, err := os.Stat(o.dropPath(r.name))
	return r.suffix == openSuffix || err == nil
}

// failedOpenings returns the last signature of each opening that has failed.
func (o *Outbox) failedOpenings() (list []*intent.Signed, _ error) {
	o.mu.Lock()
	defer o.mu.Unlock()

	if err := o.load(); err != nil {
		return nil, err
	}

	for _, r := range o.unnamed {
		if r.isOpening() && o.hasFailed(r) {
			list = append(list, r.last())
		}
	}

	return list, nil
}

// hasRun reports whether an opening that its caller takes for done needs no further care: a node has it, a quorum has
// certified the user of its nonce, or the node has deleted the heights that would show it.
func (c *call) hasRun(ctx context.Context, r *record) bool {
	f := c.node.fileFor(ctx, r.last())
	if f == nil {
		return true
	}

	if user, _ := r.findUser(ctx, c.node.newProver(f), ""); user != nil {
		return true
	}

	_, err := c.node.Intent(ctx, idOf(f.Intents(), &r.last().Intent))
	p, _ := errors.AsType[*Problem](err)

	return p != nil && p.First > 0
}

// noteContinued stores that a caller has been told of the success of an opening, without a call of the outbox.
func (o *Outbox) noteContinued(n *intent.Network, s *intent.Signed) {
	o.mu.Lock()
	defer o.mu.Unlock()

	_ = o.load() // Without the record, the next equal call reports that opening once more.

	for _, r := range o.unnamed {
		if r.isOpening() && r.has(s) && o.busy[r.name] == nil {
			_ = o.storeUnnamed(r, outboxstate.Taken)
			o.expectReceipt(n, r)
		}
	}
}
