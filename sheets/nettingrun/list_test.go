package nettingrun

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
)

func TestALedgerIsNettedWithWarnings(t *testing.T) {
	const h = "debtor,creditor,amount"

	for text, want := range map[string]string{
		h + "\nA,B,5\nA,B,-1.5\nTotal,,3.5\n":       "gross    3.5\n",
		h + "\nA,B,5\nTotal,,5\n":                   "skipped  line 3: a total",
		h + "\nA,B,5\nTotal,B,5\n":                  "gross    10\n",
		h + ",note\nA,B,5,paid\n":                   "ignored  \"note\"\nread     line 2: A owes B 5\n",
		h + ",reference\nA,B,5,rent\nA,B,5,rent\n":  "gross    10\n",
		h + "\nA,B,5\nA,B,-6\n":                     `1 more than "A" owes "B"`,
		h + ",Status\nA,B,5,Paid\n":                 `line 2: the column "Status" says "Paid"`,
		h + ",Open Balance\nA,B,5.0,4\n":            `--column amount="Open Balance"`,
		h + ",Invoice No\nA,B,5,N1\nA,B,5,N1\n":     "lines 2 and 3 have the same parties, amount and invoice",
		h + ",reference\nA,B,5,INV-1\nA,B,5,inv1\n": "both count",
		h + "\nA,B,5\nTotal,-,6\n":                  "the rows above it add up to 5",
		h + ",Bill No\nA,B,5,\nA,B,2,N1\nA,B,3,N2":  "line 2: its amount is the sum",
		h + "\nA,B,500\nB,A,0.25\nA,B,-600\nA,B,1":  `99.00 more than "A" owes "B"`,
	} {
		got, warnings, err := run(t, Args{Obligations: "-"}, text)
		if err != nil || !strings.Contains(got+warnings, want) {
			t.Errorf("%q: got %q, %q, %v, want %q", text, got, warnings, err, want)
		}
	}
}

func TestASetOffNamesWhatItDischarges(t *testing.T) {
	const debts = "from,to,amount (EUR)\nA,B,10\nB,A,4\n"

	for funds, want := range map[string]string{
		"":                                     `"discharged":"8","open":"6"`,
		"party,amount\nA,1.50\n":               `[{"from":"A","to":"B","amount":"1.5"}],"discharged":"9.5","open":"4.5"`,
		"party,amount,mint\nA,1,EUR\nA,5,USD":  `"discharged":"9"`,
		"party,amount\nAnna,1\n":               `names "Anna", which is not in the list`,
		"party,amount\nA,1\nA,2\n":             `line 3: "A" has a row already`,
		"party,amount\nA,-1\n":                 "is negative",
		"party,amount (cents)\nA,100\n":        `the funds are in "cents"`,
		"party,amount\nA,1000000000000000\n\n": `"discharged":"14"`,
	} {
		list := &ListArgs{SetOff: true}
		if funds != "" {
			list.Funds = filepath.Join(t.TempDir(), "funds.csv")
			if err := os.WriteFile(list.Funds, []byte(funds), 0o600); err != nil {
				t.Fatal(err)
			}
		}

		got, warnings, err := run(t, Args{Obligations: "-", JSON: true, Payments: true, List: list}, debts)
		if err != nil {
			got = err.Error()
		}

		if !strings.Contains(got+warnings, want) {
			t.Errorf("%q: got %q and %q, want %q", funds, got, warnings, want)
		}
	}
}

func TestThePictureOfDebtsClaimsNoFees(t *testing.T) {
	file := filepath.Join(t.TempDir(), "debts.svg")
	if _, _, err := run(t, Args{Obligations: "-", SVG: file}, "A,B,5"); err != nil {
		t.Fatal(err)
	}

	if got, err := os.ReadFile(file); err != nil || !strings.Contains(string(got), ">All that is owed<") {
		t.Errorf("got %s, %v, want a label without fees", got, err)
	}
}
