package client

import (
	"context"
	"os"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/network"
)

// A payment is lost when another intent takes its nonce. If that intent has the same content, it is a possible
// duplicate: either the same debt, paid from another device, or a second debt. Only the user can tell, so the outbox
// reports its id as [Sent.EqualPayment].

// noteDuplicate sets the field equal of a job's record, if the intent that has taken its nonce is a possible duplicate.
// u is that intent, or nil if it is not known.
func (c *call) noteDuplicate(ctx context.Context, p *prover, j *job, u *nonceUser) {
	r := j.record
	if j.isRefund() || r.last().Kind != intent.Pay {
		return
	}

	isStoredAsLost := r.note == lostSuffix
	maySignAgain := j.state.Renews.Lost // The caller allows a new nonce for a lost payment.

	if !isStoredAsLost {
		r.equal = nil
	} else if r.equal == nil && !maySignAgain {
		// 0.9.0 and earlier releases have not stored the id of a duplicate, so the nodes are asked for it.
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
	c.noteDuplicate(ctx, p, &job{record: stored}, user)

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

// readDuplicate returns the id in the file that marks a record as lost, or nil.
func readDuplicate(path string) *intent.ID {
	text, _ := os.ReadFile(path) // Without an id, the nodes are asked again.

	id, err := intent.ParseID(string(text))
	if err != nil {
		return nil
	}

	return &id
}
