package query

import (
	"context"
	"fmt"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/node/mempool"
	"github.com/phantom-paradox/paradox/wire"
)

// priceCursor is the format of a cursor in a list by price: amount, quantity and id. In other lists it is the id alone.
const priceCursor = "%d-%d-%s"

// Asks returns the pool's asks that no height has accepted.
func (rd *Reader) Asks(_ context.Context, f wire.AskFilter, p wire.Page) (*wire.Asks, error) {
	after, err := parseAskCursor(p.After, f.ByPrice)
	if err != nil {
		return nil, wire.ErrBadCursor
	}
	list, next := rd.Pool.Asks(mempool.AskQuery{Item: f.Item, Issuer: f.Issuer, Mint: f.Mint, From: f.From,
		ByPrice: f.ByPrice, After: after, Limit: p.Limit})

	out := &wire.Asks{Asks: []wire.OpenAsk{}}
	if next != nil {
		out.Next = askCursor(*next, f.ByPrice)
	}
	for _, e := range list {
		text, err := e.Signed.JSON(rd.Net)
		if err != nil {
			return nil, fmt.Errorf("pooled intent %s: %w", e.ID, err)
		}
		out.Asks = append(out.Asks, wire.OpenAsk{ID: e.ID, Intent: text})
	}
	return out, nil
}

func askCursor(c mempool.AskCursor, byPrice bool) string {
	if byPrice {
		return fmt.Sprintf(priceCursor, c.Amount, c.Quantity, c.ID)
	}
	return c.ID.String()
}

func parseAskCursor(text string, byPrice bool) (c mempool.AskCursor, err error) {
	if text == "" {
		return c, nil
	}

	id := text
	if byPrice {
		if _, err := fmt.Sscanf(text, priceCursor, &c.Amount, &c.Quantity, &id); err != nil {
			return c, err
		}
	}
	c.ID, err = intent.ParseID(id)
	return c, err
}
