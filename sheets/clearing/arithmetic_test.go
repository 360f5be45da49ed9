package clearing

import (
	"strings"
	"testing"
)

// wantOutcome checks the outcome of a round and its guesses. Payments must match whole, with no other guess.
func wantOutcome(t *testing.T, want, mapping string, lists ...string) {
	t.Helper()

	r, err := readMapped(mapping, lists...)

	got := outcome(r, err)
	if strings.HasPrefix(got, "pays") && len(r.Doubts()) > 0 {
		got += " Warns."
	}

	if got != want && (strings.HasPrefix(want, "pays") || !strings.Contains(got, want)) {
		t.Errorf("%q with %q: got %s, want %s", lists, mapping, got, want)
	}
}

func TestLinesAddUpToTheirBill(t *testing.T) {
	const (
		xero  = "ContactName,InvoiceNumber,Total,InvoiceAmountDue,LineAmount\n"
		taxed = "Vendor,Bill No,Total,Item Total,Tax\n"
	)

	for list, want := range map[string]string{
		xero + "B,,90,90,50\nB,,90,90,30\nB,,90,90,10": "pays AB 90.",
		xero + "B,,90,40,50\nB,,90,40,40\nB,,90,40,0":  "pays AB 40.",
		xero + "B,,90,90,90\nB,,90,90,45\nB,,90,90,45": "pays AB 90, AB 90.",
		xero + "B,,90,90,100\nB,,90,90,-10":            "pays AB 90.",
		xero + "B,N1,119,119,60\nB,N1,119,119,40":      "pays AB 119. Warns.",
		xero + "B,,90,90,50\nB,,90,90,30":              "is for 90, and its lines add up to 80",
		xero + "B,,90,90,50\nC,,5,5,5\nB,,90,90,40":    "its lines add up to 50",
		xero + "B,N1,90,90,90\nB,N1,90,90,90":          "its lines add up to 180",
		xero + "B,N1,900,900,90":                       "its lines add up to 90",
		taxed + "B,,110,60,6\nB,,110,40,4":             "pays AB 110.",
		taxed + "B,,110,60,10\nB,,110,40,10":           "pays AB 110.",
		"Vendor,Total,Rivi\nB,90,50\nB,90,30\nB,90,10": "which each row repeats",
		"Vendor,Total,Qty\nB,90,1\nB,90,1":             "pays AB 90, AB 90.",
	} {
		wantOutcome(t, want, "--debtor A", list)
	}
}

func TestAnOpenAmountAgreesWithTheOtherFigures(t *testing.T) {
	for list, want := range map[string]string{
		"Amount Due,Amount Paid,Amount Remaining\nB,100,40,60": `--column amount="Amount Remaining"`,
		"Amount Due,Amount Remaining\nB,70,0":                  `--column amount="Amount Remaining"`,
		"Amount Due,Balance\nB,100,60":                         `--column amount="Balance"`,
		"Total,Amount Paid,Amount Due\nB,100,40,100":           "40 of that is paid, so 100 cannot be open",
		"Total,Paid,Credited,Amount Due\nB,100,40,10,60":       "so 60 cannot be open",
		"Invoice Amount,Outstanding\nB,100,150":                "so 150 cannot be open",
		"Amount,Amount Due,Amount Remaining\nB,100,100,60":     `--column amount="Amount Remaining"`,
		"Amount,Total,Amount Paid\nB,50,100,80":                "so 50 cannot be open",
		"Num,Total,Amount Due\nB,7,100,100\nB,7,110,110":       "same parties and invoice number",
		"Soll,Haben,Saldo\nB,0,4,4\nB,1,0,3":                   "it is a running balance",
		"Soll,Haben,Saldo\nB,,100,100\nB,,50,150":              "it is a running balance",

		"Amount Due,Amount Paid\nB,100,40":                 "pays AB 100. Warns.",
		"Total,Amount Paid,Amount Due\nB,100,40,60":        "pays AB 60.",
		"Total,Amount Paid,Amount\nB,100,40,60":            "pays AB 60.",
		"Invoice Amount,VAT,Amount Due\nB,100,19,119":      "pays AB 119.",
		"Total (GBP),Amount Due\nB,80,100":                 "pays AB 100.",
		"Open Balance,Amount Due\nB,100,0":                 "pays AB 100.",
		"Outstanding,Age (Days)\nB,50,20\nB,50,30":         "pays AB 50, AB 50.",
		"Total,Outstanding,0-30\nB,100,50,50\nB,100,50,50": "pays AB 50, AB 50.",
		"Haben,Soll,Saldo\nB,4,0,4\nB,4,1,3":               "pays AB 4, AB 3.",
		"Debit,Credit,Saldo\nB,4,,4\nB,4,1,3":              "pays AB 4, AB 3.",
		"Haben,Saldo\nB,50,50\nB,100,100":                  "pays AB 50, AB 100.",
	} {
		wantOutcome(t, want, "--debtor A", "Vendor,"+list)
	}
}

func TestASumOfRowsIsNotADebt(t *testing.T) {
	const (
		h   = "Date,Party,Bill No,Outstanding\n"
		two = "2026-11-03,B,N1,100\n2026-11-04,B,N2,50\n"
	)

	for list, want := range map[string]string{
		h + two + ",B,,150":       "pays AB 100, AB 50.",
		h + two + ",B Total,,150": "pays AB 100, AB 50.",
		h + two + "2026-11-05,C,7,9\n,B,,150\n,C,,9\nTotal,,,159": "pays AB 100, AB 50, AC 9.",
		h + two + "2026-11-05,B,,150":                             "pays AB 100, AB 50, AB 150.",
		h + two + ",B,,170":                                       "pays AB 100, AB 50, AB 170. Warns.",
		h + two + ",B,Subtotal,170":                               "add up to 150",
		h + ",B,,150\n" + two:                                     "line 2: its amount is the sum",
		"Party,Bill No,Outstanding\nB,1,100\nB,2,50\nB,,150":      "line 4: its amount is the sum",
		"Party,Bill No,Outstanding\nB,SUM-1,5\nB,SUM-2,5":         "pays AB 5, AB 5.",
		"Party,Bill No,Outstanding,Tax\nB,1,5,1\nB,,5,":           "pays AB 5, AB 5. Warns.",
		"Party,Outstanding\nB,100\nB,50\nB,150":                   "pays AB 100, AB 50, AB 150.",
	} {
		wantOutcome(t, want, "--debtor A", list)
	}

	wantOutcome(t, "pays AB 5, AB 5.", "", header+"A,B,5,x\nA,B,5,")
	wantOutcome(t, "pays AB 2, AB 3, AB 5. Warns.", "", header+"A,B,2,x\nA,B,3,y\nA,B,5,")
	wantOutcome(t, "its amount is the sum", "", header+"A,B,2,x\nA,B,3,y\nA,B,5,Total")
}

func TestProofStopsAndAGuessWarns(t *testing.T) {
	for list, want := range map[string]string{
		"Bill No,Status\nA,B,5,N1,Draft":             `says "Draft"`,
		"Bill No,Status\nA,B,5,N1,Awaiting Approval": `says "Awaiting Approval"`,
		"reference,Status\nA,B,5,INV-1,Cancelled":    `says "Cancelled"`,
		"outstanding,Status\nA,B,5,900,Paid":         `says "Paid"`,
		"Bill No,Total\nA,B,6,N1,10\nA,B,7,N1,10":    "same parties and invoice number",

		"reference,Status\nA,B,5,refund-1,Cancelled":        "pays AB 5. Warns.",
		"outstanding\nA,B,5,900":                            "pays AB 5. Warns.",
		"Bill No\nA,B,5,N1\nA,B,6,N1":                       "pays AB 5, AB 6. Warns.",
		"Bill No,Due date\nA,B,5,N1,1 May\nA,B,5,N1,1 June": "pays AB 5, AB 5. Warns.",
		"reference\nA,B,5,123456789012\nA,B,5,1.23457E+11":  "pays AB 5, AB 5. Warns.",

		"item,invoice no\nA,B,10,bolts,4713\nA,B,4,nuts,4713": "pays AB 10, AB 4.",
		"Bill No,Total\nA,B,5,N1,10\nA,B,5,N1,10":             "pays AB 5, AB 5.",
		"Bill No,Payment type\nA,B,5,N1,Draft":                "pays AB 5.",
	} {
		wantOutcome(t, want, "", "debtor,creditor,amount,"+list)
	}
}

func TestAnExpectedTotalMustBeMet(t *testing.T) {
	const list = "debtor;creditor;amount;Status\nA;B;1.300,50;Open\nA;B;-20;Open\nA;C;7;Overdue\nTotal;;1.287,50;"

	for mapping, want := range map[string]string{
		"--expect-total 1287.5":                        "pays AB 1280.5, AC 7.",
		"--expect-total 1.csv=1.287,50":                "pays AB 1280.5, AC 7.",
		"--expect-total 1,280.50\n--where Status=Open": "pays AB 1280.5.",
		"--expect-total 1287.50\n--where Status=Open":  "pays AB 1280.5.",
		"[1.csv]\n--expect-total 1287.51":              "a difference of 0.01",
		"--expect-total -1287.5":                       "a difference of 2575",
		"--expect-total 2.csv=1287.5":                  "is not a number",
		"--expect-total=":                              "is not a number",
	} {
		wantOutcome(t, want, mapping, list)
	}

	wantOutcome(t, "write FILE=AMOUNT", "--expect-total 1287.5", list, "B,C,1")
	wantOutcome(t, "2.csv: --expect-total is 2", "--expect-total 1287.5\n--expect-total 2", list, "B,C,1")
}

func TestAMemoDoesNotTakeADebtOffThePlan(t *testing.T) {
	const first = "Date,Party,Bill No,Memo,Outstanding\n2026-11-03,B,N1,Repair,100\n"

	for rest, want := range map[string]string{
		",B,,Total Care plan,100":                         "pays AB 100, AB 100. Warns.",
		",B,,Repair,100":                                  "pays AB 100, AB 100. Warns.",
		",B,,Total Care plan,30":                          "pays AB 100, AB 30. Warns.",
		"2026-11-04,B,N2,Oil,50\n,B,,Total Care plan,150": "or else give it a number",
		",B,,Total for B,100":                             "pays AB 100.",
		",B,,Vendor total:,100":                           "pays AB 100.",
		",B,,Total outstanding,100":                       "pays AB 100.",
	} {
		wantOutcome(t, want, "--debtor A", first+rest)
	}
}

func TestAgeingBucketsAreNoRunningBalance(t *testing.T) {
	for list, want := range map[string]string{
		"Current,1 - 30,Open Balance\nB,100,,100\nC,50,100,150":       "pays AB 100, AC 150.",
		"Not due,1-30 days,Older,Open Balance\nB,9,,,9\nB,2,10,-1,11": "pays AB 9, AB 11.",
		"Nov,October,Open Balance\nB,100,,100\nC,40,20,60":            "pays AB 100, AC 60.",
		"Current,1 - 30,Saldo\nB,100,,100\nB,,50,150":                 "it is a running balance",
		"Opening,Movement,Saldo\nB,0,100,100\nB,100,50,150":           "it is a running balance",
	} {
		wantOutcome(t, want, "--debtor A", "Vendor,"+list)
	}
}
