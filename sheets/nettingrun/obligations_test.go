package nettingrun

import (
	"fmt"
	"strings"
	"testing"
)

func TestObligationsAsPeopleSaveThem(t *testing.T) {
	const header = "debtor,creditor,amount\n"
	for text, want := range map[string]string{
		"creditor,debtor,amount\nBen,Anna,100\n":                 "Anna pays Ben 100\n",
		header + "Zoë,Ben,100\nBen,Zoe\u0308,100\n":              "wallets  2\ngross    200\nnet      0\n",
		header + "Anna Li,Ben,1\nBen,Anna\u00a0Li,1\n":           "wallets  2\n",
		header + "Anna,Ben,12.50\nBen,Anna,10.00\n":              "gross    22.50\nnet      2.50\n",
		header + "Anna,Ben,3\nBen,Anna,0.5\nAnna,Ben,0.025\n":    "Anna pays Ben 2.525\n",
		"May\r\n\r\ndebtor;creditor;amount\r\nAnna;Ben;0,05\r\n": "Anna pays Ben 0.05\n",

		header + "Anna,Ben,100\n,,\n":                          "gross    100\nnet      100\n",
		"debtor,creditor,amount,note\nAnna,Ben,100,rent\n":     "gross    100\nnet      100\n",
		header + "Zoë,Ben,100\n":                               "Zoë pays Ben 100\n",
		header + "A,B,18446744073709551615\nB,A,0.000000001\n": "A pays B 18446744073709551614.999999999\n",
	} {
		out, warnings, err := run(t, Args{Obligations: "-", Payments: true}, text)
		if err != nil || !strings.Contains(out, want) || warnings != "" {
			t.Errorf("%q: got %q, %q, %v, want %q", text, out, warnings, err, want)
		}
	}
}

func TestObligationsWarnOfWhatMayBeMisread(t *testing.T) {
	for text, want := range map[string]string{
		"Anna,Ben,100\nBen,anna,100\n":          `"Anna" and "anna" count as two wallets`,
		"Zoë,Ben,100\nBen,Zoe,100\n":            `"Zoë" and "Zoe"`,
		"Anna,Ben,5 JPY\nBen,Anna,1\n":          `line 2 names no unit, and counts as "JPY"`,
		"In thousands\nfrom,to,amount\nA,B,1\n": `line 1 is not read, and names "thousands"`,
		"in 000s\nfrom,to,amount\nA,B,1\n":      `line 1 is not read, and names "000s"`,
		"from,to,amount,x\nA,B,1,50\n":          "line 2: the amount is read as 1, and 50",
		"A,B,7\nfrom,to,amount\nA,B,1\n":        `line 1 stands above the header`,
		"who,whom,amount\nAnna,Ben,100\n":       "read as debtor,creditor,amount",
	} {
		if _, got, err := run(t, Args{Obligations: "-"}, text); err != nil || !strings.Contains(got, want) {
			t.Errorf("%q: got %q, %v, want a warning with %q", text, got, err, want)
		}
	}
}

func TestObligationsThatCannotBeAddedAreRefused(t *testing.T) {
	for text, want := range map[string]string{
		"A,B,$5\nB,A,€5\n":                                           `line 2: the amount is in "€"`,
		"from,to,amount,currency\nA,B,5,EUR\nB,A,5,USD\n":            `line 3: the amount is in "USD"`,
		"from,to,amount (EUR)\nA,B,$5\n":                             `line 2: the amount is in "EUR" by the column`,
		"from,to,amount,currency\nA,B,5 JPY,EUR\n":                   `line 2: the amount is in "EUR"`,
		"from,to,amount,Währung\nA,B,5,XOF\nB,A,5,XAF\n":             `line 3: the amount is in "XAF" by the column`,
		"from,to,amount,x\nA,B,5,EUR\nB,A,5,USD\n":                   `line 3: the amount is in "USD"`,
		"from,to,amount (EUR)\nA,B,5\nfrom,to,amount (JPY)\nB,A,5\n": `line 4: the amount is in "JPY"`,
		"from,to,amount\nA,B,5\nfrom,to,amount [cents]\nB,A,5\n":     `line 4: the amount is in "cents"`,

		"from,to,amount,token_address\nA,B,5," + strings.Repeat("a", 44) + "\nB,A,5," + strings.Repeat("A", 44): "line 3",

		"from,to,amount,cents\nA,B,12,50\n":                  `the column "cents" may be a part of the amount`,
		"A,B,50¢\nB,A,5\n":                                   `in whole units, and others are in "¢"`,
		"from,to,amount,note\nA,B,1,200.50\n":                "line 2: the amount may be 1,200.50",
		"A,B,5\nAnna,,5\n":                                   "line 2: creditor has 0 bytes",
		"A,B,18446744073709551615\nA,B,0.000000000000000001": "line 2: the sum has more than 36 digits",
	} {
		if _, _, err := run(t, Args{Obligations: "-"}, text); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%q: got %v, want %q", text, err, want)
		}
	}
}

func TestTheResultNamesTheUnitOfTheList(t *testing.T) {
	forms := map[string]Args{"unit     %s\n": {}, `"unit":"%s"`: {JSON: true}, "the amounts are in %s\n": {CSV: true}}

	for text, want := range map[string]string{
		"from,to,Amount (JPY)\nA,B,5\n":                                 "JPY",
		"from,to,amount [cents],currency\nA,B,5,EUR\n":                  "EUR cents",
		"from,to,amount,currency\nA,B,5 €,EUR\nB,A,1 EUR,eur\n":         "€",
		"from,to,amount (EUR),invoice currency\nA,B,5,JPY\nB,A,1,USD\n": "EUR",
	} {
		for form, args := range forms {
			args.Obligations = "-"
			out, notes, err := run(t, args, text)
			if line := fmt.Sprintf(form, want); err != nil || !strings.Contains(out+notes, line) {
				t.Errorf("%q: got %q, %q, %v, want %q", text, out, notes, err, line)
			}
		}
	}
}

func TestPaymentsAsCSVAndJSON(t *testing.T) {
	const debts = "=A,B,100\nB,\"C, Inc\",100.5\n\"C, Inc\",=A,50\n"
	got, _, err := run(t, Args{Obligations: "-", CSV: true}, debts)
	if want := "debtor,creditor,amount\n'=A,\"C, Inc\",50.0\nB,\"C, Inc\",0.5\n"; err != nil || got != want {
		t.Errorf("got %q, %v, want %q", got, err, want)
	}

	got, _, err = run(t, Args{Obligations: "-", JSON: true, Payments: true}, debts)
	if want := `"payments":[{"from":"=A","to":"C, Inc","amount":"50.0"},`; err != nil || !strings.Contains(got, want) {
		t.Errorf("got %s, %v, want %s in it", got, err, want)
	}
}
