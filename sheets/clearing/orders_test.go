package clearing

import (
	"strings"
	"testing"
)

const orderHeader = "debtor,creditor,amount,reference,Invoice No\n"

func TestInvoicesOfOneOrderAreDifferentDebts(t *testing.T) {
	const refused = "have the same parties and reference; if they are different debts"

	for list, want := range map[string]string{
		"A,B,9,PO-7,N1\nA,B,5,PO-7,N2":                 "pays AB 9, AB 5.",
		"A,B,5,PO-7,N1\nA,B,5,PO-7,N2":                 "pays AB 5, AB 5.",
		"A,B,5,PO-7,N1\nA,B,5,PO-7,":                   refused,
		"A,B,5,INV-7,N1\nA,B,5,INV-7,N2":               refused,
		"A,B,4,PO-7,N1\nA,B,5,PO-7,N2\nA,B,6,PO-7,n-1": refused,
	} {
		wantOutcome(t, want, "", orderHeader+list)
	}

	wantOutcome(t, refused, "", orderHeader+"A,B,5,PO-7,N1", orderHeader+"A,B,6,PO-7,N2")
}

func TestEachInvoiceOfAnOrderIsPaidOnce(t *testing.T) {
	b := newBooks()

	for _, c := range [][2]string{
		{"A,B,5,PO-7,N1\nA,B,5,PO-7,N2", "N1 N2"},
		{"A,B,5,PO-7,N2\nA,B,5,PO-7,N1", ""},
		{"A,B,5,PO-7,N2\nA,B,5,PO-7,N3", "N3"},
		{"A,B,5,PO-7,N4\nA,B,5,PO-7,N3\nA,B,5,PO-7,N1", "N4"},
	} {
		r := b.follow(t, orderHeader+c[0], "")

		got := r.Problems()

		for _, d := range r.Debts {
			if d.isLeft() {
				got = append(got, d.Number)
			}
		}

		if strings.Join(got, " ") != c[1] {
			t.Errorf("%q: got %q left to pay, want %q", c[0], got, c[1])
		}

		b.settle(r)
	}
}

func TestAPaymentForAnOrderDoesNotCountTwice(t *testing.T) {
	b := newBooks()
	b.settle(b.follow(t, orderHeader+"A,B,5,PO-7,", ""))

	const want = "lines 2 and 3 would both count the payment"

	if got := outcome(b.follow(t, orderHeader+"A,B,5,PO-7,N1\nA,B,5,PO-7,N2", ""), nil); !strings.Contains(got, want) {
		t.Errorf("got %s, want %s", got, want)
	}
}
