package cli

import (
	"context"
	"fmt"
	"io"
	"maps"
	"slices"
	"time"

	"github.com/phantom-paradox/paradox/testnet"
	"github.com/phantom-paradox/paradox/testnet/load"
)

type benchLoadCmd struct {
	Home     string        `required:"" help:"Directory of the running testnet." placeholder:"DIR"`
	Rate     float64       `default:"500" help:"Intents per second."`
	Duration time.Duration `default:"20s" help:"How long to submit intents."`
	List     int           `default:"50" help:"Intents per request, 1 to 256; wallets send 1."`
	Wallets  int           `default:"20" help:"Wallets that pay each other, up to 100,000."`
	Weights  string        `default:"uniform" enum:"uniform,zipf" help:"How payers and payees are drawn: ${enum}."`
	Join     bool          `help:"Join concurrent submissions into lists, as the clients do."`
	Sales    int           `default:"0" help:"Per cent of the intents that sell an item, an ask and its purchase; the others are payments."`
	Gossip   bool          `help:"Publish the lists by gossip, as a wallet without a node of its own does, instead of over HTTP."`
	InFlight int           `default:"256" help:"Concurrent requests; waiting for a free one counts as latency."`
	Settle   time.Duration `default:"1m" help:"How long to wait for settlements after the last list."`
	Chain    int           `help:"Instead, time this many payments that each spend the one before." placeholder:"N"`
	Node     []string      `help:"Submit only to this node; repeat it for several. Default: all members." placeholder:"URL"` //nolint:lll // A tag cannot be wrapped.
}

func (benchLoadCmd) Help() string {
	return `Submits payments to the members of a running testnet in turn, on a fixed schedule. Latency counts from the
scheduled moment, so a stalled node hides nothing. It also reports how many signatures per second this machine
verifies.`
}

func (b benchLoadCmd) Run(ctx context.Context, a *app) error {
	if b.Wallets < 2 || b.Wallets > load.MaxWallets {
		return badInput("--wallets %d: it must be 2 to %d", b.Wallets, load.MaxWallets)
	}

	cfg := load.Config{Rate: b.Rate, Duration: b.Duration, List: b.List, Sales: b.Sales, InFlight: b.InFlight, Settle: b.Settle}
	cfg.Zipf, cfg.Join = b.Weights == "zipf", b.Join
	if err := cfg.ValidateLoad(); err != nil {
		return errInput.Wrap(err)
	}

	progress := a.err
	if a.json && !a.tty {
		progress = io.Discard // a script expects errors there, as JSON
	}
	fmt.Fprintf(progress, "funding %d wallets\n", b.Wallets)
	target, err := testnet.PrepareLoad(ctx, b.Home, b.Wallets)
	if err != nil {
		return err
	}

	cfg.Network, cfg.Wallets, cfg.Nodes = target.Network, target.Wallets, target.Members
	if len(b.Node) > 0 {
		cfg.Nodes = b.Node
	}
	if b.Chain != 0 {
		return b.chain(ctx, a, cfg)
	}
	if b.Gossip {
		publish, stop, err := testnet.GossipPublisher(ctx, target.Network)
		if err != nil {
			return err
		}
		defer func() { _ = stop() }()
		cfg.Gossip = publish
	}

	fmt.Fprintln(progress, "signing the intents")
	cfg.Progress = func(p load.Progress) {
		fmt.Fprintf(progress, "%s: %d due, %d submitted, %d refused; %d watched lists are not settled yet\n",
			p.Elapsed.Round(time.Second), p.Due, p.Accepted, p.Refused, p.Unsettled)
	}
	r, err := load.Run(ctx, cfg)
	if err != nil {
		return err
	}
	return a.print(r, func(w io.Writer) { loadText(w, r) })
}

func (b benchLoadCmd) chain(ctx context.Context, a *app, cfg load.Config) error {
	r, err := load.Chain(ctx, cfg, b.Chain)
	if err != nil {
		return err
	}
	return a.print(r, func(w io.Writer) {
		fmt.Fprintf(w, "%s confirmed in %.0f ms, in %s\n", count(r.Payments, "payment"), r.Took, count(r.Heights, "height"))
	})
}

func loadText(w io.Writer, r *load.Report) {
	latencies := func(name string, q load.Quantiles) {
		fmt.Fprintf(w, "%-10s p50 %.1f ms, p90 %.1f, p99 %.1f, p99.9 %.1f, max %.1f (%d lists)\n", name, q.P50, q.P90, q.P99, q.P999, q.Max, q.Count)
	}
	fmt.Fprintf(w, "%d intents (%d %% sales) for %d members in lists of %d, %.0f/s due\n", r.Intents, r.Sales, r.Nodes, r.List, r.Rate)
	fmt.Fprintf(w, "machine    verifies %.0f signatures/s\n", r.Verifications)

	if r.Gossip {
		fmt.Fprintf(w, "published  %d, %.0f/s, by gossip, which has no answers\n", r.Accepted, r.AcceptedRate)
	} else {
		fmt.Fprintf(w, "accepted   %d, %.0f/s: %.1f %% of the machine's verifications\n", r.Accepted, r.AcceptedRate, 100*r.Ratio)
		latencies("answered", r.Answered)
	}
	for _, code := range slices.Sorted(maps.Keys(r.Refused)) {
		fmt.Fprintf(w, "refused    %d %s\n", r.Refused[code], code)
	}

	if r.Confirmed.Count > 0 {
		latencies("confirmed", r.Confirmed)
		fmt.Fprintf(w, "           %d of them after more than a second\n", r.ConfirmedLate)
	}
	latencies("decided", r.Decided)
	latencies("settled", r.Settled)
	if r.SettledRate > 0 {
		fmt.Fprintf(w, "           %.0f/s from the first list to the last settlement: %.1f %% of a member's share of the verifications\n",
			r.SettledRate, 100*r.SettledRate*float64(r.Nodes)/r.Verifications)
	}

	if r.Heights > 0 {
		fmt.Fprintf(w, "heights    %d, each with %.0f intents and %.0f balance changes on average, of %d wallets\n",
			r.Heights, r.IntentsPerHeight, r.ChangesPerHeight, r.Wallets)
	}
	if r.Memory > 0 {
		fmt.Fprintf(w, "members    %.2f ms of processor time per intent together, fixed costs included; at most %.0f MiB each\n", r.Processor, r.Memory/(1<<20))
	}
	if r.Unsettled > 0 {
		fmt.Fprintf(w, "unsettled  %d of the watched lists\n", r.Unsettled)
	}
}
