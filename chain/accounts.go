package chain

import (
	"context"
	"fmt"
	"slices"

	"github.com/gagliardetto/solana-go"
	"github.com/gagliardetto/solana-go/rpc"

	endpoints "github.com/phantom-paradox/paradox/chain/rpc"
)

// FewAccounts is how many accounts the smallest plans of providers allow in one request.
const FewAccounts = 5

// ReadAccounts returns at most 100 accounts in the order of their keys, with nil for those that do
// not exist. Providers have no common error for a list that is longer than their plan allows. So after any
// refusal it reads the accounts in several requests, and only up to FewAccounts are certain to be of the same slot.
func ReadAccounts(
	ctx context.Context, c Client, keys []solana.PublicKey, commitment rpc.CommitmentType,
) ([]*rpc.Account, error) {
	all, err := readAtOnce(ctx, c, keys, commitment)
	if len(keys) <= FewAccounts || !endpoints.IsRefusal(err) {
		return all, err
	}

	for few := range slices.Chunk(keys, FewAccounts) {
		part, err := readAtOnce(ctx, c, few, commitment)
		if err != nil {
			return nil, err
		}
		all = append(all, part...)
	}
	return all, nil
}

// readAtOnce reads accounts in one request.
func readAtOnce(
	ctx context.Context, c Client, keys []solana.PublicKey, commitment rpc.CommitmentType,
) ([]*rpc.Account, error) {
	opts := &rpc.GetMultipleAccountsOpts{Encoding: solana.EncodingBase64, Commitment: commitment}
	r, err := c.GetMultipleAccountsWithOpts(ctx, keys, opts)
	if err != nil {
		return nil, err
	}
	if len(r.Value) != len(keys) {
		return nil, fmt.Errorf("%d accounts instead of %d", len(r.Value), len(keys))
	}
	return r.Value, nil
}
