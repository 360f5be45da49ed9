package clearing

import (
	"maps"
	"slices"
	"strings"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/sheets/invoicename"
	"github.com/phantom-paradox/paradox/sheets/paid"
	"github.com/phantom-paradox/paradox/sheets/paymenthistory"
)

// chooseReferences decides between the two sets of references of a list with private numbers.
//
// The plain ones do not depend on the numbers, so next month's list can have them again. Every release gives
// these, so they stay unless a record has them for other numbers.
func (r *Round) chooseReferences(payments map[intent.Key][]*paid.Payment) {
	if r.numberedID == "" {
		return
	}

	byMemo := map[invoice]*paid.Payment{}
	find := func(d *Debt, memo string) *paid.Payment {
		return byMemo[invoice{debtor: d.Debtor, creditor: d.Creditor, text: memo}]
	}

	for debtor, list := range payments {
		for _, p := range list {
			byMemo[invoice{debtor: debtor, creditor: p.To, text: p.Memo}] = p
		}
	}

	debts := slices.Concat(r.Debts, r.absent)
	hasNumbered := slices.ContainsFunc(debts, func(d *Debt) bool { return find(d, d.numbered) != nil })
	isTaken := slices.ContainsFunc(debts, func(d *Debt) bool {
		p := find(d, d.Reference)
		return paid.OtherNumber(d.Number, r.records[d.serial()].Number) || (p != nil && paid.OtherNumber(d.Number, p.Number))
	})

	if isTaken || hasNumbered {
		r.ID = r.numberedID
	}

	for _, d := range debts {
		if p := find(d, d.Reference); p != nil && !isTaken && find(d, d.numbered) == nil {
			d.isAssumed = !r.isNamed && d.Number != "" && p.Number == ""
		} else if r.ID == r.numberedID {
			if p == nil && !isTaken { // A sheet that an older release has planned may still be paid.
				d.aliases = []string{d.serial()}
			}

			d.Reference = d.numbered
		}
	}
}

// public returns the reference that a user has written, and "" for one that is carried from an earlier round.
func public(reference string) string {
	if paid.IsOfRound(reference) {
		return ""
	}

	return reference
}

// findAliases gives each debt the serials under which other rounds have planned it, their records, and what
// their plans counted.
func (r *Round) findAliases() {
	key := func(debtor, creditor intent.Key, reference, number string) invoice {
		return invoice{debtor: debtor, creditor: creditor, text: public(reference) + "\n" + invoicename.Key(number)}
	}
	aliases := map[invoice][]string{}
	rounds := map[invoice][]string{}
	records := map[invoice][]paid.Record{}
	counted := countedByName(r.records)

	for serial, d := range r.records {
		k := key(d.Debtor, d.Creditor, d.Invoice, d.Number)
		if d.Number != "" || public(d.Invoice) != "" {
			rounds[k] = append(rounds[k], paid.RoundOf(serial))
		}

		if d.Number != "" || invoicename.IsUnique(public(d.Invoice)) {
			records[k] = append(records[k], d.Record)
		}

		if d.Number != "" && d.Pays > 0 && paid.RoundOf(serial) != r.ID {
			aliases[k] = append(aliases[k], serial)
		}
	}

	for _, d := range r.Rows() {
		k := key(d.Debtor, d.Creditor, d.Invoice, d.Number)
		d.rounds = rounds[k]
		d.records = records[k]

		paidBy, namesakes := counted.paymentsOf(d)
		d.namesakes = namesakes
		d.aliases = slices.Concat(d.aliases, aliases[k], paidBy, r.records[d.serial()].PaidBy)
		slices.Sort(d.aliases)
		d.aliases = slices.Compact(d.aliases)
	}
}

// counted has the records whose plans counted payments outside their rounds, under each name of their invoices. Which
// names a row has depends on whose books still list it.
type counted map[invoice][]paymenthistory.Planned

func countedByName(records map[string]paymenthistory.Planned) counted {
	c := counted{}

	for _, p := range records {
		if len(p.PaidBy) == 0 {
			continue
		}

		for _, k := range uniqueNames(p.Debtor, p.Creditor, p.Invoice, p.Number) {
			c[k] = append(c[k], p)
		}
	}

	return c
}

// paymentsOf returns the aliases of the payments that plans counted for a debt, and its [paid.Debt.Namesakes].
func (c counted) paymentsOf(d *Debt) (aliases, namesakes []string) {
	differ := func(a, b string) bool { return a != "" && b != "" && invoicename.Key(a) != invoicename.Key(b) }
	quotes := func(reference, number string) bool {
		return invoicename.Compare(reference, number) >= invoicename.Reformatted
	}

	for _, k := range uniqueNames(d.Debtor, d.Creditor, d.Invoice, d.Number) {
		for _, p := range c[k] {
			switch {
			case differ(public(d.Invoice), public(p.Invoice)):
			case !differ(d.Number, p.Number):
				aliases = append(aliases, p.PaidBy...)
			case quotes(p.Invoice, d.Number), quotes(d.Invoice, p.Number):
				namesakes = append(namesakes, p.PaidBy...)
			}
		}
	}

	return aliases, namesakes
}

// uniqueNames returns the keys of an invoice's number and reference, as far as each tells it from others.
func uniqueNames(debtor, creditor intent.Key, reference, number string) (names []invoice) {
	if number != "" {
		names = append(names, invoice{debtor: debtor, creditor: creditor, text: invoicename.Key(number)})
	}

	if invoicename.IsUnique(public(reference)) {
		names = append(names, invoice{debtor: debtor, creditor: creditor, text: invoicename.Key(reference)})
	}

	return names
}

// Record returns what the round has planned. A debt that is signed keeps the figures of its first plan.
func (r *Round) Record() paymenthistory.Round {
	debts := map[string]paymenthistory.Planned{}

	for _, d := range slices.Concat(r.Debts, r.absent) {
		before, wasPlanned := r.records[d.serial()]
		if wasPlanned {
			debts[d.serial()] = before
		}

		if (wasPlanned && d.Verdict.Own != nil) || d.isAssumed || d.history == nil {
			continue
		}

		planned := paymenthistory.Planned{
			Debtor: d.Debtor, Creditor: d.Creditor, Invoice: d.Invoice, Pays: max(d.Pays, before.Pays), Record: d.record(),
		}

		for _, p := range d.Verdict.Earlier {
			planned.PaidBy = append(planned.PaidBy, p.Alias())
		}

		debts[d.serial()] = planned
	}

	return paymenthistory.Round{Version: paymenthistory.RecordVersion, Network: r.net.Hash.String(), ID: r.ID,
		Debts: debts}
}

// record returns the figures with which a debt is planned.
func (d *Debt) record() paid.Record {
	r := paid.Record{
		Number: d.Number, Open: d.whole.listed, Credited: d.whole.credited, Unpaid: d.whole.unpaid,
		OnTopOf: strings.Join(paid.WithMarks(d.onTopOf, d.Verdict.Booked), " "),
	}
	r.Notes, r.NotesOpen = d.recordedNotes()

	if r.Unpaid > 0 && d.whole.total > r.Unpaid {
		r.Paid = d.whole.total - r.Unpaid
	}

	return r
}

// maxRecordedNotes bounds the credit notes of a pair that the record of each of its invoices repeats.
const maxRecordedNotes = 100

// recordedNotes returns the credit notes between a credited debt's parties and their sum, if all have numbers.
func (d *Debt) recordedNotes() (keys string, sum uint64) {
	if d.whole.credited == 0 || len(d.pairNotes) > maxRecordedNotes {
		return "", 0
	}

	for key, amount := range d.pairNotes {
		if !invoicename.IsNumber(key) {
			return "", 0
		}

		sum += amount
	}

	return strings.Join(slices.Sorted(maps.Keys(d.pairNotes)), ","), sum
}
