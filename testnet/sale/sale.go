// Package sale deposits an item in the vault, sells it in a running network, and has its buyer withdraw it. It uses a cluster's endpoint and a node's
// API like any client, so its steps are the same on every chain.
package sale

import (
	"context"
	"crypto/ed25519"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/gagliardetto/solana-go"

	"github.com/phantom-paradox/paradox/chain/vault"
	"github.com/phantom-paradox/paradox/chain/wallet"
	client "github.com/phantom-paradox/paradox/clients/go"
	"github.com/phantom-paradox/paradox/clients/go/draft"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/ledger"
)

// every is the interval at which the chain and the node are asked again.
const every = 100 * time.Millisecond

// A Sale is the sale of one item. Call its methods in the order in which they stand here; each returns when its step is done, or when ctx ends.
// The seller and the buyer must sign nothing else meanwhile, and both need an entry of the price's mint.
type Sale struct {
	Chain *wallet.Client // of the network's vault
	Node  *client.Client
	Net   *intent.Network

	Payer  solana.PrivateKey // pays for all transactions
	Item   solana.PrivateKey // of the item's mint, which does not exist yet
	Seller ed25519.PrivateKey
	Buyer  ed25519.PrivateKey

	Price string // in the unit of Mint, such as 2.5
	Mint  string // symbol or key
}

func public(k ed25519.PrivateKey) intent.Key { return intent.Key(solana.PrivateKey(k).PublicKey()) }

// Name returns the item's name in intents.
func (s *Sale) Name() string { return ledger.DepositedItem(s.mint()) }

func (s *Sale) mint() intent.Key { return intent.Key(s.Item.PublicKey()) }

// Deposit makes the item, a token of supply one, and deposits it for the seller. It returns when the node knows the item as the seller's.
func (s *Sale) Deposit(ctx context.Context) error {
	seller := public(s.Seller)
	if err := s.Chain.CreateItem(ctx, s.Payer, s.Item, solana.PublicKey(seller)); err != nil {
		return err
	}
	i, err := s.Chain.Item(ctx, seller, s.mint())
	if err != nil {
		return err
	}
	if err := i.Check(); err != nil {
		return fmt.Errorf("item %s: %w", i.Mint, err)
	}
	if err := s.Chain.DepositItemBy(ctx, s.Payer, solana.PrivateKey(s.Seller), i); err != nil {
		return err
	}

	return Until(ctx, "the node knows the item", func() (bool, error) {
		w, err := s.Node.Wallet(ctx, seller)
		return err == nil && slices.Contains(w.Items, s.Name()), err
	})
}

// Offer asks the price for the item, and returns the ask.
func (s *Sale) Offer(ctx context.Context) (intent.ID, error) {
	return s.hand(ctx, s.Seller, func(b *draft.Builder) (*intent.Intent, error) { return b.Ask(s.Net, s.Name(), "", s.Price, s.Mint, "") })
}

// Buy buys the item and returns the intent when its height has settled: the item is the buyer's then, and the money the seller's.
func (s *Sale) Buy(ctx context.Context, ask intent.ID) (*client.IntentStatus, error) {
	mint, price, err := draft.Price(s.Net, s.Price, s.Mint)
	if err != nil {
		return nil, err
	}
	id, err := s.hand(ctx, s.Buyer, func(b *draft.Builder) (*intent.Intent, error) { return b.Buy(s.Net, ask, mint, price) })
	if err != nil {
		return nil, err
	}

	is, err := s.Node.Await(ctx, id, client.Settled)
	if err == nil && is.State != client.Settled {
		err = fmt.Errorf("the purchase is %s: %+v", is.State, is.Dropped)
	}
	return is, err
}

func (s *Sale) hand(ctx context.Context, key ed25519.PrivateKey, build func(*draft.Builder) (*intent.Intent, error)) (intent.ID, error) {
	return Hand(ctx, s.Node, s.Net, public(key), key, build)
}

// Hand builds an intent of a wallet, signs it with the wallet's key or a session's, and gives it to the node.
func Hand(ctx context.Context, node *client.Client, n *intent.Network, from intent.Key, key ed25519.PrivateKey, build func(*draft.Builder) (*intent.Intent, error)) (intent.ID, error) {
	signer := public(key)
	nonce, err := node.Nonce(ctx, from, signer)
	if err != nil {
		return intent.ID{}, err
	}
	made, err := build(&draft.Builder{From: from, Signer: signer, Nonce: nonce.Next, Now: time.Now()})
	if err != nil {
		return intent.ID{}, err
	}
	signed, err := intent.Sign(key, n, *made)
	if err != nil {
		return intent.ID{}, err
	}

	got, err := node.Submit(ctx, []*intent.Signed{signed})
	switch {
	case err != nil:
		return intent.ID{}, err
	case got[0].Code != "":
		return intent.ID{}, fmt.Errorf("the node refuses the %s: %s; %s", made.Kind, got[0].Detail, got[0].Remedy)
	}
	return *got[0].ID, nil
}

// Withdraw has the buyer request the item, and take it as soon as the vault gives it.
func (s *Sale) Withdraw(ctx context.Context) error {
	buyer := solana.PrivateKey(s.Buyer)
	if err := s.Chain.RequestItemBy(ctx, s.Payer, buyer, s.mint()); err != nil {
		return err
	}

	return Until(ctx, "the vault gives the item", func() (bool, error) {
		i, err := s.Chain.Item(ctx, public(s.Buyer), s.mint())
		if err != nil || i.Vault == nil {
			return err == nil, err
		}
		v, now, err := s.Chain.Vault(ctx)
		if err != nil {
			return false, err
		}

		switch wallet.NextStep(v, i.Entry(), now).Step {
		case wallet.StepDrop:
			return false, s.Chain.DropPendingBy(ctx, s.Payer)
		case wallet.StepTake:
			err := s.Chain.WithdrawItemBy(ctx, s.Payer, buyer, i)
			return err == nil, err
		}
		return false, nil
	})
}

// Until calls done until it returns true. A refusal by the vault that time can end, and a node that does not answer, are no reason to give up.
func Until(ctx context.Context, what string, done func() (bool, error)) error {
	t := time.NewTicker(every)
	defer t.Stop()
	for {
		ok, err := done()
		var refused *wallet.FailedError
		switch {
		case ok:
			return nil
		case errors.Is(err, wallet.ErrExpired):
		case errors.As(err, &refused) && refused.Code != vault.Locked && refused.Code != vault.HeightPending:
			return err
		}

		select {
		case <-ctx.Done():
			return fmt.Errorf("waiting until %s: %w", what, errors.Join(ctx.Err(), err))
		case <-t.C:
		}
	}
}
