package client

import (
	"context"
	"encoding/json"
	"errors"
	"slices"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/internal/atomicfile"
)

// A caller repeats a payment whose wait has failed, but a stalled one can still settle. So a client tells its open
// outboxes how each wait for a session key's payment has ended.

// noteWait passes the last status of a wait to the open outboxes.
func (c *Client) noteWait(ctx context.Context, s *IntentStatus, failed bool) (err error) {
	var i struct {
		Kind   intent.Kind
		From   intent.Key
		Signer *intent.Key
		Nonce  uint64 `json:",string"`
		Sig    string
	}

	isRead := c.outboxes != nil && json.Unmarshal(s.Intent, &i) == nil
	if !isRead || i.Kind != intent.Pay || i.Signer == nil {
		return nil
	}

	for _, open := range c.outboxes.Range {
		if o, ok := open.(*Outbox); ok {
			key := nonceKey{wallet: i.From, signer: *i.Signer, nonce: i.Nonce}
			err = errors.Join(err, o.noteWait(ctx, key, i.Sig, s.State, failed))
		}
	}

	return err
}

// noteWait makes the next equal wish continue a payment whose wait has failed although it may be paid, and ends
// that once a wait has shown its outcome.
func (o *Outbox) noteWait(ctx context.Context, key nonceKey, sig string, state State, failed bool) error {
	var attempts []*intent.Signed

	err := o.withUnnamed(key, sig, func(r *record) error {
		attempts = slices.Clone(r.attempts)
		return nil
	})
	if err != nil || attempts == nil {
		return err
	}

	repeats := failed || (state == Dropped && len(attempts) > 1 && o.mayHavePaid(ctx, attempts))

	return o.withUnnamed(key, sig, func(r *record) error {
		switch {
		case state == Dropped && r.suffix == sentSuffix && r.last().Sig.String() != sig: // It has had its retry.
		case repeats:
			r.refused = true
			o.markRefused(r)
			o.open[r.name] = r

			return o.reopenRecord(r)
		case r.suffix == openSuffix && r.refused:
			return errors.Join(o.closeRecord(r), atomicfile.SyncDir(o.dir))
		}

		return nil
	})
}

// withUnnamed calls use, under the lock, with the record of a signature if it has no reference and no call works on it.
func (o *Outbox) withUnnamed(key nonceKey, sig string, use func(*record) error) error {
	o.mu.Lock()
	defer o.mu.Unlock()

	if err := o.refresh(); err != nil {
		return err
	}

	r := o.held[key].record
	isSigned := func(a *intent.Signed) bool { return a.Sig.String() == sig }

	if r == nil || o.busy[r.name] != nil || r.suffix == keptSuffix || !slices.ContainsFunc(r.attempts, isSigned) {
		return nil
	}

	return use(r)
}

// mayHavePaid reports whether one of a wish's attempts may settle in the place of another that is dropped.
func (o *Outbox) mayHavePaid(ctx context.Context, attempts []*intent.Signed) bool {
	results, err := o.node.Submit(ctx, attempts)

	return err != nil || slices.ContainsFunc(results, func(r Result) bool { return r.Code == "" && r.State != Dropped })
}
