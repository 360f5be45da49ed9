package client

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"

	"github.com/phantom-paradox/paradox/clients/go/internal/outboxstate"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/ledger"
	"github.com/phantom-paradox/paradox/network"
)

// An offer keeps the id of its first ask, wherever [Upkeep] moves it (docs/spec/resting.md).

// movingDetail explains the status of an offer between a cancel and its successor.
const movingDetail = "its seller is moving it to a new nonce, and it can be bought again after that"

// Latest returns the status of the ask that Intent and the proofs belong to. Unless an offer has moved, that is s.
// Store this one to verify it later, since JSON has only one id.
func (s *IntentStatus) Latest() *IntentStatus { return cmp.Or(s.latest, s) }

// A trail leads from the id that a caller has named to the latest ask of its offer.
type trail struct {
	named, latest intent.ID
	// file is nil until the caller or a node has supplied it.
	file *network.File
	// isExact keeps the trail at the named intent.
	isExact bool
	// passed are the asks that a node calls cancelled in favour of their successors.
	passed []*intent.Intent
}

func trailOf(f *network.File, id intent.ID) *trail { return &trail{named: id, latest: id, file: f} }

// follow returns the sighting of an offer, given a way to look at one intent. The ids of successors are computed, so
// they have the same terms, and their signatures bound the walk.
func (t *trail) follow(ctx context.Context, c *Client, look func(intent.ID) sighting) sighting {
	s := look(t.latest)

	for !t.isExact && s.err == nil && s.status.mayHaveMoved() {
		ask, err := t.verifiedAsk(ctx, c, s.status)
		if err != nil && s.status.Successor == nil && ctx.Err() == nil {
			break // A proxy need not pass the network file.
		} else if err != nil {
			return sighting{err: err}
		}

		next := idOf(t.file.Intents(), ledger.SuccessorOf(&ask.Intent))

		after := look(next)
		if isNotFound(after.err) {
			if s.status.Successor != nil && *s.status.Successor == next {
				return sighting{status: t.inMidMove(s.status)}
			}

			break
		}

		if after.err != nil {
			return after
		}

		t.passed = append(t.passed, &ask.Intent)
		t.latest = next
		s = after
	}

	if s.status != nil && !t.isExact {
		s.status = t.underName(s.status)
	}

	return s
}

func (t *trail) verifiedAsk(ctx context.Context, c *Client, s *IntentStatus) (*intent.Signed, error) {
	if t.file == nil {
		t.file = c.fileOfStatus(ctx, s)
	}

	if t.file == nil {
		return nil, s.unproven(errors.New("no node shows the file of its network"))
	}

	return s.signedIntent(t.file.Intents())
}

// mayHaveMoved reports whether a status is that of an ask whose nonce another intent has used.
func (s *IntentStatus) mayHaveMoved() bool {
	var i struct{ Kind intent.Kind }

	hasExpired := s.Dropped != nil && s.Dropped.Code == intent.Expired

	return s.State == Dropped && !hasExpired && json.Unmarshal(s.Intent, &i) == nil && i.Kind == intent.Ask
}

// underName returns the status of the latest ask as that of the offer.
func (t *trail) underName(latest *IntentStatus) *IntentStatus {
	latest.Successor = nil // The node's word is not passed on.
	if latest.ID == t.named {
		return latest
	}

	offer := *latest
	offer.ID = t.named
	offer.Successor = &latest.ID
	offer.latest = latest

	return &offer
}

// inMidMove returns the status of an offer whose latest ask is dropped, and whose successor has not arrived.
func (t *trail) inMidMove(latest *IntentStatus) *IntentStatus {
	return &IntentStatus{
		ID: t.named, State: Pending, Intent: latest.Intent, Successor: latest.Successor, latest: latest,
		Pending: &Reason{Code: intent.Deferred, Detail: movingDetail},
	}
}

// offerStatus asks one node about an intent, and follows its successors.
func (c *Client) offerStatus(ctx context.Context, t *trail) (*IntentStatus, error) {
	s := t.follow(ctx, c, func(id intent.ID) (s sighting) {
		s.status, s.err = c.status(ctx, id, "")
		return s
	})

	return s.status, s.err
}

// AskToBuy returns the id that a buy of an offer must name: that of the ask, or of its latest successor, which has the
// same terms. [Owner.Send] calls it for each buy.
func (c *Client) AskToBuy(ctx context.Context, f *network.File, ask intent.ID) (intent.ID, error) {
	t := trailOf(f, ask)

	s, _ := c.agreedOffer(ctx, f, t) // The submission reports a node that does not answer, or lacks the ask.
	if s == nil || s.Successor == nil {
		return ask, nil
	}

	latest, err := s.signedIntent(f.Intents())
	if err != nil {
		return ask, err
	}

	if *s.Successor != t.latest {
		t.passed = append(t.passed, &latest.Intent)
	}

	// Of two asks for tokens both can sell, so a seller's node could get a repeated call to buy each.
	p := c.newProver(f)
	for _, old := range t.passed {
		if old.Quantity != 0 && p.userOf(ctx, "", old).receipt() != outboxstate.OtherReceipt {
			return ask, fmt.Errorf("%w: no receipt shows that %s has moved; "+
				"unless you have tried to buy it before, buy %s", ErrUnproven, ask, s.Successor)
		}
	}

	return *s.Successor, nil
}

// resultOfOffer returns the result of a submitted ask as that of its offer. A node calls a moved ask dropped.
func (o *Outbox) resultOfOffer(ctx context.Context, ask *intent.Signed, r Result) (_ Result, hasMoved bool) {
	if ask.Kind != intent.Ask || isLive(r) {
		return r, false
	}

	f := o.node.fileFor(ctx, ask)
	if f == nil {
		return r, false
	}

	latest, isMoving := o.storedOffer(ask)
	hasSuccessor := latest.Nonce != ask.Nonce
	moved := Result{ID: new(idOf(f.Intents(), &ask.Intent)), State: Pending}

	s, err := o.node.ProvenIntent(ctx, f, idOf(f.Intents(), &latest.Intent))
	if err == nil && s.State != Dropped && (hasSuccessor || s.Successor != nil) {
		moved.State = s.State
		return moved, true
	}

	// What this outbox has moved ends only with a receipt for its latest nonce.
	canSell := hasSuccessor && mayStillSettle(ask.Expires)
	if isMoving || (canSell && o.node.newProver(f).userOf(ctx, "", &latest.Intent).receipt() != outboxstate.OtherReceipt) {
		return moved, true
	}

	return r, false
}
