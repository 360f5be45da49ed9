package client

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"os"
	"slices"
	"time"

	"github.com/phantom-paradox/paradox/clients/go/internal/outboxstate"
	"github.com/phantom-paradox/paradox/intent"
)

// signNew signs wishes under free nonces. It asks for the nonces of each key once.
func (c *call) signNew(ctx context.Context, jobs []*job) {
	c.each(where(jobs, func(j *job) bool { return j.record != nil }), c.retire)

	for key, jobs := range byKey(jobs) {
		agreed, err := c.noncesFor(ctx, key, jobs)
		w := agreed.shared

		if err == nil && slices.ContainsFunc(jobs, func(j *job) bool { return j.Contested }) {
			c.releaseDead(ctx, key, w, len(jobs))
		}

		if err == nil {
			w = new(*w) // Other calls can have the same answer.
			w.Wallet = key.wallet
			w.Signer = key.signer

			for _, j := range jobs {
				j.window = w
				j.isKeyUnused = agreed.isUnused
			}

			findRefundsFor(ctx, jobs)
		}

		if err != nil {
			c.each(jobs, func(*job) error { return fmt.Errorf("asking for the next nonce: %w", err) })
		} else if ask := c.signInOrder(jobs); ask != nil {
			ask(ctx)
		}
	}
}

// signInOrder signs jobs up to the first that needs an answer from a node, and returns that question, or nil.
// The remaining jobs stay due, and get fresh nonces after the answer.
func (c *call) signInOrder(jobs []*job) (ask func(context.Context)) {
	c.each(jobs, func(j *job) error {
		if ask != nil {
			return nil
		}

		err := c.signFirst(j)
		if e, ok := errors.AsType[unaskedError](err); ok {
			ask = e.ask
			return nil
		}

		return err
	})

	return ask
}

// retire separates a job from a record that has lost its nonce.
func (c *call) retire(j *job) error {
	lost := j.record
	*j = job{Wish: j.Wish, findRefunds: j.findRefunds, opening: j.opening, actions: j.actions, replaced: lost}

	c.weaken(lost)

	return nil
}

// signFirst gives a job a new record.
func (c *call) signFirst(j *job) error {
	draft, nonce, err := c.draftFirst(j)
	if err != nil {
		return err
	}

	signed, err := c.sign(j, c.atLowerRate(j, draft), nonce)
	if err != nil {
		return err
	}

	if old := j.replaced; old != nil {
		c.weaken(old)
		delete(c.unnamed, old.name)

		if err := c.remove(old.name); err != nil {
			return fmt.Errorf("writing to the outbox: %w", err)
		}
	}

	r := &record{name: nameOf(j.Reference), suffix: keptSuffix, stage: outboxstate.New, mark: newMark(j, signed)}
	if j.Reference == "" {
		r = &record{name: rand.Text(), suffix: openSuffix, stage: outboxstate.New}
	}

	// A node can have kept the refused payment. If that wins their nonce, it has paid this wish.
	if old := j.replaced; old != nil && old.suffix == openSuffix && !old.isOpening() {
		r.attempts = old.attempts
		r.stage = outboxstate.Refused
	}

	j.record = r
	j.state = r.state()
	j.state.Renews.Fee = signed.Fee < draft.Fee
	c.addAttempt(j, signed)
	c.indexUnnamed(r)

	return nil
}

// draftFirst drafts a wish under a free nonce, or under that of an equal payment which was refused without a reference.
func (c *call) draftFirst(j *job) (draft *intent.Intent, nonce uint64, err error) {
	if nonce, err = c.freeNonce(j.window); err != nil {
		return nil, 0, err
	}

	if draft, err = j.Draft(nonce); err != nil {
		return nil, 0, err
	}

	if err = c.checkSplit(draft); err != nil {
		return nil, 0, err
	}

	if err = c.checkKey(j, draft); err != nil || j.replaced != nil {
		return draft, nonce, err
	}

	j.replaced, err = c.findEqualUnnamed(draft, j.window)
	if err != nil || j.replaced == nil {
		return draft, nonce, err
	}

	nonce = j.replaced.last().Nonce
	draft, err = j.Draft(nonce)

	return draft, nonce, err
}

// renew adds an attempt to a job's record. That is safe under the same nonce alone.
func (c *call) renew(j *job) error {
	old := j.record.last()
	if j.Code == intent.BadFee || j.Code == intent.FeeRaised {
		c.fallBack(j)
	}

	draft, err := j.Draft(old.Nonce)
	if err != nil {
		return uncertain(err)
	}

	switch {
	case j.record.mayBeForgotten(c.net, draft.Expires):
		return uncertain(ErrNonceForgotten)
	case j.Code == intent.Expired && draft.Created < old.Expires:
		return uncertain(errors.New("the node refuses it as expired; are both clocks right?"))
	case j.State == Pending: // Only a later signature takes the place of one that is left over.
		later := *draft
		later.Created = max(draft.Created, old.Created+1)
		draft = &later
	}

	signed, err := c.sign(j, c.atLowerRate(j, draft), old.Nonce)
	if err != nil {
		return uncertain(err)
	}

	j.state.Renews.Fee = signed.Fee < draft.Fee
	c.addAttempt(j, signed)

	return nil
}

func (c *call) sign(j *job, draft *intent.Intent, nonce uint64) (*intent.Signed, error) {
	s, err := j.Sign(draft)
	if err == nil && c.isOfAnotherWish(j, s) {
		shorter := *draft
		shorter.Expires--
		s, err = j.Sign(&shorter)
	}

	if err == nil && (s.From != j.Wallet || s.SigningKey() != j.Signer || s.Nonce != nonce) {
		return nil, fmt.Errorf("it is of wallet %s, signed by %s under nonce %d, not of %s, signed by %s under nonce %d",
			s.From, s.SigningKey(), s.Nonce, j.Wallet, j.Signer, nonce)
	}

	if err == nil && c.isOfAnotherWish(j, s) {
		return nil, errors.New("an equal wish has just been signed under the same nonce; repeat the call in a second")
	}

	return s, err
}

// isOfAnotherWish reports whether another record has the same bytes, whose receipt would pass for that of both.
func (c *call) isOfAnotherWish(j *job, s *intent.Signed) bool {
	if _, err := os.Stat(c.spentPath(s)); err == nil {
		return true
	}

	holder, isHeld := c.holdOn(nonceKeyOf(s))
	if !isHeld && j.record == nil {
		return false
	}

	stored, _ := c.readSharing(nonceKeyOf(s)) // The outbox has read them before, and the holder is checked in any case.

	isOther := func(r *record) bool {
		isOwn := r == nil || (j.record != nil && r.name == j.record.name)
		return !isOwn && r.has(s) && r.name != nameOf(j.Reference)
	}

	return isOther(holder.record) || slices.ContainsFunc(stored, isOther) ||
		slices.ContainsFunc(c.jobs, func(other *job) bool { return isOther(other.record) })
}

// addAttempt makes an intent the last attempt of a job's record, to be stored and sent.
func (c *call) addAttempt(j *job, s *intent.Signed) {
	r := j.record
	j.unwritten = !r.has(s)

	if j.unwritten {
		if r.isFull() { // The first attempt stays, because it dates the wish.
			r.attempts = slices.Delete(r.attempts, 1, 2)
		}

		r.attempts = append(r.attempts, s)
		r.written = time.Now()
	}

	j.Signed = s
	j.Result = Result{}
	j.noteHolder(nil)
	j.actions = []outboxstate.Action{outboxstate.Send}

	c.busy[r.name] = c.done
	c.hold(r, false)
}

// isFull reports whether a record has as many attempts as one list holds, so that it may have lost some.
func (r *record) isFull() bool { return len(r.attempts) >= intent.MaxListLen }
