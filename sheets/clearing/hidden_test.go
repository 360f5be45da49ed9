package clearing

import (
	"fmt"
	"strings"
	"testing"

	"github.com/phantom-paradox/paradox/sheets/openitems"
)

func TestAContactIsNotATotal(t *testing.T) {
	for _, name := range []string{"Dim Sum", "Total Energies"} {
		o := options()
		list := "Vendor,Amount\nB,50\n" + name + ",50"

		if r, err := readWith(o, "--debtor A", list); err != nil || len(r.Debts) != 1 {
			t.Errorf("%s as a label: got %s, want one debt", name, outcome(r, err))
		}

		o.Contacts[name] = o.Contacts["C"]

		if r, err := readWith(o, "--debtor A", list); err != nil || len(r.Debts) != 2 {
			t.Errorf("%s as a contact: got %s, want two debts", name, outcome(r, err))
		}
	}
}

func TestHiddenFundsAreQuestionedOrLeftOut(t *testing.T) {
	for _, skips := range []bool{false, true} {
		r, err := readMapped("", header+"A,B,5,x")
		if err != nil {
			t.Fatal(err)
		}

		funds, err := r.ReadFunds(File{
			Reader:  strings.NewReader("party,amount\nA,5"),
			Options: openitems.Options{Hidden: map[int]bool{2: true}, SkipHidden: skips},
		}, options())

		asks := strings.Contains(fmt.Sprint(r.Doubts()), "line 2: the workbook hides")
		if counts := len(funds) > 0; err != nil || asks == skips || counts == skips {
			t.Errorf("got %v, %q and %v, want funds and a question: %t", funds, r.Doubts(), err, !skips)
		}
	}
}
