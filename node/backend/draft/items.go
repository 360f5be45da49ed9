package draft

import (
	"context"
	"errors"
	"fmt"

	"github.com/gagliardetto/solana-go"

	"github.com/phantom-paradox/paradox/chain/vault"
	"github.com/phantom-paradox/paradox/chain/wallet"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/ledger"
	"github.com/phantom-paradox/paradox/wire"
)

// VaultItems returns a wallet's items on chain. Those in the vault are there as soon as the chain has confirmed it,
// before the state has them.
func (dr *Drafter) VaultItems(ctx context.Context, owner intent.Key) (*wire.VaultItems, error) {
	if dr.wallets == nil {
		return nil, errNoChain
	}
	ctx = dr.wallets.After(ctx, solana.PublicKey(owner))

	var known []intent.Key
	if view, _, err := dr.State(); err == nil { // Without a state, the chain shows those that the wallet has deposited.
		if known, err = view.DepositedItemsOf(owner, wallet.MaxItems); err != nil {
			return nil, fmt.Errorf("reading the items of %s: %w", owner, err)
		}
	}
	list, err := dr.wallets.Items(ctx, owner, known)
	if err != nil {
		return nil, dr.chainError(err)
	}

	v, now, err := dr.wallets.Vault(ctx)
	if err != nil {
		return nil, dr.chainError(err)
	}

	out := &wire.VaultItems{Wallet: owner, Items: []wire.VaultItem{}}
	for _, i := range list {
		x := wire.VaultItem{Mint: i.Mint, Item: ledger.DepositedItem(i.Mint), Name: i.Name(), InVault: i.Vault != nil,
			URI: i.URI()}
		if x.InVault && i.Vault.Requested() {
			x.Withdrawal = dr.progressOf(v, i.Entry(), now)
		}
		out.Items = append(out.Items, x)
	}
	return out, nil
}

// draftItem builds the transaction that moves an item into the vault or out of it, or refuses one that could not
// succeed.
func (dr *Drafter) draftItem(ctx context.Context, m *wire.VaultMove) (*wire.VaultDraft, error) {
	tag, ok := map[string]vault.Tag{
		wire.MoveDeposit: vault.TagDepositItem, wire.MoveRequest: vault.TagRequestItem, wire.MoveCancel: vault.TagCancelItem,
		wire.MoveWithdraw: vault.TagWithdrawItem,
	}[m.Move]
	switch {
	case !ok:
		return nil, fmt.Errorf("%w: an item has no entry, so there is none to %s; deposit it", wire.ErrRefused, m.Move)
	case m.Amount != 0:
		return nil, fmt.Errorf("%w: an item is moved whole; leave out the amount", wire.ErrRefused)
	case m.Owner != nil && *m.Owner != m.Wallet:
		return nil, fmt.Errorf("%w: only open takes an owner; each wallet moves its own items", wire.ErrRefused)
	}

	i, err := dr.wallets.Item(ctx, m.Wallet, m.Mint)
	if err == nil && m.Move == wire.MoveRequest && i.Vault != nil && i.Vault.Requested() { // A client would send nothing.
		if ctx, err = dr.wallets.Recheck(ctx); err == nil {
			i, err = dr.wallets.Item(ctx, m.Wallet, m.Mint)
		}
	}
	if err != nil {
		return nil, dr.chainError(err)
	}
	if err := checkItemMove(m, i); err != nil {
		return nil, fmt.Errorf("%w: %w", wire.ErrRefused, err)
	}

	cost := dr.wallets.Fees(ctx)
	// a withdrawal gives the rent of the deposit back, but afterwards
	if m.Move == wire.MoveDeposit || m.Move == wire.MoveWithdraw && !i.HasAccount() {
		rent, err := dr.wallets.ItemRent(ctx)
		if err != nil {
			return nil, dr.chainError(err)
		}
		cost += rent
	}
	if err := dr.affords(ctx, m, cost, 0); err != nil {
		return nil, err
	}

	d, err := dr.draft(ctx, m, nil, cost, wallet.Move{Tag: tag, Wallet: m.Wallet, Mint: m.Mint, Token2022: i.Token2022()})
	if err == nil && m.Move != wire.MoveDeposit {
		d.Requested = new(i.Entry().Requested)
	}
	return d, err
}

// checkItemMove returns the reason for which the vault would refuse a move of an item, and what the wallet can do
// about it.
func checkItemMove(m *wire.VaultMove, i *wallet.Item) error {
	in := i.Vault
	switch {
	case m.Move == wire.MoveDeposit && in != nil:
		return fmt.Errorf("item %s is in the vault already, and belongs to %s", i.Mint, in.Owner)
	case m.Move == wire.MoveDeposit:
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
	case m.Move != wire.MoveRequest && !in.Requested():
		return errors.New("the withdrawal of item " + i.Mint.String() + " is not requested; request does that")
	}
	return nil
}
