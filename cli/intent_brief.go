package cli

import (
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/phantom-paradox/paradox/cli/internal/budgets"
	"github.com/phantom-paradox/paradox/intent"
)

// verboseFlag is the flag of commands that show less at a terminal than they print for a script.
type verboseFlag struct {
	Verbose bool `help:"At a terminal, also show the details that a script gets."`
}

// brief reports whether a person reads all of the command's output, and has not asked for details.
func (f verboseFlag) brief(a *app) bool { return a.tty && a.outTTY && !f.Verbose }

// show prints an intent that is about to be signed or submitted.
func (k *intentSubmitter) show(w io.Writer, text string, i *intent.Intent) {
	if !k.brief {
		showText(w, text, i)
		return
	}

	line := func(name, value string) { fmt.Fprintln(w, strings.TrimSpace(fmt.Sprintf("%-9s%s", name, value))) }
	for n, field := range briefFields(k.net, i) {
		if n == 0 || field[1] != "" {
			line(field[0], field[1])
		}
	}

	line("network", k.net.Name)

	if i.IsStanding() {
		line("ends", formatMoment(i.Ends)+", or when you revoke the key")
	} else {
		line("expires", formatMoment(i.Expires))
	}

	fmt.Fprintln(w, "--verbose shows the exact text that is signed.")
}

// briefFields returns the names and values of an intent's fields, its kind first. Those that it lacks are empty.
func briefFields(n *intent.Network, i *intent.Intent) [][2]string {
	money := func(base uint64) string {
		if base == 0 || i.Mint == nil {
			return ""
		}

		m, _ := n.MintOf(*i.Mint) // the intent has a text, so the network has its mint

		return formatAmount(base, m)
	}

	item := i.Item
	if key, err := intent.ParseKey(item); err == nil && i.Quantity > 0 {
		m, _ := n.MintOf(key) // as above
		item = formatAmount(i.Quantity, m)
	}

	what := money(i.Total())
	if i.Kind == intent.Cancel {
		what = fmt.Sprintf("the intent with nonce %d", i.Nonce)
	}

	limit := money(i.MaxVolume)
	payees := ""

	if i.IsStanding() {
		m, _ := n.MintOf(*i.Mint) // as above
		limit = budgets.Limit(i.MaxVolume, m, i.Period)
		payees = budgets.Payees(i.Payees, ", ")
	}

	head := [][2]string{{string(i.Kind), what}, {"item", item}, {"ask", textOf(i.Ask)}, {"to", textOf(i.To)}}

	return slices.Concat(head, splitFields(n, i), [][2]string{
		{"fee", money(i.Fee)}, {"limit", limit}, {"payees", payees}, {"actions", joinActions(i.Actions)},
		{"memo", i.Memo}, {"from", i.From.String()}, {"signer", textOf(i.Signer)},
	})
}

func joinActions(actions []intent.Action) string {
	names := make([]string, len(actions))
	for k, action := range actions {
		names[k] = string(action)
	}

	return strings.Join(names, ", ")
}

// textOf returns the text of an optional value, or "" if it is absent.
func textOf[T fmt.Stringer](v *T) string {
	if v == nil {
		return ""
	}

	return (*v).String()
}
