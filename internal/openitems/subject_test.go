package openitems

import (
	"errors"
	"io"
	"strings"
	"testing"

	"github.com/phantom-paradox/paradox/internal/userfile"
)

// outcome returns the amounts of a list with "stop" for each row that proof speaks against, or else the error.
func outcome(r *Reader, err error) string {
	var items []Item

	for err == nil {
		var item Item
		if item, err = r.Next(); err == nil {
			items = append(items, item)
		}
	}

	if !errors.Is(err, io.EOF) {
		return err.Error()
	}

	var words []string

	for _, item := range items {
		if item.Err != nil || item.Doubt != "" || r.Late[item.Line].Doubt != "" {
			words = append(words, "stop")
		} else {
			words = append(words, item.value.String())
		}
	}

	return strings.Join(words, " ")
}

func TestAPaymentThatItsSheetCallsPaidIsStopped(t *testing.T) {
	form := Form{Payments: true, Columns: []userfile.Column{
		{Names: []string{"to"}}, {Names: []string{"amount"}, Amount: true}, {Names: []string{"reference"}},
	}}

	for _, c := range []struct{ reference, title, first, second, want string }{
		{"wage", "Status", "Paid", "", "stop 20"},
		{"wage", "Status", "Void", "", "stop 20"},
		{"wage", "Status", "On hold", "", "stop 20"},
		{"wage", "Status", "Partially paid", "", "stop 20"},
		{"wage", "Paid", "yes", "no", "stop 20"},
		{"wage", "Paid", "1", "0", "stop 20"},
		{"wage", "Amount Paid", "100", "", "stop 20"},
		{"wage", "Outstanding", "0", "20", "stop 20"},
		{"wage", "Void", "x", "", "stop 20"},
		{"wage", "Cancelled", "yes", "no", "stop 20"},
		{"trip", "Status", "Rejected", "Approved", "stop 20"},
		{"trip", "Status", "Open", "Cancelled", "100 stop"},
		{"part", "Type", "Invoice", "Credit note", "100 stop"},
		{"part", "Sign", "+", "-", "100 stop"},
		{"part", "Dr/Cr", "Cr", "Dr", "100 stop"},
		{"refund", "Status", "Paid", "Cancelled", "stop 20"},
		{"wage", "Status", "Cancelled", "", "stop 20"},
		{"refund", "Paid", "1", "0", "stop 20"},
		{"refund", "Status", "Refunded", "Pending", "stop 20"},
		{"reimbursement", "Status", "Rejected", "Approved", "stop 20"},

		{"order", "Status", "Cancelled", "Rejected", "100 20"},
		{"refund", "Status", "Cancelled", "Open", "100 20"},
		{"refund", "Amount Paid", "100", "20", "100 20"},
		{"loan", "Outstanding", "0", "900", "100 20"},
		{"bounty", "Status", "Closed", "Open", "100 20"},
		{"leave", "Type", "Paid", "Unpaid", "100 20"},
		{"card", "Type", "Debit", "Credit", "100 20"},
	} {
		list := "to,amount,reference," + c.title + "\nA,100," + c.reference + "-1," + c.first +
			"\nB,20," + c.reference + "-2," + c.second

		if got := outcome(NewReader(strings.NewReader(list), form, Options{})); got != c.want {
			t.Errorf("%q: got %s, want %s", list, got, c.want)
		}
	}
}
