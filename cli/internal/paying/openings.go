package paying

import (
	"context"
	"errors"
	"fmt"
	"time"

	client "github.com/phantom-paradox/paradox/clients/go"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/internal/usererr"
)

// A node that calls an opening refused or dropped can submit it all the same, and a second one would renew the key's
// volume. So the outbox keeps an opening under a reference for its key and mint until a command has succeeded with it.
// Meanwhile each opening for the two takes the same nonce.

// ErrOpenedBefore means that the opening of an earlier command has settled, and cannot serve for this one.
var ErrOpenedBefore = usererr.Input.Errorf("the opening of an earlier command has settled")

// OpeningReference returns the reference of the opening for a key and a mint.
func OpeningReference(key, mint intent.Key) string { return fmt.Sprintf("session %s %s", key, mint) }

// storedOpening returns the unfinished opening for the key and mint of the order, or nil.
func (out *Outcome) storedOpening() *intent.Signed {
	if out.order.Intent.Kind != intent.Session {
		return nil
	}

	signed, _, _ := out.reader().Lookup(out.order.Reference) // Sending reports errors.

	return signed
}

// unanswered is [client.Owner.Unanswered].
func (out *Outcome) unanswered() []*intent.Signed {
	list := out.reader().Unanswered()
	if stored := out.storedOpening(); stored != nil {
		list = append(list, stored)
	}

	return list
}

// submitOpening submits an opening under the nonce of an unfinished one, unless a receipt shows that it is used.
func (s *sending) submitOpening(ctx context.Context, box *client.Outbox, wish client.Wish) client.Sent {
	n := s.payer.File.Intents()
	stored := s.storedOpening()
	isEqual := stored != nil && client.AreEqual(stored.Intent, s.intent)

	// The outbox compares no times, so it would send the stored lifetime.
	if isEqual && !stored.IsStanding() && (lifetimeOf(&stored.Intent)-lifetimeOf(&s.intent)).Abs() > time.Second {
		return client.Sent{Err: usererr.Input.Errorf("an equal opening with another lifetime has not succeeded, "+
			"and may count all the same; continue it with --life %s", lifetimeOf(&stored.Intent))}
	}

	wish.RenewUnpaid = true
	wish.Corrects = true
	sent := box.SubmitAll(ctx, n, []client.Wish{wish})[0]

	// The outbox gives a correction no new nonce. A replacement needs none of the earlier opening, since it adds
	// nothing to what the key may spend.
	if !isEqual && (sent.Lost || (s.intent.Replaces != 0 && hasSettledOther(sent))) {
		if err := box.Forget(wish.Reference); err != nil {
			return client.Sent{Err: err}
		}

		return box.SubmitAll(ctx, n, []client.Wish{wish})[0]
	}

	_, isSettled, _ := box.Lookup(wish.Reference, nil) // The submission has reported errors.

	switch {
	case isSettled && errors.Is(sent.Err, client.ErrReferenceConflict):
		return endOpening(box, wish.Reference, "with other terms")
	case isSettled && stored != nil && sent.Err == nil && sent.Signed.SessionEnd() <= s.payer.Now().Unix():
		return endOpening(box, wish.Reference, "and its session has expired")
	}

	return sent
}

// hasSettledOther reports whether the stored opening of a reference has settled in place of a correction.
func hasSettledOther(sent client.Sent) bool {
	e, ok := errors.AsType[*client.ConflictError](sent.Err)
	return ok && e.State == client.Settled
}

func lifetimeOf(i *intent.Intent) time.Duration {
	return time.Duration(i.Expires-i.Created) * time.Second
}

// endOpening forgets a settled opening, and returns the error that reports it.
func endOpening(box *client.Outbox, reference, how string) client.Sent {
	err := fmt.Errorf("%w, %s; a further opening would let the key spend in addition", ErrOpenedBefore, how)

	return client.Sent{Err: errors.Join(err, box.Forget(reference))}
}

// forgetOpenings forgets the openings that a successful opening or revoke has finished.
func (out *Outcome) forgetOpenings(ctx context.Context) error {
	i := &out.order.Intent

	var references []string

	for _, m := range out.payer.File.Mints {
		reference := OpeningReference(*i.To, m.Mint)

		stored, _, err := out.reader().Lookup(reference)
		if (stored != nil || err != nil) && (i.Kind == intent.Revoke || m.Mint == *i.Mint) {
			references = append(references, reference)
		}
	}

	if len(references) == 0 {
		return nil
	}

	box, err := out.payer.open(ctx, i.From, closeWait)
	if err != nil {
		return err
	}

	for _, reference := range references {
		err = errors.Join(err, box.Forget(reference))
	}

	return errors.Join(err, box.Close())
}
