package wallet_test

import (
	"context"
	"errors"
	"reflect"
	"slices"
	"testing"

	"github.com/gagliardetto/solana-go"
	"github.com/gagliardetto/solana-go/rpc"

	"github.com/phantom-paradox/paradox/chain"
	"github.com/phantom-paradox/paradox/chain/vault"
	"github.com/phantom-paradox/paradox/chain/wallet"
)

// A gappyList is an endpoint that does not list one transaction.
type gappyList struct {
	*rpc.Client

	missing solana.Signature
}

func (g *gappyList) GetSignaturesForAddressWithOpts(
	ctx context.Context, account solana.PublicKey, opts *rpc.GetSignaturesForAddressOpts,
) ([]*rpc.TransactionSignature, error) {
	list, err := g.Client.GetSignaturesForAddressWithOpts(ctx, account, opts)

	return slices.DeleteFunc(list, func(s *rpc.TransactionSignature) bool { return s.Signature == g.missing }), err
}

func TestAChunkThatWasNotListedLeavesNoHoleInACheckpoint(t *testing.T) {
	_, client := start(t)
	a := begin(t, client, 3)
	founding := chain.Founding(a.file)

	chunk := func(kind uint8, who, amount uint64) []byte {
		pairs := []vault.Pair{{Entry: a.entry[a.owner(who)], Amount: amount}}

		return (&vault.Chunk{Kind: kind, Mint: a.mint, Pairs: pairs}).Encode()
	}

	chunks := [][]byte{chunk(vault.ChunkDebits, 0, 40), chunk(vault.ChunkCredits, 1, 30), chunk(vault.ChunkCredits, 2, 10)}
	a.certifyChunks(chunks, a.events())

	for n := range chunks {
		a.apply(chunks, n)
	}

	var want []wallet.HistoryEvent

	a.until(func(*vault.Vault, vault.Clock) bool {
		var err error

		want, err = a.w.History(a.ctx, founding, a.owner(1))

		return err == nil
	})

	endpoint := &gappyList{Client: client, missing: a.heads[len(a.heads)-2]}
	w := wallet.New(wallet.Config{RPC: endpoint, Addresses: chain.Addresses(a.file)}).Remembering(t.TempDir())

	got, err := w.HistoryReader(founding, a.owner(1), func(int, int) {}).Read(a.ctx)
	if !errors.Is(err, wallet.ErrPruned) {
		t.Errorf("without the credit: got %d of %d events, %v, want %v", len(got), len(want), err, wallet.ErrPruned)
	}

	endpoint.missing = solana.Signature{}

	got, err = w.HistoryReader(founding, a.owner(1), func(int, int) {}).Read(a.ctx)
	if err != nil || !reflect.DeepEqual(got, want) {
		t.Errorf("once it is listed: got %d events, %v, want %d", len(got), err, len(want))
	}
}
