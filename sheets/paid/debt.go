// Package paid decides whether a debt is paid. It reads nothing itself: package paymenthistory gathers what is known.
//
// A debt is its debtor, payee, mint and invoice number. A payment belongs to it by proof or by a guess. Proof is
// a record of this very debt: a round's, or the reference under which the home signed. A plan also counts
// a memo that is the invoice's exact number. Other memos and any resemblance are guesses. Only proof, or the user's
// answer to a guess, lowers what is owed.
package paid

import (
	"cmp"
	"crypto/sha256"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"time"

	client "github.com/phantom-paradox/paradox/clients/go"
	"github.com/phantom-paradox/paradox/intent"
)

// A Transfer is what a payment does with money, or what a debt asks for.
type Transfer struct {
	To     intent.Key `json:"to"`
	Mint   intent.Key `json:"mint"`
	Amount uint64     `json:"amount,string"` // Amount is in base units.
}

// A Payment is one that the debtor has signed, here or elsewhere.
type Payment struct {
	ID intent.ID `json:"id"`
	Transfer
	// Shares has the further payees as far as they are known, or is nil. Copies share the list, so it never changes.
	Shares *[]intent.Share `json:"shares,omitempty"`
	Memo   string          `json:"memo,omitempty"`
	// State is empty if only the outbox has the payment, and has not seen it settled.
	State  client.State `json:"state"`
	Height uint64       `json:"height"` // Height is 0 until one has accepted the payment.
	Time   int64        `json:"time"`   // Time is in Unix seconds.
	// IsBySession reports whether the node has listed the payment as a session key's, which has nonces of its own.
	IsBySession bool `json:"by_session,omitempty"`
	// Fee is the fee that the node lists, in base units, or nil if that is not known.
	Fee *uint64 `json:"-"`

	// Network names the other network of the home in which the payment was made, or is empty.
	Network string `json:"-"`
	// IsUncertain reports whether the payment may have settled, although neither the node nor the home shows that.
	IsUncertain bool `json:"-"`
	// IsLocal reports whether the home's outbox has the payment. Reference is its name there, if that is known.
	IsLocal   bool   `json:"-"`
	Reference string `json:"-"`
	Record    `json:"-"`
	// Owed is what a round's sheet said was owed before the payment, or empty. Unlike the Record, it does not show
	// what the books had, so it only limits later instalments.
	Owed Record `json:"-"`
}

// A Record is what was written down about a payment's debt when the payment was planned.
type Record struct {
	// Number is the invoice's number, which is not published.
	Number string `json:"number,omitempty"`
	// Open is what the list showed as open, or 0 if that is not known. Credit notes covered Credited of it.
	Open     uint64 `json:"open,string"`
	Credited uint64 `json:"credited,string,omitempty"`
	// Notes has the keys of all credit notes between the parties, with commas between them, and NotesOpen their sum.
	Notes     string `json:"credit_notes,omitempty"`
	NotesOpen uint64 `json:"credit_notes_open,string,omitempty"`
	// Unpaid is the [Debt.Unpaid] of the list.
	Unpaid uint64 `json:"unpaid,string,omitempty"`
	// Paid is what the list showed as paid, or 0 if that is not known.
	Paid uint64 `json:"paid,string,omitempty"`
	// OnTopOf has the marks of the payments that Open took into account, with spaces between them.
	OnTopOf string `json:"on_top_of,omitempty"`
}

// A Debt is a row of a list or of a sheet, or the payment of a single command.
//
// For example, a list shows invoice INV-7 with a total of 100. The books have a payment of 30 for it, and the list also
// has an open credit note of 20 that applies to it. Then Invoice is "INV-7", Total is 100, Listed and Unpaid are 70,
// Credited is 20, and the Transfer is for the remaining 50.
type Debt struct {
	Transfer
	// Reference names the debt's own payment. It is private unless it is also the Memo.
	Reference, Memo string
	// Invoice is the reference that the user wrote, and Number the invoice's number in another column.
	Invoice, Number string

	// Listed is what a list of debts shows as open, in all rows of the invoice and before Credited is taken off.
	// Ahead is the amount of its rows above this one, and Total its amount before any payment. Each may be 0.
	Listed, Credited, Ahead, Total uint64
	// Unpaid is Total less the booked payments, without the booked credit notes, or 0 if the list does not show it.
	Unpaid uint64
	// Gap is how much more the other party's books show as open.
	Gap uint64
	// Notes has the amounts of the list's credit notes between the parties, by the keys of their numbers.
	Notes map[string]uint64
	// OnTopOf has the marks of payments that the amount takes into account, or that were for another debt.
	OnTopOf []string
	// Aliases has the serials and ids under which the debt was planned or paid before.
	Aliases []string
	// Namesakes has the serials and ids of payments for a row that may be this debt. Such a row has this debt's Number
	// as its reference, or this debt's reference as its number, but a different number than this debt. It is either
	// the same invoice in the other party's books, or another bill that quotes this number as its order number.
	Namesakes []string
	// Renamed has the serials under which a round may have paid the debt while other names of its list were garbled.
	Renamed []string
	// Records has those of all rounds that have listed the invoice, in no order, even if they have paid nothing.
	Records []Record
	// Origin is the record of the round whose sheet has the debt as a row, or else what the sheet has of it.
	Origin Record
	// IsOriginUnreadable reports whether that record or its cell is damaged.
	IsOriginUnreadable bool
	// Rounds has the ids of those that listed the debt by its name. Their payments without one were for others.
	Rounds []string
	// Checked is the height up to which a plan has found that the unmarked payments of rounds were for other debts.
	Checked uint64
	// Shown is the payment that the file itself names, as a result file does, or nil.
	Shown *intent.ID

	// forms is the result of garbledNames while the debt is judged.
	forms []string
	// distrustsMemos reports whether the user has called the debt a new one, so that no memo counts for it.
	distrustsMemos bool
	// trustsUncertain reports whether the user has said that the uncertain payments have settled.
	trustsUncertain bool
}

// isPublic reports whether the debt's reference is also its memo.
func (d *Debt) isPublic() bool { return d.Memo == d.Reference }

// isPlanned reports whether the debt is on the list of a round, and not a payment that is about to be signed.
func (d *Debt) isPlanned() bool { return d.Listed > 0 }

// roundText matches the reference that a round gives a debt.
var roundText = regexp.MustCompile(`^(clr-[0-9a-f]{16}-\d+)(?: (.+))?$`)

// Split returns the serial with which a round's reference begins, and the invoice after it. Any other
// reference has no serial, and is all invoice.
func Split(reference string) (serial, invoice string) {
	if m := roundText.FindStringSubmatch(reference); m != nil {
		return m[1], m[2]
	}

	return "", reference
}

// RoundOf returns the id of the round that has given a debt a reference, or "".
func RoundOf(reference string) string {
	if !IsOfRound(reference) {
		return ""
	}

	return strings.Split(reference, "-")[1]
}

// Serial returns the first result of [Split].
func Serial(reference string) string {
	serial, _ := Split(reference)

	return serial
}

// AreOfOneRound reports whether two references are those of different debts of one round, whose plan has
// compared them with more columns than its sheets have.
func AreOfOneRound(a, b string) bool { return Serial(a) != Serial(b) && RoundOf(a) == RoundOf(b) }

// IsOfRound reports whether a round has given a debt the reference.
func IsOfRound(reference string) bool { return roundText.MatchString(reference) }

// Published returns an invoice as a round's memo has it: itself, or its hash if it does not fit.
func Published(invoice string) string {
	const room = intent.MaxMemo - len("clr-0123456789abcdef-1000000 ")

	if len(invoice) > room || strings.ContainsFunc(invoice, func(c rune) bool { return c < ' ' || c > '~' || c == ';' }) {
		return fmt.Sprintf("#%.12x", sha256.Sum256([]byte(invoice)))
	}

	return invoice
}

// Alias returns the payment's serial if a round has made it, and otherwise its id.
func (p Payment) Alias() string { return cmp.Or(p.serial(), p.ID.String()) }

// serial returns that of the round's debt which the payment has paid, or "". No round makes a split.
func (p Payment) serial() string {
	if p.IsSplit() {
		return ""
	}

	return Serial(p.Memo)
}

// Mark returns the word by which a list names the payment. That of a round's is known before it is signed.
func (p Payment) Mark() string {
	if serial := p.serial(); serial != "" {
		return fmt.Sprintf("%s/%d", serial, p.Amount)
	}

	return p.ID.String()
}

// WithMarks returns marks with those of some payments.
func WithMarks(marks []string, payments []Payment) []string {
	marks = slices.Clone(marks)

	for _, p := range payments {
		if !slices.Contains(marks, p.Mark()) {
			marks = append(marks, p.Mark())
		}
	}

	return marks
}

// compareAge sorts older payments first.
func compareAge(a, b *Payment) int {
	return cmp.Or(cmp.Compare(a.Time, b.Time), cmp.Compare(a.Height, b.Height), slices.Compare(a.ID[:], b.ID[:]))
}

func (p Payment) isAfter(other Payment) bool { return compareAge(&p, &other) > 0 }

// maySettle reports whether the payment is still on its way.
func (p Payment) maySettle() bool { return p.State != client.Settled && !p.IsUncertain }

// Date returns the day of the payment in UTC.
func (p Payment) Date() string { return time.Unix(p.Time, 0).UTC().Format(time.DateOnly) }

// Describe returns the payment's amount, payee, memo and state.
func (p Payment) Describe(n *intent.Network) string {
	state := "is signed and may settle, or may have"
	if p.IsUncertain {
		state = "may have settled, although this node does not show it"
	}

	switch p.State {
	case client.Settled:
		state = "is settled"
	case client.Dropped:
		state = "the node reports as dropped"
	case client.Pending, client.Accepted:
		state = fmt.Sprintf("is %s and may still settle", p.State)
	}

	m, isKnown := n.MintOf(p.Mint)
	if !isKnown { // Another network or an amendment has it.
		m.Symbol = "base units of " + p.Mint.String()
	}

	if p.Network != "" && p.IsUncertain {
		state = "was signed in " + p.Network + ", and may count"
	} else if p.Network != "" {
		state += " in " + p.Network
	}

	if p.IsSplit() {
		state = "is one part of a payment with shares and " + state
	}

	return fmt.Sprintf("%s to %s with the memo %q of %s, which %s",
		intent.FormatUnits(p.Amount, m), p.To, p.Memo, p.Date(), state)
}

// Sum returns the amount of payments. It stops at more than any debt can be.
func Sum(payments []Payment) (total uint64) {
	const ceiling = 1 << 62

	for _, p := range payments {
		total = min(total+min(p.Amount, ceiling), ceiling)
	}

	return total
}

// Equals reports whether a payment has the debt's payee, amount and memo.
func (d *Debt) Equals(p *Payment) bool { return p.Transfer == d.Transfer && p.Memo == d.Memo }
