package client

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"time"

	"github.com/phantom-paradox/paradox/clients/go/internal/dirindex"
	"github.com/phantom-paradox/paradox/clients/go/internal/outboxstate"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/internal/platform"
)

// Recheck takes back [Outbox.MarkSettled] if the network has undone the reference's height. The next call then sends
// the same intent again, under the same nonce, so no node can make it pay twice.
//
// It takes a synced node that denies the payment, has followed the chain beyond the arrival of the kept receipt, and
// has not deleted that height, while no node calls it settled. Each node gets wait for an answer. Silence denies
// nothing, and is no error.
func (o *Outbox) Recheck(ctx context.Context, n *intent.Network, reference string, wait time.Duration) error {
	r, err := o.read(nameOf(reference))
	if r == nil || r.stage != outboxstate.Paid {
		return err
	}

	o.expectReceipt(n, r)

	kept := o.node.keptReceipt(idOf(n, &r.last().Intent))
	file, _ := os.Stat(o.receiptPath(r.name)) // Without a receipt, no denial can be dated.

	if kept == nil || file == nil || !o.node.isUndone(ctx, kept, file.ModTime(), wait) {
		return nil
	}

	o.mu.Lock()
	defer o.mu.Unlock()

	// The mark keeps another session key from taking the reference over on a node's word.
	if err = writeUnflushed(o.spentPath(r.last()), nil); err == nil {
		name := r.name + keptSuffix
		rename := func() error {
			return platform.Rename(filepath.Join(o.dir, settledDir, name), filepath.Join(o.dir, name))
		}
		err = unlessMissing(o.changeBoth(rename, []dirindex.Entry{r.openEntry()}, nil))
	}

	if err != nil {
		return fmt.Errorf("noting that %q is undone: %w", reference, err)
	}

	return nil
}

// wasSettled reports whether a record has ever been marked as settled.
func (o *Outbox) wasSettled(r *record) bool {
	return r.stage == outboxstate.Paid || slices.ContainsFunc(r.attempts, func(s *intent.Signed) bool {
		_, err := os.Stat(o.spentPath(s))
		return err == nil
	})
}

// A finding is what one node says of an intent that was seen settled.
type finding int

const (
	cannotTell finding = iota
	stillSettled
	denied
)

// isUndone reports whether a node denies a receipt that has arrived at a time, and none confirms it.
func (c *Client) isUndone(ctx context.Context, kept *IntentStatus, arrived time.Time, wait time.Duration) bool {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()

	nodes := c.preferredAndOthers()
	findings := make(chan finding, len(nodes))

	for k, n := range nodes {
		go func() {
			if k > 0 && !pause(ctx, hedgeDelay) { // The first node usually confirms it at once.
				findings <- cannotTell
				return
			}

			findings <- c.only(n).WithTimeout(wait).recheck(ctx, kept, arrived)
		}()
	}

	isDenied := false

	for range nodes {
		found := <-findings
		if found == stillSettled {
			return false
		}

		isDenied = isDenied || found == denied
	}

	return isDenied
}

// recheck is isUndone for one node. A free nonce would be no test: a node that lags shows one, and another payment can
// have taken it.
func (c *Client) recheck(ctx context.Context, kept *IntentStatus, arrived time.Time) finding {
	s, err := c.status(ctx, kept.ID, "")
	if err == nil && s.State == Settled {
		return stillSettled
	}

	p, _ := errors.AsType[*Problem](err)
	if err != nil && (!isNotFound(err) || p == nil || p.lacks(kept.Accepted.Height)) {
		return cannotTell
	}

	if !c.hasReadChainSince(ctx, arrived) {
		return cannotTell
	}

	return denied
}

// hasReadChainSince reports whether the node is synced, with a view of the chain that is newer than a moment. Its times
// are whole seconds, so an equal time counts only if the node was not running before that second.
func (c *Client) hasReadChainSince(ctx context.Context, moment time.Time) bool {
	type progress struct {
		Synced  bool
		Started int64
		Chain   struct{ Time int64 }
	}

	node, err := get[progress](ctx, c, "/api/status")
	if err != nil || !node.Synced {
		return false
	}

	second := moment.Unix()

	return node.Chain.Time > second || (node.Chain.Time == second && node.Started >= second)
}

// checkReached returns an error if the node may not have followed the chain up to a time, in Unix seconds. A node that
// does not show the chain's time passes.
func (c *Client) checkReached(ctx context.Context, at int64) error {
	switch s, err := c.Status(ctx); {
	case IsTemporary(err):
		return err
	case err == nil && s.Chain.Time != 0 && s.Chain.Time < at:
		return errors.New("the node is behind the chain; wait, or ask another node")
	}

	return ctx.Err()
}
