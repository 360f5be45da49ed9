package backend

import (
	"context"
	"fmt"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/node/api"
	"github.com/phantom-paradox/paradox/node/mempool"
)

// priceCursor is the format of a cursor in a list by price: amount, quantity and id. In other lists it is the id alone.
const priceCursor = "%d-%d-%s"

// Asks returns the pool's asks that no height has accepted.
func (be *Backend) Asks(_ context.Context, f api.AskFilter, p api.Page) (*api.Asks, error) {
	after, err := parseAskCursor(p.After, f.ByPrice)
	if err != nil {
		return nil, api.ErrBadCursor
	}
	list, next := be.Pool.Asks(mempool.AskQuery{Item: f.Item, Issuer: f.Issuer, Mint: f.Mint, From: f.From, ByPrice: f.ByPrice, After: after, Limit: p.Limit})

	out := &api.Asks{Asks: []api.OpenAsk{}}
	if next != nil {
		out.Next = askCursor(*next, f.ByPrice)
	}
	for _, e := range list {
		text, err := e.Signed.JSON(be.net)
		if err != nil {
			return nil, fmt.Errorf("pooled intent %s: %w", e.ID, err)
		}
		out.Asks = append(out.Asks, api.OpenAsk{ID: e.ID, Intent: text})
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
