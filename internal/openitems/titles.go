package openitems

import (
	"regexp"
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
	// ledgerBalanceTitles mean what is open or a running total in a list of invoices.
	ledgerBalanceTitles = "saldo balance remaining solde"
	grossTitles         = "amount total invoicedamount invoiceamount invoicetotal originalamount grandtotal totalamount" +
		" totalsigned betrag rechnungsbetrag umsatz"
	paidTitles = "paid ispaid amountpaid paidamount invoiceamountpaid alreadypaid datepaid paidon paiddate bezahlt" +
		" gezahlt bezahltam credited amountcredited paidamt amtpaid settled issettled ausgeglichen payé pagado betaald"
	// paidSoFarTitles can mean earlier instalments in a list of payments.
	paidSoFarTitles = "paidtodate amountpaidtodate paidsofar totalpaid amountreceived amountsettled"
	flagTitles      = "disputed isdisputed indispute dispute void voided cancelled canceled storniert onhold" +
		" iscreditnote creditnote isreturn"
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

// These patterns match further titles, which programs and people put together from a few words.
var (
	// restPattern may also match the total of several rows, which is never less than one of them.
	restPattern = regexp.MustCompile(strings.ReplaceAll(`^(SUM*(open|outstanding|remaining|unpaid|owing|due)SUM+|`+
		`SUM+(open|outstanding|remaining|unpaid|owing|due)|(left|remaining|still)topay|offene[rs]?SUM|restsumme|`+
		`reste?(ant)?(àpayer|dû)|(montant|solde)(restant)?dû|(importe|saldo)pendiente|openstaand(bedrag)?|`+
		`(importo)?residuo)$`, "SUM", "(amount|amt|balance|bal|sum|total|value|still|betrag|saldo|summe)"))
	numberPattern = regexp.MustCompile(`^((supplier|vendor|customer|external|sales|purchase|our|your)?` +
		`(invoice|inv|bill|doc|document)(no|nr|num|number|id|ref|reference)|` +
		`(supplier|vendor|customer|sales|purchase)invoice|rechnung|` +
		`(n|no|nº|nr|num|numero|número|numéro)?(de)?(facture|factura|fattura|factuur|faktura)(nr|nummer)?)$`)
	statePattern = regexp.MustCompile(`^((payment|pay|paid|invoice|inv|doc|document|bill|transaction|txn|voucher|` +
		`move|entry|item|dispute|approval|settlement|ap|ar|beleg|zahlungs|zahl|rechnungs|buchungs|betaal)?` +
		`(status|state|type|typ|kind|art)|(status|state|type)of(payment|invoice|document)|document|side|direction|` +
		`(statut|état|etat|estado|stato|tipo)((d[eiu]|del)?(paiement|pago|pagamento|documento))?)$`)
)

// isIn reports whether a list of words has a word.
func isIn(list, word string) bool { return word != "" && strings.Contains(" "+list+" ", " "+word+" ") }

// AmountTitles returns the titles that can stand for the amount in a file that has no column of that name.
func AmountTitles() []string { return strings.Fields(openTitles + " due saldo " + grossTitles) }

// A layout has the places of the columns that can say something about a row although they are not read.
type layout struct {
	titles []string
	// open, balance, paid, flags, states, signs and numbers are indexes into a row. So are gross and
	// reference, or they are -1.
	open, balance, paid, flags, states, signs, numbers []int
	gross, reference                                   int
	// rests are the indexes in balance that are evidence where they have less than the amount.
	rests []int

	// isOpen reports whether the amount is read from a column that has only what is still open.
	isOpen bool
	// hasLines reports whether the file has a row per line of an invoice, each with the amount of the whole.
	hasLines bool
}

// newLayout returns the layout of a table's latest header.
func newLayout(t *userfile.Table, amountTitle string, isExport, isPayments bool) *layout {
	l := &layout{titles: t.Header()}

	unread := make([]string, len(l.titles))
	for k, title := range l.titles {
		if t.IsUnread(k) {
			unread[k] = userfile.Squeeze(title)
		}

		if statePattern.MatchString(unread[k]) {
			l.states = append(l.states, k)
		} else if t.IsUnread(k) && (title == "+/-" || title == "±") {
			l.signs = append(l.signs, k)
		}
	}

	l.open = find(unread, openTitles)
	l.balance = find(unread, balanceTitles)
	l.flags = find(unread, flagTitles)
	l.signs = append(l.signs, find(unread, signTitles)...)
	l.gross = append(find(unread, grossTitles), -1)[0]
	l.reference = append(find(unread, referenceTitles), -1)[0]

	l.paid = find(unread, paidTitles)
	if !isPayments {
		l.paid = append(l.paid, find(unread, paidSoFarTitles)...)
	}

	l.findNumbers(unread, isExport)
	l.findRests(unread, isExport, isPayments)

	amount := userfile.Squeeze(amountTitle)
	l.isOpen = isIn(openTitles, amount) || isIn(balanceTitles, amount) || restPattern.MatchString(amount)
	l.hasLines = slices.Contains(unread, "lineamount") && isIn("invoiceamountdue total", amount)

	return l
}

// findNumbers finds the columns with the numbers of invoices. A title such as "Bill" needs its "#".
func (l *layout) findNumbers(unread []string, isExport bool) {
	l.numbers = find(unread, numberTitles)

	for k, title := range unread {
		isMarked := isIn("inv bill doc document", title) && strings.Contains(l.titles[k], "#")
		if (isMarked || numberPattern.MatchString(title)) && !slices.Contains(l.numbers, k) {
			l.numbers = append(l.numbers, k)
		}
	}

	if isExport {
		l.numbers = append(l.numbers, find(unread, exportNumberTitles)...)
	}
}

// findRests finds the columns that show a part payment if they have less than the amount. A bare "Balance"
// can be that of a wallet, unless the other columns show a list of invoices.
func (l *layout) findRests(unread []string, isExport, isPayments bool) {
	if !isPayments {
		l.rests = find(unread, "unpaid")

		if isExport || len(l.numbers) > 0 {
			l.rests = append(l.rests, find(unread, ledgerBalanceTitles)...)
		}
	}

	for k, title := range unread {
		if restPattern.MatchString(title) && !slices.Contains(l.open, k) {
			l.rests = append(l.rests, k)
		}
	}

	for _, k := range l.rests {
		if !slices.Contains(l.balance, k) {
			l.balance = append(l.balance, k)
		}
	}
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
