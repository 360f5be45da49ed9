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
	// debitTitles and creditTitles are the two sides of an account.
	debitTitles  = "betragsoll sollbetrag umsatzsoll soll debit debitamount débit"
	creditTitles = "betraghaben habenbetrag umsatzhaben haben credit creditamount crédit"
	flagTitles   = "disputed isdisputed indispute dispute void voided cancelled canceled storniert onhold " +
		creditFlagTitles
	creditFlagTitles = "iscreditnote creditnote isreturn"

	signTitles = "sh sollhaben sollhabenkennzeichen sollhabenkz shkz shsaldo dc drcr crdr debitcredit creditdebit sign" +
		" vorzeichen cdtdbtind"

	numberTitles = "invoiceno invoicenumber invoicenum invoicenr invno invnumber invoice invoiceref invoicereference" +
		" billno billnumber supplierinvoiceno rechnungsnr rechnungsnummer renr belegfeld1 belegnr belegnummer" +
		" documentno documentnumber docno docnumber voucherno invoiceid"
	// exportNumberTitles name an invoice only in an export. Elsewhere they may count rows or people.
	exportNumberTitles = "num number no refno referenceno referencenumber"
	referenceTitles    = "reference ref"
	memoTitles         = "memo description memodescription remarks note notes text buchungstext"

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
	// invoicePattern matches the titles that show a list of invoices. A "document number" can be a passport's.
	invoicePattern = regexp.MustCompile(`invoice|^inv(no|nr|num|$)|bill(no|nr|num|id|ref|date|$)|rechnung|^renr$|` +
		`^beleg|fa[ckt]tuu?r|^(open(balance|amount)|(amount|balance)due|offenerbetrag)$`)
	linePattern   = regexp.MustCompile(`^(line|item|lineitem|position|positions)(amount|amt|total|subtotal|betrag)$`)
	chargePattern = regexp.MustCompile(`tax|vat|gst|mwst|^ust|steuer|tva|^iva|btw|shipping|freight|discount|adjust|` +
		`interest|fee|charge|rounding|zins|gebühr`)
	// ratePattern matches those among them that have a charge's rate, and not its amount.
	ratePattern = regexp.MustCompile(`(?i)%|rate|percent|satz`)
	// timePattern matches the columns whose numbers are days.
	timePattern = regexp.MustCompile(`days|^(age|aging|pastdue|tage|datepaid|paidon|paiddate|bezahltam)$`)
	// countPattern matches the columns that count something other than money.
	countPattern = regexp.MustCompile(`terms$|^(qty|quantity|hours|menge)$`)
	// codePattern matches the columns whose numbers name something, such as a cost centre.
	codePattern = regexp.MustCompile(`^((cost|profit)cent(re|er)|kostenstelle|kostenträger|sachkonto|glaccount|` +
		`department|dept|project|projekt|branch)(no|nr|number|id|code)?$|` +
		`^(account|gl|nominal|konto|vendor|supplier|customer|order|po|job)(no|nr|number|nummer|id|code)$`)
	// moneyPattern matches the titles that suggest an amount of money.
	moneyPattern = regexp.MustCompile(`amount|amt|total|value|^net|betrag`)
	// bucketPattern matches the columns that split an amount by its age, such as "Current" and "31-60".
	bucketPattern = regexp.MustCompile(`^(over|above|upto|über|bis|days|age|period|range)?\d|` +
		`^(current|older|future|not(yet)?due|atdate|nichtfällig|älter)$|` +
		`^(jan|feb|mar|apr|may|jun|jul|aug|sep|oct|nov|dec)(r?uary|ch|il|e|y|ust|t?ember|ober)?\d*$`)
	// termPattern and itemPattern match the columns that tell the instalments or the lines of an invoice apart.
	termPattern  = regexp.MustCompile(`^due(date|on)?$|^datedue$|fällig|échéance|maturity|instal+ment|^paymentterm$`)
	itemPattern  = regexp.MustCompile(`^(item|line|pos|position|product|article|artikel|sku)(no|nr|name|code)?$`)
	statePattern = regexp.MustCompile(`^((payment|pay|paid|invoice|inv|doc|document|bill|transaction|txn|voucher|` +
		`move|entry|item|dispute|approval|settlement|ap|ar|beleg|zahlungs|zahl|rechnungs|buchungs|betaal)?` +
		`(status|state|type|typ|kind|art)|(status|state|type)of(payment|invoice|document)|document|side|direction|` +
		`(statut|état|etat|estado|stato|tipo)((d[eiu]|del)?(paiement|pago|pagamento|documento))?)$`)
)

// isIn reports whether a list of words has a word.
func isIn(list, word string) bool {
	for from := 0; word != ""; {
		at := strings.Index(list[from:], word)
		if at < 0 {
			break
		}

		at += from
		from = at + len(word)

		if (at == 0 || list[at-1] == ' ') && (from == len(list) || list[from] == ' ') {
			return true
		}
	}

	return false
}

// AmountTitles returns the titles that can stand for the amount in a file that has no column of that name.
func AmountTitles() []string { return strings.Fields(openTitles + " due saldo " + grossTitles) }

// A layout has the places of the columns that can say something about a row although they are not read.
type layout struct {
	// unread has the squeezed titles of the columns that are checked, and "" for the others.
	titles, unread []string
	amountTitle    string
	// open, balance, paid, flags, states, signs and numbers are indexes into a row. So are gross and
	// reference, or they are -1.
	open, balance, paid, flags, states, signs, numbers []int
	gross, reference                                   int
	// rests are the indexes in balance that are evidence where they have less than the amount.
	rests []int
	// debit and credit are the columns of the two sides of an account, or -1.
	debit, credit int

	// isOpen reports whether the amount is read from a column that has only what is still open.
	isOpen bool
	// isDue, isWhole and isBalance report whether its title can mean what is due, a whole invoice or a running sum.
	isDue, isWhole, isBalance bool
	// hasInvoices reports whether the titles show a list of invoices. In Xero's, "submitted" awaits approval.
	hasInvoices, isXero bool
	// referencesAreInvoices reports whether the reference is read from a column such as "Invoice".
	referencesAreInvoices bool

	// totals, payments, credited and charges are the columns with such figures in the amount's unit. parts tell
	// the rows of one invoice apart, and the meaning of others is not known.
	totals, payments, credited, charges, parts, others []int
	// line is the column of a row's own amount where each row has that of the whole invoice, or -1.
	line int
}

// newLayout returns the layout of a table's latest header.
func newLayout(t *userfile.Table, amountTitle string, isExport, isPayments bool) *layout {
	unread := make([]string, len(t.Header()))
	l := &layout{titles: t.Header(), unread: unread, amountTitle: amountTitle, hasInvoices: isExport, line: -1}

	for k, title := range l.titles {
		l.hasInvoices = l.hasInvoices || invoicePattern.MatchString(userfile.Squeeze(title))

		if t.IsChecked(k) {
			unread[k] = userfile.Squeeze(title)
		}

		if statePattern.MatchString(unread[k]) {
			l.states = append(l.states, k)
		} else if t.IsChecked(k) && (title == "+/-" || title == "±") {
			l.signs = append(l.signs, k)
		}
	}

	l.open = find(unread, openTitles)
	l.balance = find(unread, balanceTitles)
	l.flags = find(unread, flagTitles)
	l.signs = append(l.signs, find(unread, signTitles)...)
	l.gross = append(find(unread, grossTitles), -1)[0]
	l.debit = append(find(unread, debitTitles), -1)[0]
	l.credit = append(find(unread, creditTitles), -1)[0]
	l.reference = append(find(unread, referenceTitles), -1)[0]

	l.paid = find(unread, paidTitles)
	if !isPayments {
		l.paid = append(l.paid, find(unread, paidSoFarTitles)...)
	}

	l.findNumbers(unread, isExport)
	l.findRests(unread, isExport, isPayments)

	amount := userfile.Squeeze(amountTitle)
	l.isOpen = isIn(openTitles, amount) || isIn(balanceTitles, amount) || restPattern.MatchString(amount)
	l.isDue = strings.Contains(amount, "due")
	l.isWhole = l.isOpen || strings.Contains(amount, "total") || invoicePattern.MatchString(amount)
	l.isBalance = isIn(ledgerBalanceTitles, amount) || strings.Contains(amount, "balance")
	l.isXero = amount == "invoiceamountdue"
	l.hasInvoices = l.hasInvoices || (!isPayments && len(l.numbers) > 0)
	l.findFigures()

	// A number that is read as the reference is not a private one.
	l.numbers = slices.DeleteFunc(l.numbers, func(k int) bool { return !t.IsUnread(k) })

	return l
}

// findFigures finds the columns that the amount must agree with.
func (l *layout) findFigures() {
	for k, title := range l.unread {
		switch {
		case title == "" || slices.Contains(l.numbers, k) || k == l.reference || timePattern.MatchString(title):
		case countPattern.MatchString(title):
		case termPattern.MatchString(title) || (!l.isWhole && itemPattern.MatchString(title)):
			l.parts = append(l.parts, k)
		case !l.hasUnitOfAmount(k) || slices.Contains(l.open, k):
		case isIn("credited amountcredited creditedamount creditnote debitnote creditsapplied", title):
			l.credited = append(l.credited, k)
		case slices.Contains(l.paid, k) || title == "payments":
			l.payments = append(l.payments, k)
		case isIn(grossTitles+" gross grossamount billamount billtotal brutto bruttobetrag", title):
			l.totals = append(l.totals, k)
		case l.isWhole && l.line < 0 && linePattern.MatchString(title) && !linePattern.MatchString(l.amount()):
			l.line = k
		case chargePattern.MatchString(title):
			if !ratePattern.MatchString(l.titles[k]) {
				l.charges = append(l.charges, k)
			}
		default:
			l.others = append(l.others, k)
		}
	}

	if !l.isOpen { // Beside "Total", an "Invoice Amount" can be the row's own.
		l.others = append(l.others, l.totals...)
	}
}

func (l *layout) amount() string { return userfile.Squeeze(l.amountTitle) }

// hasUnitOfAmount reports whether nothing in the titles suggests that a column is in another currency than the
// amount: a part in brackets, or Odoo's "Signed", which is the company's own.
func (l *layout) hasUnitOfAmount(column int) bool {
	_, unit, _ := strings.Cut(l.titles[column], "(")
	_, own, _ := strings.Cut(l.amountTitle, "(")

	return unit == own && strings.HasSuffix(l.unread[column], "signed") == strings.HasSuffix(l.amount(), "signed")
}

// isType reports whether a column has kinds, such as "Paid leave", and not states.
func (l *layout) isType(column int) bool { return strings.Contains(l.unread[column], "typ") }

// isMethod reports whether a column tells how a row is paid, such as by debit or credit card.
func (l *layout) isMethod(column int) bool {
	return l.isType(column) && strings.Contains(l.unread[column], "pay")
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
