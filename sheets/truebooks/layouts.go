// Package truebooks writes open items in the layouts of accounting programs. Tests use it to draw exports whose true
// amounts they know.
package truebooks

import (
	"cmp"
	"strconv"
	"strings"
)

// An Item is an invoice as one company has booked it, or a credit note if its total is negative.
type Item struct {
	Number                string
	Total, Paid, Credited int
}

// Open returns what the books show as owed.
func (i Item) Open() int { return i.Total - i.Paid - i.Credited }

// Fill returns the rows of a template. GONE is all that is taken off, and FIRST and SECOND are the open halves.
func (i Item) Fill(template, party string) []string {
	pairs := []string{"PARTY", party, "NUMBER", i.Number}

	for word, amount := range map[string]int{
		"TOTAL": i.Total, "PAID": i.Paid, "CREDITED": i.Credited, "GONE": i.Paid + i.Credited, "OPEN": i.Open(),
		"NOTE": -i.Total, "HALF": i.Total / 2, "FIRST": max(i.Open()-i.Total/2, 0), "SECOND": min(i.Open(), i.Total/2),
	} {
		pairs = append(pairs, word, strconv.Itoa(amount))
	}

	return strings.FieldsFunc(strings.NewReplacer(pairs...).Replace(template), func(c rune) bool { return c == '\n' })
}

// A Layout is how one program lists open items.
type Layout struct {
	// Row and Note are templates for [Item.Fill], and Footer is one for the sums of a party.
	Header, Row, Note, Footer string
	// Mapping has the flags that the guide names. The user adds Remedy only once a plan has stopped and named it.
	Mapping, Remedy string
	// ShowsCredits reports whether booked payments and booked credit notes can be told apart.
	LacksTotal, ShowsCredits, HasLines, IsSales bool
}

// Section returns the rows of one party, and their sum.
func (l Layout) Section(party string, items []Item) (rows []string, sum int) {
	var all Item

	for _, item := range items {
		template := l.Row
		if item.Total < 0 {
			template = cmp.Or(l.Note, l.Row)
		}

		rows = append(rows, item.Fill(template, party)...)
		all = Item{Total: all.Total + item.Total, Paid: all.Paid + item.Paid, Credited: all.Credited + item.Credited}
	}

	if len(rows) > 0 {
		rows = append(rows, all.Fill(l.Footer, party)...)
	}

	return rows, all.Open()
}

// BillLayouts has the columns that matter of the files in sheets/clearing/testdata, two plain lists, and
// one whose "Amount Due" is that of the whole invoice.
func BillLayouts() []Layout {
	return []Layout{
		{Header: "creditor,reference,amount", Row: "PARTY,NUMBER,OPEN", LacksTotal: true},
		{Header: "Vendor,Invoice No,Open Balance", Row: "PARTY,NUMBER,OPEN.00", LacksTotal: true},
		{
			Header: "ContactName,InvoiceNumber,Total,InvoiceAmountPaid,InvoiceAmountDue,LineAmount,Type",
			Row:    strings.Repeat("PARTY,NUMBER,TOTAL.00,GONE.00,OPEN.00,HALF.00,Bill\n", 2), HasLines: true,
			Note: "PARTY,NUMBER,TOTAL.00,0.00,TOTAL.00,TOTAL.00,Bill credit note",
		},
		{
			Header: ",Transaction Type,Vendor,Num,Amount,Open Balance", Mapping: `--column amount="Open Balance"`,
			Row: ",Bill,PARTY,NUMBER,TOTAL.00,OPEN.00", Note: ",Vendor Credit,PARTY,NUMBER,TOTAL.00,OPEN.00",
			Footer: "Total for PARTY,,,,TOTAL.00,OPEN.00",
		},
		{
			Header: "Invoice Partner Display Name,Number,Total Signed,Amount Due Signed,Status",
			Row:    "PARTY,NUMBER,-TOTAL.0,-OPEN.0,Posted", Note: "PARTY,NUMBER,NOTE.0,NOTE.0,Posted",
			Mapping: `--column amount="-Amount Due Signed"`,
		},
		{
			Header: "Party,Voucher Type,Bill No,Invoiced Amount,Paid Amount,Debit Note,Outstanding Amount",
			Row:    "PARTY,Purchase Invoice,NUMBER,TOTAL.0,PAID.0,CREDITED.0,OPEN.0", ShowsCredits: true,
			Note: "PARTY,Purchase Invoice,NUMBER,0.0,0.0,NOTE.0,OPEN.0", Footer: "PARTY,,,TOTAL.0,PAID.0,CREDITED.0,OPEN.0",
		},
		{
			Header: "Beschriftung;Rechnungs-Nr.;Betrag Haben;Betrag Soll;Saldo;S/H", Mapping: "--credit S/H=S",
			Row: "PARTY;NUMBER;TOTAL,00;GONE,00;OPEN,00;H", Note: "PARTY;NUMBER;;NOTE,00;NOTE,00;S",
		},
		{
			Header: "Vendor,Number,Total,Amount Due,Amount Paid,Amount Remaining", ShowsCredits: true,
			Row: "PARTY,NUMBER,TOTAL.00,TOTAL.00,PAID.00,OPEN.00", Remedy: `--column amount="Amount Remaining"`,
		},
	}
}

// SalesLayouts has a list with all figures, one with none, and one of instalments.
func SalesLayouts() []Layout {
	return []Layout{
		{
			Header: "Customer,Invoice No,Total,Amount Paid,Open Balance", Row: "PARTY,NUMBER,TOTAL.00,PAID.00,OPEN.00",
			IsSales: true, ShowsCredits: true,
		},
		{Header: "Customer,Invoice No,Open Balance", Row: "PARTY,NUMBER,OPEN.00", IsSales: true, LacksTotal: true},
		{
			Header: "Customer,Invoice No,Due Date,Open Balance", IsSales: true, LacksTotal: true,
			Row: "PARTY,NUMBER,2026-11-03,FIRST.00\nPARTY,NUMBER,2026-12-03,SECOND.00", Note: "PARTY,NUMBER,,OPEN.00",
		},
	}
}
