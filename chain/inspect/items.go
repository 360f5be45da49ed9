package inspect

import (
	"context"
	"encoding/binary"
	"errors"
	"fmt"

	"github.com/gagliardetto/solana-go"
	"github.com/gagliardetto/solana-go/rpc"
	"github.com/gagliardetto/solana-go/rpc/jsonrpc"

	"github.com/phantom-paradox/paradox/chain"
	"github.com/phantom-paradox/paradox/chain/vault"
)

// accountsARead is how many accounts one request may name.
const accountsARead = 100

// readItems counts the vault's items and checks that the token of each is there. Some endpoints do not list the accounts of a program; money can be
// checked without that, so it is no error.
func (r *ReserveReport) readItems(ctx context.Context, c chain.Client, a vault.Addresses) error {
	kind := vault.Discriminator("Item")
	list, err := c.GetProgramAccountsWithOpts(ctx, a.Program, &rpc.GetProgramAccountsOpts{
		Encoding: solana.EncodingBase64, Commitment: rpc.CommitmentFinalized,
		Filters: []rpc.RPCFilter{
			{DataSize: vault.ItemSize}, {Memcmp: &rpc.RPCFilterMemcmp{Bytes: kind[:]}}, {Memcmp: &rpc.RPCFilterMemcmp{Offset: 8, Bytes: a.Vault[:]}},
		},
	})
	if refused, ok := errors.AsType[*jsonrpc.RPCError](err); ok {
		r.ItemsUnread = refused.Message
		return nil
	}
	if err != nil {
		return fmt.Errorf("listing the vault's items: %w", err)
	}

	r.Items = len(list)
	for len(list) > 0 {
		n := min(len(list), accountsARead)
		if err := r.checkItems(ctx, c, a, list[:n]); err != nil {
			return err
		}
		list = list[n:]
	}
	return nil
}

func (r *ReserveReport) checkItems(ctx context.Context, c chain.Client, a vault.Addresses, list rpc.GetProgramAccountsResult) error {
	var items []*vault.Item
	var keys []solana.PublicKey
	for _, found := range list {
		item, err := vault.DecodeItem(found.Account.Data.GetBinary())
		if err != nil {
			return fmt.Errorf("item %s: %w", found.Pubkey, err)
		}
		tokens, _ := a.Tokens(found.Pubkey)
		items, keys = append(items, item), append(keys, tokens)
	}

	accounts, err := chain.ReadAccounts(ctx, c, keys, rpc.CommitmentFinalized)
	if err != nil {
		return fmt.Errorf("reading the tokens of items: %w", err)
	}

	for n, account := range accounts {
		var d []byte
		if account != nil {
			d = account.Data.GetBinary()
		}
		if len(d) < 72 || solana.PublicKey(d[:32]) != solana.PublicKey(items[n].Mint) || binary.LittleEndian.Uint64(d[64:]) != 1 {
			r.problem("item %s of %s: its token is not in the vault's account %s", items[n].Mint, items[n].Owner, keys[n])
		}
	}
	return nil
}
