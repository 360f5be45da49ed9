package query

import (
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/wire"
)

// A shareRow is a share as one wallet sees it. Histories, statements and events have a row for each.
type shareRow struct {
	direction    string
	counterparty *intent.Key
	amount       *uint64
}

// shareRows returns the shares of a payment or a buy that a wallet receives, or that it pays on top of an amount. The
// shares of a sale have no outward rows, because the buyer's row has the whole price and the seller's its proceeds.
func shareRows(wallet intent.Key, move *intent.Intent, shares []intent.Share) (rows []shareRow) {
	for _, s := range shares {
		switch {
		case s.To == wallet:
			rows = append(rows, shareRow{direction: wire.Inward, counterparty: &move.From, amount: new(s.Amount)})
		case move.Kind == intent.Pay && move.From == wallet:
			rows = append(rows, shareRow{direction: wire.Outward, counterparty: new(s.To), amount: new(s.Amount)})
		}
	}

	return rows
}
