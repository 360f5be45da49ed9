package svm_test

import (
	"context"
	"path/filepath"
	"testing"
	"time"

	"github.com/gagliardetto/solana-go"
	"github.com/gagliardetto/solana-go/rpc"

	"github.com/phantom-paradox/paradox/chain/svm"
	"github.com/phantom-paradox/paradox/internal/needs"
)

// TestFinalityTakesSlots: on a machine at the pace of TowerBFT a transaction is confirmed when its slot is over, and accounts and statuses show it final
// 31 slots later.
func TestFinalityTakesSlots(t *testing.T) {
	needs.SVM(t)
	t.Parallel()
	ctx, cancel := context.WithTimeout(t.Context(), clientTimeout)
	defer cancel()
	const finality = 31
	s, err := svm.Start(ctx, svm.Config{Dir: "../../program/svm", Finality: finality, Control: true})
	must(t, err)
	defer func() { must(t, s.Close()) }()
	c := rpc.New(s.URL())
	defer c.Close()

	to := key(2).PublicKey()
	sig, err := c.RequestAirdrop(ctx, to, solana.LAMPORTS_PER_SOL, rpc.CommitmentConfirmed)
	must(t, err)
	for n := range finality + 1 {
		must(t, s.Tick(ctx))

		final := uint64(0)
		if n == finality {
			final = solana.LAMPORTS_PER_SOL
		}
		seen(t, ctx, c, to, solana.LAMPORTS_PER_SOL, final)
		st, err := c.GetSignatureStatuses(ctx, true, sig)
		must(t, err)
		if got := st.Value[0].ConfirmationStatus == rpc.ConfirmationStatusFinalized; got != (n == finality) {
			t.Errorf("%d slots after its own: got status %s", n, st.Value[0].ConfirmationStatus)
		}
	}
}

// seen wants an account to have these balances at confirmed and at finalized, and to be among its program's accounts where it has one.
func seen(t *testing.T, ctx context.Context, c *rpc.Client, k solana.PublicKey, confirmed, finalized uint64) {
	t.Helper()
	for at, want := range map[rpc.CommitmentType]uint64{rpc.CommitmentConfirmed: confirmed, rpc.CommitmentFinalized: finalized} {
		b, err := c.GetBalance(ctx, k, at)
		must(t, err)
		all, err := c.GetProgramAccountsWithOpts(ctx, solana.SystemProgramID, &rpc.GetProgramAccountsOpts{Commitment: at})
		must(t, err)

		listed := uint64(0)
		for _, a := range all {
			if a.Pubkey == k {
				listed = a.Account.Lamports
			}
		}
		if b.Value != want || listed != want {
			t.Errorf("at %s: got a balance of %d, and %d in the list, want %d", at, b.Value, listed, want)
		}
	}
}

// TestAKeptChainIsFinal: what the journal has is final when the machine starts again.
func TestAKeptChainIsFinal(t *testing.T) {
	needs.SVM(t)
	t.Parallel()
	ctx, cancel := context.WithTimeout(t.Context(), clientTimeout)
	defer cancel()
	cfg := svm.Config{Dir: "../../program/svm", Finality: 1_000_000, SlotTime: 10 * time.Millisecond, Journal: filepath.Join(t.TempDir(), "journal")}
	to := key(2).PublicKey()
	live := func(f func(c *rpc.Client)) {
		s, err := svm.Start(ctx, cfg)
		must(t, err)
		defer func() { must(t, s.Close()) }()
		c := rpc.New(s.URL())
		defer c.Close()
		f(c)
	}

	live(func(c *rpc.Client) {
		_, err := c.RequestAirdrop(ctx, to, solana.LAMPORTS_PER_SOL, rpc.CommitmentConfirmed)
		must(t, err)
		wait(t, ctx, "the airdrop is confirmed", func() bool {
			b, err := c.GetBalance(ctx, to, rpc.CommitmentConfirmed)
			return err == nil && b.Value > 0
		})
		seen(t, ctx, c, to, solana.LAMPORTS_PER_SOL, 0)
	})
	live(func(c *rpc.Client) { seen(t, ctx, c, to, solana.LAMPORTS_PER_SOL, solana.LAMPORTS_PER_SOL) })
}
