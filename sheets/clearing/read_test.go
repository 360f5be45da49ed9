package clearing

import (
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/phantom-paradox/paradox/sheets/openitems"
)

// readMapped reads lists as 1.csv, 2.csv and so on, with the flags of a mapping file.
func readMapped(mapping string, lists ...string) (*Round, error) {
	return readWith(options(), mapping, lists...)
}

func readWith(o Options, mapping string, lists ...string) (*Round, error) {
	var (
		rules openitems.Rules
		names []string
		files []File
	)

	for k := range lists {
		names = append(names, fmt.Sprint(k+1, ".csv"))
	}

	if err := rules.Load([]byte(mapping)); err != nil {
		return nil, err
	}

	each, err := rules.For(names...)
	if err != nil {
		return nil, err
	}

	for k, text := range lists {
		files = append(files, File{Name: names[k], Reader: strings.NewReader(text), Options: each[k]})
	}

	return ReadAll(files, o)
}

// outcome returns the payments of a round, or else its error or its problems.
func outcome(r *Round, err error) string {
	if err != nil {
		return err.Error()
	}

	if problems := r.Problems(); len(problems) > 0 {
		return strings.Join(problems, "\n")
	}

	var debts []string

	book := options().Contacts

	for _, d := range r.Debts {
		amount, _ := r.cells(d.Pays, d.Mint)
		debts = append(debts, book.Name(d.Debtor)+book.Name(d.Creditor)+" "+amount)
	}

	return "pays " + strings.Join(debts, ", ") + "."
}

func TestTheExportsOfBookkeepingPrograms(t *testing.T) {
	const want = "pays AB 30, AC 1250.5."

	for file, mapping := range map[string]string{
		"xero":       "",
		"erpnext":    "",
		"quickbooks": "--column amount=\"Open Balance\"\n--currency $=USD",
		"odoo":       "--column amount=-Amount Due Signed\n--where Status=Posted",
		"datev":      "--credit S/H=S\n--currency EUR=USD",
	} {
		text, err := os.ReadFile("testdata/" + file + ".csv")
		if err != nil {
			t.Fatal(err)
		}

		if got := outcome(readMapped("--debtor A\n"+mapping, string(text))); got != want {
			t.Errorf("%s: got %s, want %s", file, got, want)
		}

		if got := outcome(readMapped("--debtor A", string(text))); mapping != "" && strings.HasPrefix(got, "pays") {
			t.Errorf("%s without its mapping: got %s, want it refused", file, got)
		}
	}
}

func TestAColumnThatIsNotReadCanStopThePlan(t *testing.T) {
	const h = "debtor,creditor,amount,"

	for _, c := range []struct{ list, mapping, want string }{
		{h + "Open Balance\nA,B,100.0,40", "", `--column amount="Open Balance"`},
		{h + "Open Balance\nA,B,100.0,40\nA,C,5.0,0", "--column amount=open balance", "pays AB 40."},
		{h + "Open Balance\nA,B,100.0,40", "--ignore-column Open Balance", "pays AB 100."},
		{h + "Open Balance\nA,B,100.0,40", "--column amount=Open Sum", "fits no header"},
		{h + "Amount Paid\nA,B,100.0,60", "", `"Amount Paid" says "60"`},
		{h + "Paid?\nA,B,1,yes", "", `says "yes"`},
		{h + "Disputed\nA,B,1,TRUE", "", `says "TRUE"`},

		{h + "Status\nA,B,1,Open\nA,B,2,PAID", "", `line 3: the column "Status" says "PAID"`},
		{h + "Payment status\nA,B,1,Voided on 3 May", "", "says"},
		{h + "State\nA,B,1,Partially paid", "", "says"},
		{h + "Status\nA,B,1,open\nA,B,2,Paid\nA,B,4,Late", "--where Status=Open\n--where Status=Late", "pays AB 1, AB 4."},
		{h + "Status\nA,B,1,Open\nA,B,2,Paid\nA,B,4,Void", "--where Status!=Paid", `says "Void"`},
		{h + "Status\nA,B,1,Disputed", "--where Status=Disputed", "pays AB 1."},
		{h + "Status\nA,B,1,Open.", "--where Status=Open", `skipped line 2: "Status" is "Open."`},
		{h + "Status\nA,B,1,Open", "--where State=Open", "fits no header"},

		{h + "Doc type\nA,B,5,Invoice\nA,B,2,Credit note", "", `--credit "Doc type=Credit note"`},
		{h + "Doc type\nA,B,5,Invoice\nA,B,2,Credit note", "--credit Doc type=Credit note", "pays AB 3."},
		{h + "Doc type\nA,B,5,Invoice\nA,B,-2,Credit note", "", "pays AB 3."},
		{h + "Status\nA,B,5,Open\nA,B,-2,Void", "", `says "Void"`},
		{h + "Sign\nA,B,5,+\nA,B,2,-", "", `"Sign" says "-"`},
		{h + "Dr/Cr\nA,B,5,Cr\nA,B,2,Dr", "", "on the other side"},

		{h + "Invoice No\nA,B,5,N7\nA,B,5,n-007", "", "same parties and invoice number"},
		{h + "reference\nA,B,5,INV-7\nA,B,5,inv 007", "", "two spellings of one invoice"},

		{h + "Remaining Amt. (LCY)\nA,B,100.0,40", "", `says "40"`},
		{h + "Total due\nA,B,100.0,40", "", `says "40"`},
		{h + "Reste à payer\nA,B,100.0,40", "", `says "40"`},
		{h + "Open Amt,Status\nA,B,100.0,40,Partial", "--column amount=Open Amt", "pays AB 40."},
		{h + "Status\nA,B,1,3 - Paid", "", "says"},
		{h + "Unpaid\nA,B,100.0,40", "", `says "40"`},
		{h + "Invoice No,Balance\nA,B,100.0,N1,40", "", `"Balance" says "40"`},
		{h + "Paid to date\nA,B,100.0,60", "", `says "60"`},
		{h + "Date paid\nA,B,1,3 May 2026", "", `says "3 May 2026"`},
		{h + "Paid on\nA,B,1,2026-05-03 10:00", "", "says"},
		{h + "Settled\nA,B,1,yes", "", `says "yes"`},
		{h + "Statut\nA,B,1,Payée", "", "says"},
		{h + "Status of payment\nA,B,1,Paid in full 3 May", "", "says"},
		{h + "Status\nA,B,1,uncollectible", "", "says"},
		{h + "Tipo\nA,B,1,Nota de crédito", "", "--credit"},
		{h + "Type\nA,B,5,Invoice\nA,B,2,Credit", "", "on the other side"},
		{h + "Bill #\nA,B,5,N7\nA,B,5,N7", "", "same parties and invoice number"},
		{h + "Vendor Invoice No.\nA,B,5,N7\nA,B,5,N7", "", "same parties and invoice number"},
		{h + "N° de facture\nA,B,5,N7\nA,B,5,N7", "", "same parties and invoice number"},

		// None of these is evidence.
		{h + "Status\nA,B,1,Paid on delivery", "", "pays AB 1."},
		{h + "Payment type\nA,B,5,Invoice\nA,B,2,Credit", "", "pays AB 5, AB 2."},
		{h + "Open\nA,B,5,1", "", "pays AB 5."},
		{h + "Total due,Days outstanding\nA,B,5.0,11,3\nA,B,6.0,11,3", "", "pays AB 5, AB 6."},
		{h + "Invoice No,Balance,Due\nA,B,50.0,N1,50,30\nA,B,60.0,N2,110,30", "", "pays AB 50, AB 60."},
		{h + "Balance\nA,B,100.0,40", "", "pays AB 100."},
		{h + "Bill\nA,B,5,12\nA,B,6,12", "", "pays AB 5, AB 6."},
		{h + "Type\nA,B,5,Credit\nA,B,2,Rent", "", "pays AB 5, AB 2."},
		{h + "note\nA,B,1,paid\nA,B,2,credit note", "", "pays AB 1, AB 2."},
		{h + "Status,Leave type\nA,B,1,not paid,paid\nA,B,2,to be paid by May,", "", "pays AB 1, AB 2."},
		{h + "Open Balance,Status,Paid\nA,B,40.0,40.00,Partially paid,60", "", "pays AB 40."},
		{h + "Balance,Dr/Cr\nA,B,1.0,1,Cr\nA,B,2.0,3,Cr", "", "pays AB 1, AB 2."},
		{h + "Invoice No\nA,B,5,N7\nA,C,5,N7\nA,B,1,n/a\nA,B,1,n/a", "", "pays AB 5, AC 5, AB 1, AB 1."},
		{h + "reference\nA,B,5,INV-7\nA,B,5,INV-8\nA,B,6,inv 7", "", "pays AB 5, AB 5, AB 6."},
		{h + "reference\nA,B,5,Счет А-1\nA,B,5,Счет Б-1", "", "pays AB 5, AB 5."},
	} {
		if got := outcome(readMapped(c.mapping, c.list)); !strings.Contains(got, c.want) {
			t.Errorf("%q with %q: got %s, want %s", c.list, c.mapping, got, c.want)
		}
	}
}

func TestWhatMayChangeADebtIsADoubt(t *testing.T) {
	const h = "debtor,creditor,amount,"

	for list, want := range map[string]string{
		h + "Status\nA,B,1,Open\nA,B,2,Maksettu":          `line 3: the column "Status" says "Maksettu"`,
		h + "Open Balance\nA,B,1,1\nA,B,2,":               `line 3: the column "Open Balance" says ""`,
		h + "Status,Type\nA,B,1,Overdue,Invoice\nA,B,2,,": "",
		h + "ref\nA,B,12,50":                              "line 2: the amount is read as 12",
		h + "Qty\nA,B,12,50":                              "",
		"Saaja,Maksaja,Amount\nA,B,1":                     "line 1: the header's titles are not known",
		"debtor,creditor,amount (May)\nA,B,1\nA,B,2":      `line 2 is paid in USD; "May"`,

		// An invoice that a credit note covers uses that up.
		h + "Status\nA,B,1,Maksettu\nA,B,-1,\nB,A,3,": `line 2: the column "Status"`,
	} {
		got := mustRead(t, list, "").Doubts()
		if len(got) != min(len(want), 1) || !strings.HasPrefix(strings.Join(got, ""), want) {
			t.Errorf("%q: got the doubts %q, want %q", list, got, want)
		}
	}
}

func TestCreditNotesAndTotals(t *testing.T) {
	for list, want := range map[string]string{
		"A,B,5,a\nA,C,5,b\nA,B,4,c\nA,B,-6,d":  "pays AC 5, AB 3.",
		"A,B,(2),d\nA,B,5,a\nA,B,1-,e":         "pays AB 2.",
		"A,B,5,a\nA,B,4,b\nA,B,−1,b":           "pays AB 5, AB 3.",
		"A,B,5,a\nB,A,9,b\nA,B,-6,c":           "pays BA 9.",
		"A,B,5,a\nA,B,-1,b\nTotal,,4,":         "pays AB 4.",
		"A,B,5,a\nB,C,1,b\nTotal,6":            "pays AB 5, BC 1.",
		"A,B,5,a\n,Subtotal,5,\nB,C,1,b\n,,6,": "pays AB 5, BC 1.",
		"A,B,5,a\nTotal,,6,":                   "the rows above it add up to 5",
		"A,B,5,a\nTotale,-,5,":                 "pays AB 5.",
		"A,B,5,a\nC,,5,":                       "line 3",
		"A,B,5,a\nTotal,B,5,":                  "Total is neither a wallet's key nor a contact",
	} {
		if got := outcome(readMapped("", header+list)); !strings.Contains(got, want) {
			t.Errorf("%q: got %s, want %s", list, got, want)
		}
	}
}

func TestARoundOfSeveralExports(t *testing.T) {
	const (
		bills = "Contact,Invoice No,Amount Due\nB,R1,5\nC,R2,7\n"
		both  = "--debtor 1.csv=A\n--creditor 2.csv=B"
	)

	for _, c := range []struct{ mapping, second, want string }{
		{both, "Contact,Invoice No,Amount\nA,r-1,5\nC,R3,2", "pays AB 5, AC 7, CB 2."},
		{"[1.*]\n--debtor A\n[2.csv]\n--debtor C", "Vendor,Amount\nA,3", "pays AB 5, AC 7, CA 3."},
		{"--debtor A\n--debtor C", "Vendor,Amount\nA,3", "pays AB 5, AC 7, CA 3."},
		{"--debtor A", header + "B,C,1,", "pays AB 5, AC 7, BC 1."},

		{both, "Contact,Invoice No,Amount\nA,R1,6", "is 5 USD in 1.csv line 2, and 6 USD in 2.csv line 2"},
		{both, "Contact,Amount\nA,5", "one invoice in the books of both parties"},
		{both, "Contact,Amount,Type\nC,5,Bill", "--debtor is for a company's bills"},
		{"--debtor A", bills, "same parties and invoice number"},
		{"--debtor A\n--creditor B", bills, "whether the company owes or is owed"},
		{"", bills, "--debtor or --creditor names the company"},
	} {
		if got := outcome(readMapped(c.mapping, bills, c.second)); !strings.Contains(got, c.want) {
			t.Errorf("%q with %q: got %s, want %s", c.second, c.mapping, got, c.want)
		}
	}
}

func TestADebtThatTwoFilesHave(t *testing.T) {
	const (
		bills = "Vendor,Invoice No,Amount Due,Status\nB,R1,0,Paid\nB,R2,9,Disputed\nC,R3,7,Open\n"
		flags = "[1.csv]\n--debtor A\n--where Status!=Disputed\n"
		sales = flags + "[2.csv]\n--creditor B"
		plain = "debtor,creditor,amount\n"
	)

	for _, c := range []struct{ mapping, first, second, want string }{
		{sales, bills, "Customer,Invoice No,Amount\nA,R1,5", "2.csv line 2 is the invoice of 1.csv line 2"},
		{sales, bills, "Customer,reference,Amount\nA,r-2,9", `which is skipped ("Status" is "Disputed")`},
		{flags, bills, header + "A,C,8,R3", "1.csv line 4 and 2.csv line 2 may be one debt"},
		{flags, bills, plain + "A,C,7", "may be one debt"},
		{"", plain + "A,B,5\nA,B,5", plain + "A,B,5", "may be one debt"},
		{"", header + "A,B,5,clr-0123456789abcdef-1", header + "A,B,5,R1", "may be one debt"},

		{sales, bills, "Customer,Invoice No,Amount\nC,R1,5\nA,R4,9", "pays AC 7, CB 5, AB 9."},
		{flags, bills, header + "A,C,7,R4\nA,C,-1,R3", "pays AC 6, AC 7."},
		{"", plain + "A,B,5\nA,B,5", plain + "A,B,6\nB,A,5", "pays AB 5, AB 5, AB 6, BA 5."},
	} {
		if got := outcome(readMapped(c.mapping, c.first, c.second)); !strings.Contains(got, c.want) {
			t.Errorf("%q and %q: got %s, want %s", c.first, c.second, got, c.want)
		}
	}
}

func TestTheReadingNamesColumnsAndSkippedRows(t *testing.T) {
	r, err := readMapped("--where Status=Open",
		"from,creditor,amount,Status,Note\nA,B,1,Open,\nA,B,2,Paid,\nA,B,3,Paid,\nTotal,,6,,")
	if err != nil {
		t.Fatal(err)
	}

	const want = `columns  debtor from "from", creditor, amount
checked  "Status"
ignored  "Note"
read     line 2: A owes B 1 USD
skipped  lines 3-4: "Status" is "Paid"
skipped  line 5: a total, which equals the sum of its rows
`

	var got strings.Builder
	if r.Readings[0].Print(&got); got.String() != want {
		t.Errorf("got\n%s\nwant\n%s", &got, want)
	}
}

// A released version gave these references, and wallets have paid under them.
func TestReferencesNeverChange(t *testing.T) {
	r := mustRead(t, "debtor,creditor,amount,ref,Invoice No,Status\nA,B,5,x,N1,Open\nB,C,1.5,,N2,\nA,B,2,Café,N3,", "may")

	var got []string
	for _, d := range r.Debts {
		got = append(got, d.Reference)
	}

	const round = "clr-12f10e21edee556f-"

	want := []string{round + "3 x", round + "1", round + "2 #73473dcc12b763085904a527"}
	if !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}

func FuzzMappedLists(f *testing.F) {
	f.Add("--debtor A\n--where Status!=Paid\n[1*]\n--column amount=-Due",
		"Vendor,Num,Due,Status\nB,1,-5,Open\nB,2,(1),\nTotal,,-6,")
	f.Fuzz(func(t *testing.T, mapping, list string) {
		r, err := readMapped(mapping, list)
		if err != nil {
			return
		}

		for _, d := range r.Debts {
			if d.Amount == 0 || d.credit || d.Debtor == d.Creditor {
				t.Errorf("got %+v, want a debt between two parties", d)
			}
		}
	})
}
