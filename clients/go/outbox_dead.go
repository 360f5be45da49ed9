package client

import (
	"context"
	"time"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/ledger"
)

// releaseDead ends the holds that dead intents have on the free nonces of a key. Another outbox knows nothing of
// these holds, so it would give a contested wish another nonce, and both intents could settle.
//
// A node that lies about an intent gains nothing: the network takes at most one intent per nonce.
func (c *call) releaseDead(ctx context.Context, key nonceKey, w *Nonce, wishes int) {
	for _, s := range c.weaklyHeld(key, w, wishes) {
		if !c.isDead(ctx, s) {
			continue
		}

		c.mu.Lock()
		if h := c.held[nonceKeyOf(s)]; h.weak && h.record.last() == s {
			delete(c.held, nonceKeyOf(s))
		}
		c.mu.Unlock()
	}
}

// weaklyHeld returns the intents of a key that hold a free nonce, and that are not known to be on their way. It leaves
// out those beyond the nonces that a number of wishes can get.
func (c *call) weaklyHeld(key nonceKey, w *Nonce, wishes int) (list []*intent.Signed) {
	c.mu.Lock()
	defer c.mu.Unlock()

	settled := readSettledHolds(c.dir, key)

	for key.nonce = w.Next; w.Next != 0 && key.nonce-w.Floor <= ledger.NonceWindow && wishes > 0; key.nonce++ {
		if isTaken(w, key.nonce) {
			continue
		}

		switch h, isHeld := c.holdOn(key); {
		case isHeld && h.weak:
			list = append(list, h.record.last())
		case !isHeld && !settled.has(key.nonce) && !c.awaitsSuccessor(key):
			wishes--
		}
	}

	return list
}

// isDead reports whether an intent has expired, or the node has dropped it.
func (c *call) isDead(ctx context.Context, s *intent.Signed) bool {
	now := time.Now().Unix()
	if s.Expires <= now {
		return true
	}

	if c.net == nil || s.Created >= now { // Within the same second, an equal wish would be the dropped intent again.
		return false
	}

	id, err := s.ID(c.net)
	if err != nil {
		return false
	}

	status, err := c.node.Intent(ctx, id)

	return err == nil && status.State == Dropped
}
