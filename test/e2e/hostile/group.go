package hostile

import (
	"cmp"
	"context"
	"crypto/ed25519"
	"errors"
	"slices"
	"sync"

	"github.com/ipfs/go-cid"

	"github.com/phantom-paradox/paradox/network"
)

// GroupConfig has the members of a group, and what they know of the network.
type GroupConfig struct {
	File    *network.File
	Blocks  func(ctx context.Context) []cid.Cid // the newest batches
	Wallets []ed25519.PrivateKey                // with money; peers of the kind DustBundles have one each, as far as there are some
	Kinds   []Kind
	Each    int // peers of each kind
}

// A Group is a number of hostile peers that attack at the same time.
type Group struct{ peers []*Peer }

// Deeds counts the actions of the peers of one kind.
type Deeds struct {
	Kind    Kind   `json:"kind"`
	Done    uint64 `json:"done"`
	Refused uint64 `json:"refused"`
	Why     string `json:"why,omitempty"` // the newest refusal
}

// Attack connects all peers of a group, and then begins their attacks.
func Attack(ctx context.Context, cfg GroupConfig) (*Group, error) {
	g := new(Group)
	for n := range cfg.Each * len(cfg.Kinds) {
		own := Config{File: cfg.File, Blocks: cfg.Blocks, Wallet: cfg.Wallets[n/len(cfg.Kinds)%len(cfg.Wallets)]}
		p, err := New(ctx, cfg.Kinds[n%len(cfg.Kinds)], own, n)
		if err != nil {
			return nil, errors.Join(err, g.Close())
		}
		g.peers = append(g.peers, p)
	}

	for _, p := range g.peers {
		p.Attack(ctx)
	}
	return g, nil
}

// Deeds returns what the group has done until now, sorted by kind.
func (g *Group) Deeds() (list []Deeds) {
	for _, p := range g.peers {
		at, known := slices.BinarySearchFunc(list, p.Kind, func(d Deeds, k Kind) int { return cmp.Compare(d.Kind, k) })
		if !known {
			list = slices.Insert(list, at, Deeds{Kind: p.Kind})
		}

		done, refused, why := p.Deeds()
		list[at].Done += done
		list[at].Refused += refused
		if why != nil {
			list[at].Why = why.Error()
		}
	}
	return list
}

// Close ends all attacks.
func (g *Group) Close() error {
	errs := make([]error, len(g.peers))
	var wg sync.WaitGroup
	for n, p := range g.peers {
		wg.Go(func() { errs[n] = p.Close() })
	}
	wg.Wait()
	return errors.Join(errs...)
}
