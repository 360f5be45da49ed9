package client

import (
	"fmt"
	"strings"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/internal/usererr"
)

// ErrNoReference means that a payment or an ask has no reference. Only its caller knows whether an equal call is a
// retry or a second payment.
var ErrNoReference = usererr.Input.Errorf("a payment or an ask needs a reference, which stays the same in each retry")

// needsReference reports whether the network would take two equal intents of a kind, and both could move money.
func needsReference(kind intent.Kind) bool { return kind == intent.Pay || kind == intent.Ask }

func isBlank(reference string) bool { return strings.TrimSpace(reference) == "" }

// newJob returns the job of a wish. Its reference is empty only for a session, a revoke or a cancel.
func (o *Outbox) newJob(w Wish) *job {
	j := &job{Wish: w}
	if !isBlank(w.Reference) {
		return j
	}

	o.mu.Lock()
	defer o.mu.Unlock()

	draft, err := w.Draft(1) // Any nonce shows the kind.

	switch {
	case err != nil:
		j.Err = err
	case needsReference(draft.Kind):
		j.Err = fmt.Errorf(`%w: pass the id of the order, as in Wish{Reference: "order 7"} or Submit(ctx, "order 7", …)`,
			ErrNoReference)
	case draft.Kind == intent.Session:
		j.Reference = ""
		j.opening = new(*draft)
	default:
		j.Reference, j.Err = o.nameByContent(*draft)
		j.RenewUnpaid = j.Reference != ""
	}

	return j
}

// nameByContent returns the reference of a buy or an issue, and "" for other kinds. It leaves out the fee, unless the
// outbox has the buy from 0.11.0, whose names include it. The caller holds o.mu.
func (o *Outbox) nameByContent(draft intent.Intent) (string, error) {
	if draft.Kind != intent.Buy || draft.Ask == nil {
		return referenceByContent(draft), nil
	}

	if err := o.load(); err != nil {
		return "", err
	}

	for _, r := range o.unnamed {
		first := r.attempts[0].Intent
		if first.Kind != intent.Buy || *first.Ask != *draft.Ask || !sameWish(first, draft) {
			continue
		}

		if stored := referenceByContent(first); r.name == nameOf(stored) {
			return stored, nil
		}
	}

	return referenceByContent(withoutFee(draft)), nil
}

func withoutFee(i intent.Intent) intent.Intent {
	i.Fee = 0
	return i
}

// referenceByContent returns a name for all of a buy or an issue but its nonce and times, and "" for other kinds. The
// network takes one buy of an ask and one issue of an item.
func referenceByContent(i intent.Intent) string {
	if i.Kind != intent.Buy && i.Kind != intent.Issue {
		return ""
	}

	i.Nonce = 1
	i.Created = 1
	i.Expires = 1

	return fmt.Sprint(i.Kind, " ", nameOf(string((&intent.Signed{Intent: i}).Encode())))
}

// isNamedByContent reports whether a record's reference is one of [Outbox.nameByContent].
func (r *record) isNamedByContent() bool {
	first := r.attempts[0].Intent
	reference := referenceByContent(withoutFee(first))

	return reference != "" && (r.name == nameOf(reference) || r.name == nameOf(referenceByContent(first)))
}
