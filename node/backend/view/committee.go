package view

import (
	"errors"
	"fmt"
	"slices"
	"sync"

	"github.com/libp2p/go-libp2p/core/peer"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/ledger"
	"github.com/phantom-paradox/paradox/network"
	"github.com/phantom-paradox/paradox/node/committee/epochs"
	"github.com/phantom-paradox/paradox/p2p"
	"github.com/phantom-paradox/paradox/wire"
)

// Members returns the members of the epoch that this node is in.
func (n *Node) Members() []network.Member { return n.Engine.Status().Members(n.File) }

// NameOf returns the name of a member of this epoch, or of an earlier one that this node knows; ""
// if the key is no member's.
func (n *Node) NameOf(key intent.Key) string {
	for _, list := range [][]network.Member{n.Members(), n.File.Members} {
		if i := network.IndexOf(list, key); i >= 0 {
			return list[i].Name
		}
	}
	s := n.Engine.Status()
	epochs, err := n.Epochs(s.Epoch, s.Height)
	if err != nil {
		return ""
	}

	for _, e := range epochs {
		for _, m := range e.Members {
			if m.Key == key {
				return m.Name
			}
		}
	}
	return ""
}

// Removed reports when this node's key was removed from the committee; "" if it is a member or never was one.
func (n *Node) Removed() string {
	s := n.Engine.Status()
	if s.Epoch == 0 || network.IndexOf(n.Members(), n.Self) >= 0 {
		return ""
	}
	last, was := uint32(0), network.IndexOf(n.File.Members, n.Self) >= 0
	epochs, err := n.Epochs(s.Epoch, s.Height)
	if err != nil {
		return ""
	}

	for i, e := range epochs {
		for _, m := range e.Members {
			if m.Key == n.Self {
				last, was = uint32(i)+1, true
			}
		}
	}
	if !was {
		return ""
	}
	return fmt.Sprintf("the committee removed this node's key; that was epoch %d", last)
}

// MemberOf returns the name of the member with a peer id, "" if there is none.
func (n *Node) MemberOf(id peer.ID) string {
	raw, err := p2p.PublicKey(id)
	if err != nil || len(raw) != len(intent.Key{}) {
		return ""
	}
	if network.IndexOf(n.Members(), intent.Key(raw)) < 0 {
		return ""
	}
	return n.NameOf(intent.Key(raw))
}

// epochChain caches the wire forms of the changes of members, up to the highest epoch that was asked for.
type epochChain struct {
	mu   sync.Mutex
	list []wire.Epoch
}

// Epochs returns the certificates of changes up to an epoch, or wire.ErrNotReady while one is not proved.
func (n *Node) Epochs(epoch uint32, settled uint64) ([]wire.Epoch, error) {
	if epoch == 0 {
		return nil, nil
	}

	proved, err := n.Changes.Through(epoch, settled)
	if errors.Is(err, epochs.ErrUnproved) {
		return nil, fmt.Errorf("%w: %w", wire.ErrNotReady, err)
	}
	if err != nil {
		return nil, err
	}

	c := &n.epochs
	c.mu.Lock()
	defer c.mu.Unlock()
	for i := len(c.list); i < len(proved); i++ {
		h, err := ledger.ParseHeader(proved[i].Body)
		if err != nil {
			return nil, fmt.Errorf("change %d of the members: %w", i+1, err)
		}
		c.list = append(c.list,
			wire.Epoch{Members: Members(h.Members), HeaderBody: proved[i].Body, Certificate: Certificate(&proved[i])})
	}
	return slices.Clip(c.list[:len(proved)]), nil
}
