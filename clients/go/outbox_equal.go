package client

import (
	"context"
	"os"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/network"
)

// An equal payment under the nonce of a reference is either the same debt, paid from another device, or a second one.
// Only the user can tell, so the outbox names that payment.

// noteEqual notes whether the intent that has the nonce of a job is such a payment. u may be nil.
func (c *call) noteEqual(ctx context.Context, p *prover, j *job, u *nonceUser) {
	r := j.record
	if j.isRefund() || r.last().Kind != intent.Pay {
		return
	}

	if r.note != lostSuffix {
		r.equal = nil
	} else if r.equal == nil && !j.state.Renews.Lost { // Each note that 0.9.0 or earlier has written is empty.
		u = p.userOf(ctx, j.Detail, intentsOf(r.attempts)...)
	}

	if u != nil && !u.isOwn && sameWish(u.signed.Intent, r.last().Intent) && !c.hasReferenceFor(u.signed) {
		r.equal = &u.ID
	}
}

// EqualPayment returns a payment with the same content that has taken the nonce of a reference, or nil. It is
// [Sent.EqualPayment] for a payment that was dropped after its call had returned.
func (r OutboxReader) EqualPayment(ctx context.Context, node *Client, f *network.File, reference string) *intent.ID {
	c := &call{Outbox: &Outbox{node: node, dir: r.dir, outboxState: new(outboxState)}}

	stored, _ := c.find(reference) // The next call with the reference reports damage.
	if stored == nil {
		return nil
	}

	p := node.newProver(f)
	user, _ := stored.findUser(ctx, p, "")
	c.noteEqual(ctx, p, &job{record: stored}, user)

	return stored.equal
}

// hasReferenceFor reports whether the outbox has signed an intent for a reference, which is then a debt of its own.
func (c *call) hasReferenceFor(s *intent.Signed) bool {
	c.mu.Lock()
	defer c.mu.Unlock()

	if c.named == nil {
		c.named = map[intent.Signature]bool{}
		_ = c.Each(func(own *intent.Signed, _ bool) { c.named[own.Sig] = true }) // Damage only makes the advice warier.
	}

	return c.named[s.Sig]
}

// readEqual returns the id in the note of a lost record, or nil.
func readEqual(path string) *intent.ID {
	text, _ := os.ReadFile(path) // Without an id, the nodes are asked again.

	id, err := intent.ParseID(string(text))
	if err != nil {
		return nil
	}

	return &id
}
