package rollcall

import (
	"errors"
	"fmt"
	"sync"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/ledger"
	"github.com/phantom-paradox/paradox/network"
	"github.com/phantom-paradox/paradox/node/committee/liveness"
	"github.com/phantom-paradox/paradox/node/committee/membership"
)

// decideRemovals stores the roll, and then signs the approvals and withdrawals that are due.
func (c *Caller) decideRemovals(now membership.Committee, settled uint64) {
	history := sync.OnceValues(func() (liveness.History, bool) {
		past, err := c.pastCommittees(now.Epoch, settled)
		if err != nil {
			c.Logger.Debug("no removal is approved without the past committees", "err", err)
		}

		return liveness.History{Past: past, Clock: c.earliest()}, err == nil
	})

	removals := c.remover.Decide(c.roll, liveness.Policy{After: c.RemoveAfter, Held: c.held(now.Epoch), History: history})
	stored := c.disk.update(record{Epoch: now.Epoch, Counts: c.roll.Counts(), Remover: c.remover})

	for _, r := range removals {
		if stored == nil || r.Term.Made == r.Term.Expires { // A withdrawal must not wait.
			c.sign(now, r)
		}
	}
}

// held returns the approvals of removals that this node's key has signed.
func (c *Caller) held(epoch uint32) map[intent.Key]liveness.Term {
	held := map[intent.Key]liveness.Term{}

	for _, a := range c.Board.All(epoch) {
		if a.From == c.self && a.Change.Remove != nil {
			held[*a.Change.Remove] = liveness.Term{Made: a.Made, Expires: a.Expires}
		}
	}

	return held
}

func (c *Caller) sign(now membership.Committee, r liveness.Removal) {
	name := now.Members[network.IndexOf(now.Members, r.Key)].Name

	err := c.Approve(membership.Sign(c.Key, c.File.Hash(), membership.Approval{
		Epoch: now.Epoch, Change: membership.Change{Remove: &r.Key}, Made: r.Term.Made, Expires: r.Term.Expires,
	}))

	switch {
	case errors.Is(err, membership.ErrEpoch), errors.Is(err, membership.ErrStale): // Others were faster.
	case err != nil:
		c.Logger.Warn("this node could not approve or withdraw a removal", "member", name, "err", err)
	case r.Term.Made == r.Term.Expires:
		c.Logger.Info("this node withdraws its approval of a removal", "member", name)
	case r.Replaces.Expires < r.Term.Made:
		c.Logger.Warn("this node approves the removal of an absent member", "member", name,
			"committee.remove_after", c.RemoveAfter)
	}
}

// pastCommittees returns the committees of all epochs before one.
func (c *Caller) pastCommittees(epoch uint32, settled uint64) ([]liveness.PastCommittee, error) {
	changes, err := c.Epochs(epoch, settled)
	if err != nil {
		return nil, err
	}

	if len(changes) != int(epoch) {
		return nil, fmt.Errorf("%d of %d changes are proved", len(changes), epoch)
	}

	past := make([]liveness.PastCommittee, len(changes))
	members := c.File.Members

	for i := range changes {
		h, err := ledger.ParseHeader(changes[i].Body)
		if err != nil {
			return nil, fmt.Errorf("change %d of the members: %w", i+1, err)
		}

		past[i] = liveness.PastCommittee{Weight: network.Total(members), Ended: h.Time}
		members = h.Members
	}

	return past, nil
}
