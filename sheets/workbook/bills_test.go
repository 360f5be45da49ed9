package workbook

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"io"
	"strings"
	"testing"

	"github.com/phantom-paradox/paradox/internal/userfile"
	"github.com/phantom-paradox/paradox/sheets/openitems"
)

// A result is what a list of bills leads to: its debts, or why it stops.
type result struct{ debts, stop string }

// readBills reads a company's bills as a plan does, with the flags of a mapping file.
func readBills(tb testing.TB, file []byte, mapping string) result {
	tb.Helper()

	var rules openitems.Rules

	must(tb, rules.Load([]byte("--debtor Firm\n"+mapping)))

	options, err := rules.For("bills")
	must(tb, err)

	in, err := Open(bytes.NewReader(file), &options[0])
	if err != nil {
		return result{stop: err.Error()}
	}

	list, err := openitems.NewDebts(in, options[0], nil,
		userfile.Column{Names: []string{"reference"}, Optional: true, ByTitle: true})
	if err != nil {
		return result{stop: err.Error()}
	}

	return drain(list)
}

func drain(list *openitems.Debts) (r result) {
	var debts []string

	for {
		item, err := list.Next()
		if errors.Is(err, io.EOF) {
			break
		}

		base, tooFine := item.Amount.BaseUnits(6)
		if err = cmp.Or(err, item.BadAmount, item.Explain(tooFine)); err != nil {
			return result{stop: err.Error()}
		}

		debt := fmt.Sprint(item.Cells[openitems.Creditor], " ", float64(base)/1e6, " ", item.Reference)
		debts = append(debts, strings.TrimSpace(debt))
		r.stop = cmp.Or(r.stop, item.Doubt)
	}

	for _, late := range list.Late {
		r.stop = cmp.Or(r.stop, late.Doubt)
	}

	r.debts = strings.Join(debts, ", ")

	return r
}
