package testnet

import (
	"context"
	"crypto/ed25519"
	"crypto/sha256"
	"encoding/binary"
	"errors"
	"fmt"
	"slices"
	"time"

	client "github.com/phantom-paradox/paradox/clients/go"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/network"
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

const (
	// balanceWait bounds how long the members may take to see a deposit, or to settle a height after it.
	balanceWait = 5 * time.Minute
	// stageWallets is how many wallets are funded between two heights. A height has to apply all events
	// since the last one within a view, and the measured ones should not have that work.
	stageWallets = 5_000
)

// PrepareLoad gives wallets a balance in the vault of a running testnet, and waits until all members
// see it. The same testnet has the same wallets each time.
func PrepareLoad(ctx context.Context, home string, wallets int) (*LoadTarget, error) {
	s, f, b, err := openBank(ctx, home)
	if err != nil {
		return nil, err
	}

	t := &LoadTarget{Network: f}
	for _, n := range s.Nodes {
		if n.Member {
			t.Members = append(t.Members, "http://"+n.API)
		}
	}

	var owners []intent.Key
	for n := range wallets {
		seed := sha256.Sum256(binary.BigEndian.AppendUint64(append([]byte("load"), s.Secret[:]...), uint64(n)))
		key := ed25519.NewKeyFromSeed(seed[:])
		t.Wallets, owners, b.wallets[keyOf(key)] = append(t.Wallets, key), append(owners, keyOf(key)), key
	}

	if owners, err = b.lackingFunds(ctx, f.Mints[0].Mint, owners); err != nil {
		return nil, err
	}

	for stage := range slices.Chunk(owners, stageWallets) {
		last := stage[len(stage)-1]
		err := b.topUp(ctx, f.Mints[0].Mint, stage)
		if err == nil {
			err = t.awaitDeposit(ctx, last)
		}
		if err == nil {
			err = t.settleHeight(ctx, b.wallets[last])
		}
		if err != nil {
			return nil, err
		}
	}
	return t, nil
}

// settleHeight causes a height with an intent that moves no money, and waits until it has settled.
func (t *LoadTarget) settleHeight(ctx context.Context, key ed25519.PrivateKey) error {
	ctx, cancel := context.WithTimeout(ctx, balanceWait)
	defer cancel()
	c, err := client.New(t.Members[0])
	if err != nil {
		return err
	}
	defer c.Close()

	owner, now := keyOf(key), time.Now().Unix()
	nonce, err := c.Nonce(ctx, owner, owner)
	if err != nil {
		return fmt.Errorf("asking for the nonce of %s: %w", owner, err)
	}
	cause := intent.Intent{
		Kind: intent.Cancel, From: owner, Nonce: nonce.Next, Created: now, Expires: now + t.Network.MaxAge.Default,
	}
	if t.Network.Params.Slice > 0 { // A new item closes a window after its tick.
		cause.Kind, cause.To, cause.Item = intent.Issue, &owner, fmt.Sprintf("%s/funded-%d", owner, nonce.Next)
	}

	signed, err := intent.Sign(key, t.Network.Intents(), cause)
	if err != nil {
		return err
	}

	id, err := signed.ID(t.Network.Intents())
	if err == nil {
		_, err = c.Submit(ctx, []*intent.Signed{signed})
	}
	if err == nil {
		_, err = c.Await(ctx, id, client.Settled)
	}
	if err != nil {
		return fmt.Errorf("settling a height with the deposits: %w", err)
	}
	return nil
}

// awaitDeposit waits until each member shows the opening balance of a wallet.
func (t *LoadTarget) awaitDeposit(ctx context.Context, wallet intent.Key) error {
	ctx, cancel := context.WithTimeout(ctx, balanceWait)
	defer cancel()
	for _, address := range t.Members {
		c, err := client.New(address)
		if err != nil {
			return err
		}
		defer c.Close()

		for {
			if w, err := c.Wallet(ctx, wallet); err == nil && len(w.Entries) > 0 && w.Entries[0].Balance >= openingUnits {
				break
			}
			select {
			case <-time.After(tick):
			case <-ctx.Done():
				return fmt.Errorf("%s does not see the deposit of %s: %w", address, wallet, ctx.Err())
			}
		}
	}
	return nil
}
