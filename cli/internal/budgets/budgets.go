// Package budgets words standing sessions for the commands: a change before it is signed, and what a node lists.
package budgets

import (
	"fmt"
	"io"
	"math/bits"
	"slices"
	"strings"

	client "github.com/phantom-paradox/paradox/clients/go"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/internal/sanitize"
	"github.com/phantom-paradox/paradox/internal/timetext"
)

// Anyone is the word that stands for all payees.
const Anyone = "anyone"

// Limit returns a limit with its period, such as "5 USDC each day".
func Limit(base uint64, m intent.Mint, p intent.Period) string {
	if p == "" {
		return intent.FormatUnits(base, m) + " in all"
	}

	return intent.FormatUnits(base, m) + " each " + sanitize.Line(string(p))
}

// Payees returns a list of payees, or [Anyone] if it is empty.
func Payees(keys []intent.Key, separator string) string {
	if len(keys) == 0 {
		return Anyone
	}

	texts := make([]string, len(keys))
	for k, key := range keys {
		texts[k] = key.String()
	}

	return strings.Join(texts, separator)
}

// ShowPlan prints the old and the new terms of a budget, and the most that its key can spend from now on.
func ShowPlan(w io.Writer, m intent.Mint, plan *client.BudgetPlan) {
	const terms = "%-9s%s, to %s, until %s%s\n"

	if old := plan.Replaced; old != nil {
		fmt.Fprintf(w, terms, "old", Limit(old.MaxVolume, m, old.Period), Payees(old.Payees, ", "),
			timetext.Moment(old.Expires), buying(old.Actions))
		fmt.Fprintf(w, "spent    %s, which still counts\n", intent.FormatUnits(spent(old), m))
	}

	i := plan.Draft
	fmt.Fprintf(w, terms, "new", Limit(i.MaxVolume, m, i.Period), Payees(i.Payees, ", "), timetext.Moment(i.Ends),
		buying(i.Actions))

	if old := plan.Replaced; old != nil && i.Ends > old.Expires {
		fmt.Fprintln(w, "end      later than before, so this extends the budget")
	} else if old != nil && i.Ends == old.Expires {
		fmt.Fprintln(w, "end      as before (--life sets another)")
	}

	if most, isBounded := mostOf(plan); isBounded {
		fmt.Fprintf(w, "at most  %s until then, fees included\n", intent.FormatUnits(most, m))
	} else {
		fmt.Fprintln(w, "at most  all that the wallet has until then")
	}
}

// buying returns the clause for actions that go beyond the default.
func buying(actions []intent.Action) string {
	switch {
	case !slices.Contains(actions, "buy"):
		return ""
	case slices.Contains(actions, "pay"):
		return ", and can also buy"
	}

	return ", and can only buy"
}

// spent returns what a session has spent in its current period.
func spent(s *client.StandingSession) uint64 {
	if s.ConfirmedUsed != nil {
		return *s.ConfirmedUsed
	}

	return s.Used
}

// mostOf returns the sum of a draft's limits until its end, unless that exceeds any balance. It counts the current
// period in full, since what the key has spent is only a node's word.
func mostOf(plan *client.BudgetPlan) (most uint64, isBounded bool) {
	i := plan.Draft

	start := i.Created
	if plan.Replaced != nil {
		start = min(max(plan.Replaced.Start, 0), start)
	}

	periods := i.Period.Index(start, i.Ends-1) - i.Period.Index(start, i.Created) + 1
	high, most := bits.Mul64(i.MaxVolume, uint64(periods))

	return most, high == 0 && most <= intent.MaxInt
}

// Describe returns the terms of a session in one line, with what is left and when that renews.
func Describe(s *client.StandingSession, m intent.Mint) string {
	renewal := "does not renew"
	if renews(s) {
		renewal = "renews " + timetext.Moment(s.Renews)
	}

	return fmt.Sprintf("%s left of %s, %s", intent.FormatUnits(s.Left(), m),
		Limit(s.MaxVolume, m, s.Period), renewal)
}

func renews(s *client.StandingSession) bool { return s.Renews != 0 && s.Renews < s.Expires }

// Remainder returns what the owner must know of a session that does not move to a successor.
func Remainder(s *client.StandingSession, m intent.Mint) string {
	text := fmt.Sprintf("no budget moves; it has %s, and has spent %s", Limit(s.MaxVolume, m, s.Period),
		intent.FormatUnits(spent(s), m))
	if s.Renews != 0 {
		text += " in the period that ends " + timetext.Moment(min(s.Renews, s.Expires))
	}

	return fmt.Sprintf("%s; in the successor, %s sets it anew, with a whole limit", text, command(s, m))
}

// command returns the command that sets a session's limit, payees and actions.
func command(s *client.StandingSession, m intent.Mint) string {
	text := fmt.Sprintf("paradox budget set %s %s", s.Key, intent.FormatUnits(s.MaxVolume, m))
	if s.Period.Number() > 0 {
		text += " --per " + string(s.Period)
	}

	text += " --to " + Payees(s.Payees, ",")

	if slices.Contains(s.Actions, "buy") {
		text += " --action buy"

		if slices.Contains(s.Actions, "pay") {
			text += " --action pay"
		}
	}

	return text
}
