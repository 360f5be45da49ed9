package wallet

import (
	"bytes"
	"cmp"
	"context"
	"encoding/binary"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"slices"

	"github.com/gagliardetto/solana-go"
	"github.com/gagliardetto/solana-go/rpc"
	"github.com/gagliardetto/solana-go/rpc/jsonrpc"

	"github.com/phantom-paradox/paradox/chain"
	"github.com/phantom-paradox/paradox/chain/vault"
	"github.com/phantom-paradox/paradox/intent"
)

// MaxItems bounds the items that Items looks at: one request to an endpoint names at most 100 accounts.
const MaxItems = 100

// maxTokenList bounds a list of token accounts in bytes: some 5,000 accounts. Anyone can have a node ask for any wallet, and some have millions.
const maxTokenList = 2 << 20

// tokenRead is how many bytes of a token account decide about an item: mint, owner, amount, and whether it is frozen.
const tokenRead = 109

// Items returns the items that a wallet has in its associated token accounts and the vault would take, and those that it has in the vault, sorted by
// mint. It finds those in the vault that the wallet deposited itself; known names others, which it may have bought. Of a wallet with more token
// accounts than anyone can look through, it returns the known ones alone.
func (c *Client) Items(ctx context.Context, owner intent.Key, known []intent.Key) ([]*Item, error) {
	var held []*Item
	for _, program := range []solana.PublicKey{solana.TokenProgramID, solana.Token2022ProgramID} {
		list, err := c.listTokens(ctx, solana.PublicKey(owner), program)
		if err != nil {
			return nil, fmt.Errorf("reading the token accounts of %s: %w", owner, err)
		}
		held = append(held, c.singles(list, program)...)
	}
	// A full account comes before an empty one, of which a wallet may have many. Deriving addresses takes time, so the rest is left out before that.
	byMint := func(a, b *Item) int { return bytes.Compare(a.Mint[:], b.Mint[:]) }
	slices.SortFunc(held, func(a, b *Item) int { return cmp.Or(cmp.Compare(b.Tokens, a.Tokens), byMint(a, b)) })
	held = held[:min(len(held), 2*MaxItems)]

	var list []*Item
	at := map[intent.Key]*Item{}
	add := func(i *Item) {
		if at[i.Mint] == nil && len(list) < MaxItems {
			at[i.Mint], list = i, append(list, i)
		}
	}
	for _, mint := range known {
		add(&Item{Mint: mint})
	}

	for _, i := range held {
		switch {
		case i.at.Associated(solana.PublicKey(owner), i.Mint) != i.Source:
		case at[i.Mint] != nil:
			at[i.Mint].Tokens, at[i.Mint].token = i.Tokens, i.token
		default:
			add(i)
		}
	}
	slices.SortFunc(list, byMint)
	return c.complete(ctx, owner, list)
}

// singles returns the token accounts that hold one token or none, as items.
func (c *Client) singles(list []*rpc.TokenAccount, program solana.PublicKey) (out []*Item) {
	for _, a := range list {
		d := a.Account.Data.GetBinary()
		if len(d) < tokenRead || binary.LittleEndian.Uint64(d[64:]) > 1 {
			continue
		}
		i := &Item{Mint: intent.Key(d[:32]), Tokens: binary.LittleEndian.Uint64(d[64:]), Source: a.Pubkey, at: c.cfg.Addresses, token: d}
		i.at.Token2022 = map[intent.Key]bool{i.Mint: program == solana.Token2022ProgramID}
		out = append(out, i)
	}
	return out
}

// listTokens returns a wallet's token accounts of a token program, and none if the list is longer than maxTokenList. That is no fault of the endpoint.
func (c *Client) listTokens(ctx context.Context, owner, program solana.PublicKey) (out []*rpc.TokenAccount, err error) {
	params := []any{owner, map[string]any{"programId": program}, rpc.M{
		"encoding": solana.EncodingBase64, "commitment": c.cfg.Commitment, "dataSlice": map[string]int{"offset": 0, "length": tokenRead},
	}}
	err = c.cfg.RPC.RPCCallWithCallback(ctx, "getTokenAccountsByOwner", params, func(_ *http.Request, r *http.Response) error {
		b, err := io.ReadAll(io.LimitReader(r.Body, maxTokenList+1))
		switch {
		case err != nil:
			return err
		case r.StatusCode != http.StatusOK:
			return errors.New(r.Status)
		case len(b) > maxTokenList:
			return nil
		}

		var answer struct {
			Result rpc.GetTokenAccountsResult `json:"result"`
			Error  *jsonrpc.RPCError          `json:"error"`
		}
		if err := json.Unmarshal(b, &answer); err != nil {
			return fmt.Errorf("decoding the answer: %w", err)
		}
		if answer.Error != nil {
			return answer.Error
		}
		out = answer.Result.Value
		return nil
	})
	return out, err
}

// complete reads the mints and the vault's accounts of at most MaxItems items, and returns those that are the owner's.
func (c *Client) complete(ctx context.Context, owner intent.Key, list []*Item) ([]*Item, error) {
	if len(list) == 0 {
		return nil, nil
	}
	var mints, items []solana.PublicKey
	for _, i := range list {
		item, _ := c.cfg.Addresses.Item(i.Mint)
		mints, items = append(mints, solana.PublicKey(i.Mint)), append(items, item)
	}

	atMints, err := c.accounts(ctx, mints)
	if err != nil {
		return nil, fmt.Errorf("reading mints: %w", err)
	}
	atItems, err := c.accounts(ctx, items)
	if err != nil {
		return nil, fmt.Errorf("reading items: %w", err)
	}

	if err := c.readMetadata(ctx, list); err != nil {
		return nil, err
	}

	var out []*Item
	for n, i := range list {
		if atMints[n] == nil {
			continue
		}
		i.set(c.cfg.Addresses, owner, atMints[n])

		if d := atItems[n]; d != nil {
			if i.Vault, err = vault.DecodeItem(d.Data.GetBinary()); err != nil {
				return nil, fmt.Errorf("item %s: %w", i.Mint, err)
			}
		}

		inside := i.Vault != nil && i.Vault.Owner == owner
		if inside || i.Vault == nil && i.Tokens == 1 && i.Check() == nil {
			out = append(out, i)
		}
	}
	return out, nil
}

// accounts returns at most 100 accounts; nil for one that does not exist.
func (c *Client) accounts(ctx context.Context, keys []solana.PublicKey) ([]*rpc.Account, error) {
	return chain.ReadAccounts(ctx, c.reader(), keys, c.cfg.Commitment)
}
