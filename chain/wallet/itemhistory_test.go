package wallet_test

import (
	"bytes"
	"errors"
	"regexp"
	"strings"
	"testing"

	"github.com/gagliardetto/solana-go"
	"github.com/gagliardetto/solana-go/rpc"

	"github.com/phantom-paradox/paradox/chain"
	"github.com/phantom-paradox/paradox/chain/inspect"
	"github.com/phantom-paradox/paradox/chain/rpctest"
	"github.com/phantom-paradox/paradox/chain/vault"
	"github.com/phantom-paradox/paradox/chain/wallet"
	"github.com/phantom-paradox/paradox/intent"
)

// TestHistoryOfAnItem sells an item on chain. The histories of both wallets have it, and the reserves count it while it is in the vault.
func TestHistoryOfAnItem(t *testing.T) { both(t, historyOfAnItem) }

func historyOfAnItem(t *testing.T, client *rpc.Client) {
	a := begin(t, client, 2)
	must(t, a.w.Airdrop(a.ctx, solana.LAMPORTS_PER_SOL, solana.PublicKey(a.owner(1))))
	seller, buyer, mint := key(firstOwner), key(firstOwner+1), intent.Key(key(9).PublicKey())
	must(t, a.w.CreateItem(a.ctx, key(1), key(9), seller.PublicKey()))
	i, err := a.w.Item(a.ctx, a.owner(0), mint)
	must(t, err)
	must(t, a.w.DepositItemBy(a.ctx, key(1), seller, i))
	must(t, a.w.RequestItemBy(a.ctx, key(1), seller, mint))
	must(t, a.w.CancelItemBy(a.ctx, key(1), seller, mint))

	sold := [][]byte{(&vault.Chunk{Kind: vault.ChunkItems, Items: []vault.ItemMove{{Mint: mint, Before: a.owner(0), After: a.owner(1)}}}).Encode()}
	a.certifyChunks(sold, a.events())
	a.apply(sold, 0)
	if n := a.items(); n != 1 {
		t.Errorf("got %d items in the vault, want 1", n)
	}
	must(t, a.w.RequestItemBy(a.ctx, key(1), buyer, mint))
	a.until(func(v *vault.Vault, now vault.Clock) bool {
		i, err = a.w.Item(a.ctx, a.owner(1), mint)
		must(t, err)
		return wallet.NextStep(v, i.Entry(), now).Step == wallet.StepTake
	})
	must(t, a.w.WithdrawItemBy(a.ctx, key(1), buyer, i))

	for n, want := range []string{"deposit request cancel -settled", "+settled request withdraw"} {
		if got := a.itemHistory(uint64(n), mint); got != want {
			t.Errorf("the history of wallet %d: got %q, want %q", n, got, want)
		}
	}
	if n := a.items(); n != 0 {
		t.Errorf("got %d items in the vault after the withdrawal, want 0", n)
	}
}

// TestReservesWithoutAListOfItems: some endpoints do not list the accounts of a program. The money is checked all the same, and the report has the reason.
func TestReservesWithoutAListOfItems(t *testing.T) {
	server, client := start(t)
	a := begin(t, client, 1)
	proxy, err := rpctest.Start(server.URL())
	must(t, err)
	t.Cleanup(func() { must(t, proxy.Close()) })
	list := regexp.MustCompile(`"result":\s*\[.*\]`)
	proxy.Set(rpctest.Faults{Rewrite: func(method string, answer []byte) []byte {
		if method != "getProgramAccounts" {
			return bytes.Clone(answer)
		}
		return list.ReplaceAll(answer, []byte(`"error":{"code":-32010,"message":"excluded from account secondary indexes"}`))
	}})

	through := rpc.New(proxy.URL())
	t.Cleanup(func() { must(t, through.Close()) })
	r, err := inspect.CheckReserves(a.ctx, a.file, through, nil)
	if err != nil || !strings.Contains(r.ItemsUnread, "excluded") || len(r.Purses) != 1 {
		t.Errorf("got %+v, %v, want the purse, and the endpoint's reason", r, err)
	}
}

// itemHistory returns what a wallet's history, once it is finalised, has of an item.
func (a *alone) itemHistory(who uint64, mint intent.Key) string {
	a.t.Helper()
	var list []wallet.HistoryEvent
	err := wallet.ErrPruned
	for errors.Is(err, wallet.ErrPruned) { // finalized follows confirmed
		list, err = a.w.History(a.ctx, chain.Founding(a.file), a.owner(who))
	}
	must(a.t, err)

	var out []string
	for _, h := range list {
		switch {
		case !h.Item:
			continue
		case h.Mint != mint || h.Amount != 1 || len(h.Signatures) == 0:
			a.t.Errorf("got %+v, want one of item %s, with a signature", h, mint)
		case h.What == wallet.HistorySettle && h.Minus:
			h.What = "-" + h.What
		case h.What == wallet.HistorySettle:
			h.What = "+" + h.What
		}
		out = append(out, h.What)
	}
	return strings.Join(out, " ")
}

// items returns how many items the vault has once its newest event is finalised, each with its token.
func (a *alone) items() int {
	a.t.Helper()
	for end := a.events(); ; {
		r, err := inspect.CheckReserves(a.ctx, a.file, a.rpc, nil)
		must(a.t, err)
		if len(r.Problems) > 0 || r.ItemsUnread != "" {
			a.t.Fatalf("got problems %v and items unread: %q, want neither", r.Problems, r.ItemsUnread)
		}
		if r.EventNumber >= end {
			return r.Items
		}
	}
}
