package cli

import (
	"context"
	"io"
	"testing"
	"time"

	"github.com/gagliardetto/solana-go"
	"github.com/gagliardetto/solana-go/rpc"

	"github.com/phantom-paradox/paradox/chain"
	"github.com/phantom-paradox/paradox/chain/wallet"
	"github.com/phantom-paradox/paradox/intent"
)

// A lateEndpoint lists the newest transaction only from its fourth listing on. Each one outlasts the wait for finality.
type lateEndpoint struct {
	*rpc.Client

	listings int
}

func (e *lateEndpoint) now() time.Time {
	return time.Time{}.Add(time.Duration(2*e.listings) * finality)
}

func (e *lateEndpoint) GetSignaturesForAddressWithOpts(
	ctx context.Context, account solana.PublicKey, opts *rpc.GetSignaturesForAddressOpts,
) ([]*rpc.TransactionSignature, error) {
	list, err := e.Client.GetSignaturesForAddressWithOpts(ctx, account, opts)
	if err == nil && opts.Before.IsZero() {
		if e.listings++; e.listings < 4 {
			return list[1:], nil
		}
	}

	return list, err
}

func TestAHistoryThatBeginsAgainWaitsForFinality(t *testing.T) {
	t.Parallel()

	c := newCounter(t)
	c.found()

	_, err := c.client.OpenEntriesBy(t.Context(), c.payer, c.file.Mints[0].Mint, []intent.Key{c.me})
	c.good(err)
	c.wallet(0, "open", "history")

	endpoint := &lateEndpoint{Client: rpc.New(c.net.URL())}
	defer endpoint.Close()

	v := new(vaultClient)
	v.a = &app{now: endpoint.now, err: io.Discard}
	v.file = c.file
	v.wallet = wallet.New(wallet.Config{RPC: endpoint, Addresses: chain.Addresses(c.file)})

	if got, err := v.history(t.Context(), c.me); err != nil || len(got) != 1 {
		t.Errorf("got %+v, %v, want the opening", got, err)
	}
}
