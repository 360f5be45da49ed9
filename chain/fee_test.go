package chain_test

import (
	"context"
	"errors"
	"testing"

	"github.com/gagliardetto/solana-go"
	"github.com/gagliardetto/solana-go/rpc"

	"github.com/phantom-paradox/paradox/chain"
	"github.com/phantom-paradox/paradox/chain/settle"
	"github.com/phantom-paradox/paradox/chain/wallet"
	"github.com/phantom-paradox/paradox/ledger"
)

// charging is an endpoint that names its own fees and prices.
type charging struct {
	chain.Client
	fee   *uint64
	price uint64
	err   error
}

func (c charging) GetFeeForMessage(context.Context, string, rpc.CommitmentType) (*rpc.GetFeeForMessageResult, error) {
	return &rpc.GetFeeForMessageResult{Value: c.fee}, c.err
}

func (c charging) GetRecentPrioritizationFees(context.Context, solana.PublicKeySlice) ([]rpc.PriorizationFeeResult, error) {
	out := make([]rpc.PriorizationFeeResult, 150)
	for i := range out {
		out[i].PrioritizationFee = c.price
	}
	return out, c.err
}

// TestWalletsReserveWhatTheClusterCharges: a wallet's fee is the cluster's, and the usual one where an endpoint does not tell or lies.
func TestWalletsReserveWhatTheClusterCharges(t *testing.T) {
	virtual(walletsReserveWhatTheClusterCharges)(t)
}

func walletsReserveWhatTheClusterCharges(t *testing.T) {
	w := newWorld(t, 1, 1)
	fee := func(n uint64) *uint64 { return &n }

	for what, c := range map[string]struct {
		charging
		want uint64 // per signature
	}{
		"a cluster that has become dearer": {charging{fee: fee(7_000)}, 7_000},
		"an expired blockhash":             {charging{}, chain.UsualFee},
		"an endpoint without the method":   {charging{err: errors.New("method not found")}, chain.UsualFee},
		"a fee that cannot be":             {charging{fee: fee(1 << 60)}, chain.UsualFee},
	} {
		c.Client = w.rpc
		if got := wallet.New(wallet.Config{RPC: c, Addresses: w.addr}).Fees(t.Context()); got != 2*c.want {
			t.Errorf("%s: got %d lamports for two signatures, want %d", what, got, 2*c.want)
		}
	}
}

// TestSettlersBeginWithWhatOthersPay: the first transaction of a height pays the priority price of the accounts that it writes.
func TestSettlersBeginWithWhatOthersPay(t *testing.T) { virtual(settlersBeginWithWhatOthersPay)(t) }

func settlersBeginWithWhatOthersPay(t *testing.T) {
	w := newWorld(t, 4, 2)
	x := w.watcher(&memStore{})
	z, err := settle.New(settle.Config{File: w.file, RPC: charging{Client: w.rpc, price: 40_000}, Store: &memStore{}, Payer: key(keyPayer), Watcher: x})
	must(t, err)
	w.run(x.Run, z.Run)
	w.until(x, "deposits are seen", func() bool { c, _ := x.Head(); return c.Number == 5 && x.Err() == nil })
	cut, _ := x.Head()
	must(t, z.Submit(w.job(ledger.Instance{Height: 1}, w.file.Hash(), cut, w.transfer(firstWallet, firstWallet+1, 10), 3)))
	w.until(x, "the height is settled", func() bool { _, ok := x.Settled(1); return ok })

	st, _ := z.Status(1)
	one := uint64(1)
	r, err := w.rpc.GetTransaction(t.Context(), st.Signatures[0], &rpc.GetTransactionOpts{MaxSupportedTransactionVersion: &one})
	must(t, err)
	tx, err := r.Transaction.GetTransaction()
	must(t, err)
	units := uint64(*tx.Message.TransactionConfig.ComputeUnitLimit)
	if got, want := *tx.Message.TransactionConfig.PriorityFee, 40_000*units/1_000_000; got != want {
		t.Errorf("got a priority fee of %d lamports for %d units, want %d", got, units, want)
	}
}
