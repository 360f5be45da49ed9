package cli

import (
	"cmp"
	"fmt"
	"path/filepath"
	"strconv"
	"strings"

	"github.com/xuri/excelize/v2"
)

// An openItem is an invoice as one company has booked it, or a credit note if its total is negative.
type openItem struct {
	number                string
	total, paid, credited int
}

func (i openItem) open() int { return i.total - i.paid - i.credited }

// fill returns the rows of a template. GONE is all that is taken off, and FIRST and SECOND are the open halves.
func (i openItem) fill(template, party string) []string {
	pairs := []string{"PARTY", party, "NUMBER", i.number}

	for word, amount := range map[string]int{
		"TOTAL": i.total, "PAID": i.paid, "CREDITED": i.credited, "GONE": i.paid + i.credited, "OPEN": i.open(),
		"NOTE": -i.total, "HALF": i.total / 2, "FIRST": max(i.open()-i.total/2, 0), "SECOND": min(i.open(), i.total/2),
	} {
		pairs = append(pairs, word, strconv.Itoa(amount))
	}

	return strings.FieldsFunc(strings.NewReplacer(pairs...).Replace(template), func(c rune) bool { return c == '\n' })
}

// An exportLayout is how one program lists open items.
type exportLayout struct {
	// row and note are templates for [openItem.fill], and footer is one for the sums of a party.
	header, row, note, footer string
	// mapping has the flags that the guide names. The user adds remedy only once a plan has stopped and named it.
	mapping, remedy string
	// showsCredits reports whether booked payments and booked credit notes can be told apart.
	lacksTotal, showsCredits, hasLines, isSales bool
}

// section returns the rows of one party, and their sum.
func (l exportLayout) section(party string, items []openItem) (rows []string, sum int) {
	var all openItem

	for _, item := range items {
		template := l.row
		if item.total < 0 {
			template = cmp.Or(l.note, l.row)
		}

		rows = append(rows, item.fill(template, party)...)
		all = openItem{total: all.total + item.total, paid: all.paid + item.paid, credited: all.credited + item.credited}
	}

	if len(rows) > 0 {
		rows = append(rows, all.fill(l.footer, party)...)
	}

	return rows, all.open()
}

// billLayouts has the columns that matter of the files in internal/clearing/testdata, two plain lists, and one
// whose "Amount Due" is that of the whole invoice.
func billLayouts() []exportLayout {
	return []exportLayout{
		{header: "creditor,reference,amount", row: "PARTY,NUMBER,OPEN", lacksTotal: true},
		{header: "Vendor,Invoice No,Open Balance", row: "PARTY,NUMBER,OPEN.00", lacksTotal: true},
		{
			header: "ContactName,InvoiceNumber,Total,InvoiceAmountPaid,InvoiceAmountDue,LineAmount,Type",
			row:    strings.Repeat("PARTY,NUMBER,TOTAL.00,GONE.00,OPEN.00,HALF.00,Bill\n", 2), hasLines: true,
			note: "PARTY,NUMBER,TOTAL.00,0.00,TOTAL.00,TOTAL.00,Bill credit note",
		},
		{
			header: ",Transaction Type,Vendor,Num,Amount,Open Balance", mapping: `--column amount="Open Balance"`,
			row: ",Bill,PARTY,NUMBER,TOTAL.00,OPEN.00", note: ",Vendor Credit,PARTY,NUMBER,TOTAL.00,OPEN.00",
			footer: "Total for PARTY,,,,TOTAL.00,OPEN.00",
		},
		{
			header: "Invoice Partner Display Name,Number,Total Signed,Amount Due Signed,Status",
			row:    "PARTY,NUMBER,-TOTAL.0,-OPEN.0,Posted", note: "PARTY,NUMBER,NOTE.0,NOTE.0,Posted",
			mapping: `--column amount="-Amount Due Signed"`,
		},
		{
			header: "Party,Voucher Type,Bill No,Invoiced Amount,Paid Amount,Debit Note,Outstanding Amount",
			row:    "PARTY,Purchase Invoice,NUMBER,TOTAL.0,PAID.0,CREDITED.0,OPEN.0", showsCredits: true,
			note: "PARTY,Purchase Invoice,NUMBER,0.0,0.0,NOTE.0,OPEN.0", footer: "PARTY,,,TOTAL.0,PAID.0,CREDITED.0,OPEN.0",
		},
		{
			header: "Beschriftung;Rechnungs-Nr.;Betrag Haben;Betrag Soll;Saldo;S/H", mapping: "--credit S/H=S",
			row: "PARTY;NUMBER;TOTAL,00;GONE,00;OPEN,00;H", note: "PARTY;NUMBER;;NOTE,00;NOTE,00;S",
		},
		{
			header: "Vendor,Number,Total,Amount Due,Amount Paid,Amount Remaining", showsCredits: true,
			row: "PARTY,NUMBER,TOTAL.00,TOTAL.00,PAID.00,OPEN.00", remedy: `--column amount="Amount Remaining"`,
		},
	}
}

// salesLayouts has a list with all figures, one with none, and one of instalments.
func salesLayouts() []exportLayout {
	return []exportLayout{
		{
			header: "Customer,Invoice No,Total,Amount Paid,Open Balance", row: "PARTY,NUMBER,TOTAL.00,PAID.00,OPEN.00",
			isSales: true, showsCredits: true,
		},
		{header: "Customer,Invoice No,Open Balance", row: "PARTY,NUMBER,OPEN.00", isSales: true, lacksTotal: true},
		{
			header: "Customer,Invoice No,Due Date,Open Balance", isSales: true, lacksTotal: true,
			row: "PARTY,NUMBER,2026-11-03,FIRST.00\nPARTY,NUMBER,2026-12-03,SECOND.00", note: "PARTY,NUMBER,,OPEN.00",
		},
	}
}

// writeWorkbook saves the lines of an export as a workbook, with numbers as inexact as a formula leaves them.
func (n *payingNetwork) writeWorkbook(name string, lines []string) string {
	separator := lines[0][strings.IndexAny(lines[0], ",;"):][:1]
	f := excelize.NewFile()

	for k, line := range lines {
		var row []any

		for cell := range strings.SplitSeq(line, separator) {
			if number, err := strconv.ParseFloat(strings.ReplaceAll(cell, ",", "."), 64); err == nil {
				row = append(row, number*(1-1e-16))
			} else {
				row = append(row, cell)
			}
		}

		n.good(f.SetSheetRow("Sheet1", fmt.Sprint("A", k+1), &row))
	}

	path := filepath.Join(n.dir, name)
	n.good(f.SaveAs(path))

	return path
}
