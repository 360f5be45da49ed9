package openitems

import (
	"slices"

	"github.com/phantom-paradox/paradox/internal/userfile"
)

// bookings are what a row shows as taken off its invoice.
type bookings struct {
	paid, credited       userfile.Amount
	hasPaid, hasCredited bool
}

// readBookings returns those of the latest row.
func (v *view) readBookings() (b bookings) {
	b.paid, b.hasPaid = v.amountAmong(v.layout.payments)
	b.credited, b.hasCredited = v.amountAmong(v.layout.credited)

	return b
}

// amountAmong returns the largest amount in some columns. Under a title such as "Paid", 0 and 1 may mean no and yes.
func (v *view) amountAmong(columns []int) (largest userfile.Amount, found bool) {
	const flags = "paid ispaid alreadypaid settled issettled credited bezahlt gezahlt ausgeglichen payé pagado betaald"

	for _, k := range columns {
		a, _, ok := v.number(v.cell(k))
		isFlag := slices.Contains([]string{"0", "1"}, v.cell(k)) && isIn(flags, v.layout.unread[k])

		if ok && !isFlag && !figureOf(largest, false).exceeds(figureOf(a, false)) {
			largest = a
			found = true
		}
	}

	return largest, found
}

// Figures returns, in base units, the invoice's total and what its booked payments leave of that. The latter
// exceeds the open amount by the booked credit notes. Each is 0 if the row does not show it.
func (i *Item) Figures(decimals int) (total, unpaid uint64) {
	total, _ = i.Invoiced.BaseUnits(decimals)
	open, _ := i.Amount.BaseUnits(decimals)

	if paid, err := i.booked.paid.BaseUnits(decimals); err == nil && i.booked.hasPaid && paid < total {
		unpaid = total - paid
	} else if credited, err := i.booked.credited.BaseUnits(decimals); err == nil && i.booked.hasCredited {
		unpaid = open + credited
	}

	if unpaid < open || unpaid > total {
		return total, 0
	}

	return total, unpaid
}
