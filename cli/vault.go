package cli

import (
	"context"
	"errors"
	"fmt"
	"io"
	"time"

	"github.com/gagliardetto/solana-go"

	"github.com/phantom-paradox/paradox/chain"
	"github.com/phantom-paradox/paradox/chain/inspect"
	chainrpc "github.com/phantom-paradox/paradox/chain/rpc"
	"github.com/phantom-paradox/paradox/chain/wallet"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/internal/advice"
	"github.com/phantom-paradox/paradox/internal/timetext"
	"github.com/phantom-paradox/paradox/internal/usererr"
	"github.com/phantom-paradox/paradox/network"
	"github.com/phantom-paradox/paradox/program"
)

type vaultCmd struct {
	Deploy vaultDeployCmd `cmd:"" help:"Deploy the vault program, so that it can never be replaced."`
	Init   vaultInitCmd   `cmd:"" help:"Create a network's vault on chain, with a purse for each mint."`
	Settle vaultSettleCmd `cmd:"" help:"Settle the decided height at your own cost, or complete it."`
	Status vaultStatusCmd `cmd:"" help:"Show what the vault holds, owes and has settled."`

	Rollback vaultRollbackCmd `cmd:"" help:"Roll back an incomplete height that holds up withdrawals."`
}

type vaultInitCmd struct {
	transactionFlags `embed:""`
}

func (vaultInitCmd) Help() string {
	return `Anyone may create a network's vault, once: its address follows from the network file, so no other vault can
take its place. The payer pays rent for the vault and for each mint's purse, and gains no rights. What already exists
is left alone, so the command can be repeated. It refuses if the program on chain is not the one that the network file
pins, or can still be replaced, and if a mint has an extension of Token-2022 that the file does not accept.`
}

func (v vaultInitCmd) Run(ctx context.Context, a *app) error {
	return v.withKeys(ctx, a, func(ctx context.Context, t *vaultClient) error {
		if err := t.file.CheckFounders(); err != nil {
			return err
		}

		if err := inspect.CheckProgram(ctx, t.file, chain.SourcesOf(t.pool)); err != nil {
			return err
		}

		if err := inspect.CheckMints(ctx, t.pool, t.file.Mints); err != nil {
			return fmt.Errorf("%w: %w", errMismatch, err)
		}

		at := chain.Addresses(t.file).Vault
		if err := t.approve(ctx, v.Yes, vaultInitCost, func(w io.Writer) {
			fmt.Fprintf(w, "found    the vault of %s, %s\nat       %s\nmints    %d\ncosts    less than %s, paid by %s\n",
				t.file.Name, t.file.Hash(), at,
				len(t.file.Mints), formatSOL(vaultInitCost), signerAddress(t.payer))
		}); err != nil {
			return err
		}

		if err := t.createVault(ctx, t.file); err != nil {
			return err
		}

		out := struct {
			Network      string            `json:"network"`
			Vault        string            `json:"vault"`
			Transactions []transactionView `json:"transactions"`
		}{t.file.Hash().String(), at.String(), append([]transactionView{}, t.landed...)}

		defer a.noteCountsForNobody()
		return a.print(out, func(w io.Writer) {
			fmt.Fprintf(w, "the vault of %s stands at %s\n", t.file.Name, at)
			t.printTransactions(w)
		})
	})
}

// createVault creates the vault of a network and its purses, as far as they do not exist.
func (t *vaultClient) createVault(ctx context.Context, f *network.File) error {
	w := t.client(f)
	if err := w.CreateVaultBy(ctx, t.payer, chain.Founding(f)); err != nil {
		return withTransaction(err)
	}

	for _, m := range f.Mints {
		if err := w.AddPurseBy(ctx, t.payer, m.Mint); err != nil {
			return withTransaction(fmt.Errorf("%s: %w", m.Symbol, err))
		}
	}
	return nil
}

// vaultInitCost is more than rent and fees of a vault with some purses: the vault takes 0.008 SOL, a purse 0.004.
const vaultInitCost = 50_000_000

type vaultDeployCmd struct {
	clusterFlags `embed:""`
	Yes          bool `short:"y" help:"Do not ask for confirmation."`
}

func (vaultDeployCmd) Help() string {
	return `One deployment serves every network on the cluster. The program's code can never be replaced, not even by the
payer: the transaction that deploys it gives up the right to do so. A command that was interrupted is continued by the
next one with the same key, and what it has paid for is not paid again.`
}

func (v vaultDeployCmd) Run(ctx context.Context, a *app) error {
	return v.withCluster(ctx, a, func(ctx context.Context, pool *chainrpc.Pool, payer solana.PrivateKey) error {
		d, err := wallet.NewDeployment(payer, program.Code())
		if err != nil {
			return err
		}

		w := wallet.New(wallet.Config{RPC: pool})
		cost, err := w.DeployCost(ctx, d)
		if err != nil {
			return err
		}

		enough := formatSOL(advice.EnoughSOL(cost))
		if cost > 0 {
			has, err := w.Lamports(ctx, payer.PublicKey())
			if err != nil {
				return err
			}
			if has < cost {
				return fmt.Errorf("%w: %s has %s and needs %s", wallet.ErrNoSOL, payer.PublicKey(), formatSOL(has), enough)
			}
			if err := a.confirm(ctx, v.Yes, func(out io.Writer) {
				fmt.Fprintf(out, "deploy   the vault program of this release, for ever\nat       %s\ncosts    %s, paid by %s\n",
					d.Program(), formatSOL(cost), payer.PublicKey())
			}); err != nil {
				return err
			}
		}

		bar := a.bytesBar("deploying ", int64(len(d.Code)))
		err = w.Deploy(ctx, d, func(n int) { bar.SetCurrent(int64(n)) })
		bar.end(err)
		if errors.Is(err, wallet.ErrNoSOL) {
			err = fmt.Errorf("%w: %s needs %s", err, payer.PublicKey(), enough)
		}
		if err != nil {
			return usererr.Advise(withTransaction(err), usererr.Repeat("the same command continues"))
		}

		view := map[string]any{"program": d.Program().String(), "code_hash": intent.Hash(program.Hash()).String()}
		return a.print(view, func(out io.Writer) {
			fmt.Fprintf(out, "%s is the vault program, and cannot be replaced\nnext: paradox network create --program-id %s\n",
				d.Program(), d.Program())
		})
	})
}

// clusterFlags are those of commands that send transactions to a cluster on which there is no network yet.
type clusterFlags struct {
	Home         string `help:"Directory of the key; default: ~/.paradox." placeholder:"DIR"`
	keyFileFlags `embed:""`
	RPC          []string      `name:"rpc" required:"" help:"Solana RPC endpoints." placeholder:"URL"`
	Timeout      time.Duration `default:"10m" help:"Time limit for the command."`
}

// withCluster calls fn with a connection to the cluster, and with the key that pays.
func (f clusterFlags) withCluster(
	ctx context.Context, a *app, fn func(ctx context.Context, pool *chainrpc.Pool, payer solana.PrivateKey) error,
) error {
	if err := checkEndpoints(f.RPC); err != nil {
		return err
	}
	home, err := a.load()
	if err != nil {
		return err
	}
	key, err := f.load(ctx, a, home)
	if err != nil {
		return err
	}

	a.hidden = f.RPC
	ctx, cancel := context.WithTimeout(wallet.Begin(ctx), f.Timeout)
	defer cancel()
	pool, err := chainrpc.New(ctx, chainrpc.Config{Endpoints: f.RPC})
	if err != nil {
		return err
	}
	defer pool.Close()

	err = fn(ctx, pool, solana.PrivateKey(key))
	if errors.Is(err, context.DeadlineExceeded) {
		err = fmt.Errorf("gave up after %s (--timeout): %w", timetext.Duration(f.Timeout), err)
	}
	return wallet.WithLanded(ctx, err)
}
