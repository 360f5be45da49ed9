package draft_test

import (
	"testing"

	"github.com/phantom-paradox/paradox/chain/wallet"
	"github.com/phantom-paradox/paradox/wire"
)

// These are the seeds of mints.
const sword, mintable, divisible = 's', 'm', 'd'

// askItem returns a wallet's wish to move an item.
func askItem(seed byte, move string, mint byte) wire.VaultMove {
	return wire.VaultMove{Move: move, Wallet: address(seed), Mint: address(mint), Item: true}
}

func TestWhatCannotBeDepositedAsAnItem(t *testing.T) {
	c, ctx := newCounter(t), t.Context()
	c.must(c.chain.CreateItem(ctx, key(bank), key(sword), key(pauper).PublicKey()))
	c.must(c.chain.CreateMintBy(ctx, key(bank), key(mintable), 0))
	c.must(c.chain.CreateMintBy(ctx, key(bank), key(divisible), 6))
	c.must(c.chain.Mint(ctx, key(bank), address(mintable), []wallet.Grant{{Owner: key(alice).PublicKey(), Amount: 1}}))

	c.refuses(askItem(alice, wire.MoveDeposit, alice), "there is no mint")
	c.refuses(askItem(alice, wire.MoveDeposit, divisible), "the item's mint has decimals")
	c.refuses(askItem(alice, wire.MoveDeposit, gem), "the supply of the item's mint is not one")
	c.refuses(askItem(alice, wire.MoveDeposit, mintable), "a key can mint more of the item")
	c.refuses(askItem(alice, wire.MoveDeposit, sword), "does not have item")
	c.refuses(askItem(alice, wire.MoveRequest, sword), "is not in the vault")
	c.refuses(askItem(pauper, wire.MoveOpen, sword), "an item has no entry")

	m := askItem(pauper, wire.MoveDeposit, sword)
	c.refuses(m, "the wallet has 0 SOL")
	m.Owner = new(address(alice))
	c.refuses(m, "only open takes an owner")
	m.Owner, m.Amount = nil, 1
	c.refuses(m, "leave out the amount")
	m.Item = false
	c.refuses(m, `needs "item": true`)
}

func TestAnItemGoesInAndOutByDrafts(t *testing.T) {
	c := newCounter(t)
	c.must(c.chain.CreateItem(t.Context(), key(bank), key(sword), key(alice).PublicKey()))

	listed := func() wire.VaultItem {
		list, err := c.VaultItems(t.Context(), address(alice))
		if err != nil || len(list.Items) != 1 || list.Items[0].Mint != address(sword) {
			t.Fatalf("got the items %+v, %v, want the sword alone", list, err)
		}
		return list.Items[0]
	}

	c.do(alice, askItem(alice, wire.MoveDeposit, sword))
	c.refuses(askItem(alice, wire.MoveDeposit, sword), "is in the vault already")
	c.refuses(askItem(newcomer, wire.MoveRequest, sword), "belongs to "+address(alice).String())
	c.refuses(askItem(alice, wire.MoveWithdraw, sword), "is not requested")

	c.do(alice, askItem(alice, wire.MoveRequest, sword))
	c.do(alice, askItem(alice, wire.MoveCancel, sword))
	c.refuses(askItem(alice, wire.MoveCancel, sword), "is not requested")

	c.do(alice, askItem(alice, wire.MoveRequest, sword))
	c.endDelay()
	if i := listed(); !i.InVault || i.Withdrawal == nil || !i.Withdrawal.Ready {
		t.Errorf("after the delay: got %+v, want the item ready to be taken", i)
	}
	c.do(alice, askItem(alice, wire.MoveWithdraw, sword))
	if i := listed(); i.InVault || i.Withdrawal != nil {
		t.Errorf("after the withdrawal: got %+v, want the item outside the vault", i)
	}
}
