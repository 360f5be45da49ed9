package backend

import (
	"context"
	"errors"
	"fmt"

	"github.com/phantom-paradox/paradox/chain/vault"
	"github.com/phantom-paradox/paradox/chain/wallet"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/ledger"
	"github.com/phantom-paradox/paradox/node/api"
)

// VaultItems returns a wallet's items on chain. Those in the vault are there as soon as the chain has confirmed it, before the state has them.
func (be *Backend) VaultItems(ctx context.Context, owner intent.Key) (*api.VaultItems, error) {
	if be.wallets == nil {
		return nil, errNoChain
	}
	view, _, err := be.view()
	if err != nil {
		return nil, err
	}
	known, err := view.DepositedItemsOf(owner, wallet.MaxItems)
	if err != nil {
		return nil, fmt.Errorf("reading the items of %s: %w", owner, err)
	}
	list, err := be.wallets.Items(ctx, owner, known)
	if err != nil {
		return nil, be.chainError(err)
	}

	v, now, err := be.wallets.Vault(ctx)
	if err != nil {
		return nil, be.chainError(err)
	}

	out := &api.VaultItems{Wallet: owner, Items: []api.VaultItem{}}
	for _, i := range list {
		x := api.VaultItem{Mint: i.Mint, Item: ledger.DepositedItem(i.Mint), Name: i.Name(), InVault: i.Vault != nil}
		if x.InVault && i.Vault.Requested() {
			x.Withdrawal = progressOf(v, i.Entry(), now)
		}
		out.Items = append(out.Items, x)
	}
	return out, nil
}

// draftItem builds the transaction that moves an item into the vault or out of it, or refuses one that could not succeed.
func (be *Backend) draftItem(ctx context.Context, m *api.VaultMove) (*api.VaultDraft, error) {
	tag, ok := map[string]vault.Tag{
		api.MoveDeposit: vault.TagDepositItem, api.MoveRequest: vault.TagRequestItem, api.MoveCancel: vault.TagCancelItem, api.MoveWithdraw: vault.TagWithdrawItem,
	}[m.Move]
	switch {
	case !ok:
		return nil, fmt.Errorf("%w: an item has no entry, so there is none to %s; deposit it", api.ErrRefused, m.Move)
	case m.Amount != 0:
		return nil, fmt.Errorf("%w: an item is moved whole; leave out the amount", api.ErrRefused)
	case m.Owner != nil && *m.Owner != m.Wallet:
		return nil, fmt.Errorf("%w: only open takes an owner; each wallet moves its own items", api.ErrRefused)
	}

	i, err := be.wallets.Item(ctx, m.Wallet, m.Mint)
	if err != nil {
		return nil, be.chainError(err)
	}
	if err := checkItemMove(m, i); err != nil {
		return nil, fmt.Errorf("%w: %w", api.ErrRefused, err)
	}

	cost := be.wallets.Fees(ctx)
	if m.Move == api.MoveDeposit || m.Move == api.MoveWithdraw && !i.HasAccount() { // a withdrawal gives the rent of the deposit back, but afterwards
		rent, err := be.wallets.ItemRent(ctx)
		if err != nil {
			return nil, be.chainError(err)
		}
		cost += rent
	}
	if err := be.affords(ctx, m.Wallet, cost); err != nil {
		return nil, err
	}
	return be.draft(ctx, m, nil, cost, wallet.Move{Tag: tag, Wallet: m.Wallet, Mint: m.Mint, Token2022: i.Token2022()})
}

// checkItemMove returns the reason for which the vault would refuse a move of an item, and what the wallet can do about it.
func checkItemMove(m *api.VaultMove, i *wallet.Item) error {
	in := i.Vault
	switch {
	case m.Move == api.MoveDeposit && in != nil:
		return fmt.Errorf("item %s is in the vault already, and belongs to %s", i.Mint, in.Owner)
	case m.Move == api.MoveDeposit:
		if err := i.Check(); err != nil {
			return fmt.Errorf("%s cannot be deposited as an item: %w", i.Mint, err)
		}
		if i.Tokens == 0 {
			return fmt.Errorf("the wallet does not have item %s; send it to its token account %s", i.Mint, i.Source)
		}

	case in == nil:
		return fmt.Errorf("item %s is not in the vault; deposit puts it there", i.Mint)
	case in.Owner != m.Wallet:
		return fmt.Errorf("item %s belongs to %s: %w", i.Mint, in.Owner, vault.NotOwner)
	case m.Move != api.MoveRequest && !in.Requested():
		return errors.New("the withdrawal of item " + i.Mint.String() + " is not requested; request does that")
	}
	return nil
}
