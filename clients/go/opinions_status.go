package client

import (
	"context"
	"errors"
	"slices"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/network"
)

// A goalCheck reports whether a status is what its caller waits for. It returns an error for a false proof.
type goalCheck func(*IntentStatus) (bool, error)

// noGoal is the check of a caller that waits for nothing.
func noGoal(*IntentStatus) (bool, error) { return false, nil }

// A sighting is one node's status of an intent, after its check.
type sighting struct {
	status *IntentStatus
	// node is the index of the node that has answered, among those of the client that has asked.
	node   int
	isGoal bool
	// isDisputed reports whether no second node says the same, and one does not know the intent.
	isDisputed bool
	// isLone reports whether at most one node has answered.
	isLone bool
	// witness is that node, or else the one that was asked first.
	witness string
	// err is that of the request if status is nil, and otherwise that of the check.
	err error
}

// isOver reports whether the node says that waiting does not help.
func (s sighting) isOver() bool {
	return s.err == nil && !s.isGoal && (s.status.State == Dropped || s.status.Stalled())
}

func (s sighting) isAnswer() bool { return s.status != nil || isNotFound(s.err) }

func (s sighting) isLive() bool { return s.err == nil && !s.isOver() }

func (c *Client) sight(ctx context.Context, id intent.ID, query string, check goalCheck) (s sighting) {
	s.node = c.attribute(func(c *Client) { s.status, s.err = c.status(ctx, id, query) })
	if s.err == nil {
		s.isGoal, s.err = check(s.status)
	}

	s.isGoal = s.isGoal && s.err == nil

	return s
}

// secondSight returns the sighting that counts, of a first one and those of the other nodes. That is one which
// reaches the goal, whose node is preferred from then on. Otherwise it takes two nodes that call the intent over to
// outweigh one that has it.
func (c *Client) secondSight(ctx context.Context, id intent.ID, check goalCheck, first sighting) sighting {
	if first.isGoal {
		return first
	}

	all := []sighting{first}
	witness := c.nodes[first.node]
	ask := func(ctx context.Context, node *Client) sighting { return node.sight(ctx, id, "", check) }

	for node, s := range askNodes(ctx, c, c.beside(first.node), ask) {
		if s.isGoal {
			c.prefer(node)
			return s
		}

		if s.isAnswer() {
			witness = c.nodes[node]
		}

		all = append(all, s)

		for _, says := range []func(sighting) bool{sighting.isOver, sighting.isLive} {
			if agreeing := only(all, says); len(agreeing) > 1 {
				return agreeing[0]
			}
		}
	}

	usable := append(only(all, sighting.isLive), only(all, sighting.isOver)...)

	lone := append(usable, first)[0]
	lone.isDisputed = slices.ContainsFunc(all, func(s sighting) bool { return isNotFound(s.err) })
	lone.isLone = len(only(all, sighting.isAnswer)) < 2
	lone.witness = witness

	return lone
}

// AgreedIntent is [Client.Intent], but asks other nodes if the first fails, calls the intent dropped or stalled, or
// shows a false intent or receipt. The result is still a claim, which the caller verifies.
func (c *Client) AgreedIntent(ctx context.Context, f *network.File, id intent.ID) (*IntentStatus, error) {
	return c.agreedOffer(ctx, f, trailOf(f, id))
}

func (c *Client) agreedOffer(ctx context.Context, f *network.File, t *trail) (*IntentStatus, error) {
	s := t.follow(ctx, c, func(id intent.ID) (s sighting) {
		s.status, s.err = c.agreedStatus(ctx, f, id)
		return s
	})

	return s.status, s.err
}

// agreedStatus is [Client.AgreedIntent] for one intent, without its successors.
func (c *Client) agreedStatus(ctx context.Context, f *network.File, id intent.ID) (*IntentStatus, error) {
	if !c.HasOthers() {
		return c.status(ctx, id, "")
	}

	check := func(s *IntentStatus) (bool, error) {
		if _, err := s.signedIntent(f.Intents()); err != nil {
			return false, err
		}

		return c.provenState(ctx, f, Settled)(s)
	}

	s := c.sight(ctx, id, "", check)
	if !s.isLive() {
		s = c.secondSight(ctx, id, check, s)
	}

	if s.status == nil {
		return nil, s.err
	}

	return s.status, nil
}

// ProvenIntent is [Client.Intent], and returns [ErrUnproven] for an accepted or settled intent without a
// receipt. Unless the first node proves that the intent has settled, it also asks others. While the intent is pending,
// the node asks the members whether they have it, which takes up to a second.
func (c *Client) ProvenIntent(ctx context.Context, f *network.File, id intent.ID) (*IntentStatus, error) {
	check := c.provenState(ctx, f, Settled)

	s := trailOf(f, id).follow(ctx, c, func(id intent.ID) sighting {
		return c.orKept(ctx, id, check, c.secondSight(ctx, id, check, c.sight(ctx, id, "?members=true", check)))
	})
	if s.err != nil {
		return nil, s.err
	}

	c.keepReceipt(s.status, true)

	return s.status, nil
}

// provenState returns the check for a state, which must have its receipt if it is accepted or settled.
func (c *Client) provenState(ctx context.Context, f *network.File, state State) goalCheck {
	return func(s *IntentStatus) (_ bool, err error) {
		if s.State == Accepted || s.State == Settled {
			_, err = c.VerifyReceipt(ctx, f, s)
		}

		return s.State == state || s.State == Settled, err
	}
}

// withReceipt returns a check that also needs the receipt of an accepted or settled intent. A caller may trust its
// first node, but not for that reason the others.
func (c *Client) withReceipt(ctx context.Context, check goalCheck) goalCheck {
	return func(s *IntentStatus) (bool, error) {
		isGoal, err := check(s)
		if err != nil || (s.State != Accepted && s.State != Settled) {
			return isGoal, err
		}

		f := c.fileOfStatus(ctx, s)
		if f == nil {
			return false, s.unproven(errors.New("no node shows the file of its network"))
		}

		_, err = c.VerifyReceipt(ctx, f, s)

		return isGoal, err
	}
}

// signedIntent returns the intent of a status, if it has the status's id and a valid signature.
func (s *IntentStatus) signedIntent(n *intent.Network) (*intent.Signed, error) {
	if err := s.CheckReadableBy(n); err != nil {
		return nil, err
	}

	signed, err := intent.ParseJSON(s.Intent, n)
	if err != nil {
		return nil, s.unproven(err)
	}

	if got, err := signed.ID(n); err != nil || got != s.Latest().ID || signed.Verify(cofactored(n)) != nil {
		return nil, s.unproven(errors.New("the answer has another intent, or a false signature"))
	}

	return signed, nil
}
