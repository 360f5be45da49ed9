package clearing

import (
	"fmt"
	"maps"
	"slices"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/sheets/garbled"
	"github.com/phantom-paradox/paradox/sheets/paid"
)

// findGarbled looks for rounds that were planned from this list while its code page was misread. Such a round has
// another id, so its debts without a name have other references too.
func (r *Round) findGarbled(payments map[intent.Key][]*paid.Payment) {
	byForm := map[invoice]*Debt{}

	for _, d := range r.Rows() {
		for _, form := range append(garbled.Of(d.Invoice), garbled.Of(d.Number)...) {
			byForm[invoice{debtor: d.Debtor, creditor: d.Creditor, text: paid.Published(form)}] = d
		}
	}

	if len(byForm) == 0 {
		return
	}

	rounds := map[string]bool{}
	note := func(debtor, creditor intent.Key, serial, published string) {
		if byForm[invoice{debtor: debtor, creditor: creditor, text: published}] != nil && serial != "" {
			rounds[paid.RoundOf(serial)] = true
		}
	}

	for serial, p := range r.records {
		note(p.Debtor, p.Creditor, serial, paid.Published(p.Invoice))
		note(p.Debtor, p.Creditor, serial, paid.Published(p.Number))
	}

	for debtor, list := range payments {
		for _, p := range list {
			serial, published := paid.Split(p.Memo)
			note(debtor, p.To, serial, published)
		}
	}

	delete(rounds, r.ID)
	r.garbledRounds = slices.Sorted(maps.Keys(rounds))
	r.findRenamed(payments, rounds)
}

// findRenamed gives each debt without a name the serials of the payments without one that some rounds have made.
func (r *Round) findRenamed(payments map[intent.Key][]*paid.Payment, rounds map[string]bool) {
	nameless := map[invoice][]string{}

	for debtor, list := range payments {
		for _, p := range list {
			if serial, name := paid.Split(p.Memo); name == "" && p.Number == "" && rounds[paid.RoundOf(serial)] {
				pair := invoice{debtor: debtor, creditor: p.To}
				nameless[pair] = append(nameless[pair], serial)
			}
		}
	}

	for _, d := range r.Rows() {
		if d.Name() == "" {
			d.renamed = nameless[invoice{debtor: d.Debtor, creditor: d.Creditor}]
		}
	}
}

// garbledNotes warns of the sheets of those rounds.
func (r *Round) garbledNotes() (notes []string) {
	for _, id := range r.garbledRounds {
		notes = append(notes, fmt.Sprintf("the round %s has invoices of this list under garbled names, because its "+
			"file was not UTF-8; nobody may pay that round's sheets from now on", id))
	}

	return notes
}
