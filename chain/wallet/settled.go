package wallet

import (
	"context"
	"errors"
	"fmt"

	"github.com/gagliardetto/solana-go/rpc"

	"github.com/phantom-paradox/paradox/chain"
	"github.com/phantom-paradox/paradox/chain/vault"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/ledger"
)

// SettledDigest returns the digest of the header that settled a height at finalized commitment; ok is false if none has yet. For a
// height below the vault's own it follows all transactions of the vault, as History does, or returns ErrPruned.
// It asks several endpoints as [chain.Agreed] does.
func (c *Client) SettledDigest(
	ctx context.Context, f *vault.Founding, height uint64,
) (digest intent.Hash, ok bool, err error) {
	type answer struct {
		digest intent.Hash
		ok     bool
	}

	behind := false
	agreed, err := chain.AgreedOr(c.cfg.RPC, func(at chain.Client) (a answer, err error) {
		a.digest, a.ok, err = c.through(at).settledDigest(ctx, f, height)
		behind = behind || err == nil && !a.ok || errors.Is(err, ErrNoVault)
		return a, err
	}, func(a answer) bool { return ctx.Err() == nil && (!behind || !a.ok) })
	if behind && errors.Is(err, chain.ErrDisagreement) { // One of them may only lag.
		return digest, false, nil
	}
	return agreed.digest, agreed.ok, err
}

// VouchedMembers returns the vault's members. It asks several endpoints as [chain.Agreed] does. If only one of them
// answers, its members count only if vouch accepts them.
func (c *Client) VouchedMembers(ctx context.Context, vouch func([]vault.Member) bool) ([]vault.Member, error) {
	lists := map[string][]vault.Member{}
	agreed, err := chain.AgreedOr(c.cfg.RPC, func(at chain.Client) (string, error) {
		v, _, err := c.through(at).Vault(ctx)
		if err != nil {
			return "", err
		}
		text := fmt.Sprint(v.Members)
		lists[text] = v.Members
		return text, nil
	}, func(text string) bool { return ctx.Err() == nil && vouch(lists[text]) })
	return lists[agreed], err
}

// through returns a client that reads from another endpoint, whatever slot that shows.
func (c *Client) through(at chain.Client) *Client {
	other := *c
	other.cfg.RPC, other.acceptsStale = at, true
	return &other
}

// settledDigest is SettledDigest as one endpoint shows it.
func (c *Client) settledDigest(
	ctx context.Context, f *vault.Founding, height uint64,
) (digest intent.Hash, ok bool, err error) {
	v, _, err := chain.ReadVault(ctx, c.cfg.RPC, c.cfg.Addresses.Vault, rpc.CommitmentFinalized)
	switch {
	case err != nil:
		return digest, false, err
	case v == nil:
		return digest, false, fmt.Errorf("%w: there is nothing at %s", ErrNoVault, c.cfg.Addresses.Vault)
	case v.Height < height:
		return digest, false, nil
	case v.Height == height:
		return v.LastDigest, true, nil
	}

	follower, met := vault.NewFollower(c.cfg.Addresses, f), false
	err = c.eachTransaction(ctx, 0, func(tx *vault.Transaction, _ int64) error {
		events, err := follower.Apply(tx)
		if err != nil {
			return fmt.Errorf("%w: %w", ErrPruned, err)
		}
		for i := range events {
			if events[i].Tag == ledger.EventSettled && events[i].Height == height {
				digest, ok = events[i].Digest, true
			}
		}

		cut := follower.Cut()
		met = met || cut.Number == v.EventNumber && cut.Hash == v.EventHash
		return nil
	})

	if err == nil && (!met || !ok) {
		err = fmt.Errorf("%w: it does not lead to event %d", ErrPruned, v.EventNumber)
	}
	return digest, ok, err
}
