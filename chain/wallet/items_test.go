package wallet_test

import (
	"bytes"
	"testing"

	"github.com/gagliardetto/solana-go/rpc"

	"github.com/phantom-paradox/paradox/chain"
	"github.com/phantom-paradox/paradox/chain/rpctest"
	"github.com/phantom-paradox/paradox/chain/wallet"
	"github.com/phantom-paradox/paradox/intent"
)

// A wallet with too many token accounts costs the node a bounded answer, and keeps the items that are known to be in the vault.
func TestItemsOfAWalletWithTooManyTokens(t *testing.T) {
	server, client := start(t)
	a := begin(t, client, 1)
	mint, owner := intent.Key(key(9).PublicKey()), key(firstOwner)
	must(t, a.w.CreateItem(a.ctx, key(1), key(9), owner.PublicKey()))
	i, err := a.w.Item(a.ctx, a.owner(0), mint)
	must(t, err)
	must(t, a.w.DepositItemBy(a.ctx, key(1), owner, i))

	proxy, err := rpctest.Start(server.URL())
	must(t, err)
	t.Cleanup(func() { must(t, proxy.Close()) })
	proxy.Set(rpctest.Faults{Rewrite: func(method string, answer []byte) []byte {
		if method == "getTokenAccountsByOwner" {
			return append(bytes.Repeat([]byte(" "), 3<<20), answer...)
		}
		return bytes.Clone(answer)
	}})
	through := rpc.New(proxy.URL())
	t.Cleanup(func() { must(t, through.Close()) })

	w := wallet.New(wallet.Config{RPC: through, Addresses: chain.Addresses(a.file)})
	for want, known := range [][]intent.Key{nil, {mint}} {
		if got, err := w.Items(a.ctx, a.owner(0), known); err != nil || len(got) != want {
			t.Errorf("with %d known items: got %d, %v, want %d", len(known), len(got), err, want)
		}
	}
}

// A wallet's items are listed where they are. Money, and tokens that the vault would refuse, are no items.
func TestItemsAreListed(t *testing.T) {
	w := newWorld(t)
	ctx, payer, me := t.Context(), key(1), intent.Key(w.owner.PublicKey())
	list := func(known ...intent.Key) map[intent.Key]string {
		t.Helper()
		items, err := w.client.Items(ctx, me, known)
		must(t, err)
		where := map[intent.Key]string{}
		for _, i := range items {
			where[i.Mint] = "outside"
			if i.Vault != nil {
				where[i.Mint] = "in the vault"
			}
		}
		return where
	}

	if got := list(intent.Key{5}, w.mint); len(got) != 0 {
		t.Errorf("a wallet without items: got %v, want none", got)
	}

	more := intent.Key(key(30).PublicKey()) // of which more can be minted
	must(t, w.client.CreateMintBy(ctx, payer, key(30), 0))
	must(t, w.client.Mint(ctx, payer, more, []wallet.Grant{{Owner: w.owner.PublicKey(), Amount: 1}}))
	for n := uint64(31); n < 33; n++ {
		must(t, w.client.CreateItem(ctx, payer, key(n), w.owner.PublicKey()))
	}
	first, second := intent.Key(key(31).PublicKey()), intent.Key(key(32).PublicKey())
	if got := list(); len(got) != 2 || got[first] != "outside" || got[second] != "outside" {
		t.Errorf("two new items: got %v, want %s and %s outside", got, first, second)
	}

	i, err := w.client.Item(ctx, me, first)
	must(t, err)
	must(t, w.client.DepositItemBy(ctx, payer, w.owner, i))
	for _, known := range [][]intent.Key{nil, {first}} { // before the nodes' state has it, and after that
		if got := list(known...); len(got) != 2 || got[first] != "in the vault" || got[second] != "outside" {
			t.Errorf("one of two deposited: got %v, want %s in the vault and %s outside", got, first, second)
		}
	}
}
