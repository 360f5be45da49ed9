package pages

import (
	"context"
	"fmt"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/wire"
)

// A historyRow is a row of a wallet's history or of a statement, with its amounts in the mint's own unit.
type historyRow struct {
	wire.Happening

	Wallet   intent.Key
	Sentence []phrase
	Note     string
	// Sum is the amount that comes or goes, with its sign. PaidFee is what the wallet pays on top. Both can be empty.
	Sum, PaidFee string
	// Total is the balance, and TotalAt says when the wallet had it. Only the newest row of a height and a mint has them.
	Total, TotalAt string
}

// rowsOf returns the rows of a wallet's happenings, which come newest first.
func (s *Site) rowsOf(ctx context.Context, l *leaf, wallet intent.Key, list []wire.Happening) []historyRow {
	type balance struct {
		height uint64
		mint   intent.Key
	}

	isShown := map[balance]bool{}
	rows := make([]historyRow, len(list))

	for k, x := range list {
		row := &rows[k]
		row.Happening, row.Wallet = x, wallet
		row.Sentence, row.Note = s.describeRow(ctx, l, wallet, &x)

		if x.Mint == nil {
			continue
		}

		if sign := map[string]string{wire.Inward: "+", wire.Outward: "−"}[x.Direction]; sign != "" && x.Amount != nil {
			row.Sum = sign + l.Money(*x.Mint, x.Amount)
		}

		switch {
		case x.Fee == nil, *x.Fee == 0:
		case x.Event == wire.FeesEvent: // Its fee is the part that has gone on to the members.
			row.Sum = "+" + l.Money(*x.Mint, *x.Amount-*x.Fee)
		case x.Direction == wire.Outward:
			row.PaidFee = l.Money(*x.Mint, x.Fee)
		}

		if b := (balance{x.Height, *x.Mint}); x.Balance != nil && !isShown[b] {
			isShown[b] = true
			row.Total, row.TotalAt = l.Money(*x.Mint, x.Balance), timeOfBalance(&x)
		}
	}

	return rows
}

// timeOfBalance says when a wallet had the balance of a row. A height counts the vault's events before its payments.
func timeOfBalance(x *wire.Happening) string {
	switch {
	case x.Height == 0:
		return "now"
	case x.Event == "", x.Event == wire.LandingEvent, x.Event == wire.FeesEvent:
		return fmt.Sprint("after height ", x.Height)
	}

	return fmt.Sprint("at the start of height ", x.Height)
}

// happeningsOf returns the intents of a statement as a history has them.
func happeningsOf(statement *wire.Statement) []wire.Happening {
	list := make([]wire.Happening, len(statement.Intents))

	for k, x := range statement.Intents {
		list[k] = wire.Happening{State: wire.Settled, ID: &x.ID, Kind: string(x.Kind), Direction: x.Direction,
			Counterparty: x.Counterparty, Mint: x.Mint, Amount: x.Amount, Fee: x.Fee, Item: x.Item, Quantity: x.Quantity,
			Leg: x.Leg, Memo: x.Memo}

		if x.Direction == wire.FeeOnly {
			list[k].Event, list[k].Direction, list[k].Amount, list[k].Fee = wire.FeesEvent, wire.Inward, x.Fee, nil
		}
	}

	return list
}
