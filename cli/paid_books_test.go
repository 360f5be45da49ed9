package cli

import (
	"fmt"
	"slices"

	"github.com/phantom-paradox/paradox/sheets/truebooks"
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
	// bookedReceived is the creditor's bookedPaid. Both parties book a credit note at the same time.
	bookedReceived int
}

func (i *trueInvoice) pair() [2]int { return [2]int{i.debtor, i.creditor} }

// open returns what is really open.
func (i *trueInvoice) open() int { return i.total - i.received - i.bookedCredit - i.credited }

// trueBooks has what some companies really owe each other.
type trueBooks struct {
	companies []company
	// layouts has those of the companies' bills, and sales those of the companies that export their sales too.
	layouts  []truebooks.Layout
	sales    map[int]truebooks.Layout
	invoices []*trueInvoice
	// credits has, by debtor and creditor, the credit notes that the books have not set against an invoice.
	credits map[[2]int]int
	// notes has the amounts with which they were issued. The oldest are booked first.
	notes map[[2]int][]int
}

func (b *trueBooks) bill(debtor, creditor, total int) *trueInvoice {
	i := &trueInvoice{debtor: debtor, creditor: creditor, number: fmt.Sprint("F-", 1001+len(b.invoices)), total: total}
	b.invoices = append(b.invoices, i)

	return i
}

func (b *trueBooks) invoice(number string) *trueInvoice {
	if at := slices.IndexFunc(b.invoices, func(i *trueInvoice) bool { return i.number == number }); at >= 0 {
		return b.invoices[at]
	}

	return nil
}

// book enters an invoice's payments and credit notes in its debtor's books.
func (b *trueBooks) book(i *trueInvoice) {
	if i.credited > 0 { // The creditor keeps the order of its bookings too.
		i.bookedReceived = i.received
	}

	b.credits[i.pair()] -= i.credited
	i.bookedCredit += i.credited
	i.credited = 0
	i.bookedPaid = i.received
}

// layoutsOf returns those of the exports that show an invoice.
func (b *trueBooks) layoutsOf(i *trueInvoice) []truebooks.Layout {
	if sales, found := b.sales[i.creditor]; found {
		return []truebooks.Layout{b.layouts[i.debtor], sales}
	}

	return []truebooks.Layout{b.layouts[i.debtor]}
}

// openItems returns what the debtor's or the creditor's books show between a pair.
func (b *trueBooks) openItems(pair [2]int, isCreditor bool) (items []truebooks.Item) {
	for _, i := range b.invoices {
		item := truebooks.Item{Number: i.number, Total: i.total, Paid: i.bookedPaid, Credited: i.bookedCredit}
		if isCreditor {
			item.Paid = i.bookedReceived
		}

		if i.pair() == pair && item.Open() > 0 {
			items = append(items, item)
		}
	}

	left := b.credits[pair]

	for k, amount := range slices.Backward(b.notes[pair]) {
		if left > 0 {
			items = append(items, truebooks.Item{Number: fmt.Sprint("CN-", k+1), Total: -min(amount, left)})
			left -= amount
		}
	}

	return items
}

// export returns a company's open bills or sales as its program lists them, and their sum.
func (b *trueBooks) export(owner int, layout truebooks.Layout) (lines []string, sum int) {
	lines = []string{layout.Header}

	for k, other := range b.companies {
		pair := [2]int{owner, k}
		if layout.IsSales {
			pair = [2]int{k, owner}
		}

		rows, subtotal := layout.Section(other.address.String(), b.openItems(pair, layout.IsSales))
		lines = append(lines, rows...)
		sum += subtotal
	}

	return lines, sum
}
