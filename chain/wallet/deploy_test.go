package wallet_test

import (
	"context"
	"errors"
	"testing"
	"time"

	"github.com/gagliardetto/solana-go"
	"github.com/gagliardetto/solana-go/rpc"

	"github.com/phantom-paradox/paradox/chain"
	"github.com/phantom-paradox/paradox/chain/inspect"
	"github.com/phantom-paradox/paradox/chain/svm"
	"github.com/phantom-paradox/paradox/chain/wallet"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/internal/needs"
	"github.com/phantom-paradox/paradox/network"
	"github.com/phantom-paradox/paradox/program"
)

// A deployment that is interrupted goes on where it stopped, though strangers have sent lamports to its addresses, and what it deploys is final.
func TestDeploy(t *testing.T) {
	needs.SVM(t)

	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	s, err := svm.Start(context.WithoutCancel(ctx), svm.Config{Dir: "../../program/svm", SlotTime: 10 * time.Millisecond})
	must(t, err)
	client := rpc.New(s.URL())
	defer func() {
		client.Close()
		must(t, s.Close())
	}()

	sent := 0
	w := wallet.New(wallet.Config{RPC: client, Landed: func(solana.Signature) { sent++ }})
	must(t, w.Airdrop(ctx, 10*solana.LAMPORTS_PER_SOL, key(1).PublicKey()))
	d, err := wallet.NewDeployment(key(1), program.Code())
	must(t, err)
	must(t, w.Airdrop(ctx, 1_000_000, d.Program()))

	interrupted, stop := context.WithCancel(ctx)
	if err := w.Deploy(interrupted, d, func(int) { stop() }); !errors.Is(err, context.Canceled) {
		t.Fatalf("interrupted: got %v, want %v", err, context.Canceled)
	}
	before := sent
	if before < 3 {
		t.Fatalf("interrupted after %d transactions, want some parts of the program on chain", before)
	}

	again, err := wallet.NewDeployment(key(1), program.Code())
	must(t, err)
	written := 0
	must(t, w.Deploy(ctx, again, func(n int) { written = n }))
	if written >= len(program.Code()) || again.Program() != d.Program() {
		t.Errorf("continued: got %d bytes written at %s, want fewer than %d at %s", written, again.Program(), len(program.Code()), d.Program())
	}
	p, err := inspect.ReadProgram(ctx, client, d.Program(), program.Hash())
	must(t, err)
	if p.Code != program.Hash() || p.Authority != nil {
		t.Errorf("got code %s and authority %v, want %s and none", p.Code, p.Authority, intent.Hash(program.Hash()))
	}

	before = sent
	must(t, w.Deploy(ctx, d, func(int) {}))
	if sent != before {
		t.Errorf("deployed twice: got %d more transactions, want none", sent-before)
	}
	foundsVault(t, ctx, client, d.Program())
}

// foundsVault wants the program to found a vault.
func foundsVault(t *testing.T, ctx context.Context, client *rpc.Client, at solana.PublicKey) {
	t.Helper()
	f := &network.File{
		Version: network.Version, Name: "deployed-1", ProgramID: intent.Key(at), CodeHash: program.Hash(),
		WithdrawDelay: 1, DropTime: 2, Gap: 2, FeeOwner: intent.Key(key(99).PublicKey()), Params: network.LocalParams(),
		Members: []network.Member{{Name: "m", Key: intent.Key(key(3).PublicKey()), Weight: 1}},
	}
	w := wallet.New(wallet.Config{RPC: client, Addresses: chain.Addresses(f)})
	must(t, w.CreateVaultBy(ctx, key(1), chain.Founding(f)))
	if _, _, err := w.Vault(ctx); err != nil {
		t.Errorf("the vault of the deployed program: got %v, want it", err)
	}
}
