// Package clearing turns a list of debts into one payout sheet per debtor, and follows their payment.
//
// Each debt becomes one payment whose memo the list determines, so anyone with the list can find it in
// the network. The payments wait in the pool until they cover each other, and then settle together.
package clearing

import (
	"bytes"
	"cmp"
	"crypto/sha256"
	"fmt"
	"math"
	"slices"
	"strconv"
	"strings"

	client "github.com/phantom-paradox/paradox/clients/go"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/internal/usererr"
	"github.com/phantom-paradox/paradox/sheets/invoicename"
	"github.com/phantom-paradox/paradox/sheets/openitems"
	"github.com/phantom-paradox/paradox/sheets/paid"
	"github.com/phantom-paradox/paradox/sheets/paymenthistory"
)

// These are the states of a debt beside those of its payment.
const (
	// Unsigned means that no payment is settled or on its way.
	Unsigned client.State = "unsigned"
	// PaidInPart means that settled payments cover only a part.
	PaidInPart client.State = "paid in part"
	// PaidEarlier means that payments outside the round cover it.
	PaidEarlier client.State = "paid earlier"
)

// A Debt is one row of a list. Its amounts are in base units.
type Debt struct {
	// File is empty if the round has only one.
	File     string     `json:"file,omitempty"`
	Line     int        `json:"line"`
	Debtor   intent.Key `json:"debtor"`
	Creditor intent.Key `json:"creditor"`
	Mint     intent.Key `json:"mint"`
	// Amount is what is owed after Credited, the share of credit notes, is taken off.
	Amount   uint64 `json:"amount,string"`
	Credited uint64 `json:"credited,string,omitempty"`
	// Invoice is the list's own reference, or empty. Reference is that of the debt's payment.
	Invoice   string `json:"invoice,omitempty"`
	Reference string `json:"reference"`
	// Number is the invoice's number in a column that is not published, or empty.
	Number string `json:"number,omitempty"`

	// Pays is the amount of the debt's payment in this round, which may be 0. Rest is what is not settled.
	Pays uint64 `json:"pays,string"`
	Rest uint64 `json:"rest,string"`

	// State is that of the debt. ID, Height and Date are those of its latest payment.
	State  client.State `json:"state"`
	ID     *intent.ID   `json:"id,omitempty"`
	Height uint64       `json:"height,omitempty"`
	Date   string       `json:"date,omitempty"`
	// Earlier reports whether that payment was made outside the round.
	Earlier bool `json:"earlier,omitempty"`

	// Verdict is what the debtor's history says about the debt after the user's answer, and judged what it said before.
	Verdict paid.Verdict `json:"-"`
	judged  *paid.Verdict
	history *paid.History
	// decision follows from judged and situation.
	situation paid.Situation
	decision  paid.Decision
	// covered is the part of Amount that payments outside the round pay.
	covered uint64
	// onTopOf, aliases, namesakes, rounds, records, whole and ahead are for the debt's [paid.Debt].
	onTopOf, aliases, namesakes, rounds []string
	records                             []paid.Record
	whole                               *whole
	ahead                               uint64
	// renamed is the debt's [paid.Debt.Renamed].
	renamed []string
	// numbered is the reference that depends on the list's private numbers too. isAssumed reports whether the
	// debt has the other one, and nothing shows that its payment was for this number.
	numbered  string
	isAssumed bool
	// lacksPart reports whether the node lists no payment for one of those marks.
	lacksPart bool
	// total and unpaid are the row's [openitems.Item.Figures].
	total, unpaid uint64
	other         otherBook
	// doubt is what the list has against the debt, and conflict what the network has. Both may be empty.
	doubt, conflict string
	// mayRepeat reports whether the doubt is that another row is the same invoice.
	mayRepeat bool
	// mayBeSplit reports whether the other party's books may have the invoice in several rows.
	mayBeSplit bool

	source *openitems.Reading
	side   openitems.Side
	credit bool
	part   openitems.Part
	// guess is what the list may have against the debt, or empty.
	guess string
	// isConfirmed reports whether the books of both parties agree on the debt's invoice.
	isConfirmed bool
	// creditNotes has the names of those that make up Credited.
	creditNotes []string
	// pairNotes is the debt's [paid.Debt.Notes].
	pairNotes map[string]uint64
}

// Place returns where the debt is listed.
func (d *Debt) Place() string { return strings.TrimSpace(d.File + " line " + strconv.Itoa(d.Line)) }

// Name returns what the list calls the debt, or "".
func (d *Debt) Name() string { return cmp.Or(d.Number, d.Invoice) }

// Payments returns those that count for the debt, the latest first.
func (d *Debt) Payments() []paid.Payment {
	var list []paid.Payment
	if d.State != Unsigned {
		list = slices.Clone(d.Verdict.Earlier)
	}
	if d.Verdict.Own != nil {
		list = append(list, *d.Verdict.Own)
	}
	slices.Reverse(list)
	return list
}

// PaidBy reports whether a valid intent is one of the debt's payments, as the node has listed it.
func (d *Debt) PaidBy(p paid.Payment, i *intent.Intent) bool {
	if i.Kind != intent.Pay || i.From != d.Debtor || *i.Mint != d.Mint || i.Memo != p.Memo {
		return false
	}

	if *i.To == d.Creditor {
		return i.Amount == p.Amount
	}

	return p.Amount > 0 && i.ShareOf(d.Creditor) == p.Amount
}

// A Round is a list of debts.
type Round struct {
	// ID depends on the debts and the round's name, but not on their order or on how parties are spelled.
	ID    string
	Debts []*Debt
	// Readings tell how each file was understood.
	Readings []*openitems.Reading
	// Warnings name what may have been meant otherwise.
	Warnings []string
	// ambiguities tell how a list was read where it can be read in two ways.
	ambiguities []string
	// Date is the day on which the node was asked, for the statements.
	Date string
	// IsPlan reports whether the statements are those of a plan, which expects its debts to be open.
	IsPlan bool
	// Differences has all that the books of two parties disagree on.
	Differences []string

	// cancelled are the invoices that credit notes cover in full, and absent the debts of parties that stay away.
	cancelled, absent []*Debt
	// unused are the credit notes of which something is left, and title is the name of the round.
	unused []*Debt
	title  string
	// problems are the doubts about rows that are not among the debts.
	problems []string
	isNamed  bool
	net      *intent.Network

	// numberedID is the id that depends on private numbers too, or empty if there are none.
	numberedID string
	// garbledRounds has the ids of those that have planned this list's invoices under garbled names.
	garbledRounds []string
	// isIncomplete reports whether the node may lack payments of a debtor.
	isIncomplete bool
	// records has the debts that rounds have planned, by their serials.
	records map[string]paymenthistory.Planned
}

// name gives the round its id and each debt its reference, and checks the debts as a whole.
func (r *Round) name(name string) error {
	r.title = name
	if len(r.Debts)+len(r.cancelled) == 0 {
		return usererr.Input.Errorf("it has no rows; each needs a debtor, a creditor and an amount")
	}

	sorted := slices.Clone(r.Debts)
	slices.SortStableFunc(sorted, func(a, b *Debt) int {
		switch {
		case a.Debtor != b.Debtor:
			return bytes.Compare(a.Debtor[:], b.Debtor[:])
		case a.Creditor != b.Creditor:
			return bytes.Compare(a.Creditor[:], b.Creditor[:])
		}
		return cmp.Or(strings.Compare(a.Invoice, b.Invoice), compareKeys(a.Mint, b.Mint),
			cmp.Compare(a.Amount, b.Amount), compareInOrder(a, b), a.Line-b.Line)
	})

	if err := checkSharedReferences(sorted); err != nil {
		return err
	}

	hash, gross := sha256.New(), map[intent.Key]uint64{}
	fmt.Fprintf(hash, "paradox/clearing/1 %q\n", name)

	for _, d := range sorted {
		// Half the range leaves room for fees.
		if gross[d.Mint] += d.Amount; max(gross[d.Mint], d.Amount) > math.MaxInt64/2 {
			return usererr.Input.Errorf("%s: the debts add up to more than a wallet can hold", d.Place())
		}
		fmt.Fprintf(hash, "%s%s%s%d %q\n", d.Debtor[:], d.Creditor[:], d.Mint[:], d.Amount, d.Invoice)
		if len(d.onTopOf) > 0 {
			fmt.Fprintf(hash, "on top of %q\n", d.onTopOf)
		}
	}

	r.ID = fmt.Sprintf("%x", hash.Sum(nil)[:8])
	for k, d := range sorted {
		d.Reference = strings.TrimSpace(fmt.Sprintf("clr-%s-%d %s", r.ID, k+1, d.invoice().text))
	}
	r.nameByNumbers(sorted)
	return nil
}

// nameByNumbers gives the debts, in the order of their references, those that depend on their numbers too.
func (r *Round) nameByNumbers(sorted []*Debt) {
	if !slices.ContainsFunc(sorted, func(d *Debt) bool { return d.Number != "" }) {
		return
	}

	texts := map[*Debt]string{}
	for _, d := range sorted {
		texts[d] = fmt.Sprintf("%s%s%s%d %q %q\n",
			d.Debtor[:], d.Creditor[:], d.Mint[:], d.Amount, d.Invoice, invoicename.Key(d.Number))
	}
	slices.SortStableFunc(sorted, func(a, b *Debt) int { return strings.Compare(texts[a], texts[b]) })

	hash := sha256.New()
	fmt.Fprintf(hash, "paradox/clearing/2 %s\n", r.ID)

	for _, d := range sorted {
		fmt.Fprint(hash, texts[d])
	}

	r.numberedID = fmt.Sprintf("%x", hash.Sum(nil)[:8])
	for k, d := range sorted {
		d.numbered = strings.TrimSpace(fmt.Sprintf("clr-%s-%d %s", r.numberedID, k+1, d.invoice().text))
	}
}

// places returns where two debts are listed.
func places(a, b *Debt) string {
	if a.File == "" {
		return fmt.Sprintf("lines %d and %d", a.Line, b.Line)
	}
	return a.Place() + " and " + b.Place()
}

func compareKeys(a, b intent.Key) int { return bytes.Compare(a[:], b[:]) }

// An invoice names a debt across rounds.
type invoice struct {
	debtor, creditor intent.Key
	text             string
}

// invoice returns the debt's invoice as a memo has it: itself, or its hash if it does not fit.
func (d *Debt) invoice() invoice {
	return invoice{d.Debtor, d.Creditor, paid.Published(d.Invoice)}
}

// Without returns the round without the debts from and to some parties. References stay as they are,
// so no debt can be paid both with and without them.
func (r *Round) Without(parties []intent.Key) (*Round, error) {
	rest := *r
	for _, party := range parties {
		concerns := func(d *Debt) bool { return d.Debtor == party || d.Creditor == party }
		if !slices.ContainsFunc(r.Debts, concerns) {
			return nil, usererr.Input.Errorf("%s is not a party of the round", party)
		}

		for _, d := range rest.Debts {
			if concerns(d) {
				rest.absent = append(rest.absent, d)
				d.source.Skip(d.Line, "a party stays away")
			}
		}

		rest.Debts = slices.DeleteFunc(slices.Clone(rest.Debts), concerns)
	}
	return &rest, nil
}
