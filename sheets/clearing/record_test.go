package clearing

import (
	"fmt"
	"strings"
	"testing"

	client "github.com/phantom-paradox/paradox/clients/go"
)

const numbered = "debtor,creditor,amount,Invoice No\n"

func TestAnotherNumberIsAnotherDebt(t *testing.T) {
	for _, name := range []string{"", "monthly"} {
		b := newBooks()
		b.settle(b.follow(t, numbered+"A,B,25,F-1001", name))

		for number, want := range map[string]client.State{"F-1001": client.Settled, "F-1002": Unsigned} {
			r := b.follow(t, numbered+"A,B,25,"+number, name)
			if got := r.Debts[0].State; got != want || len(r.Problems()) > 0 {
				t.Errorf("%q, %s: got %s and %q, want %s and no problem", name, number, got, r.Problems(), want)
			}
		}
	}
}

func TestARoundOfAnOlderReleaseKeepsItsReferences(t *testing.T) {
	const list = numbered + "A,B,25,F-1\nA,C,7,F-2"

	// Older releases name a round as if the list had no numbers.
	old := mustRead(t, header+"A,B,25,\nA,C,7,", "")
	b := newBooks()
	b.pay(party("A"), party("B"), 2500, old.Debts[0].Reference)

	r := b.follow(t, list, "")
	if r.Debts[0].State != client.Settled || r.Debts[1].Reference != old.Debts[1].Reference || len(r.Doubts()) != 1 {
		t.Errorf("got %+v and %q, want the round %s, half settled, and a note", r.Debts, r.Doubts(), old.ID)
	}

	want := mustRead(t, header+"A,B,25,\nA,C,7,", "may").ID
	if got := b.follow(t, list, "may").ID; got != want {
		t.Errorf("with a name: got the round %s, want %s", got, want)
	}
}

func TestEqualAmountsKeepTheirNumbersInAnyOrder(t *testing.T) {
	b := newBooks()
	first := setOff(t, b.follow(t, numbered+"A,B,5,F-1\nA,B,5,F-2", ""), "A,5")
	b.settle(first)

	second := b.follow(t, numbered+"A,B,5,F-2\nA,B,5,F-1", "")

	want := fmt.Sprintf("pays AB %d, AB %d.", 5-first.Debts[1].Pays/100, 5-first.Debts[0].Pays/100)
	if got := outcome(second, nil); got != want {
		t.Errorf("got %s, want %s", got, want)
	}
}

func TestAPaymentCountsOnceAmongInstalments(t *testing.T) {
	const titles = "debtor,creditor,amount,Invoice No,Due Date\n"

	b := newBooks()
	b.settle(setOff(t, b.follow(t, titles+"A,B,30,F-1,2026-11-03\nA,B,70,F-1,2026-11-30", ""), "A,40"))

	for rows, want := range map[string]string{
		"A,B,30,F-1,2026-11-03\nA,B,70,F-1,2026-11-30": "pays AB 0, AB 60.",
		"A,B,70,F-1,2026-11-30":                        "pays AB 60.",
		"A,B,60,F-1,2026-11-30":                        "pays AB 60.",
	} {
		r := b.follow(t, titles+rows, "next")
		if got := outcome(r, nil); got != want || len(r.Questions()) > 0 {
			t.Errorf("%q: got %s and the questions %v, want %s and none", rows, got, r.Questions(), want)
		}
	}
}

func TestAHalfIsNotSilentlyTakenForTheWhole(t *testing.T) {
	b := newBooks()
	b.settle(setOff(t, b.follow(t, header+"A,B,100,F-1", ""), "A,50"))
	clear(b.records)

	for _, c := range []struct {
		list, want string
		doubts     int
	}{
		{list: "Betrag Haben,Betrag Soll,Saldo\nA,B,F-1,100,50,50", want: "pays AB 50."},
		{list: "Total,Amount Due\nA,B,F-1,50,50", want: "pays AB 0."},
		{list: "amount\nA,B,F-1,50", want: "pays AB 0.", doubts: 1},
		{list: "amount\nA,B,F-1,40", want: "pays AB 0.", doubts: 1},
	} {
		r := b.follow(t, "debtor,creditor,reference,"+c.list, "")
		if got := outcome(r, nil); got != c.want || len(r.Doubts())+len(r.Questions()) != c.doubts {
			t.Errorf("%q: got %s, %q and %v, want %s and %d doubts", c.list, got, r.Doubts(), r.Questions(), c.want, c.doubts)
		}
	}
}

func TestASheetNamesTheUnpaidReferenceOfAnOlderRelease(t *testing.T) {
	want := mustRead(t, header+"A,B,25,", "").Debts[0].Reference

	got := string(newBooks().follow(t, numbered+"A,B,25,F-1", "").Sheets(noNames)[party("A")])
	if !strings.Contains(got, want) {
		t.Errorf("got\n%s\nwant %s in it", got, want)
	}
}

func TestALargerCreditNoteDoesNotHideAPart(t *testing.T) {
	b := newBooks()
	b.settle(setOff(t, b.follow(t, header+"A,B,100,F-1", ""), "A,20"))

	for range 2 {
		for open, want := range map[string]int{"70": 1, "80": 0, "100": 0} {
			r := b.follow(t, "debtor,creditor,reference,Total,Amount Due\nA,B,F-1,100,"+open, "next")
			if got := r.Doubts(); len(got) != want {
				t.Errorf("%s open, %d records: got %q, want %d warnings", open, len(b.records), got, want)
			}
		}

		clear(b.records)
	}
}
