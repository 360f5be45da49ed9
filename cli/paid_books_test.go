package cli

import (
	"fmt"
	"slices"
	"strings"
)

// A trueInvoice is an invoice as it really stands. Its amounts are whole TUSD.
type trueInvoice struct {
	debtor, creditor int
	number           string
	// total is the amount, and received what the creditor has got for it.
	total, received int
	// credited is what credit notes cover according to the latest round, beyond bookedCredit.
	credited int
	// bookedPaid and bookedCredit are what the debtor's books have taken off it.
	bookedPaid, bookedCredit int
}

func (i *trueInvoice) pair() [2]int { return [2]int{i.debtor, i.creditor} }

// listed returns what the books show as open.
func (i *trueInvoice) listed() int { return i.total - i.bookedPaid - i.bookedCredit }

// open returns what is really open.
func (i *trueInvoice) open() int { return i.total - i.received - i.bookedCredit - i.credited }

// An exportLayout is how one program lists open bills. In a row, the arguments are the creditor, the number, the
// total, what is paid and what is open. In a note, they are the creditor, the number and the amount.
type exportLayout struct {
	header, row, note, mapping string
	lacksTotal                 bool
}

// exportLayouts has the columns that matter of the files in internal/clearing/testdata, and two plain lists.
func exportLayouts() []exportLayout {
	return []exportLayout{
		{header: "creditor,reference,amount", row: "%s,%s,%[5]d", note: "%s,%s,-%d", lacksTotal: true},
		{header: "Vendor,Invoice No,Open Balance", row: "%s,%s,%[5]d.00", note: "%s,%s,-%d.00", lacksTotal: true},
		{
			header: "ContactName,InvoiceNumber,Total,InvoiceAmountPaid,InvoiceAmountDue,LineAmount,Type",
			row:    "%s,%s,%d.00,%d.00,%d.00,%[3]d.00,Bill", note: "%s,%s,-%d.00,0.00,-%[3]d.00,-%[3]d.00,Bill credit note",
		},
		{
			header: "Transaction Type,Vendor,Num,Amount,Open Balance", mapping: `--column amount="Open Balance"`,
			row: "Bill,%s,%s,%d.00,%[5]d.00", note: "Vendor Credit,%s,%s,-%d.00,-%[3]d.00",
		},
		{
			header: "Invoice Partner Display Name,Number,Total Signed,Amount Due Signed,Status",
			row:    "%s,%s,-%d.0,-%[5]d.0,Posted", note: "%s,%s,%d.0,%[3]d.0,Posted",
			mapping: `--column amount="-Amount Due Signed"`,
		},
		{
			header: "Party,Bill No,Invoiced Amount,Paid Amount,Debit Note,Outstanding Amount",
			row:    "%s,%s,%d.0,%d.0,0.0,%d.0", note: "%s,%s,0.0,0.0,%d.0,-%[3]d.0",
		},
		{
			header: "Beschriftung;Rechnungs-Nr.;Betrag Haben;Betrag Soll;Saldo;S/H", mapping: "--credit S/H=S",
			row: "%s;%s;%d,00;%d,00;%d,00;H", note: "%s;%s;;%d,00;%[3]d,00;S",
		},
	}
}

// trueBooks has what some companies really owe each other.
type trueBooks struct {
	companies []company
	layouts   []exportLayout
	invoices  []*trueInvoice
	// credits has, by debtor and creditor, the credit notes that the books have not set against an invoice.
	credits map[[2]int]int
}

func (b *trueBooks) bill(debtor, creditor, total int) *trueInvoice {
	i := &trueInvoice{debtor: debtor, creditor: creditor, number: fmt.Sprint("F-", 1001+len(b.invoices)), total: total}
	b.invoices = append(b.invoices, i)

	return i
}

func (b *trueBooks) invoice(number string) *trueInvoice {
	return b.invoices[slices.IndexFunc(b.invoices, func(i *trueInvoice) bool { return i.number == number })]
}

// book enters an invoice's payments and credit notes in its debtor's books.
func (b *trueBooks) book(i *trueInvoice) {
	b.credits[i.pair()] -= i.credited
	i.bookedCredit += i.credited
	i.credited = 0
	i.bookedPaid = i.received
}

// export returns a company's open bills as its program lists them.
func (b *trueBooks) export(debtor int) string {
	layout := b.layouts[debtor]
	lines := []string{layout.header}

	for _, i := range b.invoices {
		if to := b.companies[i.creditor].address; i.debtor == debtor && i.listed() > 0 {
			lines = append(lines, fmt.Sprintf(layout.row, to, i.number, i.total, i.total-i.listed(), i.listed()))
		}
	}

	for k, creditor := range b.companies {
		if amount := b.credits[[2]int{debtor, k}]; amount > 0 {
			lines = append(lines, fmt.Sprintf(layout.note, creditor.address, fmt.Sprint("CN-", k+1), amount))
		}
	}

	return strings.Join(lines, "\n")
}
