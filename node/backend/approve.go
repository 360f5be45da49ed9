package backend

import (
	"context"
	"errors"
	"fmt"

	"github.com/phantom-paradox/paradox/network"
	"github.com/phantom-paradox/paradox/node/backend/view"
	"github.com/phantom-paradox/paradox/node/committee/membership"
	"github.com/phantom-paradox/paradox/node/committee/succession"
	"github.com/phantom-paradox/paradox/wire"
)

// approve records an operator's signed approval and sends it on.
func (be *Backend) approve(ctx context.Context, data []byte) (*wire.Approved, error) {
	a, err := membership.Parse(data)
	if err == nil {
		err = be.Exchange.Add(a)
	}

	switch {
	case err == nil:
		be.Roll.Refresh(ctx) // The response tells the operator which members the change is waiting for.
	case errors.Is(err, membership.ErrNotReady):
		return nil, view.NotReady(be.Engine.Status())
	case errors.Is(err, membership.ErrKnown):
		err = nil // it was handed in twice
	case errors.Is(err, membership.ErrStale):
		return nil, fmt.Errorf("%w: %w; approve again in a second", wire.ErrRefused, err)

	case errors.Is(err, membership.ErrMalformed), errors.Is(err, membership.ErrImpossible),
		errors.Is(err, membership.ErrStranger), errors.Is(err, membership.ErrOld),
		errors.Is(err, membership.ErrEpoch), errors.Is(err, membership.ErrTime), errors.Is(err, membership.ErrTooMany):
		return nil, fmt.Errorf("%w: %w", wire.ErrRefused, err)
	}
	if err != nil {
		return nil, err
	}

	changes, amendments := be.Pending()
	return &wire.Approved{Changes: append([]wire.Change{}, changes...), PendingAmendments: amendments}, nil
}

// nameSuccessor records an operator's signed statement on the successor, and sends it on.
func (be *Backend) nameSuccessor(data []byte) (*wire.Stated, error) {
	s, err := succession.Parse(data)
	if err == nil {
		err = be.SuccessionSyncer.Add(s)
	}
	switch {
	case errors.Is(err, succession.ErrNotReady):
		return nil, view.NotReady(be.Engine.Status())
	case errors.Is(err, succession.ErrKnown):
		return nil, fmt.Errorf("%w: %w; make the statement again in a second", wire.ErrRefused, err)
	case errors.Is(err, succession.ErrMalformed), errors.Is(err, succession.ErrStranger),
		errors.Is(err, succession.ErrTime):
		return nil, fmt.Errorf("%w: %w", wire.ErrRefused, err)
	case err != nil:
		return nil, err
	}

	members := be.overviews.Members()
	out := &wire.Stated{Members: []string{}, Threshold: network.Threshold(members)}
	for _, o := range be.SuccessionSyncer.Statements.All(members) {
		if i := network.IndexOf(members, o.From); i >= 0 && o.Successor == s.Successor {
			out.Members, out.Weight = append(out.Members, members[i].Name), out.Weight+uint32(members[i].Weight)
		}
	}
	return out, nil
}
