package cli

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"time"

	"github.com/gagliardetto/solana-go"

	"github.com/phantom-paradox/paradox/chain/inspect"
	chainrpc "github.com/phantom-paradox/paradox/chain/rpc"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/network"
	"github.com/phantom-paradox/paradox/program"
	"github.com/phantom-paradox/paradox/testnet"
)

// The environment names are those that the replaced service read.
type networkCreateCmd struct {
	From      string   `help:"Begin with the fields of this file, a template or another network's; flags win." placeholder:"FILE"`
	Name      string   `help:"3 to 32 of a-z 0-9 -."`
	ProgramID string   `env:"PROGRAM_ID" help:"Address of the vault program." placeholder:"KEY"`
	CodeHash  string   `help:"SHA-256 of its code, base58; default: that of the program in this release." placeholder:"HASH"`
	Cluster   string   `help:"The Solana cluster: devnet, or a genesis hash in base58 (solana genesis-hash prints it)." placeholder:"HASH"`
	FeeOwner  string   `help:"Wallet that fees belong to." placeholder:"KEY"`
	FeeBps    *uint64  `help:"Fee in hundredths of a percent." placeholder:"N"`
	Settlers  *int64   `name:"settler-share" help:"Part of the fees that goes to those who land settlements, in hundredths of a percent." placeholder:"N"`
	Member    []string `sep:"none" help:"NAME:KEY:VRF:WEIGHT, once for each: makes an unsigned network file, for a network of your own. Without members it is a draft." placeholder:"MEMBER"`
	Mint      []string `sep:"none" help:"SYMBOL:MINT:DECIMALS, once for each; :token-2022 follows for a mint of that program, and then the extensions that you accept, as in :token-2022,pausable." placeholder:"MINT"`
	Bootstrap []string `help:"Multiaddrs of first peers, each with /p2p/ID, or /dnsaddr/DOMAIN; founders' cards bring their own." placeholder:"MULTIADDR"`
	RPC       []string `name:"rpc" help:"Solana RPC endpoints." placeholder:"URL"`

	WithdrawDelay delayFlag `help:"Time or slots until a withdrawal needs no consent; default: 1h." placeholder:"TIME"`
	DropTime      delayFlag `help:"Time or slots until a stuck height can be dropped; default: 30m." placeholder:"TIME"`

	Gap       uint64 `help:"Slots that the vault stays free after a height; default: what the cluster of --rpc needs to finalise a slot." placeholder:"SLOTS"`
	CutMargin uint64 `help:"Slots by which a leader's cut is older than its newest event; default: two seconds of the cluster of --rpc." placeholder:"SLOTS"`

	MinIntents int   `env:"MIN_INTENTS_PER_BATCH" help:"Intents that start a round once the tick has passed." placeholder:"N"`
	MaxIntents int   `env:"MAX_INTENTS_PER_BATCH" help:"Intents a batch holds at most." placeholder:"N"`
	Tick       int64 `env:"BATCH_WINDOW_SECONDS" help:"Seconds between rounds of a busy network; default: until a height is final on the cluster of --rpc." placeholder:"SECONDS"`

	Timeout time.Duration `default:"30s" help:"Give up when the cluster of --rpc has not been measured after so long."`

	Out string `required:"" short:"o" help:"The file to write; it must not be there yet." placeholder:"FILE"`
}

// draftSays is the error of a node that is given a draft.
const draftNotice = "its founders have not all signed it: paradox network verify FILE tells who has; docs/founding.md has the order"

func (n networkCreateCmd) Run(ctx context.Context, a *app) error {
	f, err := n.buildFile(a)
	if err != nil {
		return fmt.Errorf("%w: %w", errInput, err)
	}

	if err := n.measure(ctx, a, f); err != nil {
		return err
	}

	text, what := f.JSON(), "founds"
	if len(f.Members) == 0 {
		text, what = f.DraftJSON(draftNotice), "is a draft of"
	}

	out, err := newFile(n.Out, 0o644)
	if err != nil {
		return fmt.Errorf("--out: %w", err)
	}

	_, err = out.Write(text)
	if err = errors.Join(err, out.Close()); err != nil {
		return fmt.Errorf("writing %s: %w", n.Out, err)
	}

	return a.print(map[string]any{"name": f.Name, "hash": f.Hash().String(), "file": n.Out, "draft": len(f.Members) == 0}, func(w io.Writer) {
		fmt.Fprintf(w, "%s %s %s %s\n", n.Out, what, f.Name, f.Hash())
		if len(f.Members) == 0 {
			fmt.Fprintln(w, "The hash changes with each member. Next: paradox network add-member FILE CARD…, with the founders' cards.")
		}
	})
}

// measureFor is how long the cluster is watched: some slots, and some heights of finality.
const measureFor = 3 * time.Second

// measure sets gap, cut margin and tick to what the cluster of --rpc needs, unless flags have them, and checks the mints there.
func (n networkCreateCmd) measure(ctx context.Context, a *app, f *network.File) error {
	if len(n.RPC) == 0 || n.Gap > 0 && n.CutMargin > 0 {
		return nil
	}

	a.hidden = n.RPC
	ctx, cancel := context.WithTimeout(ctx, n.Timeout)
	defer cancel()
	pool, err := chainrpc.New(ctx, chainrpc.Config{Endpoints: n.RPC, Genesis: solana.Hash(f.Cluster)})
	if err != nil {
		return fmt.Errorf("measuring the cluster for gap, cut margin and tick: %w; name them with --gap, --cut-margin and --tick, or leave out --rpc", err)
	}
	defer pool.Close()

	p, err := inspect.MeasurePace(ctx, pool, measureFor)
	if err != nil {
		return fmt.Errorf("measuring the cluster for gap, cut margin and tick: %w; name them with --gap, --cut-margin and --tick", err)
	}

	if err := inspect.CheckMints(ctx, pool, f.Mints); err != nil {
		return fmt.Errorf("%w: %w", errInput, err)
	}

	if n.Gap == 0 {
		f.Gap = p.Gap()
	}
	if n.CutMargin == 0 {
		f.Params.CutMargin = p.CutMargin()
	}
	if n.Tick == 0 {
		f.Params.Tick = min(p.Tick().Milliseconds(), f.Params.MaxWait)
	}
	fmt.Fprintf(a.err, "measured: slots of %s, final after %s; gap %d, cut margin %d, tick %s\n", p.Slot.Round(time.Millisecond), count(p.Finality, "slot"), f.Gap, f.Params.CutMargin,
		time.Duration(f.Params.Tick)*time.Millisecond)

	return nil
}

// begin is the file that the flags are laid over.
func (n networkCreateCmd) baseFile(a *app) (*network.File, error) {
	f := &network.File{
		WithdrawDelay: network.DefaultWithdrawDelay, DropTime: network.DefaultDropTime, Gap: network.DefaultGap, Params: network.DefaultParams(),
		MaxAge: defaultMaxAge(), CodeHash: program.Hash(),
	}

	if n.From != "" {
		b, err := os.ReadFile(n.From)
		if err != nil {
			return nil, fmt.Errorf("--from: %w", err)
		}

		if f, err = n.template(a, b); err != nil {
			return nil, fmt.Errorf("--from: %w", err)
		}
	}

	f.Version, f.Time, f.Members, f.Signatures = network.Version, a.now().Unix(), []network.Member{}, nil
	if f.Mints == nil {
		f.Mints = []intent.Mint{}
	}

	return f, nil
}

// template reads the file of --from, and converts one of version 1.
func (n networkCreateCmd) template(a *app, text []byte) (*network.File, error) {
	f, err := network.ParseTemplate(text)
	switch {
	case err != nil:
		return nil, err
	case f.Version > network.Version:
		return nil, f.ValidateDraft()
	case f.Version != 1:
		return f, nil
	case n.ProgramID == "":
		return nil, fmt.Errorf("%s is of version 1, whose vault program only commit %s of Paradox can use; "+
			"name a deployment of this release's program with --program-id", n.From, network.Version1Commit)
	}

	f.ConvertVersion1()
	f.CodeHash = program.Hash()
	a.note("%s is of version 1: its program is not taken over, and its delays in slots come to %s and %s\n",
		n.From, formatDelay(f.WithdrawDelay), formatDelay(f.DropTime))
	return f, nil
}

func (n networkCreateCmd) buildFile(a *app) (*network.File, error) {
	f, err := n.baseFile(a)
	if err != nil {
		return nil, err
	}
	if n.Cluster == "devnet" {
		n.Cluster = testnet.DevnetGenesis
	}

	for _, p := range []struct {
		flag, text string
		into       interface{ UnmarshalText([]byte) error }
	}{
		{"--program-id", n.ProgramID, &f.ProgramID}, {"--code-hash", n.CodeHash, &f.CodeHash},
		{"--cluster", n.Cluster, &f.Cluster}, {"--fee-owner", n.FeeOwner, &f.FeeOwner},
	} {
		if p.text == "" {
			continue
		}

		if err := p.into.UnmarshalText([]byte(p.text)); err != nil {
			return nil, fmt.Errorf("%s: %w", p.flag, err)
		}
	}

	if err := n.applyLists(f); err != nil {
		return nil, err
	}

	n.applyNumbers(a, f)
	return f, f.ValidateDraft()
}

// lists lays members, mints and addresses over the file. Mints and addresses that are said replace those of --from.
func (n networkCreateCmd) applyLists(f *network.File) error {
	for _, s := range n.Member {
		m, err := network.ParseMember(s)
		if err != nil {
			return fmt.Errorf("--member: %w", err)
		}

		f.Members = append(f.Members, m)
	}

	if len(n.Mint) > 0 {
		f.Mints = nil
	}

	for _, s := range n.Mint {
		m, err := network.ParseMint(s)
		if err != nil {
			return fmt.Errorf("--mint: %w", err)
		}

		f.Mints = append(f.Mints, m)
	}

	if len(n.RPC) > 0 {
		f.RPC = n.RPC
	}

	f.Bootstrap = n.Bootstrap // those of another network's file are its own
	return nil
}

// numbers lays names and numbers over the file.
func (n networkCreateCmd) applyNumbers(a *app, f *network.File) {
	if n.Name != "" {
		f.Name = n.Name
	}
	if n.FeeBps != nil {
		f.FeeBps = *n.FeeBps
	}
	if n.Settlers != nil {
		f.Params.SettlerBps = *n.Settlers
	}
	if d := n.WithdrawDelay.duration(a, "--withdraw-delay", network.Version1Slot); d > 0 {
		f.WithdrawDelay = uint64(d / time.Second)
	}

	if d := n.DropTime.duration(a, "--drop-time", network.Version1Slot); d > 0 {
		f.DropTime = uint64(d / time.Second)
	}
	if n.Gap > 0 {
		f.Gap = n.Gap
	}
	if n.CutMargin > 0 {
		f.Params.CutMargin = n.CutMargin
	}
	if n.MinIntents > 0 {
		f.Params.MinIntents = n.MinIntents
	}
	if n.MaxIntents > 0 {
		f.Params.MaxIntents = n.MaxIntents
	}

	if n.Tick > 0 {
		f.Params.Tick = n.Tick * 1000
		f.Params.MaxWait = max(f.Params.MaxWait, f.Params.Tick)
	}
}

// defaultMaxAge returns how long the intents of a new network are valid at most.
func defaultMaxAge() intent.MaxAge {
	return intent.MaxAge{Default: 3600, Ask: 7 * 86400, Session: 30 * 86400}
}
