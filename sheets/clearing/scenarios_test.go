package clearing

import (
	"cmp"
	"fmt"
	"maps"
	"os"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/phantom-paradox/paradox/sheets/paid"
)

// A story is what has happened to A's invoice F-1 of 100 USD, with the true books. Its amounts are whole USD.
type story struct {
	network books
	steps   []string
	// unbooked are the payments in the network that A's books lack, the oldest first.
	unbooked []int
	// paid and credited are booked on the invoice. note is a credit note that has a row of its own.
	paid, credited, note int

	// hasOutside reports whether there was a bank payment or a credit note. isOutOfOrder reports whether one was booked
	// ahead of an earlier payment, against the guide's advice.
	hasOutside, isOutOfOrder bool
	// isStale reports whether the next plan gets the very first list again.
	isStale              bool
	hasMemo, lacksRecord bool
	// booked are the payments that the latest round has taken as booked.
	booked []paid.Payment
}

// owed returns what A really owes.
func (s story) owed() int {
	owed := 100 - s.paid - s.credited - s.note
	for _, amount := range s.unbooked {
		owed -= amount
	}

	return owed
}

// then returns a copy of the story with one more step.
func (s story) then(step ...any) story {
	s.steps = append(slices.Clone(s.steps), fmt.Sprint(step...))
	s.unbooked = slices.Clone(s.unbooked)
	s.network.records = maps.Clone(s.network.records)
	s.network.paid = maps.Clone(s.network.paid)
	s.isStale = false

	for debtor, payments := range s.network.paid {
		s.network.paid[debtor] = slices.Clone(payments)
	}

	return s
}

// afterBookings returns the stories in which A's books change next.
func (s story) afterBookings() (list []story) {
	for k, amount := range s.unbooked {
		next := s.then("book payment ", k+1)
		next.paid += amount
		next.unbooked = slices.Delete(next.unbooked, k, k+1)
		list = append(list, next)
	}

	outside := func(step string, paid, credited, note int) {
		next := s.then(step)
		next.paid += paid
		next.credited += credited
		next.note += note
		next.hasOutside = true
		next.isOutOfOrder = s.isOutOfOrder || (len(s.unbooked) > 0 && paid+credited > 0)
		list = append(list, next)
	}

	outside("bank 20", 20, 0, 0)
	outside("bank 30", 30, 0, 0)
	outside("credit 20", 0, 20, 0)

	if s.note > 0 {
		outside("book the note", 0, s.note, -s.note)
	} else if !slices.Contains(s.steps, "note 20") {
		outside("note 20", 0, 0, 20)
	}

	return list
}

// afterMishaps returns the stories in which the next plan lacks the newest list, or the records.
func (s story) afterMishaps() (list []story) {
	if s.paid > 0 && !s.hasOutside && !s.isStale {
		next := s.then("stale list")
		next.isStale = true
		list = append(list, next)
	}

	if len(s.network.records) > 0 {
		next := s.then("lose the records")
		next.lacksRecord = true
		next.booked = nil
		clear(next.network.records)
		list = append(list, next)
	}

	return list
}

// afterPayments returns the stories in which A pays a part of a plan, or pays with the number as the memo.
func (s story) afterPayments(r *Round) (list []story) {
	for _, amount := range []int{0, 20, 50} {
		// A round that pays nothing matters only if its record books a payment.
		isIdle := amount == 0 && len(r.Rows()[0].Verdict.Booked) <= len(s.booked)
		if stops(r) || isIdle || planned(r) < max(amount, 1) {
			continue
		}

		next := s.then("round ", amount)
		next.booked = r.Debts[0].Verdict.Booked
		left := uint64(amount) * 100

		for _, d := range r.Debts {
			d.Pays = min(left, d.Rest)
			left -= d.Pays

			if d.Pays > 0 {
				next.unbooked = append(next.unbooked, int(d.Pays/100))
			}
		}

		next.network.settle(r)
		list = append(list, next)
	}

	if d := r.Rows()[0]; !s.hasMemo {
		next := s.then("memo 30")
		next.hasMemo = true
		next.unbooked = append(next.unbooked, 30)
		next.network.pay(d.Debtor, d.Creditor, 3000, "F-1")
		next.network.height++
		list = append(list, next)
	}

	return list
}

// stops reports whether a plan stops in a script.
func stops(r *Round) bool {
	return len(r.Problems()) > 0 || slices.ContainsFunc(r.Questions(), func(q Question) bool { return q.MustAsk })
}

// planned returns what a plan finds open, in whole USD.
func planned(r *Round) (sum int) {
	for _, d := range r.Debts {
		sum += int(d.Rest / 100)
	}

	return sum
}

// A storyLayout is how the books list the invoice and a credit note. B's sales, if any, lack no payment.
type storyLayout struct{ name, bills, sales, note string }

var storyLayouts = []storyLayout{
	{name: "open amount", bills: "reference,amount\nB,F-1,OPEN"},
	{name: "total", bills: "reference,Open Balance,Total\nB,F-1,OPEN,100.00", note: ","},
	{name: "paid amount", bills: "Invoice No,Open Balance,Total,Amount Paid\nB,F-1,OPEN,100.00,PAID", note: ",,"},
	{
		name: "instalments", note: ",",
		bills: "Invoice No,Open Balance,Due Date\nB,F-1,FIRST,2026-11-03\nB,F-1,LAST,2026-12-03",
	},
	{name: "two books", bills: "Invoice No,Open Balance\nB,F-1,OPEN", sales: "Invoice No,Open Balance\nA,F-1,OWED"},
}

// plan plans the story's next round.
func (s story) plan(t *testing.T, o Options, layout storyLayout) *Round {
	owed := s.owed() + s.note
	if s.isStale {
		s.paid = 0
	}

	open := 100 - s.paid - s.credited
	figures := strings.NewReplacer("OPEN", strconv.Itoa(open), "PAID", strconv.Itoa(s.paid), "OWED", strconv.Itoa(owed),
		"FIRST", strconv.Itoa(max(open-60, 0)), "LAST", strconv.Itoa(min(open, 60)))
	export := func(text, contact string) string {
		if s.note > 0 {
			text += fmt.Sprintf("\n%s,CN-1,%d%s", contact, -s.note, layout.note)
		}

		return "Contact," + figures.Replace(text)
	}

	mapping := "--debtor A"
	lists := []string{export(layout.bills, "B")}

	if layout.sales != "" {
		mapping = bothBooks
		lists = append(lists, export(layout.sales, "A"))
	}

	o.Name = strconv.Itoa(len(s.steps))

	r, err := readWith(o, mapping, lists...)
	if err != nil {
		t.Fatalf("%q: %v", s.steps, err)
	}

	s.network.match(r).MoveCredits()

	return r
}

// fault returns what is wrong with a story's plan, or "".
func (s story) fault(r *Round) string {
	said := fmt.Sprint(r.Doubts(), r.Notes())
	for _, reading := range r.Readings {
		said += fmt.Sprint(reading.Notes)
	}

	isForgotten := func(p paid.Payment) bool { return slices.Contains(r.Rows()[0].Verdict.Earlier, p) }

	switch {
	case !stops(r) && !s.isStale && planned(r) > s.owed() && slices.ContainsFunc(s.booked, isForgotten):
		return "a booked payment counts as unbooked"
	case stops(r) && !s.hasOutside && !s.hasMemo && !s.lacksRecord:
		return "it stops although the records explain all"
	case stops(r), planned(r) == s.owed():
		return ""
	case !s.isOutOfOrder && !s.lacksRecord && !s.hasMemo:
		return "it is wrong although the books follow the guide"
	case s.lacksRecord && len(s.network.records) > 0: // The plan after the loss has warned.
		return ""
	case planned(r) > s.owed() && !strings.Contains(said, "1970-01-") && len(r.Questions()) == 0:
		return "it overpays, and names no payment"
	}

	return ""
}

// STORY_STEPS=5 runs the longer stories too, as the nightly does.
func TestEveryStoryOfOneInvoice(t *testing.T) {
	steps, err := strconv.Atoi(cmp.Or(os.Getenv("STORY_STEPS"), "3"))
	if err != nil {
		t.Fatal(err)
	}

	o := options()

	for _, layout := range storyLayouts {
		for stack := []story{{network: *newBooks()}}; len(stack) > 0; {
			s := stack[len(stack)-1]
			stack = stack[:len(stack)-1]

			if s.owed() < 0 || s.paid+s.credited == 100 {
				continue
			}

			r := s.plan(t, o, layout)
			if fault := s.fault(r); fault != "" {
				t.Errorf("%s, %q: %s: got %d planned, want %d", layout.name, s.steps, fault, planned(r), s.owed())
			}

			if len(s.steps) < steps {
				stack = slices.Concat(stack, s.afterBookings(), s.afterMishaps(), s.afterPayments(r))
			}
		}
	}
}
