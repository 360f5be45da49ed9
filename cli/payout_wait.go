package cli

import (
	"fmt"
	"io"
	"strings"
	"time"

	"github.com/phantom-paradox/paradox/internal/sanitize"
	"github.com/phantom-paradox/paradox/network"
	"github.com/phantom-paradox/paradox/sheets/payout"
)

// deadlineGrace is how long a payout's rows outlive its deadline on a network without a window.
const deadlineGrace = 30 * time.Second

// waitFlags let a payout wait for incoming payments.
type waitFlags struct {
	WaitForFunds bool   `help:"Sign rows that only incoming payments will cover. Needs --deadline."`
	Deadline     string `help:"When to cancel what is left: 2h, 2d, or 2026-03-31T17:00:00Z." placeholder:"TIME"`
}

// wait returns what the flags say, or nil if the payout does not wait.
func (f waitFlags) wait(a *app, file *network.File) (*payout.Wait, error) {
	if f.WaitForFunds != (f.Deadline != "") {
		return nil, badInput("--wait-for-funds and --deadline go together, such as --wait-for-funds --deadline 2h")
	}
	if !f.WaitForFunds {
		return nil, nil
	}

	deadline, err := time.Parse(time.RFC3339, f.Deadline)
	if d, notDuration := parseDays(f.Deadline); notDuration == nil && d >= 0 {
		deadline, err = a.now().Add(d), nil
	}
	if err != nil {
		return nil, badInput("--deadline %q: give a duration such as 2h or 2d, or a time such as 2026-03-31T17:00:00Z",
			f.Deadline)
	}

	w, last := &payout.Wait{Deadline: deadline, Grace: deadlineGrace}, ""
	if file.Params.Slice != 0 {
		w.Grace += 2 * time.Duration(file.Params.MaxWait) * time.Millisecond
	}
	w.Reason = func(err error) {
		if line := sanitize.Line(err.Error()); line != last {
			last = line
			a.note("waiting: %s\n", line)
		}
	}
	return w, nil
}

// parseDays is [time.ParseDuration] for a duration that may begin with days of 24 hours, as 1d12h does.
func parseDays(text string) (time.Duration, error) {
	days, rest, found := strings.Cut(text, "d")
	if !found || strings.Trim(days, "0123456789.") != "" {
		return time.ParseDuration(text)
	}
	return time.ParseDuration(strings.Repeat(days+"h", 24) + rest) // It adds the terms, and refuses an overflow.
}

// showWorstCase prints what the wallet risks by signing rows before the others have signed theirs.
func showWorstCase(w io.Writer, wait *payout.Wait, plan *payout.Plan) {
	if wait == nil || len(plan.Totals) == 0 {
		return
	}

	fmt.Fprintf(w, "until    %s UTC; what is left then is cancelled\n", wait.Deadline.UTC().Format(time.DateTime))
	fmt.Fprintln(w, "risk     In the worst case, every covered row is paid although the others never sign.")
	for _, t := range plan.Totals {
		fmt.Fprintf(w, "         That is up to %s now, and up to %s as deposits and payments arrive.\n",
			formatAmount(min(t.Amount+t.Fees, t.Spendable), t.Mint), formatAmount(t.Amount+t.Fees, t.Mint))
	}
}
