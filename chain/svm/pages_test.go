package svm_test

import (
	"context"
	"strings"
	"testing"

	"github.com/gagliardetto/solana-go"
	"github.com/gagliardetto/solana-go/rpc"
	"github.com/gagliardetto/solana-go/rpc/jsonrpc"

	"github.com/phantom-paradox/paradox/chain"
	"github.com/phantom-paradox/paradox/chain/settle"
	"github.com/phantom-paradox/paradox/chain/vault"
	"github.com/phantom-paradox/paradox/chain/wallet"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/ledger"
)

// fullPages puts 48 full pages in place, and returns the chunks of 24 payments between them.
func (d *desk) fullPages() (chunks [][]byte) {
	purse, _ := d.at.Purse(pub(mintKey))
	for part := range uint32(4) {
		c := vault.Chunk{Kind: uint8(part / 2), Mint: pub(mintKey)}
		for index := 1 + 12*part; index <= 12+12*part; index++ {
			p := vault.Page{Purse: purse, Index: index}
			for i := range uint32(vault.PageEntries) {
				p.Entries = append(p.Entries, vault.Entry{Number: index*vault.PageEntries + i, Available: 10})
			}
			k, _ := d.at.Page(purse, index)
			d.put(k, d.at.Program, p.Encode())
			c.Pairs = append(c.Pairs, vault.Pair{Entry: index*vault.PageEntries + 7, Amount: 1})
		}
		chunks = append(chunks, c.Encode())
	}
	return chunks
}

// A strictCluster refuses every transaction of several instructions with an error that is not the
// vault's, unless its code is zero. It fails the test if a transaction loads more than it asked for.
type strictCluster struct {
	chain.Client
	t    *testing.T
	code int
}

func (c strictCluster) SendRawTransactionWithOpts(
	ctx context.Context, raw []byte, o rpc.TransactionOpts,
) (solana.Signature, error) {
	if tx, err := solana.TransactionFromBytes(raw); err == nil && c.code != 0 && len(tx.Message.Instructions) > 1 {
		return solana.Signature{}, &jsonrpc.RPCError{Code: c.code, Message: "a limit of this cluster"}
	}

	sig, err := c.Client.SendRawTransactionWithOpts(ctx, raw, o)
	if err != nil && strings.Contains(err.Error(), "MaxLoadedAccountsDataSizeExceeded") {
		c.t.Errorf("got %v, want transactions within their own limit", err)
	}
	return sig, err
}

func refusalCodes() map[string]int {
	return map[string]int{"no refusal": 0, "refused in simulation": -32002, "refused for its form": -32602}
}

func TestAHeightOverManyFullPagesLands(t *testing.T) {
	t.Parallel()
	for name, code := range refusalCodes() {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			d := newDesk(t)
			chunks := d.fullPages()
			s, err := settle.New(settle.Config{
				File: d.file, RPC: strictCluster{d.client, t, code}, Store: &memStore{}, Payer: key(payerKey), Poll: slotTime,
			})
			must(t, err)
			d.work.Go(func() { _ = s.Run(d.ctx) })

			v, _ := d.vaultNow()
			must(t, s.Submit(d.certify(1, v.LastDigest, ledger.Cut{Number: v.EventNumber}, chunks...)))
			d.await("the height is settled", func(v *vault.Vault, _ vault.Clock) bool { return v.Height == 1 })
		})
	}
}

func (d *desk) wantDropped(w *wallet.Client) {
	d.t.Helper()
	must(d.t, w.DropPendingBy(d.ctx, key(payerKey)))
	if v, _ := d.vaultNow(); v.Pending != nil || v.Generation != 1 {
		d.t.Errorf("got %+v pending in generation %d, want nothing in generation 1", v.Pending, v.Generation)
	}
}

func TestTheWalletUndoesManyFullPages(t *testing.T) {
	t.Parallel()
	for name, code := range refusalCodes() {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			d := newDesk(t)
			d.abandon(d.fullPages(), func(chunk []byte) []*solana.AccountMeta {
				ix, err := d.at.Apply(chunk, intent.Hash{})
				must(t, err)
				return ix.Accounts()[1:]
			})
			d.wantDropped(wallet.New(wallet.Config{RPC: strictCluster{d.client, t, code}, Addresses: d.at}))
		})
	}
}

// The program runs a chunk of up to 19 items in any order, which no settlement contains.
func TestTheWalletUndoesAnyChunkOfItems(t *testing.T) {
	t.Parallel()
	d := newDesk(t)
	c := vault.Chunk{Kind: vault.ChunkItems}
	var accounts []*solana.AccountMeta
	for i := range byte(19) {
		m := vault.ItemMove{Mint: intent.Key{100 - i}, Before: pub(walletKeys), After: pub(walletKeys + 1)}
		k, bump := d.at.Item(m.Mint)
		d.put(k, d.at.Program, (&vault.Item{Vault: d.at.Vault, Mint: m.Mint, Owner: m.Before, Bump: bump}).Encode())
		c.Items, accounts = append(c.Items, m), append(accounts, solana.Meta(k).WRITE())
	}

	d.abandon([][]byte{c.Encode()}, func([]byte) []*solana.AccountMeta { return accounts })
	d.wantDropped(d.wallet)
}
