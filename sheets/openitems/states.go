package openitems

import (
	"regexp"
	"strings"

	"github.com/phantom-paradox/paradox/internal/userfile"
)

// These lists have whole cells as [userfile.Squeeze] returns them.
const (
	notOwed = "paid fullypaid paidinfull alreadypaid inpayment settled void voided writtenoff writeoff disputed" +
		" dispute indispute underdispute contested bezahlt ausgeglichen strittig bestritten payé payée pagado paidlate" +
		" paidearly paidoff fullysettled credited fullycredited uncollectible baddebt beglichen paye payee réglé réglée" +
		" soldé soldée lettré litige enlitige pagada pagato pagata betaald voldaan betwist betald zapłacona" +
		" onhold hold blocked gesperrt"
	// cancelled and the next two are also states of orders, tickets and contracts, for which something can be owed.
	cancelled = "cancel cancelled canceled storniert storno annulé annulée anulado anulada cancelado cancelada" +
		" annullato annullata geannuleerd"
	withdrawn = cancelled + " deleted reversed rejected refunded duplicate"
	inactive  = withdrawn + " closed draft awaitingapproval pendingapproval needsapproval toapprove unapproved" +
		" notapproved unposted proforma entwurf brouillon borrador bozza concept"
	partlyOwed = "partial partiallypaid partlypaid partpaid paidinpart teilbezahlt teilweisebezahlt creditnoteissued" +
		" debitnoteissued"
	creditNotes = "creditnote creditmemo creditmemorandum cn vendorcredit suppliercredit billcreditnote salescreditnote" +
		" purchasecreditnote vendorcreditnote customercreditnote accpaycredit accreccredit inrefund outrefund gutschrift" +
		" rechnungskorrektur avoir crn creditadjustment stornorechnung notedecrédit notadecrédito notadecredito" +
		" notadicredito creditnota creditfactuur kreditnota"
	// exportCredits lower a debt in a company's export. In another list they may be what is to be paid.
	exportCredits = "credit payment billpayment paymententry prepayment overpayment refund return debitnote"

	payables    = "bill vendorbill purchaseinvoice accpay ininvoice eingangsrechnung"
	receivables = "salesinvoice customerinvoice accrec outinvoice ausgangsrechnung"

	invoices = "invoice inv bill rechnung"
	// owed need no note.
	owed = invoices + " " + payables + " " + receivables + " open unpaid notpaid due notdue overdue pastdue current" +
		" outstanding pending awaitingpayment approved authorised authorized posted sent submitted offen fällig"

	debits  = "s soll d dr debit dbit"
	credits = "h haben c cr credit crdt"
	yes     = "yes y true x ja j oui paid bezahlt disputed"
)

// afterState matches what may follow the state in a cell, as in "Paid on 3 May" or "Disputed: price".
// "Paid on delivery" is a term of payment.
var afterState = regexp.MustCompile(`( (on|am) (\pL{3,9}\.? )?)?\d| by | [-–] |[:,(]`)

// stateOf returns a cell without what follows the state in it, or numbers it.
func stateOf(cell string) string {
	cell = strings.TrimLeft(strings.ToLower(cell), "0123456789.-–:) ")
	if at := afterState.FindStringIndex(cell); at != nil {
		cell = cell[:at[0]]
	}

	return userfile.Squeeze(cell)
}
