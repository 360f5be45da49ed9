package wallet

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"

	"github.com/gagliardetto/solana-go"

	"github.com/phantom-paradox/paradox/chain"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/internal/usererr"
)

// ErrOffCurve is returned for an address that no key can sign for, and that has no account. A program
// may own it, but more often it is mistyped, or a token account that was closed.
var ErrOffCurve = usererr.Input.Errorf("no key can sign for this address")

// HasKey reports whether an address can be that of a key.
func HasKey(address intent.Key) bool { return intent.OnCurve(address) && !intent.SmallOrder(address) }

// isSigner reports whether an address has a key, and is not the vault's program, whose key served only to deploy it.
func (c *Client) isSigner(address intent.Key) bool {
	return HasKey(address) && solana.PublicKey(address) != c.cfg.Addresses.Program
}

// CheckPayees is [Client.CheckSigners], but takes an entry in one of the mints as evidence that an
// address without key and account is meant.
func (c *Client) CheckPayees(
	ctx context.Context, owners []intent.Key, mints []intent.Mint,
) (map[intent.Key]error, error) {
	unfit, err := c.CheckSigners(ctx, owners)
	if err != nil || len(unfit) == 0 {
		return unfit, err
	}

	for _, m := range mints {
		purse, _ := c.cfg.Addresses.Purse(m.Mint)
		if there, err := c.exists(ctx, purse); err != nil {
			return nil, err
		} else if !there {
			continue
		}

		count, err := c.countEntries(ctx, m.Mint)
		if err != nil {
			return nil, err
		}
		entries, _, err := c.entriesOf(ctx, m.Mint, count, slices.Collect(maps.Keys(unfit))...)
		if err != nil {
			return nil, err
		}
		for _, e := range entries {
			if errors.Is(unfit[e.Owner], ErrOffCurve) {
				delete(unfit, e.Owner)
			}
		}
	}
	return unfit, nil
}

// CheckNewOwner checks an address before an entry is opened for it. It returns the error of [Client.CheckOwner], or
// [ErrOffCurve] unless hasEntry finds an entry in one of the mints, which shows that the address is meant.
func (c *Client) CheckNewOwner(
	ctx context.Context, owner intent.Key, mints []intent.Mint, hasEntry func(mint intent.Key) (bool, error),
) error {
	if err := c.CheckOwner(ctx, owner); err != nil {
		return err
	}

	unfit, err := c.CheckSigners(ctx, []intent.Key{owner})
	if err != nil || unfit[owner] == nil {
		return err
	}

	for _, m := range mints {
		if found, err := hasEntry(m.Mint); found || (err != nil && !errors.Is(err, ErrNoVault)) {
			return err
		}
	}

	return unfit[owner]
}

// CheckSigners returns an error for each address that may have no signer: [ErrOffCurve],
// or that of [Client.CheckOwner]. It asks the cluster only about the vault's program and addresses without a key.
func (c *Client) CheckSigners(ctx context.Context, owners []intent.Key) (map[intent.Key]error, error) {
	ctx = Begin(ctx)

	unfit := map[intent.Key]error{}
	for some := range slices.Chunk(slices.DeleteFunc(slices.Clone(owners), c.isSigner), ownersPerRead) {
		keys := make([]solana.PublicKey, len(some))
		for k, owner := range some {
			keys[k] = solana.PublicKey(owner)
		}
		accounts, err := chain.ReadAccounts(ctx, c.reader(), keys, c.cfg.Commitment)
		if err == nil && slices.Contains(accounts, nil) { // A lagging endpoint lacks the settings of a new multisig.
			if _, err = c.Newest(ctx); err == nil {
				accounts, err = chain.ReadAccounts(ctx, c.reader(), keys, c.cfg.Commitment)
			}
		}

		if err != nil {
			return nil, fmt.Errorf("reading the accounts of %d wallets: %w", len(keys), err)
		}

		for k, a := range accounts {
			if a == nil && some[k] != (intent.Key{}) {
				unfit[some[k]] = fmt.Errorf("%w: %s is off the curve and has no account, "+
					"as when a character is missing or a token account was closed", ErrOffCurve, some[k])
			} else if err := c.CheckOwner(ctx, some[k]); errors.Is(err, ErrNoWallet) {
				unfit[some[k]] = err
			} else if err != nil {
				return nil, err
			}
		}
	}
	return unfit, nil
}
