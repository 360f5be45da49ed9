package cli

import (
	"fmt"
	"io"
	"slices"
	"strconv"

	"github.com/phantom-paradox/paradox/cli/internal/ceremony"
	client "github.com/phantom-paradox/paradox/clients/go"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/internal/sanitize"
	"github.com/phantom-paradox/paradox/network"
	"github.com/phantom-paradox/paradox/node/committee/rulechange"
)

// printRules prints the old and new values of one amendment.
func printRules(w io.Writer, rows []rulechange.Row) {
	for _, row := range rows {
		fmt.Fprintf(w, "  %s\n", row)
	}
}

// printAccepted prints what the accepted extensions of a mint let its issuer do. The mint may be nil.
func printAccepted(w io.Writer, m *intent.Mint) {
	if m == nil {
		return
	}

	for _, extension := range m.Accepts {
		fmt.Fprintf(w, "    %s: %s\n", extension, network.Meaning(extension))
	}
}

// printUpgrades says who must upgrade before an amendment is adopted.
func printUpgrades(w io.Writer, rows []rulechange.Row) {
	fmt.Fprintln(w, "\nAn adoption cannot be taken back. Every node and auditor must have upgraded, "+
		"or it stops at that height.")

	if slices.ContainsFunc(rows, func(row rulechange.Row) bool { return row.ReachesPrograms }) {
		fmt.Fprintln(w, "Programs that receive payments should upgrade their clients first, "+
			"because an old client can fail on a payment under the new rules.")
	}

	if adoptsVersion(rows, network.SplitVersion) {
		fmt.Fprint(w, splitUpgrades)
	}
}

const lowerFeeNote = `
Payments and purchases get the lower fee from their nodes, and x402 sellers accept it by themselves.
Offline signing, bids, x402 payments and subscriptions keep the rate of their network file. Those programs, and all
clients of 0.12.0, need the new file from paradox network update to get the lower fee. So do x402 sellers of 0.12.0,
which refuse the lower fee until then.
`

const splitUpgrades = `
Version 5 adds shares and royalties. Members, observers and auditors need release 0.13.0 before the adoption.
Sellers who will be paid with shares need it too. Other programs of 0.12.0 keep working if they keep their old
network file, and never count more than they have received, but they have two gaps:
  1. A list of incoming payments without a memo leaves out those with shares, although their money has arrived.
  2. A list of one memo ends with an error that asks for an upgrade, if anyone sends shares with that memo.
`

// adoptsVersion reports whether an amendment takes the rules from below a version to that version or beyond.
func adoptsVersion(rows []rulechange.Row, version int) bool {
	return slices.ContainsFunc(rows, func(row rulechange.Row) bool {
		old, _ := strconv.Atoi(row.Old) // An unknown one counts as 0.
		next, _ := strconv.Atoi(row.New)

		return row.Name == "version" && old < version && version <= next
	})
}

// warnOfAmendedCapacity names the limits that keep a height below the max_wallets that an amendment sets.
func warnOfAmendedCapacity(a *app, after *network.File, amendment *network.Amendment) {
	if warning := ceremony.CapacityWarning(after.Params); warning != "" && amendment.MaxWallets != 0 {
		a.note("warning: %s\n", warning)
	}
}

// printSteps prints adopted amendments, with the values that they have replaced.
func printSteps(w io.Writer, steps []rulechange.Step) {
	for _, step := range steps {
		fmt.Fprintf(w, "adopted in height %d, %s\n", step.Height, formatMoment(step.Time))
		printRules(w, step.Rows)
	}
}

// printAdopted lists the amendments that a node reports as adopted.
func printAdopted(w io.Writer, list []network.Adoption) {
	for _, adopted := range list {
		fmt.Fprintf(w, "amended       in height %d, %s: %s\n",
			adopted.Height, formatMoment(adopted.Time), sanitize.Line(rulechange.Summary(adopted.Amendment)))
	}
}

// printPendingAmendments is printChanges for amendments.
func printPendingAmendments(w io.Writer, list []client.PendingAmendment, votes bool) {
	for _, p := range list {
		printWaiting(w, "amend "+sanitize.Line(rulechange.Summary(p.Amendment)), client.MemberChange{
			Approved: p.Approved, Weight: p.Weight, Threshold: p.Threshold, Own: p.Own, Expires: p.Expires,
			WaitsFor: p.WaitsFor,
		}, votes)
	}
}
