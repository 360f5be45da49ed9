package cli

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"time"

	"github.com/gagliardetto/solana-go"

	"github.com/phantom-paradox/paradox/chain/localnet"
	chainrpc "github.com/phantom-paradox/paradox/chain/rpc"
	"github.com/phantom-paradox/paradox/chain/svm"
	"github.com/phantom-paradox/paradox/chain/svm/settlementbench"
	"github.com/phantom-paradox/paradox/netting/bench"
	"github.com/phantom-paradox/paradox/network"
	"github.com/phantom-paradox/paradox/program"
	"github.com/phantom-paradox/paradox/sheets/nettingrun"
)

type nettingCmd struct {
	Run nettingRunCmd `cmd:"" help:"Net a case file, or obligations from a CSV, and print the outcome."`
}

type nettingRunCmd struct {
	File        string `arg:"" optional:"" help:"A case file as in docs/spec/netting.md; default: standard input."`
	Obligations string `help:"CSV or .xlsx of debtor,creditor,amount, not a case; - is standard input." placeholder:"FILE"`
	CSV         bool   `name:"csv" help:"With --obligations: print only who pays whom, as CSV."`
	Explain     bool   `help:"Explain why each move was not taken."`
	Wallet      string `help:"Also print the statement of this wallet." placeholder:"WALLET"`
	SVG         string `name:"svg" help:"Draw gross against net into this file." placeholder:"FILE"`
	Asset       string `help:"The mint to draw; default: the one with the largest gross volume." placeholder:"MINT"`

	debtFlags `embed:""`
}

func (n nettingRunCmd) Run(ctx context.Context, a *app) error {
	args := nettingrun.Args{
		File: n.File, Obligations: n.Obligations, Explain: n.Explain, Wallet: n.Wallet, SVG: n.SVG,
		Asset: n.Asset, JSON: a.json, Payments: true, CSV: n.CSV,
	}
	if n.isSet() {
		options, err := n.options(n.Obligations)
		if err != nil {
			return err
		}
		args.List = &nettingrun.ListArgs{SetOff: n.SetOff, Funds: n.Funds, FundsSheet: n.FundsSheet}
		args.List.File = options[0]
		args.List.AllowSimilar = n.AllowSimilar
	}
	if err := args.Validate(); err != nil {
		return errInput.Wrap(err)
	}

	if n.SVG != "" {
		if err := checkDirectoryOf(n.SVG); err != nil {
			return fmt.Errorf("--svg: %w", err)
		}
	}
	if n.File == "" && n.Obligations == "" && a.readSecret != nil {
		a.note("Type a case, and end it with Ctrl-D; paradox netting run FILE reads a file.\n")
	}
	return nettingrun.Run(ctx, args, a.in, a.out, a.err)
}

type benchCmd struct {
	Netting    benchNettingCmd    `cmd:"" help:"Measure netting on this machine."`
	Settlement benchSettlementCmd `cmd:"" help:"Calculate what settling costs, or --measure it."`
	Load       benchLoadCmd       `cmd:"" help:"Measure latency at a fixed rate of payments to a running testnet."`
}

type benchNettingCmd struct {
	MaxMoves int `help:"Skip larger batches; 0 runs all, up to a million moves." placeholder:"N"`
}

func (b benchNettingCmd) Run(ctx context.Context, a *app) error {
	return bench.Bench(ctx, bench.BenchArgs{MaxMoves: b.MaxMoves, JSON: a.json}, a.out)
}

type benchSettlementCmd struct {
	settlementbench.Rates `embed:""`

	RPC     string        `name:"rpc" help:"Read fee and rent from this cluster." placeholder:"URL" xor:"source"`
	Timeout time.Duration `default:"30s" help:"Time limit for --rpc."`
	Measure bool          `help:"Measure the vault program in a Solana virtual machine." xor:"source"`

	SVMDir string `type:"path" default:"program/svm" help:"The SVM server's directory, for --measure." placeholder:"DIR"`
}

func (benchSettlementCmd) Help() string {
	return `Shows what settling costs per wallet, height and day at the given rates and rents, with the arithmetic. It
compares that with one transfer per wallet, and with transactions of 22 wallets each. It asks no cluster without
--rpc, and sends nothing.`
}

func (b benchSettlementCmd) Run(ctx context.Context, a *app) error {
	if b.Measure {
		return b.measure(ctx, a)
	}
	switch {
	case b.Members < 1 || b.Members > network.MaxMembers:
		return badInput("--members %d: a committee has 1 to %d", b.Members, network.MaxMembers)
	case b.Interval <= 0:
		return badInput("--interval %g: give how many seconds lie between two heights, such as 30", b.Interval)
	}

	if b.RPC != "" {
		if err := b.read(ctx, a); err != nil {
			return err
		}
	}
	c, err := b.Compute()
	if err != nil {
		return errInput.Wrap(err)
	}
	return a.print(c, c.Text)
}

// read sets fee and rent to those of the cluster of --rpc.
func (b *benchSettlementCmd) read(ctx context.Context, a *app) error {
	urls := []string{b.RPC}
	if err := checkEndpoints(urls); err != nil {
		return err
	}
	a.hidden = urls

	ctx, cancel := context.WithTimeout(ctx, b.Timeout)
	defer cancel()
	pool, err := chainrpc.New(ctx, chainrpc.Config{Endpoints: urls})
	if err != nil {
		return err
	}
	defer pool.Close()
	return b.Read(ctx, pool)
}

// measure measures in a virtual machine.
func (b benchSettlementCmd) measure(ctx context.Context, a *app) error {
	dir, err := os.MkdirTemp("", "paradox-bench-")
	if err != nil {
		return fmt.Errorf("making a temporary directory: %w", err)
	}
	defer os.RemoveAll(dir)
	so := filepath.Join(dir, "vault.so")
	if err := os.WriteFile(so, program.Code(), 0o600); err != nil {
		return fmt.Errorf("writing the vault program: %w", err)
	}

	at := localnet.DefaultVaultProgram()
	s, err := svm.Start(ctx, svm.Config{Dir: b.SVMDir, Programs: map[solana.PublicKey]string{at: so}, Control: true})
	if errors.Is(err, svm.ErrNotInstalled) {
		return badInput("--measure: %w; run it in a clone of the repository after `make svm-deps`, or name program/svm "+
			"with --svm-dir", err)
	}
	if err != nil {
		return err
	}
	defer s.Close()
	f, err := settlementbench.Measure(ctx, s, at)
	if err != nil {
		return err
	}

	return a.print(f, func(w io.Writer) { f.Text(w) })
}
