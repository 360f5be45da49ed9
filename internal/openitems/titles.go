package openitems

import (
	"slices"
	"strings"

	"github.com/phantom-paradox/paradox/internal/userfile"
)

// These lists have titles as [userfile.Squeeze] returns them, the preferred ones first. They include
// those of the open-item exports of Xero, QuickBooks, Odoo, ERPNext and DATEV.
const (
	openTitles = "openbalance openamount amountopen invoiceamountdue amountdue dueamount balancedue outstandingamount" +
		" amountoutstanding outstandingbalance outstanding amountduesigned amountresidual residualamount residual" +
		" remainingamount amountremaining remainingbalance unpaidamount amountunpaid stillopen open" +
		" offenerbetrag offen restbetrag opbetrag"
	// balanceTitles can also mean a running total, a date or a count, so they are not evidence.
	balanceTitles = "saldo balance due remaining unpaid"
	grossTitles   = "amount total invoicedamount invoiceamount invoicetotal originalamount grandtotal totalamount" +
		" totalsigned betrag rechnungsbetrag umsatz"
	paidTitles = "paid ispaid amountpaid paidamount invoiceamountpaid alreadypaid datepaid paidon paiddate bezahlt" +
		" gezahlt bezahltam credited amountcredited"
	flagTitles = "disputed isdisputed indispute dispute void voided cancelled canceled storniert onhold iscreditnote" +
		" creditnote isreturn"
	signTitles = "sh sollhaben sollhabenkennzeichen sollhabenkz shkz shsaldo dc drcr crdr debitcredit creditdebit sign" +
		" vorzeichen cdtdbtind"

	numberTitles = "invoiceno invoicenumber invoicenum invoicenr invno invnumber invoice invoiceref invoicereference" +
		" billno billnumber supplierinvoiceno rechnungsnr rechnungsnummer renr belegfeld1 belegnr belegnummer" +
		" documentno documentnumber docno docnumber voucherno invoiceid"
	// exportNumberTitles name an invoice only in an export. Elsewhere they may count rows or people.
	exportNumberTitles = "num number no refno referenceno referencenumber"
	referenceTitles    = "reference ref"

	vendorTitles   = "vendor vendorname vendordisplayname supplier suppliername lieferant kreditor"
	customerTitles = "customer customername customerfullname client kunde debitor"
	contactTitles  = "contactname contact partner invoicepartnerdisplayname partyname party counterparty beschriftung" +
		" kontobeschriftung name"
)

// isIn reports whether a list of words has a word.
func isIn(list, word string) bool { return word != "" && strings.Contains(" "+list+" ", " "+word+" ") }

// AmountTitles returns the titles that can stand for the amount in a file that has no column of that name.
func AmountTitles() []string { return strings.Fields(openTitles + " due saldo " + grossTitles) }

// isStateTitle reports whether a title names the state or the type of a document, unlike "leave type".
func isStateTitle(title string) bool {
	const subjects = "payment pay paid invoice inv doc document bill transaction txn voucher move entry item dispute" +
		" approval ap ar beleg zahlungs zahl rechnungs buchungs"

	return slices.ContainsFunc(strings.Fields("status state type typ kind art"), func(word string) bool {
		subject, found := strings.CutSuffix(title, word)

		return found && (subject == "" || isIn(subjects, subject))
	})
}

// A layout has the places of the columns that can say something about a row although they are not read.
type layout struct {
	titles []string
	// open, balance, paid, flags, states, signs and numbers are indexes into a row. So are gross and
	// reference, or they are -1.
	open, balance, paid, flags, states, signs, numbers []int
	gross, reference                                   int

	// isOpen reports whether the amount is read from a column that has only what is still open.
	isOpen bool
	// hasLines reports whether the file has a row per line of an invoice, each with the amount of the whole.
	hasLines bool
}

// newLayout returns the layout of a table's latest header.
func newLayout(t *userfile.Table, amountTitle string, isExport bool) *layout {
	l := &layout{titles: t.Header()}

	unread := make([]string, len(l.titles))
	for k, title := range l.titles {
		if t.IsUnread(k) {
			unread[k] = userfile.Squeeze(title)
		}

		if isStateTitle(unread[k]) {
			l.states = append(l.states, k)
		} else if t.IsUnread(k) && (title == "+/-" || title == "±") {
			l.signs = append(l.signs, k)
		}
	}

	l.open = find(unread, openTitles)
	l.balance = find(unread, balanceTitles)
	l.paid = find(unread, paidTitles)
	l.flags = find(unread, flagTitles)
	l.signs = append(l.signs, find(unread, signTitles)...)
	l.gross = append(find(unread, grossTitles), -1)[0]
	l.reference = append(find(unread, referenceTitles), -1)[0]

	l.numbers = find(unread, numberTitles)
	if isExport {
		l.numbers = append(l.numbers, find(unread, exportNumberTitles)...)
	}

	amount := userfile.Squeeze(amountTitle)
	l.isOpen = isIn(openTitles, amount) || isIn(balanceTitles, amount)
	l.hasLines = slices.Contains(unread, "lineamount") && isIn("invoiceamountdue total", amount)

	return l
}

// find returns the indexes of the titles that a list has, in the order of the list.
func find(titles []string, list string) (indexes []int) {
	for word := range strings.FieldsSeq(list) {
		for k, title := range titles {
			if title == word {
				indexes = append(indexes, k)
			}
		}
	}

	return indexes
}

// index returns that of the column which a user has named, or -1.
func (l *layout) index(typed string) int {
	if at := slices.IndexFunc(l.titles, func(title string) bool { return strings.EqualFold(typed, title) }); at >= 0 {
		return at
	}

	return slices.IndexFunc(l.titles, func(title string) bool { return userfile.SameTitle(typed, title) })
}
