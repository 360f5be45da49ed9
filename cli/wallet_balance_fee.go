package cli

import (
	"context"
	"fmt"
	"io"
	"math"
	"strings"

	"github.com/phantom-paradox/paradox/cli/internal/approval"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/network"
)

// mentionFee prints when old rates of the fee end, and mentions a lower rate than that of the home's file. A balance
// needs no node, so without one it goes by that file.
func (b *walletBalanceCmd) mentionFee(ctx context.Context, w io.Writer, t *vaultClient, now int64) {
	latest := b.latestRules(ctx, t)
	printRaisedFee(w, t.file, latest, now)

	if latest.FeeBps < t.file.FeeBps {
		fmt.Fprintf(w, "\nThe network has lowered its fee to %s, and your payments and purchases get that rate.\n"+
			"Bids and commands with --offline or --nonce pay %s until you run paradox network update.\n",
			formatRate(latest.FeeBps), formatRate(t.file.FeeBps))
	}
}

// latestRules returns the network file with the amendments that a node adds, or else as it is.
func (b *walletBalanceCmd) latestRules(ctx context.Context, t *vaultClient) *network.File {
	node, err := nodeAddress{Home: b.Home, Node: b.Node}.connect(ctx, t.a)
	if err != nil {
		return t.file
	}
	defer node.Close()

	ctx, cancel := context.WithTimeout(ctx, successorWait)
	defer cancel()

	offered, err := approval.Rules(ctx, node)
	if err != nil {
		return t.file
	}

	latest, err := continued(t.file, offered)
	if err != nil {
		return t.file
	}

	return latest
}

// printRaisedFee prints the end of each rate whose notice runs, and that of the rate by which the commands sign.
func printRaisedFee(w io.Writer, own, latest *network.File, now int64) {
	n := latest.Intents()

	// A rate that the network has had twice lasts until its later end.
	ends := map[uint64]int64{n.FeeBps: math.MaxInt64}
	for _, e := range n.EarlierFees {
		ends[e.Bps] = max(ends[e.Bps], e.Until)
	}

	for _, e := range n.EarlierFees {
		end, isOwn := ends[e.Bps], e.Bps == own.FeeBps
		if end == math.MaxInt64 || (end < now && !isOwn) {
			continue
		}

		ends[e.Bps] = math.MaxInt64 // Each rate is printed once.

		fmt.Fprintf(w, "\nThe network has raised its fee to %s. The old rate of %s ends for payments that expire after %s.\n",
			formatRate(n.FeeBps), formatRate(e.Bps), formatMoment(end))

		if isOwn {
			fmt.Fprintln(w, "Your commands sign at the old rate until you run paradox network update.")
		}
	}
}

// formatRate returns basis points as a percentage.
func formatRate(bps uint64) string {
	return strings.TrimSpace(intent.FormatUnits(bps, intent.Mint{Decimals: 2})) + "%"
}
