package consensus

import (
	"context"

	"github.com/phantom-paradox/paradox/ledger"
	"github.com/phantom-paradox/paradox/network"
)

// The member that has settled a height may be the only one that had all commits. The others are locked on its header
// and decide it again, but only if those that were down take part (docs/spec/round.md).

// reopenAfter is how many attempts in a row must find no certificate. A peer can be busy or new, and a home that is an
// old copy must see the certificate before it votes.
const reopenAfter = 3

// noteMiss counts an attempt that has found no certificate. If the node is to enter the height's round, it returns the
// events at which to open the state.
func (c *catchUp) noteMiss(ctx context.Context, f *follower) (list []ledger.Event, reopens bool) {
	list, ok := c.eventsToReopen(ctx, f)
	if !ok {
		c.misses = 0
		return nil, false
	}

	c.misses++

	return list, c.misses >= reopenAfter
}

// eventsToReopen returns the events before the one that settles the next height. ok is set if that is the vault's
// newest height, and this node is one of its members and connected to a quorum of them.
func (c *catchUp) eventsToReopen(ctx context.Context, f *follower) (list []ledger.Event, ok bool) {
	_, shown, ok := f.read(ctx)
	if !ok || shown == nil {
		return nil, false
	}

	// A later height shows that a quorum has the certificate.
	if later, err := settledBehind(c.Vault, shown.Number); err != nil || later != nil {
		return nil, false
	}

	list, err := f.readPage(f.next().after, shown.Number-1)
	if err != nil {
		return nil, false
	}

	op, err := f.next().open(list)

	return list, err == nil && network.IndexOf(op.Members(), c.Self) >= 0 && c.ConnectedToQuorum(op.Members())
}
