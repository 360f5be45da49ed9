package clearing

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"strings"
	"testing"

	client "github.com/phantom-paradox/paradox/clients/go"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/sheets/paid"
	"github.com/phantom-paradox/paradox/sheets/paymenthistory"
)

// books has the settled payments of each wallet.
type books struct {
	paid    map[intent.Key][]paid.Payment
	records map[string]paymenthistory.Planned
	count   int
	height  uint64
}

func newBooks() *books {
	return &books{paid: map[intent.Key][]paid.Payment{}, records: map[string]paymenthistory.Planned{}, height: 1}
}

func (b *books) pay(from, to intent.Key, amount uint64, memo string) {
	b.count++
	b.paid[from] = append(b.paid[from], paid.Payment{
		ID: intent.ID{byte(b.count), byte(b.count >> 8)}, Memo: memo,
		Transfer: paid.Transfer{To: to, Mint: intent.Key{1}, Amount: amount},
		State:    client.Settled, Height: b.height, Time: 86400 * int64(b.height),
	})
}

// follow reads a list, and matches it with the payments.
func (b *books) follow(t *testing.T, text, name string) *Round {
	t.Helper()

	return b.match(mustRead(t, text, name))
}

func (b *books) match(r *Round) *Round {
	payments := map[intent.Key][]*paid.Payment{}

	for debtor, list := range b.paid {
		for _, p := range list {
			p.Record = b.records[p.Alias()].Record
			payments[debtor] = append(payments[debtor], &p)
		}
	}

	r.match(payments, b.records)

	return r
}

// settle makes the payments that are left of a round, in one height.
func (b *books) settle(r *Round) {
	maps.Copy(b.records, r.Record().Debts)

	for _, d := range r.Debts {
		if d.isLeft() {
			b.pay(d.Debtor, d.Creditor, d.Pays, d.Reference)
		}
	}

	b.height++
}

func setOff(t *testing.T, r *Round, funds string) *Round {
	t.Helper()

	f, err := r.ReadFunds(File{Reader: strings.NewReader("party,amount\n" + funds)}, options())
	if err == nil {
		err = r.SetOff(f)
	}

	if err != nil {
		t.Fatal(err)
	}

	return r
}

func TestACreditNoteIsNotSpentOnAPaidInvoice(t *testing.T) {
	b := newBooks()
	b.settle(b.follow(t, header+"A,B,50,N1", ""))
	b.settle(b.follow(t, header+"A,C,50,N1\nA,C,-10,C1", ""))
	b.pay(party("A"), party("B"), 100, "")

	for list, want := range map[string]string{
		"A,B,50,N1\nA,B,80,N2\nA,B,-50,C1": "pays AB 30.",
		"A,B,50,N1\nA,B,80,N2\nA,B,-10,C1": "pays AB 0, AB 70.",
		"A,B,50,N1\nA,B,80,N2\nA,B,-10,N2": "pays AB 0, AB 70.",
		"A,B,50,N3\nA,B,80,N2\nA,B,-50,C1": "pays AB 80.",
		"A,C,50,N1\nA,C,80,N2\nA,C,-10,C1": "pays AC 0, AC 80.",
	} {
		r := b.follow(t, header+list, "")
		r.MoveCredits()

		if got := outcome(r, nil); got != want {
			t.Errorf("%q: got %s, want %s", list, got, want)
		}
	}

	r := b.follow(t, header+"A,B,50,N1\nA,B,80,N2\nA,B,-50,C1", "")
	r.cancelled[0].Answer(paid.OtherDebt)
	r.MoveCredits()

	if got := outcome(r, nil); got != "pays AB 80." {
		t.Errorf("as a new invoice: got %s, want the credit note set against it", got)
	}
}

func TestADebtThatEarlierPaymentsCover(t *testing.T) {
	const ledger = "debtor,creditor,Total,Amount Due,reference\n"

	b := newBooks()
	b.settle(b.follow(t, header+"A,B,25,Management fee\nA,B,3,N1", "november"))
	b.pay(party("A"), party("B"), 1300, "N2")
	b.pay(party("A"), party("B"), 700, "rent")

	for _, c := range []struct {
		list, name string
		state      client.State
		rest       uint64
		// question is "", "may" or "must".
		question string
	}{
		{header + "A,B,25,Management fee", "december", PaidEarlier, 0, "must"},
		{header + "A,B,25,Management fee", "", PaidEarlier, 0, "may"},
		{header + "A,B,3,N1", "december", PaidEarlier, 0, ""},
		{header + "A,B,5,N1", "", PaidInPart, 200, "must"},
		{header + "A,B,2,N1", "", PaidEarlier, 0, "must"},
		{header + "A,B,13,N2", "", PaidEarlier, 0, "may"},
		{"debtor,creditor,amount,Invoice No\nA,B,13,N2", "", PaidEarlier, 0, "may"},
		{ledger + "A,B,16.0,3.0,N2", "", Unsigned, 300, ""},
		{header + "A,B,7,rent", "", Unsigned, 700, "may"},
		{header + "A,C,3,N1", "", Unsigned, 300, ""},
	} {
		r := b.follow(t, c.list, c.name)
		d := r.Debts[0]

		question := ""
		for _, q := range r.Questions() {
			question = map[bool]string{false: "may", true: "must"}[q.MustAsk]
		}

		if d.State != c.state || d.Rest != c.rest || d.Pays != c.rest || question != c.question {
			t.Errorf("%+v: got %s with a rest of %d, paying %d, and the question %q", c, d.State, d.Rest, d.Pays, question)
		}

		if text := r.Describe(d); d.State != Unsigned && !strings.Contains(text, " on 1970-01-0") {
			t.Errorf("%+v: got %s, want the date of the payment", c, text)
		}

		if d.Answer(paid.OtherDebt); d.State != Unsigned || d.Pays != d.Amount {
			t.Errorf("%+v as a new debt: got %s, paying %d, want all of it paid", c, d.State, d.Pays)
		}
	}
}

func TestAPartPaymentIsAState(t *testing.T) {
	const list = header + "A,B,9.5,D-1\nA,B,4,D-2"

	b := newBooks()
	r := b.follow(t, list, "")
	r.Debts[0].Pays = 600
	b.settle(r)

	r = b.follow(t, list, "")
	report := string(r.Report("node", noNames))

	if !strings.Contains(report, "D-1,paid in part,1,") || !strings.Contains(report, ",3.5,1970-01-02") ||
		!strings.Contains(report, "D-2,settled,1,") {
		t.Errorf("got\n%s\nwant one debt paid in part with a rest of 3.5, and one settled", report)
	}

	if got := outcome(b.follow(t, string(r.Next(false, noNames)), ""), nil); got != "pays AB 3.5." {
		t.Errorf("the next round: got %s, want the rest", got)
	}
}

func TestAPairsShareGoesToItsInvoicesInOrder(t *testing.T) {
	const list = header + "A,B,4,z\nA,B,4,y\nA,B,4,x\nB,A,5,w"

	for funds, want := range map[string]string{
		"":    "pays AB 4, AB 1, AB 0, BA 5.",
		"A,4": "pays AB 4, AB 4, AB 1, BA 5.",
		"B,4": "pays AB 4, AB 1, AB 0, BA 5.",
	} {
		if got := outcome(setOff(t, mustRead(t, list, ""), funds), nil); got != want {
			t.Errorf("with %q: got %s, want %s", funds, got, want)
		}
	}
}

func TestASetOffAfterAnAttemptInFull(t *testing.T) {
	const list = header + "A,B,10,1\nA,B,10,2\nB,C,8,3\nC,A,6,4"

	b := newBooks()
	b.pay(party("A"), party("B"), 1000, mustRead(t, list, "").Debts[0].Reference)
	b.height++

	const want = "pays AB 10, AB 6, BC 6, CA 6."

	r := setOff(t, b.follow(t, list, ""), "")
	if got := outcome(r, nil); got != want {
		t.Fatalf("got %s, want %s", got, want)
	}

	b.pay(party("C"), party("A"), 600, r.Debts[3].Reference)

	if got := outcome(setOff(t, b.follow(t, list, ""), ""), nil); got != want {
		t.Errorf("while it settles: got %s, want %s", got, want)
	}
}

func TestRoundsOfSetOffPayEachDebtExactlyOnce(t *testing.T) {
	random := rand.New(rand.NewPCG(5, 9))
	names := []string{"", "N%d", "=N%d", "Müller's invoice with a very long name, number %d"}

	for range 100 {
		list := header
		owed := uint64(0)

		for k := range 2 + random.IntN(8) {
			from := random.IntN(3)
			amount := 1 + random.IntN(4) // Small amounts make a rest equal to its part.
			name, _, _ := strings.Cut(fmt.Sprintf(names[random.IntN(len(names))], k+1), "%!")
			list += fmt.Sprintf("%c,%c,%d,%q\n", 'A'+from, 'A'+(from+1+random.IntN(2))%3, amount, name)
			owed += uint64(amount) * 100
		}

		b := newBooks()

		for next := list; next != ""; {
			r := setOff(t, b.follow(t, next, ""), "A,1\nB,1\nC,1")
			if len(r.Questions())+len(r.Problems())+len(r.Doubts())+len(r.Notes()) > 0 {
				t.Fatalf("%s\ngot %v, %v, %v, %v, want nothing in the way",
					next, r.Questions(), r.Problems(), r.Doubts(), r.Notes())
			}

			b.settle(r)
			b.settle(setOff(t, b.follow(t, next, ""), "A,1\nB,1\nC,1")) // The same plan once more.
			next = string(r.Next(true, noNames))
		}

		if got := paid.Sum(b.paid[party("A")]) + paid.Sum(b.paid[party("B")]) + paid.Sum(b.paid[party("C")]); got != owed {
			t.Fatalf("%s\ngot %d paid, want %d", list, got, owed)
		}
	}
}

func TestARestSeesAPaymentThatItsPlanDidNotMake(t *testing.T) {
	for _, name := range []string{"N1", ""} {
		list := header + "A,B,10," + name + "\nB,A,4,"
		b := newBooks()
		next := string(setOff(t, b.follow(t, list, ""), "").Next(true, noNames))

		if r := b.follow(t, next, ""); len(r.Doubts()) != 1 {
			t.Errorf("%q before its part is paid: got %q, want a doubt", name, r.Doubts())
		}

		b.settle(b.follow(t, list, "")) // The parties pay in full after all.

		if d := b.follow(t, next, "").Debts[0]; d.Pays != 0 {
			t.Errorf("%q: got %d paid once more, want 0", name, d.Pays)
		}
	}
}

func TestAStatementKeepsNamesAsText(t *testing.T) {
	r := setOff(t, mustRead(t, header+"A,B,10,=1+1\nA,B,-1,c\nB,A,4,<script>", ""), "")
	name := func(intent.Key) string { return "=Müller <b>&" }
	s := r.Statements(r.Positions(emptyWallets(r)), "http://node", name)[party("A")]

	page, err := s.HTML()
	if err != nil || strings.Contains(string(page), "<script") ||
		!strings.Contains(string(page), "Müller &lt;b&gt;&amp;") {
		t.Errorf("got %v and\n%s\nwant the names escaped", err, page)
	}

	for _, want := range []string{"'=Müller <b>&,", ",'=1+1,USD,10,,1,0,4,,5,unsigned,", ",<script>,USD,,4,0,0,,4,0,"} {
		if got := string(s.CSV()); !strings.Contains(got, want) {
			t.Errorf("got\n%s\nwant %q in it", got, want)
		}
	}
}

func TestAPrintedStatementAlignsItsAmounts(t *testing.T) {
	r := mustRead(t, header+"A,B,1250000.5,a\nA,B,100,b", "")

	page, err := r.Statements(r.Positions(emptyWallets(r)), "", noNames)[party("B")].HTML()
	for _, want := range []string{">1,250,000.50<", ">100.00<", ">1,250,100.50<"} {
		if err != nil || !strings.Contains(string(page), want) {
			t.Errorf("got %v and\n%s\nwant %s in it", err, page, want)
		}
	}
}

// Only the first plan's home knows what its payment without a memo was for. An invoice has the debtor's reference,
// the creditor's number or both, depending on whose books still list it.
func TestARecordNamesAPaymentUnderEachNameOfItsInvoice(t *testing.T) {
	const withNames = "debtor,creditor,amount,reference,Invoice No\nA,B,10,"

	for _, c := range []struct{ first, second, want string }{
		{first: "F-1021,F-1021", second: ",F-1021", want: "pays AB 0."},
		{first: "F-1021,F-1021", second: "F-1021,", want: "pays AB 0."},
		{first: "F-1021,", second: ",F-1021", want: "pays AB 0."},
		{first: ",F-1021", second: "F-1021,F-1021", want: "pays AB 0."},
		{first: "F-1021,R-7001", second: ",R-7001", want: "pays AB 0."},
		{first: "F-1021,F-1021", second: "F1021,", want: "pays AB 0."},
		{first: "F-1021,R-7001", second: "F-1021,R-7002", want: "pays AB 10."},
		{first: "F-1021,R-7001", second: "F-1022,R-7001", want: "pays AB 10."},
		{first: "F-1021,F-1021", second: ",F-1022", want: "pays AB 10."},
	} {
		b := newBooks()
		b.pay(party("A"), party("B"), 1000, "")

		payment := &b.paid[party("A")][0]
		payment.Reference = "F-1021"

		b.settle(b.follow(t, withNames+c.first, "first"))

		payment.Reference = ""

		if got := outcome(b.follow(t, withNames+c.second, "second"), nil); got != c.want {
			t.Errorf("%q, then %q: got %s, want %s", c.first, c.second, got, c.want)
		}
	}
}

func TestAnOrdersPaymentDoesNotCountForAnInvoiceWithItsNumber(t *testing.T) {
	const withNames = "debtor,creditor,amount,reference,Invoice No\nA,B,10,"

	for order, later := range map[string]string{"1001,INV-0500": ",INV-1001", "1001,500": ",1001"} {
		b := newBooks()
		b.settle(b.follow(t, withNames+order, "first"))
		b.settle(b.follow(t, withNames+order, "second")) // It is not booked yet, so this plan counts the payment.

		if r := b.follow(t, withNames+later, "third"); r.Debts[0].Pays == 0 && !stops(r) {
			t.Errorf("%q, then %q: got %s, want a payment or a question", order, later, r.Debts[0].State)
		}
	}
}

// F-1021 may be the creditor's number of the invoice R-7001, or the number of its order, which a later invoice has too.
func TestAPlanAsksAboutThePaymentOfANamesake(t *testing.T) {
	const withNames = "debtor,creditor,amount,reference,Invoice No\nA,B,10,"

	for _, c := range []struct{ round, first, second string }{
		{first: "F-1021,R-7001", second: ",F-1021"},
		{first: ",F-1021", second: "F-1021,R-7001"},
		{first: "F-1021,R-7001", second: "F-1021,F-1021"},
		{first: "F-1021,F-1021", second: "F-1021,R-7001"},
		{first: "F-1021,R-7001", second: ",f1021"},
		{round: ",R-7001", first: "F-1021,R-7001", second: ",F-1021"},
	} {
		for answer, want := range map[paid.Answer]uint64{paid.SameDebt: 0, paid.OtherDebt: 1000} {
			b := newBooks()
			if c.round == "" {
				b.pay(party("A"), party("B"), 1000, "")
				b.paid[party("A")][0].Reference = "F-1021"
			} else {
				b.settle(b.follow(t, withNames+c.round, "earlier"))
			}

			b.settle(b.follow(t, withNames+c.first, "first"))
			b.paid[party("A")][0].Reference = ""

			r := b.follow(t, withNames+c.second, "second")
			if !stops(r) {
				t.Errorf("%+v: got %s, want a question", c, outcome(r, nil))
			}

			r.Debts[0].Answer(answer)

			if got := r.Debts[0].due(); got != want || stops(r) {
				t.Errorf("%+v with the answer %v: got %d due and a stop: %v, want %d and none", c, answer, got, stops(r), want)
			}
		}
	}
}
