package cli

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"

	"github.com/phantom-paradox/paradox/intent"
)

// A way pays an invoice of 1 TUSD, and returns all that its commands have said. run tells its files and rounds
// from those of another attempt.
type way func(n *payingNetwork, to intent.Key, invoice, run string) string

// try runs a command that may refuse its input, and returns what it says.
func (n *payingNetwork) try(args ...string) string {
	cmd := n.command(args...)

	out, err := cmd.CombinedOutput()
	if err != nil && cmd.ProcessState.ExitCode() != 2 {
		n.t.Fatalf("%s: got %v, want exit 0 or 2\n%s", args, err, out)
	}

	return string(out)
}

func bySinglePayment(flag string) way {
	return func(n *payingNetwork, to intent.Key, invoice, _ string) string {
		return n.try("pay", "1", "TUSD", to.String(), flag, invoice, "--wait=settled", "--yes")
	}
}

func bySheet(titles, cells string) way {
	return func(n *payingNetwork, to intent.Key, invoice, run string) string {
		row := strings.NewReplacer("INVOICE", invoice, "RUN", run).Replace(cells)

		return n.try("payout", n.write(run+".csv", "to,amount,%s\n%s,1,%s", titles, to, row), "--mint=TUSD", "--yes")
	}
}

func byRound(title string) way {
	return func(n *payingNetwork, to intent.Key, invoice, run string) string {
		list := n.write(run+".csv", "debtor,creditor,amount,%s\n%s,%s,1,%s", title, n.treasury, to, invoice)

		return n.try(planOf(list, "--round", run)...) + n.try("payout", sheetOf(list, n.treasury), "--yes")
	}
}

func TestNoTwoWaysPayAnInvoiceTwice(t *testing.T) {
	t.Parallel()

	const byMemo = "pay with a memo"

	ways := map[string]way{
		byMemo:                            bySinglePayment("--memo"),
		"pay with a reference":            bySinglePayment("--reference"),
		"payout with a public reference":  bySheet("reference", "INVOICE"),
		"payout with a private reference": bySheet("reference,memo", "INVOICE,thanks"),
		"payout with a number":            bySheet("reference,Invoice No", "RUN,INVOICE"),
		"round with a reference":          byRound("reference"),
		"round with a number":             byRound("Invoice No"),
	}
	names := slices.Sorted(maps.Keys(ways))
	n := newPayingNetwork(t)
	to := payeeOf("pairs")
	n.fund("entry", map[intent.Key]uint64{to: 1})

	// All invoices have one payee and one amount, so each first payment also shows that none is taken for another.
	for k := range len(names) * len(names) {
		first := names[k/len(names)]
		second := names[k%len(names)]
		invoice := fmt.Sprint("INV-", 700+k)
		before := n.balance(to)

		if said := ways[first](n, to, invoice, fmt.Sprint("first-", k)); n.balance(to) != before+1e6 {
			t.Fatalf("%s: got %d base units paid, want 1 TUSD\n%s", first, n.balance(to)-before, said)
		}

		said := ways[second](n, to, invoice, fmt.Sprint("second-", k))
		got := n.balance(to) - before

		// A plain memo is only a guess, so two commands without a reference are two payments.
		if first == byMemo && second == byMemo {
			if got != 2e6 || !strings.Contains(said, "warning: \""+invoice) {
				t.Errorf("%s, then %s: got %d base units paid, want 2 TUSD and a warning\n%s", first, second, got, said)
			}
		} else if got != 1e6 {
			t.Errorf("%s, then %s: got %d base units paid, want 1 TUSD\n%s", first, second, got, said)
		}
	}
}
