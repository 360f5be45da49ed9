package clearing

import (
	"bytes"
	_ "embed" // for the page
	"fmt"
	"html/template"
	"slices"
	"strconv"
	"strings"

	client "github.com/phantom-paradox/paradox/clients/go"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/internal/sanitize"
	"github.com/phantom-paradox/paradox/internal/spreadsheet"
)

//go:embed statement.html
var statementPage string

// A Statement is one company's view of a round.
type Statement struct {
	// Round is the id of the round, and Title its name or empty. Date is the day that the states are from.
	Round, Title, Date, Network string
	Party                       intent.Key
	Name                        string
	Accounts                    []*Account

	page *template.Template
}

// An Account is the part of a statement in one mint. Its amounts are texts in the mint's own unit.
type Account struct {
	Symbol string
	// Payable has what the company owes, and Receivable what it is owed.
	Payable, Receivable Section
	// Fees are those of all its payments in the round, and Deposit is what it must still deposit.
	Fees, Deposit string
	// Net is what it receives in the round less what it pays, without fees.
	Net string
}

// A Section has invoices and their totals.
type Section struct {
	Lines []Line
	Total Amounts
	// Unused has the credit notes that are carried forward, each with its rest as the open amount.
	Unused []Line

	sums [5]uint64
	// now is the sum of the round's payments.
	now uint64
}

// Amounts tell what becomes of an amount that is listed.
type Amounts struct{ Listed, Credited, Before, Now, Open string }

// A Line is one invoice.
type Line struct {
	Amounts
	Other                intent.Key
	Name, Invoice, State string
	// CreditNotes names those that are taken off it.
	CreditNotes string
	Receipts    []Receipt
	// Remark is a sentence that qualifies the state, or empty.
	Remark string
}

// A Receipt names a settled payment. Link is where a node proves it.
type Receipt struct{ ID, Date, Height, Link string }

// receiptLink returns the URL of an intent's receipt at a node, or only its ID if no node has a URL.
func receiptLink(node, id string) string {
	if node == "" {
		return id
	}

	return node + "/api/intents/" + id
}

// Statements returns that of each party. node is the address of the node that has the receipts.
func (r *Round) Statements(positions []*Position, node string, name Names) map[intent.Key]*Statement {
	page := template.Must(template.New("").Parse(statementPage))
	all := map[intent.Key]*Statement{}
	accounts := map[[2]intent.Key]*Account{}
	fees := map[[2]intent.Key]uint64{}

	of := func(party, mint intent.Key) *Account {
		if all[party] == nil {
			all[party] = &Statement{
				Round: r.ID, Title: sanitize.Line(r.title), Date: r.Date, Network: r.net.Name, Party: party, Name: name(party),
				page: page,
			}
		}

		key := [2]intent.Key{party, mint}
		if accounts[key] == nil {
			_, symbol := r.cells(0, mint)
			accounts[key] = &Account{Symbol: symbol, Fees: "0", Deposit: "0"}
			all[party].Accounts = append(all[party].Accounts, accounts[key])
		}

		return accounts[key]
	}

	for _, d := range slices.Concat(r.Debts, r.cancelled, r.leftOut()) {
		r.addLine(&of(d.Debtor, d.Mint).Payable, d, d.Creditor, node, name)
		r.addLine(&of(d.Creditor, d.Mint).Receivable, d, d.Debtor, node, name)
		fees[[2]intent.Key{d.Debtor, d.Mint}] += d.fee(r.net)
	}

	for _, p := range positions {
		a := of(p.Party, p.Mint)
		a.Fees, _ = r.cells(fees[[2]intent.Key{p.Party, p.Mint}], p.Mint)
		a.Deposit, _ = r.cells(p.Deposit, p.Mint)
	}

	for _, note := range r.unused {
		r.addUnused(&of(note.Debtor, note.Mint).Payable, note, note.Creditor, name)
		r.addUnused(&of(note.Creditor, note.Mint).Receivable, note, note.Debtor, name)
	}

	for key, a := range accounts {
		a.Net = r.difference(a.Receivable.now, a.Payable.now, key[1])
	}

	return all
}

// difference returns one amount less another, with a minus if that is negative.
func (r *Round) difference(plus, minus uint64, mint intent.Key) string {
	text, _ := r.cells(max(plus, minus)-min(plus, minus), mint)
	if minus > plus {
		return "-" + text
	}

	return text
}

func (r *Round) addUnused(s *Section, note *Debt, other intent.Key, name Names) {
	s.Unused = append(s.Unused, Line{
		Amounts: Amounts{Open: r.difference(0, note.Amount, note.Mint)}, Other: other, Name: name(other),
		CreditNotes: sanitize.Line(note.Name()), State: "carried forward",
	})
}

// leftOut returns the debts of parties that stay away, as debts of which the round pays nothing.
func (r *Round) leftOut() (list []*Debt) {
	for _, d := range r.absent {
		unpaid := *d
		unpaid.Pays = 0
		unpaid.State = "left out"
		list = append(list, &unpaid)
	}

	return list
}

func (r *Round) addLine(s *Section, d *Debt, other intent.Key, node string, name Names) {
	amounts := [...]uint64{d.Amount + d.Credited, d.Credited, d.Amount - d.due(), d.Pays, d.StaysOpen()}
	for k, base := range amounts {
		s.sums[k] += base
	}

	line := Line{
		Amounts: r.amounts(amounts, d.Mint), Other: other, Name: name(other), Invoice: sanitize.Line(d.Name()),
		State: string(d.State), CreditNotes: sanitize.Line(strings.Join(d.creditNotes, ", ")), Remark: d.remark(),
	}
	if d.isAssumed && r.IsPlan {
		line.State = "presumably " + line.State
	}

	if d.State == Unsigned && d.Pays == 0 {
		line.State = "open"
	}

	for _, p := range slices.Backward(d.Payments()) {
		if id := p.ID.String(); p.State == client.Settled && p.Network == "" {
			line.Receipts = append(line.Receipts,
				Receipt{ID: id, Date: p.Date(), Height: strconv.FormatUint(p.Height, 10), Link: receiptLink(node, id)})
		}
	}

	s.now += d.Pays
	s.Lines = append(s.Lines, line)
	s.Total = r.amounts(s.sums, d.Mint)
}

func (r *Round) amounts(base [5]uint64, mint intent.Key) Amounts {
	var text [len(base)]string
	for k := range base {
		text[k], _ = r.cells(base[k], mint)
	}

	return Amounts{text[0], text[1], text[2], text[3], text[4]}
}

// HTML returns the statement as a page that needs nothing else, and prints well.
func (s *Statement) HTML() ([]byte, error) {
	var b bytes.Buffer
	if err := s.page.Execute(&b, s.forPrint()); err != nil {
		return nil, fmt.Errorf("writing the statement of %s: %w", s.Party, err)
	}

	return b.Bytes(), nil
}

// forPrint returns a copy whose amounts can be read in columns: those of an account have grouped thousands,
// and the same number of decimal places.
func (s *Statement) forPrint() *Statement {
	printed := *s
	printed.Accounts = nil

	for _, original := range s.Accounts {
		a := *original

		texts := []*string{&a.Net}

		for _, section := range []*Section{&a.Payable, &a.Receivable} {
			section.Lines = slices.Clone(section.Lines)
			section.Unused = slices.Clone(section.Unused)
			texts = append(texts, section.Total.texts()...)

			for k := range section.Unused {
				texts = append(texts, &section.Unused[k].Open)
			}

			for k := range section.Lines {
				texts = append(texts, section.Lines[k].texts()...)
			}
		}

		align(texts)
		align([]*string{&a.Fees})
		align([]*string{&a.Deposit})
		printed.Accounts = append(printed.Accounts, &a)
	}

	return &printed
}

func (a *Amounts) texts() []*string {
	return []*string{&a.Listed, &a.Credited, &a.Before, &a.Now, &a.Open}
}

// align groups the thousands of amounts, and gives all as many decimal places as one has, and at least two.
func align(amounts []*string) {
	places := 2

	for _, text := range amounts {
		_, fraction, _ := strings.Cut(*text, ".")
		places = max(places, len(fraction))
	}

	for _, text := range amounts {
		whole, fraction, _ := strings.Cut(*text, ".")
		for at := len(whole) - 3; at > 0 && whole[at-1] != '-'; at -= 3 {
			whole = whole[:at] + "," + whole[at:]
		}

		*text = whole + "." + fraction + strings.Repeat("0", places-len(fraction))
	}
}

// CSV returns the statement with a row per invoice. No cell can become a formula.
func (s *Statement) CSV() []byte {
	var rows [][]string

	for _, a := range s.Accounts {
		add := func(l Line, amounts ...string) {
			rows = append(rows, append(l.row(a.Symbol, amounts),
				spreadsheet.Cell(l.CreditNotes), "clr-"+s.Round, spreadsheet.Cell(s.Title), s.Date, a.Net, l.Remark))
		}

		for _, l := range a.Payable.Lines {
			add(l, l.Listed, "", l.Credited, l.Before, l.Now, "", l.Open)
		}

		for _, l := range a.Payable.Unused {
			add(l, l.Open, "", "0", "0", "0", "", l.Open)
		}

		for _, l := range a.Receivable.Lines {
			add(l, "", l.Listed, l.Credited, l.Before, "", l.Now, l.Open)
		}

		for _, l := range a.Receivable.Unused {
			add(l, "", l.Open, "0", "0", "", "0", l.Open)
		}
	}

	const header = "name,address,invoice,mint,owes,is owed,credit notes,paid earlier,pays,receives,stays open," +
		"state,date,receipt,credit note numbers,round,round name,statement date,net of the round,remark"

	return encode(strings.Split(header, ","), rows)
}

func (l Line) row(symbol string, amounts []string) []string {
	var dates, links []string

	for _, receipt := range l.Receipts {
		dates = append(dates, receipt.Date)
		links = append(links, receipt.Link)
	}

	return slices.Concat(
		[]string{spreadsheet.Cell(l.Name), l.Other.String(), spreadsheet.Cell(l.Invoice), spreadsheet.Cell(symbol)}, amounts,
		[]string{spreadsheet.Cell(l.State), strings.Join(dates, " "), spreadsheet.Cell(strings.Join(links, " "))})
}
