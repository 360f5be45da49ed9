package userfile

import (
	"errors"
	"fmt"
	"io"
	"strings"
	"testing"
)

// readDebts returns the rows of a table as "debtor>creditor:cents".
func readDebts(text string) (string, error) {
	table, err := NewTable(strings.NewReader(text),
		Column{Names: []string{"debtor", "from"}}, Column{Names: []string{"creditor", "to"}},
		Column{Names: []string{"amount"}, Amount: true})
	if err != nil {
		return "", err
	}

	var rows []string
	for {
		row, err := table.Next()
		if errors.Is(err, io.EOF) {
			return strings.Join(rows, " "), nil
		}
		if err = errors.Join(err, row.Err); err != nil {
			return "", err
		}

		amount, err := table.Amount(row, 2)
		if err != nil {
			return "", err
		}
		cents, err := amount.BaseUnits(2)
		if err != nil {
			return "", &Error{Line: row.Line, Problem: err.Error()}
		}
		rows = append(rows, fmt.Sprintf("%s>%s:%d", row.Cells[0], row.Cells[1], cents))
	}
}

func TestTableNamesAFormThatItDoesNotRead(t *testing.T) {
	const list = "debtor,creditor,amount\nZoë,Ben,1\n"

	for text, want := range map[string]string{
		list + "\x8f\xbc\x93c,Ben,1\n":                            "line 3, column 1: " + tableNotUTF8,
		"in T\x80\r" + list:                                       "line 1, column 5: " + tableNotUTF8,
		list + strings.Repeat("Zoë,Ben,1\n", 9000) + "Zo\xeb,a,1": "line 9003, column 3: " + tableNotUTF8,
		inUTF16(list)[2:]:                                         "byte order mark",
		"```csv\n" + list + "```\n":                               "line 1: this line is a code fence",
		list + "anna@box:~$ ":                                     "line 3: this line is a shell prompt",
		"\x1b[1m" + list:                                          "colour code",
	} {
		_, err := readDebts(text)
		wantError(t, text, err, want)
	}
}

func TestTableReadsWhatSpreadsheetsSave(t *testing.T) {
	const want = "Zoë>Ben:120050 Ben>Zoë:100000"
	forms := savedForms("debtor,creditor,amount\nZoë,Ben,1200.50\nBen,Zoë,1000\n")
	for form, text := range map[string]string{
		"no header":      "Zoë,Ben,1200.5\nBen,Zoë,1000",
		"other order":    "Amount (EUR),Creditor,Debtor\n1200.50,Ben,Zoë\n1000,Zoë,Ben\n",
		"other titles":   "to,from,amount\nBen,Zoë,1200.50\nZoë,Ben,1000\n",
		"unknown titles": "who,whom,amount\nZoë,Ben,1200.50\nBen,Zoë,1000\n",
		"own title wins": "from,debtor,creditor,amount\nMay,Zoë,Ben,1200.50\nMay,Ben,Zoë,1000\n",

		"semicolons": "sep=;\nZoë;Ben;1.200,50 €\nBen;Zoë;1.000 €\n",
		"tabs":       "Zoë\tBen\t1\u202f200,5\nBen\tZoë\t1'000\n",
		"groups":     "Zoë,Ben,\"$1,200.50\"\nBen,Zoë,\"1,000\"\n",
		"exponents":  "Zoë,Ben,1.2005E+03\nBen,Zoë,1e3\n",

		"more columns":     "n,debtor,creditor,amount,note\n1,Zoë,Ben,1200.50,\"a \"\"b\"\"\nc\"\n2,Ben,Zoë,1000,5\" disk\n",
		"title":            "\"Debts\" of May, 2026\n,,\ndebtor;creditor;amount\nZoë;Ben;1200,50\n;;\n \nBen;Zoë;1000;\n",
		"more numbers":     "debtor,creditor,amount,days\nZoë,Ben,1200.50,30\nBen,Zoë,1000,14\n",
		"padding":          "debtor, creditor, amount\n Zoë , \"Ben\" , 1200.50\nBen\u00a0,Zoë,=\"1000\"\n",
		"two files":        "debtor,creditor,amount\nZoë,Ben,1200.50\n\ufeffcreditor,debtor,amount\nZoë,Ben,1000\n",
		"full-width digit": "Zoë,Ben,１２００.５\nBen,Zoë,1000",
	} {
		forms[form] = text
	}

	for form, text := range forms {
		if got, err := readDebts(text); err != nil || got != want {
			t.Errorf("%s: got %q, %v, want %q", form, got, err, want)
		}
	}
	if got, err := readDebts("A;B;1.000\nA;B;2,5"); err != nil || got != "A>B:100000 A>B:250" {
		t.Errorf("a later row shows the mark: got %q, %v, want 1000 and 2.50", got, err)
	}
}

func TestTableRefusesWhatCouldBeMisread(t *testing.T) {
	for text, want := range map[string]string{
		"A,B,12,50":                           "line 1: want three fields",
		"debtor,creditor,amount,\nA,B,12,50,": "line 2: want 3 fields as in the header, have 4",
		"creditor,who,amount\nA,B,1":          "line 1: the header has no column debtor",
		"debtor,creditor,amount,amount\n":     "columns 3 and 4 could both be the amount",
		"A,B,1\nA,B":                          "line 2: want three fields",

		"debtor,creditor,amount,\nA,B,12,50":         "line 2: the amount may be 12,50",
		"debtor,creditor,amount,x,y\nA,B,12,50,,":    "line 2: the amount may be 12,50",
		"debtor,creditor,amount,note\nA,B,$1,200.50": "line 2: the amount may be $1,200.50",
		"debtor,creditor,amount,x\nA,B,1,200\nB,A,5": "line 2: the amount may be 1,200",
		"from,to,amount\nA,B,1\nfrom,to,JPY\nA,B,1":  "line 3: the header has no column amount",

		"A;B;1.000":                "write 1000 or 1.0000",
		"A,B,\"1,000\"":            "can mean two things",
		"A;B;1,5\nA;B;1.5":         "line 2: amount \"1.5\" does not have the decimal mark ',' of line 1",
		"A;B;1,23,4":               "is not a number",
		"A,B,1 2":                  "is not a number",
		"A,B,5k":                   "is not a number",
		"A,B,5 M€":                 "is not a number",
		"A,B,0x10":                 "is not a number",
		"A,B,":                     "is not a number",
		"A,B,(5)":                  "is negative",
		"A,B,1.23457E+11":          "may have been rounded",
		"A,B,0.125":                "more than 2 decimal places",
		"A,B,18446744073709551615": "base units",
		"A,B,18446744073709551616": "is more than",

		"A,B,1\nA,\"B,1\nC,D,2\n": "line 2: a quote is not closed",
		"A,\"B\nC\",1":            "the creditor has a line break",
		"PK\x03\x04":              "save it as CSV",
		"A,B,1\n" + strings.Repeat("x", MaxRow+1): "line 2: a cell is longer",
	} {
		_, err := readDebts(text)
		wantError(t, text, err, want)
	}
}

func FuzzTable(f *testing.F) {
	f.Add("Title\ndebtor;creditor;amount\n\"A\"\"\n\";B;1.200,50 €\r")
	f.Add("A,B,1.5e3\nA,B,\"1,000\"")
	f.Fuzz(func(t *testing.T, text string) {
		_, err := readDebts(text)
		if _, ok := errors.AsType[*Error](err); err != nil && !ok {
			t.Fatalf("got %v, want an *Error", err)
		}
	})
}
