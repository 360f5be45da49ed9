//go:build validator

// Tests on a real validator, which `make validator-test` runs: most machines have none, and to build one takes an hour.

package testnet

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/gagliardetto/solana-go"
	"github.com/gagliardetto/solana-go/rpc"

	"github.com/phantom-paradox/paradox/chain"
	"github.com/phantom-paradox/paradox/chain/inspect"
	"github.com/phantom-paradox/paradox/chain/rpctest"
	"github.com/phantom-paradox/paradox/chain/vault"
	"github.com/phantom-paradox/paradox/chain/wallet"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/program"
)

const (
	validatorTime   = 20 * time.Minute
	shortDelay      = 5 * time.Second // after which a withdrawal needs no node
	validatorWindow = 5 * time.Second
	strangerPauses  = 200 * time.Millisecond
)

// A network on a real validator comes to what it comes to on the model. It goes on while its endpoint fails and a stranger names the vault in
// transactions of version 1. When all nodes are gone, people get their money and their items back.
func TestOnAValidator(t *testing.T) {
	executable, home := asNodes(t), filepath.Join(t.TempDir(), "home")
	ctx, cancel := context.WithTimeout(t.Context(), validatorTime)
	defer cancel()

	o := upOptions(executable, filepath.Join(t.TempDir(), "model"), bothIntents)
	o.Chain = Model
	model := up(ctx, t, o, nil)

	o = upOptions(executable, home, bothIntents)
	o.Chain, o.WithdrawDelay = Validator, shortDelay
	real := up(ctx, t, o, nil)
	isDeployed(t, ctx, home)

	faulty(t, home)
	stop := stranger(t, ctx, home)
	o.Chain, o.Members, o.Observers, o.Intents = "", 0, -1, againMore
	up(ctx, t, o, real)
	stop()

	equalLedgers(t, model, real, "a validator")
	withoutNodes(t, ctx, home)
}

// A network with a window comes to the same ledger on a real validator as on the model.
func TestAWindowOnAValidator(t *testing.T) {
	executable := asNodes(t)
	ctx, cancel := context.WithTimeout(t.Context(), validatorTime)
	defer cancel()

	ledgers := map[Chain]*ledgerSeen{}
	for _, kind := range []Chain{Model, Validator} {
		o := upOptions(executable, filepath.Join(t.TempDir(), "home"), bothIntents)
		o.Chain, o.Window = kind, validatorWindow
		ledgers[kind] = up(ctx, t, o, nil)

		if f, err := loadNetwork(o.Home); err != nil || f.Params.Slice == 0 {
			t.Fatalf("%s: got the network %+v, %v, want one with a window", kind, f, err)
		}
	}
	equalLedgers(t, ledgers[Model], ledgers[Validator], "a validator")
}

// onlyVersion3 is the feature with which Solana deploys and finalises programs of sBPF version 3 alone (SIMD-0500).
const onlyVersion3 = "B8JJXCy5amZyWG9r7EnUYLwzXSXTxG7GZ1qZ1qggo83g"

// isDeployed wants the program to be on chain for ever, on a validator that takes new programs only. The home's chain runs for it.
func isDeployed(t *testing.T, ctx context.Context, home string) {
	t.Helper()
	run(t, ctx, home, func(b *bank) {
		client := rpc.New(b.file.RPC[0])
		defer client.Close()
		feature, err := client.GetAccountInfo(ctx, solana.MustPublicKeyFromBase58(onlyVersion3))
		if err != nil {
			t.Fatal(err)
		}
		if data := feature.GetBinary(); len(data) == 0 || data[0] != 1 {
			t.Errorf("got the feature of SIMD-0500 as %x, want it active", data)
		}

		p, err := inspect.ReadProgram(ctx, client, solana.PublicKey(b.file.ProgramID), b.file.CodeHash)
		if err != nil {
			t.Fatal(err)
		}
		if p.Loader != solana.BPFLoaderUpgradeableProgramID || p.Authority != nil || p.Code != program.Hash() {
			t.Errorf("got the program %+v, want %s, deployed by the upgradeable loader without an authority", p, intent.Hash(program.Hash()))
		}
	})
}

// run runs the home's chain without nodes while fn uses it.
func run(t *testing.T, ctx context.Context, home string, fn func(b *bank)) {
	t.Helper()
	ctx, stop := context.WithCancel(ctx)
	ended := make(chan error, 1)
	go func() { ended <- RunChain(ctx, Options{Home: home, Out: t.Output(), Now: time.Now}) }()
	defer func() {
		stop()
		if err := <-ended; err != nil {
			t.Errorf("the chain alone: %v", err)
		}
	}()

	for again := time.NewTicker(tick); ; <-again.C {
		s, _, b, err := openBank(ctx, home)
		if err == nil {
			for _, w := range s.wallets().Entries() {
				b.wallets[w.Public()] = w.Key
			}
			fn(b)
			return
		}
		if !errors.Is(err, ErrNotRunning) || ctx.Err() != nil {
			t.Fatal(err)
		}
	}
}

// faulty puts an endpoint between the nodes and their chain that fails in every way from which one recovers.
func faulty(t *testing.T, home string) {
	t.Helper()
	f, err := loadNetwork(home)
	if err != nil {
		t.Fatal(err)
	}
	p, err := rpctest.Start(f.RPC[0])
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { p.Close() })
	p.Set(rpctest.Faults{Refuse: 0.05, RetryAfter: time.Second, Cut: 0.05, Delay: 10 * time.Millisecond, Forget: 0.1, Double: 0.1, Answerless: 0.1, Seed: 1})

	configs, err := filepath.Glob(filepath.Join(home, nodeDir, "*", "config.toml"))
	if err != nil || len(configs) == 0 {
		t.Fatalf("got configurations %q, %v, want one of each node", configs, err)
	}
	for _, path := range configs {
		text, err := os.ReadFile(path)
		if err != nil {
			t.Fatal(err)
		}
		text = fmt.Appendf(text, "\n[chain]\nrpc = [%q]\n", p.URL())
		if err := os.WriteFile(path, text, 0o600); err != nil {
			t.Fatal(err)
		}
	}
}

// stranger names the vault in transactions of version 1, until it is stopped.
func stranger(t *testing.T, ctx context.Context, home string) (stop func()) {
	t.Helper()
	f, err := loadNetwork(home)
	if err != nil {
		t.Fatal(err)
	}
	client, who := rpc.New(f.RPC[0]), solana.NewWallet().PrivateKey
	memo := solana.NewInstruction(solana.MemoProgramID, nil, []byte("hello"))
	naming := solana.NewInstruction(solana.SystemProgramID, solana.AccountMetaSlice{solana.Meta(who.PublicKey()).WRITE().SIGNER(), solana.Meta(chain.Addresses(f).Vault).WRITE()},
		append([]byte{2, 0, 0, 0}, 1, 0, 0, 0, 0, 0, 0, 0)) // one lamport

	ctx, cancel := context.WithCancel(ctx)
	done := make(chan int, 1)

	go func() {
		landed, funded := 0, false
		for again := time.NewTicker(strangerPauses); ctx.Err() == nil; <-again.C {
			if !funded { // from when the chain answers
				_, err := client.RequestAirdrop(ctx, who.PublicKey(), solana.LAMPORTS_PER_SOL, rpc.CommitmentFinalized)
				funded = err == nil
				continue
			}
			if hash, err := chain.LatestBlockhash(ctx, client); err == nil && send(ctx, client, who, hash.Blockhash, naming, memo) == nil {
				landed++
			}
		}
		done <- landed
	}()

	return func() {
		cancel()
		if n := <-done; n == 0 {
			t.Error("got no transaction of the stranger on the chain, want some")
		}
	}
}

func send(ctx context.Context, client *rpc.Client, who solana.PrivateKey, hash solana.Hash, ixs ...solana.Instruction) error {
	tx, err := vault.NewTransaction(who.PublicKey(), hash, 0, ixs...)
	if err != nil {
		return err
	}
	if _, err := tx.Sign(func(solana.PublicKey) *solana.PrivateKey { return &who }); err != nil {
		return err
	}
	_, err = client.SendTransaction(ctx, tx)
	return err
}

// withoutNodes takes money and an item out of the vault on a chain that no node uses.
func withoutNodes(t *testing.T, ctx context.Context, home string) {
	t.Helper()
	run(t, ctx, home, func(b *bank) {
		mint := b.file.Mints[0].Mint
		list, err := b.client.Entries(ctx, mint)
		if err != nil {
			t.Fatal(err)
		}
		// A validator that has just started may show an older state, in which a wallet still has what it has spent since. The richest has money in both.
		richest, owner := vault.Entry{}, solana.PrivateKey(nil)
		for _, e := range list {
			if k := b.wallets[e.Owner]; k != nil && e.Available > richest.Available {
				richest, owner = e, solana.PrivateKey(k)
			}
		}
		number := richest.Number

		before, err := b.client.TokenBalance(ctx, owner.PublicKey(), mint)
		if err != nil {
			t.Fatal(err)
		}
		if err := b.client.Request(ctx, b.payer, mint, []wallet.EntryAmount{{Owner: owner, Entry: number, Amount: 1}}); err != nil {
			t.Fatal(err)
		}
		unlocked(t, func() error { return b.client.Withdraw(ctx, b.payer, mint, owner, number) })
		if after, err := b.client.TokenBalance(ctx, owner.PublicKey(), mint); err != nil || after != before+1 {
			t.Errorf("got %d, %v after the withdrawal of 1, want %d", after, err, before+1)
		}
		itemInAndOut(t, ctx, b, owner)
	})
}

func itemInAndOut(t *testing.T, ctx context.Context, b *bank, owner solana.PrivateKey) {
	t.Helper()
	mint := solana.NewWallet().PrivateKey
	who, at := intent.Key(owner.PublicKey()), intent.Key(mint.PublicKey())
	if err := b.client.CreateItem(ctx, b.payer, mint, owner.PublicKey()); err != nil {
		t.Fatal(err)
	}
	item, err := b.client.Item(ctx, who, at)
	if err != nil {
		t.Fatal(err)
	}
	err = errors.Join(b.client.DepositItemBy(ctx, b.payer, owner, item), b.client.RequestItemBy(ctx, b.payer, owner, at))
	if err != nil {
		t.Fatal(err)
	}

	unlocked(t, func() error { return b.client.WithdrawItemBy(ctx, b.payer, owner, item) })
	if item, err = b.client.Item(ctx, who, at); err != nil || item.Tokens != 1 || item.Vault != nil {
		t.Errorf("got the item %+v, %v after its withdrawal, want it with its owner", item, err)
	}
}

// unlocked repeats a withdrawal until its delay has passed.
func unlocked(t *testing.T, withdraw func() error) {
	t.Helper()
	for again := time.NewTicker(tick); ; <-again.C {
		err := withdraw()
		if err == nil {
			return
		}
		if f, ok := errors.AsType[*wallet.FailedError](err); (!ok || f.Code != vault.Locked) && !strings.Contains(err.Error(), "Blockhash") {
			t.Fatal(err)
		}
	}
}
