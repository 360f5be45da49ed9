package wallet_test

import (
	"testing"

	"github.com/gagliardetto/solana-go/rpc"

	"github.com/phantom-paradox/paradox/chain"
	"github.com/phantom-paradox/paradox/chain/vault"
	"github.com/phantom-paradox/paradox/chain/wallet"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/ledger"
)

// TestFromOneVaultToAnother moves a session, money and an item. None of them is ever outside a vault.
func TestFromOneVaultToAnother(t *testing.T) { both(t, fromOneVaultToAnother) }

func fromOneVaultToAnother(t *testing.T, client *rpc.Client) {
	a := begin(t, client, 1)
	payer, owner, who, mint := key(1), key(firstOwner), a.owner(0), intent.Key(key(9).PublicKey())
	next := *a.file
	next.Name = "alone-2"
	there := wallet.New(wallet.Config{RPC: client, Addresses: chain.Addresses(&next)})
	must(t, there.CreateVaultBy(a.ctx, payer, chain.Founding(&next)))
	must(t, there.AddPurseBy(a.ctx, payer, a.mint))
	of, err := there.OpenEntriesBy(a.ctx, payer, a.mint, []intent.Key{who})
	must(t, err)

	must(t, a.w.CreateItem(a.ctx, payer, key(9), owner.PublicKey()))
	i, err := a.w.Item(a.ctx, who, mint)
	must(t, err)
	must(t, a.w.DepositItemBy(a.ctx, payer, owner, i))
	session := ledger.Delegation{Key: intent.Key{5}, Actions: 1, Volume: 7, End: 1 << 35}
	must(t, a.w.MigrateSessionBy(a.ctx, payer, owner, a.mint, a.entry[who], session, there, of[who]))
	must(t, a.w.RequestItemBy(a.ctx, payer, owner, mint))
	a.request(0, vault.Everything)
	a.until(func(*vault.Vault, vault.Clock) bool { return a.ready(0).Step == wallet.StepTake })

	e, err := a.w.EntryAt(a.ctx, a.mint, a.entry[who])
	must(t, err)
	must(t, a.w.MigrateEntryBy(a.ctx, payer, owner, a.mint, *e, there, of[who]))
	must(t, a.w.Close(a.ctx, payer, a.mint, owner, e.Number))
	items, err := a.w.VaultItems(a.ctx, who)
	must(t, err)
	if len(items) != 1 || items[0].Mint != mint {
		t.Fatalf("the old vault has the items %+v, want %s", items, mint)
	}
	must(t, a.w.MigrateItemBy(a.ctx, payer, owner, items[0], there)) // the withdrawal has acknowledged the request for it

	acc, err := there.Account(a.ctx, who, a.mint)
	must(t, err)
	if acc.Entry.Available != eachHas || acc.Tokens != 0 {
		t.Errorf("the wallet has %d in the new vault and %d outside, want %d and 0", acc.Entry.Available, acc.Tokens, eachHas)
	}
	for want, at := range []*wallet.Client{a.w, there} {
		if items, err := at.VaultItems(a.ctx, who); err != nil || len(items) != want {
			t.Errorf("vault %d: got %d items, %v, want %d", want+1, len(items), err, want)
		}
	}
}
