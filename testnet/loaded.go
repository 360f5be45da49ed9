package testnet

import (
	"context"
	"crypto/ed25519"
	"crypto/sha256"
	"encoding/binary"
	"errors"
	"fmt"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/network"
	"github.com/phantom-paradox/paradox/testnet/traffic"
)

// A LoadTarget describes a running testnet to a load generator.
type LoadTarget struct {
	Network *network.File
	Members []string             // URLs of the members
	Wallets []ed25519.PrivateKey // with a balance of the first mint
}

// GossipPublisher returns what publishes lists of intents by gossip. stop ends it.
func GossipPublisher(ctx context.Context, f *network.File) (publish func(context.Context, []*intent.Signed) error, stop func() error, err error) {
	g, err := newGossipPeer(ctx, f)
	if err != nil {
		return nil, nil, err
	}
	if err := g.ready(ctx); err != nil {
		return nil, nil, errors.Join(err, g.Close())
	}
	return g.Publish, g.Close, nil
}

// PrepareLoad gives wallets a balance in the vault of a running testnet. The same testnet has the same wallets each time.
func PrepareLoad(ctx context.Context, home string, wallets int) (*LoadTarget, error) {
	s, f, b, err := openBank(ctx, home)
	if err != nil {
		return nil, err
	}

	t := &LoadTarget{Network: f}
	mint := f.Mints[0].Mint
	var owners []intent.Key
	var deposits []traffic.Deposit
	for n := range wallets {
		seed := sha256.Sum256(binary.BigEndian.AppendUint64(append([]byte("load"), s.Secret[:]...), uint64(n)))
		key := ed25519.NewKeyFromSeed(seed[:])
		owner := intent.Key(key.Public().(ed25519.PublicKey))
		t.Wallets, owners, b.wallets[owner] = append(t.Wallets, key), append(owners, owner), key
		deposits = append(deposits, traffic.Deposit{Wallet: owner, Mint: mint, Amount: openingUnits})
	}

	if b.numbers[mint], err = b.client.OpenEntries(ctx, b.payer, mint, owners); err != nil {
		return nil, fmt.Errorf("opening entries: %w", err)
	}
	if err := b.deposit(ctx, mint, deposits); err != nil {
		return nil, err
	}
	for _, n := range s.Nodes {
		if n.Member {
			t.Members = append(t.Members, "http://"+n.API)
		}
	}
	return t, nil
}
