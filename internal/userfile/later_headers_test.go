package userfile

import (
	"errors"
	"io"
	"slices"
	"strings"
	"testing"
)

// payeesOf returns the payee of each row of a list, whose amount may also have the title "Open" or "Total".
func payeesOf(t *testing.T, text string) (payees []string) {
	t.Helper()

	table, err := NewTable(strings.NewReader(text),
		Column{Names: []string{"payee"}, Others: []string{"vendor"}},
		Column{Names: []string{"amount"}, Others: []string{"open", "total"}, Amount: true})
	if err != nil {
		t.Fatal(err)
	}

	for {
		row, err := table.Next()
		if errors.Is(err, io.EOF) {
			return payees
		} else if err != nil {
			t.Fatal(err)
		}

		payees = append(payees, row.Cells[0])
	}
}

func TestARowWithTheWordsOfTitlesIsNoHeader(t *testing.T) {
	values := []string{"$5.00", "-5", "(5)", `"$(1,234)"`, `"-1,234 €"`, "#DIV/0!", "#N/A"}

	for title, amounts := range map[string][]string{
		"Note":           values,
		"Payment status": slices.Concat(values, []string{`"USD 1,234"`, "", "$ -", "TBD", "#NV", "Err:502", "####"}),
	} {
		for _, amount := range amounts {
			text := "Payee,Amount,Type," + title + "\nAcme," + amount + ",Vendor,Open\nBolt,7,Vendor,Open\n"
			if got := payeesOf(t, text); !slices.Equal(got, []string{"Acme", "Bolt"}) {
				t.Errorf("%q: got the rows of %v, want Acme and Bolt", text, got)
			}
		}
	}
}

func TestAJoinedFilesHeaderIsNoRow(t *testing.T) {
	for _, text := range []string{
		"Vendor,2025,Total\nAcme,5,5\nVendor,2026,Total\nBolt,7,7\n",
		"Payee,Amount\nAcme,5\n2026,Amount,Payee\n7,7,Bolt\n",
		"Vendor,Open\nAcme,5\nVendor,Current,30,60,90,Total\nBolt,1,2,3,4,10\n",
		"Vendor,Date,Amount\nAcme,2026-01-01,5\nVendor,Amount,VAT 20\nBolt,700,140\n",
		"Payee,Amount\nAcme,5\nDate,KOST1,Vendor,Total\n2026-01-01,4100,Bolt,7\n",
		"Payee,Amount,Status\nAcme,5,Open\nVendor,Date,Open\nBolt,2026-01-01,7\n",
		"Payee,Amount\nAcme,5\nVendor,>90,Total\nBolt,0,7\n",
	} {
		if got := payeesOf(t, text); !slices.Equal(got, []string{"Acme", "Bolt"}) {
			t.Errorf("%q: got the rows of %v, want Acme and Bolt", text, got)
		}
	}
}
