package clearing

import "testing"

func TestEachPartysOwnNumberDoesNotDoubleAnInvoice(t *testing.T) {
	const h = "Contact,Number,Reference,Open Balance\n"

	for _, c := range []struct{ bill, sale, want string }{
		{bill: "BILL/2026/0007,", sale: "INV/2026/0012,", want: "may be one invoice"},
		{bill: "BILL-0007,", sale: "INV-0012,", want: "may be one invoice"},
		{bill: "17,", sale: "42,", want: "may be one invoice"},
		{bill: "BILL-0007,PO-550", sale: "INV-0012,PO-550", want: "pays AB 100."},
		{bill: "INV-9,", sale: "inv 10,", want: "may be one invoice"},
		{bill: "2026-007,", sale: "2026-012,", want: "may be one invoice"},
	} {
		wantOutcome(t, c.want, bothBooks, h+"B,"+c.bill+",100", h+"A,"+c.sale+",100")
	}
}

func TestTwoBooksDoNotConfirmEachOthersRepeats(t *testing.T) {
	wantOutcome(t, "same parties and invoice number", bothBooks,
		booksHeader+"B,N1,90,90\nB,N1,90,90", booksHeader+"A,N1,90,90\nA,N1,90,90")
	wantOutcome(t, "pays AB 30, AB 70.", bothBooks, booksHeader+"B,N1,30,\nB,N1,70,", booksHeader+"A,N1,30,\nA,N1,70,")
}

func TestAHalfPaidInvoiceThatIsListedTwiceIsNotTwoInstalments(t *testing.T) {
	const twice = "same parties and invoice number"

	for list, want := range map[string]string{
		"Amount Due\nB,N1,100,50\nB,N1,100,50":                       twice,
		"Amount Paid,Amount Due\nB,N1,100,50,50\nB,N1,100,50,50":     twice,
		"Amount Paid,Amount\nB,N1,100,50,50\nB,N1,100,50,50":         twice,
		"Amount Due,Due date\nB,N1,100,50,1 May\nB,N1,100,50,1 June": "pays AB 50, AB 50.",
		"Amount Due\nB,N1,100,30\nB,N1,100,70":                       "pays AB 30, AB 70.",
	} {
		wantOutcome(t, want, "--debtor A", "Vendor,Bill No,Total,"+list)
	}
}

func TestASumOfSubtotalsIsNotADebt(t *testing.T) {
	const first = "Date,Party,Bill No,Outstanding\n2026-10-03,B,N1,100\n2026-10-04,B,N2,50\n,B,,150\n"

	for rest, want := range map[string]string{
		",B,Total,150":                        "pays AB 100, AB 50.",
		"2026-11-03,B,N3,20\n,B,,20\n,B,,170": "pays AB 100, AB 50, AB 20.",
		",B,Total,160":                        "add up to 150",
		"2026-11-03,B,,150":                   "pays AB 100, AB 50, AB 150.",
	} {
		wantOutcome(t, want, "--debtor A", first+rest)
	}
}

func TestARightBillIsTakenWhateverItShowsOfItsCharges(t *testing.T) {
	for list, want := range map[string]string{
		"Discount,Tax\nB,N1,99,100,10,9":                  "pays AB 99.",
		"Shipping,Tax\nB,N1,115,60,5,6\nB,N1,115,40,5,4":  "pays AB 115.",
		"Tax\nB,N1,119,,":                                 "pays AB 119.",
		"Tax Rate\nB,N1,238,200,19":                       "pays AB 238. Warns.",
		"TaxType\nB,N1,119,60,INPUT\nB,N1,119,40,INPUT":   "pays AB 119. Warns.",
		"Memo\nB,,119,100,bolts":                          "pays AB 119. Warns.",
		"Tax\nB,N1,119,100,0":                             "add up to 100",
		"Memo\nB,,90,80,bolts\nC,,5,5,oil\nB,,90,10,nuts": "add up to 10",
		"Memo\nB,,90,90,bolts\nC,,5,5,oil\nB,,90,,thanks": "add up to 0",
	} {
		wantOutcome(t, want, "--debtor A", "Vendor,Bill No,Total,LineAmount,"+list)
	}
}

func TestACreditNoteBesideANegativeBillIsNotPaid(t *testing.T) {
	wantOutcome(t, "most of the file is negative", "--debtor A", booksHeader+"B,BILL/7,-100,\nC,RBILL/1,5,")
	wantOutcome(t, "pays AC 5.", "--debtor A", booksHeader+"B,CN-7,-100,\nC,BILL/1,5,")
}
