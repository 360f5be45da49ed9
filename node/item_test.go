package node

import (
	"context"
	"errors"
	"net/http"
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/gagliardetto/solana-go"

	"github.com/phantom-paradox/paradox/chain/vault"
	"github.com/phantom-paradox/paradox/chain/wallet"
	client "github.com/phantom-paradox/paradox/clients/go"
	"github.com/phantom-paradox/paradox/clients/go/draft"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/ledger"
	"github.com/phantom-paradox/paradox/testnet/sale"
)

// saleTime bounds a test that sells an item; only a stall takes so long.
const saleTime = 5 * time.Minute

// An owner deposits an item and sells it by ask and buy. The seller has either the item or the money at any time, and the buyer takes the item out.
func TestADepositedItemIsSold(t *testing.T) {
	w := onLocalnet(t, 4, true)
	for i := range 4 {
		w.start(i)
	}
	w.seenChain()
	ctx, cancel := context.WithTimeout(t.Context(), saleTime)
	defer cancel()

	seller, buyer := w.people[0], w.people[1]
	s := &sale.Sale{
		Chain: w.client, Node: w.dial(0), Net: w.net, Payer: w.payer, Item: solana.PrivateKey(seedKey("item", 0)), Seller: seller.Key, Buyer: buyer.Key,
		Price: "0.25", Mint: w.mint.String(),
	}
	_, price, err := draft.Price(w.net, s.Price, s.Mint)
	w.must(err)
	w.must(s.Deposit(ctx))
	w.seenChain() // the other nodes may see the deposit later
	together := w.watchSale(s.Name(), seller.Public, openingFunds, price)
	ask, err := s.Offer(ctx)
	w.must(err)
	_, err = s.Buy(ctx, ask)
	w.must(err)
	together()

	v, err := w.client.Item(ctx, buyer.Public, intent.Key(s.Item.PublicKey()))
	w.must(err)
	paid, err := w.client.EntryAt(ctx, w.mint, w.entry[seller.Public])
	w.must(err)
	if v.Vault == nil || v.Vault.Owner != buyer.Public || paid.Available != openingFunds+price {
		t.Errorf("on chain: got item %+v and %d with the seller, want the item with %s and %d", v.Vault, paid.Available, buyer.Public, openingFunds+price)
	}

	w.must(s.Withdraw(ctx))
	v, err = w.client.Item(ctx, buyer.Public, v.Mint)
	w.must(err)
	if v.Vault != nil || v.Tokens != 1 {
		t.Errorf("after the withdrawal: got %+v, want the token with the buyer", v)
	}
	w.wait("the nodes forget the item", func() bool {
		is, err := w.dial(1).Wallet(ctx, buyer.Public)
		return err == nil && !slices.Contains(is.Items, s.Name())
	})
}

// In a quiet network, the nodes settle an empty height that knows an owner's request for an item.
func TestAnItemsRequestIsKnownInAQuietNetwork(t *testing.T) {
	c := newCluster(t, 4)
	for i := range 4 {
		c.start(i)
	}

	c.vault.RequestItem(intent.Key{7}, c.wallet(0, 0).Public)
	c.seen()
	c.agreed(1)
}

// An item that the network issued is gone if the network stops, and a node tells so. One with a token in the vault is not, and its owner may be taking it out.
func TestWhereAnItemExists(t *testing.T) {
	c := newCluster(t, 1)
	c.start(0)
	owner, token := c.wallet(0, 0), intent.Key{7}
	c.vault.RequestItem(token, owner.Public)
	c.seen()
	cl, issued := c.dial(0), owner.Public.String()+"/sword"
	c.settled(c.hand(cl, c.sign(owner, intent.Intent{Kind: intent.Issue, To: &owner.Public, Item: issued})))
	c.seen()

	for item, inVault := range map[string]bool{issued: false, ledger.DepositedItem(token): true} {
		if got, err := cl.Item(t.Context(), item, ""); err != nil || got.OnChain != inVault || got.Leaving != inVault || got.Owner != owner.Public {
			t.Errorf("%s: got %+v, %v, want it on chain and leaving: %t", item, got, err, inVault)
		}
	}
}

// watchSale asks all nodes for the seller until the returned function is called. No answer may have both the item and the money, or neither.
func (w *onChain) watchSale(item string, seller intent.Key, before, price uint64) (stop func()) {
	ctx, cancel := context.WithCancel(w.t.Context())
	var nodes sync.WaitGroup

	for i := range w.nodes {
		cl := w.dial(i)
		nodes.Go(func() {
			answers := 0
			tick := time.NewTicker(5 * time.Millisecond)
			defer tick.Stop()

			for range tick.C {
				is, err := cl.Wallet(ctx, seller)
				switch {
				case ctx.Err() != nil:
					if answers == 0 {
						w.t.Errorf("node %d never answered during the sale, want answers", i)
					}
					return
				case err != nil:
					continue // the node is busy
				}

				answers++
				has, balance := slices.Contains(is.Items, item), balanceOf(is, w.mint)
				if has && balance != before || !has && balance != before+price {
					w.t.Errorf("height %d of node %d: the seller has the item: %t, and %d, want either the item or the price of %d", is.Height, i, has, balance, price)
					return
				}
			}
		})
	}
	return func() {
		cancel()
		nodes.Wait()
	}
}

func balanceOf(w *client.Wallet, mint intent.Key) uint64 {
	for _, e := range w.Entries {
		if e.Mint == mint {
			return e.Balance
		}
	}
	return 0
}

// A wallet that has no connection to the chain moves an item by transactions that a node builds.
func TestANodeBuildsTheTransactionsOfItems(t *testing.T) {
	w := onLocalnet(t, 1, true)
	w.start(0)
	w.seenChain()
	ctx, cl, me := t.Context(), w.dial(0), w.people[0]
	w.must(w.client.Airdrop(ctx, solana.LAMPORTS_PER_SOL, solana.PublicKey(me.Public)))
	itemKey, item := solana.PrivateKey(seedKey("item", 0)), publicOf(seedKey("item", 0))
	w.must(w.client.CreateItem(ctx, w.payer, itemKey, solana.PublicKey(me.Public)))

	w.itemMove(cl, me, client.MoveDeposit, item)
	w.itemMove(cl, me, client.MoveRequest, item)
	w.itemMove(cl, me, client.MoveCancel, item)

	w.itemMove(cl, me, client.MoveRequest, item)
	listed := func() client.VaultItem {
		list, err := patiently(w, func() ([]client.VaultItem, error) { return cl.VaultItems(ctx, me.Public) })
		if err != nil || len(list) != 1 || list[0].Mint != item || list[0].Item != ledger.DepositedItem(item) {
			t.Fatalf("got items %+v, %v, want %s alone", list, err, item)
		}
		return list[0]
	}
	w.wait("the item can be taken", func() bool { i := listed(); return i.InVault && i.Withdrawal != nil && i.Withdrawal.Ready })
	w.itemMove(cl, me, client.MoveWithdraw, item)
	if i := listed(); i.InVault || i.Withdrawal != nil {
		t.Errorf("after the withdrawal: got %+v, want the item outside the vault", i)
	}
}

// patiently asks a node again while it limits what it passes on to the chain.
func patiently[T any](w *onChain, ask func() (T, error)) (out T, err error) {
	w.t.Helper()
	w.wait("the node has calls to the chain left", func() bool {
		out, err = ask()
		p, refused := errors.AsType[*client.Problem](err)
		return !refused || p.StatusCode != http.StatusTooManyRequests
	})
	return out, err
}

// itemMove has a node build a move of an item, checks and signs it, and waits until the chain has confirmed it.
func (w *onChain) itemMove(cl *client.Client, owner *testWallet, move string, item intent.Key) {
	w.t.Helper()
	ctx := w.t.Context()
	d, err := patiently(w, func() (*client.VaultDraft, error) {
		return cl.DraftMove(ctx, client.VaultMove{Move: move, Wallet: owner.Public, Mint: item, Item: true})
	})
	w.must(err)
	tag := map[string]vault.Tag{
		client.MoveDeposit: vault.TagDepositItem, client.MoveRequest: vault.TagRequestItem, client.MoveCancel: vault.TagCancelItem, client.MoveWithdraw: vault.TagWithdrawItem,
	}[move]
	w.must(wallet.CheckMove(w.addr, wallet.Move{Tag: tag, Wallet: owner.Public, Mint: item}, d.Transaction))

	signed := signTransaction(w.t, solana.PrivateKey(owner.Key), d.Transaction)
	sent, err := patiently(w, func() (*client.VaultSent, error) { return cl.SendMove(ctx, signed) })
	w.must(err)
	w.wait("the chain confirms to "+move, func() bool {
		s, err := cl.MoveState(ctx, sent.Signature)
		if err == nil && s.State == "failed" {
			w.t.Fatalf("%s: %s", move, s.Detail)
		}
		return err == nil && (s.State == "confirmed" || s.State == "finalized")
	})
}
