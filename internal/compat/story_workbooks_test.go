//go:build compat

package compat

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"

	"github.com/phantom-paradox/paradox/internal/workbook/sketch"
)

// A drawnBook is a workbook in the notation of package sketch, with what the firm truly owes Acme.
type drawnBook struct {
	rows, extras []string
	flags        string
	owed         float64
	// isSheet reports whether it is paid as it stands. Otherwise it is an export, which is only planned.
	isSheet bool
}

// readWorkbooks plans or pays one workbook of each topic.
func readWorkbooks(s *story) {
	s.join("Firm", 900)

	for _, kind := range []struct {
		topic string
		draw  func(*story) drawnBook
	}{
		{"workbook with a merged sum", drawMergedSum},
		{"workbook with merged debts", drawMergedDebts},
		{"workbook with placeholders", drawPlaceholders},
		{"workbook with a marked row", drawMarkedRow},
		{"workbook with amounts as text", drawTextAmounts},
		{"workbook with spare rows", drawSpareRows},
		{"workbook with three columns", drawThreeColumns},
	} {
		s.log.Reset()

		seen := s.readWorkbook(kind.draw(s))
		seen.topic = kind.topic
		s.record(seen)
	}
}

func (s *story) readWorkbook(b drawnBook) (seen step) {
	const file = "list.xlsx"

	text := strings.Join(b.rows, "\n")
	fmt.Fprintf(&s.log, "%s %s:\n%s\n", file, b.extras, text)

	packed, err := sketch.Workbook(lines(s.toAddresses.Replace(text)), b.extras...)
	must(s.t, err)
	must(s.t, os.WriteFile(filepath.Join(s.dir, file), packed, 0o600))

	if b.isSheet {
		seen = s.pay("payout --mint TUSD " + file + " " + b.flags)
	} else {
		seen, _ = s.planFile(file, new(export), b.flags)
	}

	seen.truth = amounts{"Acme": b.owed}

	return seen
}

// mergedBill returns an export whose rows share the cell of their party, and perhaps that of their number.
func mergedBill(s *story, rows ...string) drawnBook {
	b := drawnBook{
		rows:   []string{"Vendor,Invoice No,Text,Amount", "Acme,INV-41," + rows[0]},
		extras: []string{fmt.Sprint("A2:A", len(rows)+1)},
	}

	if s.oneIn(2) {
		b.extras = append(b.extras, fmt.Sprint("B2:B", len(rows)+1))
	}

	for _, row := range rows[1:] {
		b.rows = append(b.rows, ",,"+row)
	}

	return b
}

func drawMergedSum(s *story) drawnBook {
	net := pick(s, 50, 100)
	tax := pick(s, 7, 19)
	rows := []string{fmt.Sprint("Net,", net), fmt.Sprint("VAT,", tax), fmt.Sprint("Gross,", net+tax)}
	s.random.Shuffle(len(rows), func(i, k int) { rows[i], rows[k] = rows[k], rows[i] })

	b := mergedBill(s, rows...)
	b.owed = float64(net + tax)

	if s.oneIn(4) {
		b.flags = fmt.Sprint("--expect-total ", b.owed)
	}

	return b
}

func drawMergedDebts(s *story) drawnBook {
	second := pick(s, 30, 30, 45)
	b := mergedBill(s, "Rent May,30", fmt.Sprint("Rent June,", second))
	b.owed = float64(30 + second)

	return b
}

// drawPlaceholders draws a bill that a spreadsheet would show as paid.
func drawPlaceholders(s *story) drawnBook {
	result := pick(s, "", "0", "0.0", "0.0")

	return drawnBook{
		rows:   []string{"Vendor,Invoice No,Amount,Paid", "Acme,A-1,100,=60+40→" + result, "Acme,A-2,50,0.0"},
		extras: []string{pick(s, "recalculate", "recalculate-sheet", "calcId=0")}, owed: 50,
	}
}

// drawMarkedRow draws a debt that is hidden, struck through, rounded or calculated, and is owed all the same.
func drawMarkedRow(s *story) drawnBook {
	row := pick(s, "~Acme,A-2,2.5", "Acme@struck,A-2,2.5@struck", "Acme,A-2,2.5@0", "Acme,A-2,=5/2→2.5")

	return drawnBook{rows: []string{"Vendor,Invoice No,Amount", "Acme,A-1,30", row}, owed: 32.5}
}

func drawTextAmounts(s *story) drawnBook {
	second := pick(s, 12.375, 2.875, 7.625)

	return drawnBook{
		rows:  []string{"address,amount,reference", "Acme,'1.125,fee-a", fmt.Sprintf("Acme,'%g,fee-b", second)},
		flags: fmt.Sprintf("--expect-total %.2f", 1.125+second), owed: 1.125 + second, isSheet: true,
	}
}

func drawSpareRows(s *story) drawnBook {
	spare := pick(s, "2,,,", "2,,0@0.00,", ",,0,", "2,,=X3*Y3→0,wage-2")

	return drawnBook{rows: []string{"No,address,amount,reference", "1,Acme,12,wage-1", spare}, owed: 12, isSheet: true}
}

func drawThreeColumns(s *story) drawnBook {
	column := pick(s, remarks()[:3]...)

	return drawnBook{
		rows:  []string{"Wallet,Amount," + column.title, "Acme,30," + column.notOwed[0], "Acme,20," + column.owed[0]},
		flags: pick(s, "", "--skip-problems"), owed: 20, isSheet: true,
	}
}
