package clearing

import (
	"fmt"
	"strings"
	"testing"

	"github.com/phantom-paradox/paradox/sheets/paid"
)

func TestABookedCreditNoteIsNotTakenForAnEqualPart(t *testing.T) {
	b := newBooks()
	b.settle(setOff(t, b.follow(t, header+"A,B,100,F-1", ""), "A,20"))

	for range 2 {
		for _, c := range []struct{ titles, cells, want string }{
			{titles: "Amount Paid", cells: "80,0", want: "pays AB 60."},
			{titles: "Amount Paid", cells: "70,0", want: "pays AB 50."},
			{titles: "Amount Paid", cells: "80,20", want: "pays AB 80."},
			{titles: "Amount Paid", cells: "60,20", want: "pays AB 60."},
			{titles: "Amount Credited", cells: "80,20", want: "pays AB 60."},
			{titles: "Paid Amount,Debit Note", cells: "20,0,80", want: "pays AB 0."},
			{titles: "Paid", cells: "80,0", want: "pays AB 80."},
		} {
			list := "debtor,creditor,reference,Total,Open Balance," + c.titles + "\nA,B,F-1,100.00," + c.cells

			r := b.follow(t, list, "next")
			if got := outcome(r, nil); got != c.want || len(r.Doubts())+len(r.Questions()) > 0 {
				t.Errorf("%+v, %d records: got %s, %q and %v, want no doubt", c, len(b.records), got, r.Doubts(), r.Questions())
			}
		}

		clear(b.records)
	}
}

func TestACreditNoteThatWasBookedBeforeARoundCountsOnce(t *testing.T) {
	const ledger = "debtor,creditor,reference,Total,Amount Paid,Open Balance\nA,B,F-1,100.00,"

	for _, first := range []string{ledger + "0,80", header + "A,B,80,F-1"} {
		b := newBooks()
		b.settle(setOff(t, b.follow(t, first, ""), "A,20"))

		for cells, want := range map[string]string{"0,80": "pays AB 60.", "20,60": "pays AB 60.", "0,60": "pays AB 40."} {
			if got := outcome(b.follow(t, ledger+cells, "next"), nil); got != want {
				t.Errorf("%q, then %s: got %s, want %s", first, cells, got, want)
			}
		}
	}
}

func TestTheNumbersOfCreditNotesShowWhichAreBooked(t *testing.T) {
	b := newBooks()
	b.settle(setOff(t, b.follow(t, header+"A,B,100,F-1\nA,B,-20,CN-1", ""), "A,20"))

	for rows, want := range map[string]string{
		"A,B,80,F-1\nA,B,-20,CN-1":             "pays AB 60. 0 notes",
		"A,B,80,F-1\nA,B,-20,CN-2":             "pays AB 40. 1 notes",
		"A,B,30,F-2\nA,B,80,F-1\nA,B,-20,CN-1": "pays AB 10, AB 80. 0 notes",
	} {
		r := b.follow(t, header+rows, "")
		if got := fmt.Sprintf("%s %d notes", outcome(r, nil), len(r.Notes())); got != want {
			t.Errorf("%q: got %s, want %s", rows, got, want)
		}
	}
}

func TestThePlanNamesWhatItTakesForBooked(t *testing.T) {
	const want = "line 2 counts as the rest after the 20 USD"

	b := newBooks()
	b.settle(setOff(t, b.follow(t, header+"A,B,100,F-1", ""), "A,20"))

	if got := fmt.Sprint(b.follow(t, header+"A,B,80,F-1", "").Readings[0].Notes); !strings.Contains(got, want) {
		t.Errorf("got %s, want %q in it", got, want)
	}
}

func TestAPaymentExplainsWhyTwoBooksDiffer(t *testing.T) {
	b := newBooks()
	b.settle(setOff(t, b.follow(t, header+"A,B,100,F-1", ""), "A,50"))

	for range 2 {
		for _, c := range []struct{ bills, sales, want string }{
			{bills: "50,", sales: "100,", want: "pays AB 50."},
			{bills: "100,", sales: "50,", want: "pays AB 50."},
			{bills: "50,", sales: "50,100", want: "pays AB 50."},
			{bills: "90,", sales: "100,", want: "make them agree"},
		} {
			r, err := readMapped(bothBooks, booksHeader+"B,F-1,"+c.bills, booksHeader+"A,F-1,"+c.sales)
			if err != nil {
				t.Fatal(err)
			}

			if got := outcome(b.match(r), nil); !strings.Contains(got, c.want) {
				t.Errorf("%+v, %d records: got %s", c, len(b.records), got)
			}
		}

		clear(b.records)
	}
}

func TestAPartWithoutARecordIsNotPaidAgainstTheUsersWord(t *testing.T) {
	b := newBooks()
	b.settle(setOff(t, b.follow(t, numbered+"A,B,100,F-1", ""), "A,60"))
	clear(b.records)

	r := b.follow(t, numbered+"A,B,100,F-1", "next")
	r.Debts[0].Answer(paid.SameDebt)

	if got := outcome(r, nil); !strings.Contains(got, "--earlier") {
		t.Errorf("got %s, want a stop that asks for the record", got)
	}

	b.settle(b.follow(t, numbered+"A,B,7,F-2", ""))

	if got := b.follow(t, numbered+"A,B,8,F-3", "").Doubts(); len(got) > 0 {
		t.Errorf("after a recorded round: got %q, want no further question", got)
	}
}

func TestACreditNoteThatOnlyOnePartyHasBookedCountsOnce(t *testing.T) {
	const titles = "Contact,Invoice No,Open Balance,Total,Amount Paid\n"

	b := newBooks()
	b.settle(setOff(t, b.follow(t, header+"A,B,100,F-1", ""), "A,30"))

	for _, c := range []struct{ bills, sales, want string }{
		{bills: "70,100,30", sales: "80,100,0", want: "credit notes of 20 USD"},
		{bills: "50,100,30", sales: "80,100,0", want: "pays AB 50."},
		{bills: "45,100,55", sales: "80,100,0", want: "pays AB 45."},
		{bills: "50,100,50", sales: "80,100,0", want: "pays AB 50."},
		{bills: "70,100,30", sales: "70,100,0", want: "pays AB 40."},
		{bills: "70,100,30\nB,CN-1,-30,,", sales: "70,100,0", want: "pays AB 40."},
		{bills: "70,100,0", sales: "70,100,30\nA,CN-1,-30,,", want: "pays AB 40."},
		{bills: "70,100,0\nB,CN-2,-30,,", sales: "70,100,30", want: "pays AB 10."},
	} {
		r, err := readMapped(bothBooks, titles+"B,F-1,"+c.bills, titles+"A,F-1,"+c.sales)
		if err != nil {
			t.Fatal(err)
		}

		if got := outcome(b.match(r), nil); !strings.Contains(got, c.want) {
			t.Errorf("%q and %q: got %s, want %s", c.bills, c.sales, got, c.want)
		}
	}
}

// Rounds pay 20, which is booked, and 50, which is not. Then the last 30 is paid by bank, and booked.
func TestABookedPaymentStaysBooked(t *testing.T) {
	const ledger = "debtor,creditor,Invoice No,Total,Amount Paid,Open Balance\nA,B,F-1,100.00,"

	b := newBooks()
	b.settle(setOff(t, b.follow(t, ledger+"0,100", "march"), "A,20"))
	b.settle(setOff(t, b.follow(t, ledger+"20,80", "april"), "A,50"))

	if got := b.follow(t, ledger+"50,50", "may").Debts[0].Pays; got != 0 {
		t.Errorf("got %d base units paid, want none", got)
	}
}

func TestABookingCountsAlthoughItsRoundPaysNothing(t *testing.T) {
	const ledger = "debtor,creditor,Invoice No,Open Balance\nA,B,F-1,"

	b := newBooks()
	b.settle(setOff(t, b.follow(t, ledger+"100", "march"), "A,20"))
	b.settle(setOff(t, b.follow(t, ledger+"100", "april"), "A,50"))
	b.settle(setOff(t, b.follow(t, ledger+"80", "may"), "A,0"))

	if r := b.follow(t, ledger+"50", "june"); !stops(r) {
		t.Errorf("after 30 by bank: got %s, want a stop", outcome(r, nil))
	}
}

func TestALongPlanNamesItsBookedPayments(t *testing.T) {
	b := newBooks()
	b.settle(setOff(t, b.follow(t, header+"A,B,100,F-1", "march"), "A,20"))

	r := mustRead(t, header+"A,B,80,F-1", "april")
	r.Readings[0].Notes = make([]string, 5000)

	if got := strings.Join(b.match(r).Readings[0].Notes, ""); !strings.Contains(got, "1970-01-02") {
		t.Errorf("got %q, want the payment's date", got)
	}
}
