package cli

import (
	"context"
	"fmt"
	"io"
	"time"

	"github.com/phantom-paradox/paradox/cli/internal/ceremony"
)

type networkCreateCmd struct {
	draftFlags `embed:""`

	//nolint:lll // A tag cannot be wrapped.
	Member []string `sep:"none" help:"NAME:KEY:VRF:WEIGHT, once for each: makes an unsigned network file, for a network of your own. Without members it is a draft." placeholder:"MEMBER"`

	Out string `required:"" short:"o" help:"The file to write; it must not exist." placeholder:"FILE"`
}

// draftFlags are the parameters of a new network. The environment names are those that the replaced service read.
type draftFlags struct {
	From      string   `help:"A template or network file to start from; flags override it." placeholder:"FILE"`
	Name      string   `help:"The network's name: 3 to 32 of a-z 0-9 -."`
	ProgramID string   `env:"PROGRAM_ID" help:"Address of the vault program." placeholder:"KEY"`
	CodeHash  string   `help:"SHA-256 of its code, base58; default: that of the program in this release." placeholder:"HASH"`
	Cluster   string   `help:"The Solana cluster: devnet, or a genesis hash in base58 (solana genesis-hash prints it)." placeholder:"HASH"`
	FeeOwner  string   `help:"Wallet that fees belong to." placeholder:"KEY"`
	FeeBps    *uint64  `help:"Fee in hundredths of a percent." placeholder:"N"`
	Settlers  *int64   `name:"settler-share" help:"Part of the fees that goes to those who land settlements, in hundredths of a percent." placeholder:"N"`
	Mint      []string `sep:"none" help:"SYMBOL:MINT:DECIMALS, once for each; :token-2022 follows for a mint of that program, and then the extensions that you accept, as in :token-2022,pausable." placeholder:"MINT"`
	Bootstrap []string `help:"Multiaddrs of first peers, each with /p2p/ID, or /dnsaddr/DOMAIN; founders' cards bring their own." placeholder:"MULTIADDR"`
	RPC       []string `name:"rpc" help:"Solana RPC endpoints; the file gets only keyless ones." placeholder:"URL"`

	Window time.Duration `help:"Confirm at once, and settle the net after this time; default on mainnet, without --tick: 30s." placeholder:"TIME"` //nolint:lll // A tag cannot be wrapped.

	// NoWindow is set if the founder has answered the question for the window with none.
	NoWindow bool `kong:"-"`

	PromptSessions bool `help:"With a window: a session signs as soon as it is confirmed."`
	MaxItems       int  `help:"Items that one issuer can ever make; default: 1024." placeholder:"N"`
	MaxWallets     int  `help:"Balances per height, up to 60000; default: 3000." placeholder:"N"`

	WithdrawDelay time.Duration `help:"Time until a withdrawal needs no consent; default: 1h." placeholder:"TIME"`
	DropTime      time.Duration `help:"Time before a stuck height's rollback; default: 30m." placeholder:"TIME"`

	Gap       uint64 `help:"Slots that the vault stays free after a height; default: what the cluster of --rpc needs to finalise a slot." placeholder:"SLOTS"`
	CutMargin uint64 `help:"Slots by which a leader's cut is older than its newest event; default: two seconds of the cluster of --rpc." placeholder:"SLOTS"`

	MinIntents int   `env:"MIN_INTENTS_PER_BATCH" help:"Intents that start a round once the tick has passed." placeholder:"N"`
	MaxIntents int   `env:"MAX_INTENTS_PER_BATCH" help:"Maximum number of intents per batch." placeholder:"N"`
	Tick       int64 `env:"BATCH_WINDOW_SECONDS" help:"Seconds between rounds of a busy network; default: until a height is final on the cluster of --rpc." placeholder:"SECONDS"`

	MaxBatchBytes int `help:"Maximum size of a batch; default: 4194304." placeholder:"BYTES"`

	Timeout time.Duration `default:"30s" help:"Time limit for measuring the cluster of --rpc."`
}

func (n draftFlags) options(a *app) ceremony.Options {
	return ceremony.Options{
		Template: n.From, Name: n.Name, ProgramID: n.ProgramID, CodeHash: n.CodeHash, Cluster: n.Cluster,
		Mints: n.Mint, Bootstrap: n.Bootstrap, RPC: n.RPC,
		FeeOwner: n.FeeOwner, FeeBps: n.FeeBps, SettlerBps: n.Settlers,
		WithdrawDelay: n.WithdrawDelay,
		DropTime:      n.DropTime,
		Gap:           n.Gap, CutMargin: n.CutMargin, MinIntents: n.MinIntents, MaxIntents: n.MaxIntents, TickSeconds: n.Tick,
		PromptSessions: n.PromptSessions, MaxWallets: n.MaxWallets, MaxBatchBytes: n.MaxBatchBytes, MaxItems: n.MaxItems,
		Window: n.Window, NoWindow: n.NoWindow, Now: a.now(), Note: a.note,
	}
}

func (n networkCreateCmd) Run(ctx context.Context, a *app) error {
	o := n.options(a)
	o.Members = n.Member
	f, err := o.Draft()
	if err != nil {
		return errInput.Wrap(err)
	}

	a.hidden = n.RPC
	ctx, cancel := context.WithTimeout(ctx, n.Timeout)
	defer cancel()
	p, err := o.Measure(ctx, f)
	if err != nil {
		return err
	}
	if p != nil {
		fmt.Fprintf(a.err, "measured: slots of %s, final after %s; gap %d, cut margin %d, tick %s\n",
			p.Slot.Round(time.Millisecond), count(p.Finality, "slot"), f.Gap, f.Params.CutMargin,
			time.Duration(f.Params.Tick)*time.Millisecond)
		if warning := ceremony.FinalityWarning(f, *p); warning != "" {
			fmt.Fprintln(a.err, "warning:", warning)
		}
	}

	text, what := f.JSON(), "founds"
	if len(f.Members) == 0 {
		text, what = f.DraftJSON(ceremony.DraftNotice), "is a draft of"
	}

	out, err := newFile(n.Out, 0o644)
	if err != nil {
		return fmt.Errorf("--out: %w", err)
	}

	_, err = out.Write(text)
	if err := finishFile(out, err); err != nil {
		return err
	}

	a.note("%s\n", ceremony.Tolerance(f.Members))
	a.note("%s", ceremony.BusyYear(f))
	if f.Params.Slice > 0 {
		a.note("with a window, %s\n", ceremony.Pause)
	}
	for _, warning := range ceremony.Warnings(f) {
		a.note("warning: %s\n", warning)
	}

	view := map[string]any{"name": f.Name, "hash": f.Hash().String(), "file": n.Out, "draft": len(f.Members) == 0}
	if warnings := ceremony.Warnings(f); warnings != nil {
		view["warnings"] = warnings
	}
	if len(f.Members) > 0 {
		view["may_fail"] = ceremony.MayFail(f.Members)
	}
	return a.print(view, func(w io.Writer) {
		fmt.Fprintf(w, "%s %s %s %s\n", n.Out, what, f.Name, f.Hash())
		if len(f.Members) == 0 {
			fmt.Fprintln(w, "The hash changes with each member. "+
				"Next: paradox network add-member FILE CARD…, with the founders' cards.")
		}
	})
}
