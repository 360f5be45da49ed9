package overview

import (
	"context"
	"encoding/hex"
	"errors"
	"fmt"

	"github.com/phantom-paradox/paradox/network"
	"github.com/phantom-paradox/paradox/node/backend/view"
	"github.com/phantom-paradox/paradox/node/committee/succession"
	"github.com/phantom-paradox/paradox/wire"
)

// successor returns the network that the committee has announced as the next one, nil if there is none.
func (rp *Reporter) successor() *wire.Successor {
	a := rp.SuccessionSyncer.Announced()
	if a == nil {
		return nil
	}
	out := &wire.Successor{Name: a.Successor.Name, Hash: a.Successor.Hash, URL: a.Successor.URL, Since: a.Successor.Since,
		Weight: a.Weight}
	for _, s := range a.Statements {
		out.Statements = append(out.Statements, hex.EncodeToString(s.Encode()))
	}
	return out
}

// NameSuccessor records an operator's signed statement on the successor, and sends it on.
func (rp *Reporter) NameSuccessor(_ context.Context, data []byte) (*wire.Stated, error) {
	s, err := succession.Parse(data)
	if err == nil {
		err = rp.SuccessionSyncer.Add(s)
	}
	switch {
	case errors.Is(err, succession.ErrNotReady):
		return nil, view.NotReady(rp.Engine.Status())
	case errors.Is(err, succession.ErrKnown):
		return nil, fmt.Errorf("%w: %w; make the statement again in a second", wire.ErrRefused, err)
	case errors.Is(err, succession.ErrMalformed), errors.Is(err, succession.ErrStranger), errors.Is(err, succession.ErrTime):
		return nil, fmt.Errorf("%w: %w", wire.ErrRefused, err)
	case err != nil:
		return nil, err
	}

	members := rp.Members()
	out := &wire.Stated{Members: []string{}, Threshold: network.Threshold(members)}
	for _, o := range rp.SuccessionSyncer.Statements.All(members) {
		if i := network.IndexOf(members, o.From); i >= 0 && o.Successor == s.Successor {
			out.Members, out.Weight = append(out.Members, members[i].Name), out.Weight+uint32(members[i].Weight)
		}
	}
	return out, nil
}
