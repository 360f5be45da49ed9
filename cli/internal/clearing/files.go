package clearing

import (
	"bytes"
	"encoding/csv"
	"strconv"
	"strings"

	client "github.com/phantom-paradox/paradox/clients/go"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/internal/spreadsheet"
	"github.com/phantom-paradox/paradox/netting"
)

// cells returns a debt's amount in its mint's own unit, and the mint's symbol.
func (r *Round) cells(d *Debt) (amount, symbol string) {
	m, _ := r.net.MintOf(d.Mint) // Read has found it
	return strings.TrimSuffix(intent.FormatUnits(d.Amount, m), " "+m.Symbol), m.Symbol
}

// Sheets returns the payout sheet of each debtor. A sheet keeps the rows that this round has settled,
// which a payout finds paid, and lacks those that another round has.
func (r *Round) Sheets() map[intent.Key][]byte {
	rows, texts := map[intent.Key][][]string{}, map[intent.Key]string{}
	text := func(party intent.Key) string {
		if texts[party] == "" {
			texts[party] = party.String()
		}
		return texts[party]
	}

	for _, d := range r.Debts {
		if amount, symbol := r.cells(d); !d.Earlier {
			rows[d.Debtor] = append(rows[d.Debtor], []string{text(d.Creditor), amount, symbol, d.Reference, text(d.Debtor)})
		}
	}

	sheets := map[intent.Key][]byte{}
	for debtor, list := range rows {
		sheets[debtor] = encode([]string{"address", "amount", "mint", "reference", "debtor"}, list)
	}
	return sheets
}

// Report returns the debts and their states as CSV. node is the address of the node that has the receipts.
func (r *Round) Report(node string) []byte {
	var rows [][]string
	for _, d := range r.Debts {
		var height, id, receipt string
		if d.ID != nil {
			id = d.ID.String()
		}
		if d.State == client.Settled {
			height, receipt = strconv.FormatUint(d.Height, 10), node+"/api/intents/"+id
		}

		amount, symbol := r.cells(d)
		rows = append(rows, []string{
			strconv.Itoa(d.Line), d.Debtor.String(), d.Creditor.String(), amount, symbol, spreadsheet.Cell(d.Invoice),
			spreadsheet.Cell(string(d.State)), height, id, receipt,
		})
	}
	return encode(strings.Fields("line debtor creditor amount mint reference state height intent receipt"), rows)
}

func encode(header []string, rows [][]string) []byte {
	var b bytes.Buffer
	_ = csv.NewWriter(&b).WriteAll(append([][]string{header}, rows...)) // a buffer takes everything
	return b.Bytes()
}

// Flows returns the sums of the unsettled debts in a mint. name returns how a party is shown.
func (r *Round) Flows(m intent.Mint, name func(intent.Key) string) *netting.Flows {
	f := netting.NewFlows(m.Symbol, true)
	for _, d := range r.Debts {
		if d.Mint == m.Mint && d.State != client.Settled {
			f.Add(name(d.Debtor), name(d.Creditor), d.Amount)
		}
	}
	return f
}
