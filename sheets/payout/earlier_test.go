package payout

import (
	"fmt"
	"strings"
	"testing"

	client "github.com/phantom-paradox/paradox/clients/go"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/sheets/paid"
)

// compared returns the rows of a file after they were compared with one payment of 5 USD to @.
func compared(t *testing.T, text, memo string, state client.State, own bool) []*Row {
	t.Helper()
	s, err := read(strings.ReplaceAll(text, "OTHER", intent.Key{9}.String()), "USD")
	if err != nil {
		t.Fatal(err)
	}

	e := &paid.Payment{
		ID: intent.ID{1}, Transfer: paid.Transfer{To: intent.Key{8}, Mint: intent.Key{1}, Amount: 5e6},
		Memo: memo, State: state, IsLocal: own,
	}
	p := &Payout{Sheet: s, Network: testNetwork()}
	if err := p.apply(paid.NewHistory([]*paid.Payment{e}, debtsOf(s.Rows)), s.Rows); err != nil {
		t.Fatal(err)
	}
	return s.Rows
}

func TestRowsAreComparedWithTheNetworksPayments(t *testing.T) {
	const plain, withMemo = "to,amount,ref\n", "to,amount,ref,memo\n"
	earlier := "5 USD to " + intent.Key{8}.String()
	result := "to,amount,ref,intent\n@,5,x," + intent.ID{1}.String()
	for _, c := range []struct {
		text, memo string
		state      client.State
		own        bool
		want       State
		detail     string
	}{
		{plain + "@,5,a", "a", client.Settled, false, Paid, ""},
		{plain + "@,5,a", "a", client.Pending, false, Pending, "signed elsewhere"},
		{withMemo + "@,5,a,thanks", "a", client.Settled, false, Paid, ""},
		{plain + "@,5,b", "a", client.Settled, false, Unpaid, ""},

		{plain + "@,6,a", "a", client.Settled, false, Invalid, "another intent: " + earlier},
		{plain + "@,6,a", "a", client.Accepted, false, Invalid, "which is accepted"},
		{plain + "@,x,a", "a", client.Settled, false, Invalid, "its reference belongs to " + earlier},
		{plain + "OTHER,5,a", "a", client.Settled, false, Invalid, "resembles the payment of " + earlier},
		{plain + "@,6,123", "00123", client.Settled, true, Invalid, "resembles"},
		{result, "private", client.Settled, false, Invalid, "resembles"},

		{withMemo + "@,5,april,salary", "salary", client.Settled, false, Invalid, "--allow-similar"},
		{withMemo + "@,5,april,salary", "salary", client.Settled, true, Unpaid, ""},
		{withMemo + "@,5,1.23457E+11,salary", "salary", client.Settled, true, Invalid, "resembles"},
	} {
		r := compared(t, c.text, c.memo, c.state, c.own)[0]
		if r.State != c.want || !strings.Contains(r.Detail, c.detail) || (r.ID == nil) != (c.want == Unpaid) {
			t.Errorf("%+v: got %s, %q, %v", c, r.State, r.Detail, r.ID)
		}
	}
}

func TestReferencesThatASpreadsheetHasChanged(t *testing.T) {
	alike := [][2]string{
		{"00123", "123"}, {"1.10", "1.1"}, {"1.50", "1,5"}, {"1,234", "1234"}, {"12E3", "1.20E+04"}, {"5%", "0.05"},
		{"123456789012", "1.23457E+11"}, {"123456789012", "1,23E+11"}, {"12345678901234567", "12345678901234500"},
		{"march-1", "01-Mar"}, {"march-1", "Mar-01"}, {"3-1", "1-Mar"}, {"2026-03", "Mar-26"}, {"MARCH1", "1-Mar"},
		{"2026-03-01", "3/1/2026"}, {"2026-03-01", "01.03.26"}, {"2026-03-01", "46082"}, {"1:30", "01:30:00"},
		{"2026-03", "2026-03-01 00:00:00"}, {"-5", "'-5"}, {"=1+1", "2"}, {"+a", "#NAME?"}, {"true", "TRUE"},
		{"a;=b", "a;'=b"}, {"INV 7", "inv-007"},
	}
	different := [][2]string{
		{"march-1", "april-1"}, {"march-1", "march-2"}, {"jan-2", "feb-1"}, {"2026-03-04", "2026-04-03"},
		{"1001", "1002"}, {"INV-1-11", "INV-11-1"}, {"12345678901234567", "12345678901234568"}, {"1.1", "1.11"},
		{"1.23457E+11", "123458789012"}, {"46082", "46083"}, {"2026-03", "2026-04"}, {"row 1", "row 10"},
	}

	for want, pairs := range map[State][][2]string{Invalid: alike, Unpaid: different} {
		for _, pair := range pairs {
			for k := range 2 {
				r := compared(t, fmt.Sprintf("to,amount,ref\n@,5,%q", pair[k]), pair[1-k], client.Settled, false)[0]
				if r.State != want || want == Invalid && !strings.Contains(r.Detail, "resembles") {
					t.Errorf("%q after %q was paid: got %s, %q, want %s", pair[k], pair[1-k], r.State, r.Detail, want)
				}
			}
		}
	}
}

func TestADebtThatAnotherRoundHasPaid(t *testing.T) {
	const first, second = "clr-0123456789abcdef-1", "clr-fedcba9876543210-2"
	for _, c := range []struct {
		paid, row string
		want      State
	}{
		{first + " fee", second + " fee", Invalid},
		{first + " 00123", second + " 123", Invalid},
		{first + " 123456789012", second + " 1.23457E+11", Invalid},
		{first, second, Invalid},
		{first, second + " INV-7", Invalid},
		{first + " INV-7", second, Invalid},
		{"INV-7", second + " INV-7", Invalid},

		{first + " INV-7", "INV-7", Paid},
		{first + " INV-7", second + " INV-7", Paid},
		{first + " INV-7", first + " INV-7", Paid},
		{first + " INV-7", second + " INV-8", Unpaid},
		{"INV-7", second, Unpaid},
		{first, "INV-7", Unpaid},
	} {
		if r := compared(t, "to,amount,ref\n@,5,"+c.row, c.paid, client.Settled, true)[0]; r.State != c.want {
			t.Errorf("%q after %q was paid: got %s, %q, want %s", c.row, c.paid, r.State, r.Detail, c.want)
		}
	}
}

func TestOnePaymentPaysOneRow(t *testing.T) {
	rows := compared(t, "to,amount,ref\n@,5,1.23457E+11\n@,5,123456789012", "123456789012", client.Settled, false)
	if rows[0].State != Unpaid || rows[1].State != Paid {
		t.Errorf("got %s and %s, want %s and %s", rows[0].State, rows[1].State, Unpaid, Paid)
	}
}
