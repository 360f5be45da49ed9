package clearing

import (
	"slices"
	"strings"
	"testing"
)

const (
	bothBooks   = "--debtor 1.csv=A\n--creditor 2.csv=B"
	booksHeader = "Contact,Invoice No,Open Balance,Total\n"
)

func TestTheBooksOfBothPartiesAreReconciled(t *testing.T) {
	for _, c := range []struct{ bills, sales, want string }{
		{bills: "B,2001,30,\nB,2001,70,", sales: "A,2001,100,", want: "pays AB 100."},
		{bills: "B,2001,100,", sales: "A,INV-2001,50,\nA,INV-2001,50,", want: "pays AB 100."},
		{bills: "B,2001,50,\nB,2001,50,", sales: "A,2001,40,\nA,2001,60,", want: "pays AB 50, AB 50."},
		{bills: "B,2001,100,\nB,C1,-5,", sales: "A,C1,-5,\nA,2001,100,", want: "pays AB 95."},
		{bills: "B,2001,100,100", sales: "A,2001,40,100", want: "pays AB 40."},
		{bills: "B,F-1001,9,", sales: "A,F-1002,4,\nA,F-1003,5,", want: "pays AB 9, AB 4, AB 5. Warns."},

		{bills: "B,2001,30,\nB,2001,60,", sales: "A,2001,100,", want: "is 90 USD in 1.csv line 2, and 100 USD in"},
		{bills: "B,2001,100,\nB,2001,100,", sales: "A,2001,100,", want: "make them agree"},
		{bills: "B,2001,90,100", sales: "A,2001,100,100\nA,C1,-10,", want: "make them agree"},
		{bills: "B,5001,9,", sales: "A,2001,9,", want: "may be one invoice"},
		{bills: "B,2001/1,30,\nB,2001/2,70,", sales: "A,2001,100,", want: "may be one invoice"},
		{bills: "B,2001,100,", sales: "A,,30,\nA,,70,", want: "may be one invoice"},
	} {
		wantOutcome(t, c.want, bothBooks, booksHeader+c.bills, booksHeader+c.sales)
	}
}

func TestEveryDifferenceIsListedAndNoInvoiceCountsTwice(t *testing.T) {
	o := options()
	o.AllowSimilar = true

	r, err := readWith(o, bothBooks, booksHeader+"B,N1,6,\nB,N2,1,\nC,N9,3,", booksHeader+"A,N1,5,\nA,N3,2,")
	if got := outcome(r, err); got != "pays AB 1, AC 3, AB 5, AB 2." {
		t.Fatalf("got %s, want %s", got, "pays AB 1, AC 3, AB 5, AB 2.")
	}

	want := []string{
		`an invoice "N1" of B to A is 6 USD in 1.csv line 2, and 5 USD in 2.csv line 2; the smaller amount counts`,
		`an invoice "N2" of B to A for 1 USD is open only in 1.csv line 3`,
		`an invoice "N3" of B to A for 2 USD is open only in 2.csv line 3`,
	}
	if !slices.Equal(r.Differences, want) {
		t.Errorf("got %q, want %q", r.Differences, want)
	}
}

func TestAnUnusedCreditNoteIsCarriedForward(t *testing.T) {
	r, err := readMapped("--debtor A", booksHeader+"B,N1,100,\nC,N2,5,\nC,CN-3,-20,")
	if got := outcome(r, err); got != "pays AB 100." {
		t.Fatalf("got %s, want %s", got, "pays AB 100.")
	}

	next := string(r.Next(true, noNames))
	wantOutcome(t, "pays AC 25.", "--debtor 2.csv=A", next, booksHeader+"C,N4,40,")
	wantOutcome(t, "pays AC 25.", "--debtor 2.csv=A", next, booksHeader+"C,N4,40,\nC,CN-3,-15,")

	wantOutcome(t, "most of the file is negative", "--debtor A", booksHeader+"B,N1,-100,\nB,N2,-50,\nC,N3,5,")
	wantOutcome(t, "only credit notes", "--debtor A", booksHeader+"B,N1,-100,")
}

func TestOutsidersAreListedAtOnceOrSkipped(t *testing.T) {
	const list = booksHeader + "Post Office,N1,1,\nB,N2,2,\nPower & Light,N3,£4,\nPost Office,N4,8,"

	wantOutcome(t, "line 2: Post Office is neither a wallet's key nor a contact\nline 4: Power & Light",
		"--debtor A", list)

	o := options()
	o.SkipOutsiders = true

	for _, c := range []struct{ mapping, list, want string }{
		{mapping: "--debtor A\n--expect-total 15", list: list, want: "pays AB 2."},
		{mapping: "--debtor Z", list: list, want: "Z is neither"},
		{mapping: "--debtor A", list: list + "\n0" + party("C").String()[1:] + ",N5,1,", want: "1.csv: line 6"},
	} {
		if got := outcome(readWith(o, c.mapping, c.list)); !strings.Contains(got, c.want) {
			t.Errorf("%q: got %s, want %s", c.mapping, got, c.want)
		}
	}
}

func TestAStatementHasItsDateRoundNetAndCreditNotes(t *testing.T) {
	r := mustRead(t, header+"A,B,500,N1\nA,B,-10,CN-1\nB,A,90,N2\nA,C,-7,CN-2", "november")
	r.Date = "2026-11-30"
	s := r.Statements(r.Positions(emptyWallets(r)), "", noNames)[party("A")]

	page, err := s.HTML()
	if err != nil {
		t.Fatal(err)
	}

	for _, got := range []string{string(page), string(s.CSV())} {
		for _, want := range []string{r.Date, r.ID, "november", "-400", "CN-1", "CN-2", "carried forward"} {
			if !strings.Contains(got, want) {
				t.Errorf("got\n%s\nwant %q in it", got, want)
			}
		}
	}
}

func TestACreditNoteDoesNotKeepAPaidInvoiceInDoubt(t *testing.T) {
	const (
		columns = "Contact,Invoice No,Open Balance,Total,Status,Reference\n"
		similar = "may be one invoice"
	)

	b := newBooks()
	b.settle(b.follow(t, numbered+"A,B,4,F-1\nA,B,4,F-2\nA,B,2,F-3\nA,B,8,BILL-77", ""))
	b.pay(party("A"), party("B"), 4, "PO-7")

	for name, c := range map[string]struct{ bills, sales, want string }{
		"both are paid":         {bills: "B,F-1,4,,,", sales: "A,F-2,4,,,", want: "pays AB 6, AB 0."},
		"skipped as paid":       {bills: "B,F-1,4,,,", sales: "A,F-1,0,4,Paid,", want: "pays AB 6."},
		"listed twice":          {bills: "B,F-1,4,,,\nB,F-1,4,,,", sales: "A,F-8,1,,,", want: "remove one"},
		"the first is unpaid":   {bills: "B,F-5,4,,,", sales: "A,F-2,4,,,", want: similar},
		"the second is unpaid":  {bills: "B,F-1,4,,,", sales: "A,F-5,4,,,", want: similar},
		"paid in part":          {bills: "B,F-3,4,4,,", sales: "A,F-2,4,,,", want: similar},
		"the note moves to one": {bills: "B,F-1,4,,,\nB,F-5,4,,,", sales: "A,F-2,4,,,", want: similar},
		"one payment for both":  {bills: "B,F-5,4,,,PO-7", sales: "A,F-6,4,,,PO-7", want: similar},
		"the note is in doubt":  {bills: "B,F-1,4,8,,", sales: "A,F-1,8,8,,\nA,CN-2,-1,,,", want: "make them agree"},
		"a hidden dispute":      {bills: "B,F-1,4,,,", sales: "A,F-1,9,,,\nA,F-1,0,4,Paid,", want: "is skipped"},
		"a later instalment": {
			bills: "B,BILL-77,8,,,\nB,CN-2,-4,,,", sales: "A,F-2,4,,,\nA,F-6,4,,,\nA,CN-2,-4,,,", want: similar,
		},
		"instalments of a second bill": {
			bills: "B,BILL-77,8,,,\nB,CN-2,-4,,,\nB,F-7,9,,,\nB,BILL-78,8,,,",
			sales: "A,F-1,4,,,\nA,F-2,4,,,\nA,CN-2,-4,,,\nA,F-7,9,,,", want: similar,
		},
	} {
		r, err := readMapped(bothBooks,
			columns+c.bills+"\nB,F-9,10,,,\nB,CN-1,-4,,,", columns+c.sales+"\nA,F-9,10,,,\nA,CN-1,-4,,,")
		if err != nil {
			t.Fatal(err)
		}

		b.match(r).MoveCredits()

		if got := outcome(r, nil); !strings.Contains(got, c.want) {
			t.Errorf("%s: got %s, want %s", name, got, c.want)
		}
	}
}

func TestALaterInstalmentOfAPaidBillStopsThePlan(t *testing.T) {
	b := newBooks()
	b.settle(b.follow(t, numbered+"A,B,3,F-1\nA,B,5,F-2\nA,B,8,BILL-77", ""))

	for sales, want := range map[string]string{
		"A,F-1,3,\nA,F-3,4,\nA,CN-1,-1,": "pays",
		"A,F-1,3,\nA,F-3,5,":             "1.csv line 2 and 2.csv line 3 may be one invoice",
		"A,F-1,3,\nA,F-2,5,\nA,F-3,6,":   "pays AB 0, AB 0, AB 0, AB 6.",
	} {
		r, err := readMapped(bothBooks, booksHeader+"B,BILL-77,8,", booksHeader+sales)
		if err != nil {
			t.Fatal(err)
		}

		if got := outcome(b.match(r), nil); !strings.Contains(got, want) {
			t.Errorf("%q: got %s, want %s", sales, got, want)
		}
	}
}
