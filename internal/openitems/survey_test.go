package openitems

import (
	"strings"
	"testing"
)

// wantBills checks the outcome of a company's bills. total is the value of --expect-total, or empty.
func wantBills(t *testing.T, list, total, want string) {
	t.Helper()

	debts, err := NewDebts(strings.NewReader(list), Options{Debtor: "A", ExpectTotal: strings.Fields(total)}, nil)

	got := outcome(debts.Reader, err)
	if strings.HasPrefix(got, "--expect-total is") {
		got = "differs"
	}

	if got != want {
		t.Errorf("%q with the total %q: got %s, want %s", list, total, got, want)
	}
}

func TestACoincidenceIsNotProof(t *testing.T) {
	for _, c := range [][3]string{
		{"Terms,Total\nB,N1,30,60\nB,N2,30,60", "", "60 60"},
		{"Terms,Total\nB,,30,60\nB,,30,60", "", "60 60"},
		{"Crates,Total\nB,N1,20,60\nB,N2,40,60", "", "60 60"},
		{"Terms,Open Balance\nB,N1,30,30\nB,N2,30,60", "", "30 60"},
		{"Total,Amount Due\nB,N1,100,105", "", "105"},
		{"Total,Paid,Amount Due\nB,N1,100,40,65", "", "65"},

		{"Invoice Amount,Total\nB,N1,30,60\nB,N2,30,60", "", "stop stop"},
		{"Net,Total\nB,N1,20,60\nB,N2,40,60", "", "stop stop"},
		{"Crates,Total\nB,,20,60\nB,,40,60", "", "stop stop"},
		{"Crates,Total\nB,,20,60\nB,,40,60", "120", "60 60"},
		{"Crates,Total\nB,,20,60\nB,,40,60", "60", "differs"},
		{"Total,Amount Due\nB,N1,10,50", "", "stop"},
		{"Total,Amount Due\nB,N1,10,50", "50", "50"},
		{"Total,Paid,Amount Due\nB,N1,100,5,100", "100", "stop"},
		{"Total,Saldo\nB,N1,5,5\nC,N2,100,105", "", "5 stop"},
		{"Total,Saldo\nB,N2,100,105\nC,N3,9,9\nB,N1,5,5", "", "stop 9 5"},
	} {
		wantBills(t, "Vendor,Invoice No,"+c[0], c[1], c[2])
	}
}

func TestTheWholeFileTellsASubtotalFromADebt(t *testing.T) {
	const (
		rent  = "PO,Amount\nB,N1,P1,500\nB,,,500\n"
		parts = "PO,Amount\nB,N1,P1,2\nB,N2,P2,3\nB,,,5\n"
		dated = "Date,Amount\nB,N1,2026-11-03,2\nB,N2,2026-11-04,3\nB,,,5\n"
		other = "C,N3,2026-11-03,7\nC,N4,2026-11-04,1\n"
	)

	for _, c := range [][3]string{
		{rent, "", "500 stop"},
		{rent, "1000", "500 500"},
		{rent, "500", "500"},
		{rent, "700", "differs"},
		{rent + "B,,,500", "1500", "500 500 500"},
		{rent + "Total,,,1000", "", "500 500"},
		{rent + "Total,,,500", "", "500"},
		{rent + "C,N2,P2,7\nC,,,7", "", "500 stop 7 stop"},
		{rent + "C,N2,P2,7\nC,N3,P3,1\nC,,,8", "", "500 7 1"},
		{"PO,Amount\nB,,,500\nB,N1,P1,500", "1000", "500 500"},
		{rent + "C,N2,P2,7\nC,Total,,7", "", "500 stop 7"},
		{rent + "B,,,500\nC,N2,P2,7\nC,N3,P3,1\nC,,,8", "", "500 stop 500 7 1"},
		{rent + "B,,,1000", "1000", "500 500"},

		{dated, "", "2 3"},
		{dated, "10", "2 3 5"},
		{dated + other, "", "2 3 stop 7 1"},
		{dated + other, "13", "2 3 7 1"},
		{dated + other + "C,,,8", "", "2 3 7 1"},
		{dated + other + "C,,,8", "26", "differs"},

		{parts + "B,N3,P3,7", "", "2 3 stop 7"},
		{parts + "C,N3,P3,7\nC,Total,,7", "", "2 3 stop 7"},
		{parts, "", "2 3 stop"},
		{parts, "5", "2 3"},
		{parts + "Total,,,5", "", "2 3"},
		{parts + "C,N3,P3,7", "", "2 3 stop 7"},
		{parts + "C,N3,P3,7\nC,N4,P4,1\nC,,,8\nD,N5,P5,9", "", "2 3 7 1 9"},
		{parts, "10", "2 3 5"},
		{parts + "Total,,,10", "", "2 3 stop"},
		{parts + "C,N3,P3,7\nC,N4,P4,1", "", "2 3 stop 7 1"},

		{"PO,Amount\nB,N1,P1,500\nB,,Total,500", "1000", "differs"},
		{"Voucher Type,Outstanding\nB,N1,Bill,5\nB,,,5", "", "5"},
		{"Date,Amount\nB,N1,2026-11-03,5\nB,,,5\nC,N2,2026-11-03,7\nC,,,7", "", "5 7"},
	} {
		wantBills(t, "Vendor,Invoice No,"+c[0], c[1], c[2])
	}
}
