package clearing

import (
	"bytes"
	"cmp"
	"encoding/csv"
	"slices"
	"strconv"
	"strings"

	client "github.com/phantom-paradox/paradox/clients/go"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/internal/spreadsheet"
	"github.com/phantom-paradox/paradox/internal/userfile"
	"github.com/phantom-paradox/paradox/netting"
	"github.com/phantom-paradox/paradox/sheets/paid"
	"github.com/phantom-paradox/paradox/sheets/payout"
)

// Names returns the name of a party among the contacts, or "".
type Names func(intent.Key) string

// Format returns an amount of base units with the symbol of its mint.
func (r *Round) Format(base uint64, mint intent.Key) string {
	m, _ := r.net.MintOf(mint) // Read has found it
	return intent.FormatUnits(base, m)
}

// cells returns an amount in its mint's own unit, and the mint's symbol.
func (r *Round) cells(base uint64, mint intent.Key) (amount, symbol string) {
	amount, symbol, _ = strings.Cut(r.Format(base, mint), " ")
	return amount, symbol
}

// addresses returns a function that gives the address of a key, and encodes each only once.
func addresses() func(intent.Key) string {
	texts := map[intent.Key]string{}
	return func(party intent.Key) string {
		if texts[party] == "" {
			texts[party] = party.String()
		}
		return texts[party]
	}
}

// Sheets returns the payout sheet of each debtor. A sheet keeps the rows that this round has settled,
// which a payout finds paid, and lacks those of which the round pays nothing.
func (r *Round) Sheets(name Names) map[intent.Key][]byte {
	rows := map[intent.Key][][]string{}
	text := addresses()
	owed := r.owedCells()
	for _, d := range r.Debts {
		if amount, symbol := r.cells(d.Pays, d.Mint); d.Pays > 0 {
			rows[d.Debtor] = append(rows[d.Debtor], []string{
				text(d.Creditor), amount, symbol, d.Reference, text(d.Debtor), spreadsheet.Cell(name(d.Creditor)),
				spreadsheet.Cell(name(d.Debtor)), spreadsheet.Cell(d.privateName()), d.marks(0), wordsCell(d.aliases),
				r.checked(d), r.takenOff(d), owed(d), wordsCell(d.record().CreditWords()),
			})
		}
	}

	const required = 5
	header := []string{
		"address", "amount", "mint", "reference", "debtor", payout.CreditorNameTitle, payout.DebtorNameTitle,
		numberTitle, payout.OnTopOfTitle, payout.AliasesTitle, payout.CheckedTitle, payout.TakenOffTitle, payout.OwedTitle,
		payout.CreditsTitle,
	}
	sheets := map[intent.Key][]byte{}
	for debtor, list := range rows {
		sheets[debtor] = encodeUsed(header, list, required)
	}
	return sheets
}

// numberTitle names the column of numbers that are not published.
const numberTitle = "invoice number"

// privateName returns the name of a debt that its memo does not have, or "".
func (d *Debt) privateName() string {
	if d.Number == "" && d.invoice().text != d.Invoice {
		return d.Invoice
	}
	return d.Number
}

// marks returns the cell that names the payments which a debt's rest comes on top of. part is the amount of
// one more, under its own reference. If they do not fit, the oldest are left out, and count against the debt.
func (d *Debt) marks(part uint64) string {
	payments := slices.Concat(d.Verdict.Booked, d.Verdict.Earlier)
	if part > 0 {
		payments = append(payments, paid.Payment{Transfer: paid.Transfer{Amount: part}, Memo: d.Reference})
	}
	return wordsCell(paid.WithMarks(d.onTopOf, payments))
}

// checked returns the cell that spares the payer the doubts which the plan's records have ruled out.
func (r *Round) checked(d *Debt) string {
	row := d.asked()
	row.Amount = d.Pays
	row.OnTopOf = strings.Fields(d.marks(0))
	if d.history == nil || r.isIncomplete {
		return ""
	}
	return strings.TrimPrefix(strconv.FormatUint(d.history.Checked(row), 10), "0")
}

// takenOff returns the cell by which the payer recognises a booked payment that only its own home knows.
func (r *Round) takenOff(d *Debt) (amount string) {
	unpaid := max(d.whole.listed, d.whole.unpaid)
	if d.whole.total > unpaid+paid.Sum(d.Verdict.Booked) && d.Name() != "" {
		amount, _ = r.cells(d.whole.total-unpaid+d.covered, d.Mint)
	}
	return amount
}

// owedCells returns a function that gives the cell from which the payer learns what the round leaves of an invoice.
// An invoice can have several rows. A debt without a name cannot be paid again by one, and needs no cell.
func (r *Round) owedCells() func(*Debt) string {
	owed := map[*whole]uint64{}
	for _, d := range r.Debts {
		owed[d.whole] += d.due()
	}

	return func(d *Debt) (amount string) {
		if d.Name() != "" {
			amount, _ = r.cells(owed[d.whole], d.Mint)
		}
		return amount
	}
}

// wordsCell returns a cell with as many of the last words as fit.
func wordsCell(words []string) string {
	cell := spreadsheet.Cell(strings.Join(words, " "))
	for len(cell) > userfile.MaxCell {
		_, cell, _ = strings.Cut(cell, " ")
	}
	return cell
}

// Next returns what stays open as the list of another round, or nil if nothing does. With asPlanned, all of
// this round's payments count as made; otherwise only those that are signed.
//
// A rest keeps its invoice, or else takes its reference in this round for one, and names the parts before it.
// So the next round tells the rest from those parts, and sees any other payment of the debt.
func (r *Round) Next(asPlanned bool, name Names) []byte {
	var rows [][]string
	text := addresses()
	add := func(d *Debt, part uint64) {
		amount, symbol := r.cells(d.due()-min(part, d.due()), d.Mint)
		if amount == "0" {
			return
		}

		invoice := cmp.Or(d.Invoice, d.Reference)
		number := d.Number
		if spreadsheet.Cell(invoice) != invoice { // With an apostrophe before it, it would be another invoice.
			invoice = d.serial()
			number = d.Name()
		}

		rows = append(rows, []string{
			text(d.Debtor), text(d.Creditor), amount, symbol, invoice, spreadsheet.Cell(name(d.Debtor)),
			spreadsheet.Cell(name(d.Creditor)), spreadsheet.Cell(number), d.marks(part),
		})
	}

	for _, d := range r.Debts {
		if asPlanned || d.Verdict.Own != nil {
			add(d, d.Pays)
		} else if d.doubt == "" {
			add(d, 0)
		}
	}

	for _, d := range r.absent {
		if d.doubt == "" {
			add(d, 0)
		}
	}

	rows = append(rows, r.carriedCredits(name)...)
	if len(rows) == 0 {
		return nil
	}

	const required = 5
	return encodeUsed([]string{
		"debtor", "creditor", "amount", "mint", "reference", payout.DebtorNameTitle, payout.CreditorNameTitle,
		numberTitle, payout.OnTopOfTitle,
	}, rows, required)
}

// Report returns the debts and their states as CSV. node is the address of the node that has the receipts.
func (r *Round) Report(node string, name Names) []byte {
	var rows [][]string
	for _, d := range r.Debts {
		var height, id, receipt string
		if d.ID != nil {
			id = d.ID.String()
		}
		if list := d.Payments(); len(list) > 0 && list[0].State == client.Settled && list[0].Network == "" {
			height, receipt = strconv.FormatUint(d.Height, 10), receiptLink(node, id)
		}

		amount, symbol := r.cells(d.Amount, d.Mint)
		rest, _ := r.cells(d.Rest, d.Mint)
		rows = append(rows, []string{
			strconv.Itoa(d.Line), d.Debtor.String(), d.Creditor.String(), amount, symbol, spreadsheet.Cell(d.Invoice),
			spreadsheet.Cell(string(d.State)), height, id, receipt, rest, d.Date, spreadsheet.Cell(name(d.Debtor)),
			spreadsheet.Cell(name(d.Creditor)), spreadsheet.Cell(d.Number), spreadsheet.Cell(d.File),
		})
	}

	header := strings.Fields("line debtor creditor amount mint reference state height intent receipt rest date")
	more := []string{payout.DebtorNameTitle, payout.CreditorNameTitle, numberTitle, "file"}
	return encodeUsed(slices.Concat(header, more), rows, len(header))
}

// encodeUsed is encode without the columns after the required ones that are empty in all rows.
func encodeUsed(header []string, rows [][]string, required int) []byte {
	header = slices.Clone(header)
	for k := len(header) - 1; k >= required; k-- {
		if slices.ContainsFunc(rows, func(row []string) bool { return row[k] != "" }) {
			continue
		}

		header = slices.Delete(header, k, k+1)
		for i := range rows {
			rows[i] = slices.Delete(rows[i], k, k+1)
		}
	}
	return encode(header, rows)
}

func encode(header []string, rows [][]string) []byte {
	var b bytes.Buffer
	_ = csv.NewWriter(&b).WriteAll(append([][]string{header}, rows...)) // a buffer takes everything
	return b.Bytes()
}

// Flows returns the sums of the unsettled payments in a mint. name returns how a party is shown.
func (r *Round) Flows(m intent.Mint, name func(intent.Key) string) *netting.Flows {
	f := netting.NewFlows(m.Symbol, true)
	for _, d := range r.Debts {
		if d.Mint == m.Mint && d.isLeft() {
			f.Add(name(d.Debtor), name(d.Creditor), d.Pays)
		}
	}
	return f
}
