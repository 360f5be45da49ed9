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

// Asks returns the pool's asks that no height has accepted and, unless the filter wants all, that can be bought.
func (rd *Reader) Asks(_ context.Context, f wire.AskFilter, p wire.Page) (*wire.Asks, error) {
	after, err := parseAskCursor(p.After, f.ByPrice)
	if err != nil {
		return nil, wire.ErrBadCursor
	}
	list, next, err := rd.listedAsks(f.All, mempool.AskQuery{Item: f.Item, Issuer: f.Issuer, Mint: f.Mint, From: f.From,
		ByPrice: f.ByPrice, After: after, Limit: p.Limit})
	if err != nil {
		return nil, err
	}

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

// maxHiddenAsks bounds the asks that one request checks and leaves out. Beyond it, the page is short.
const maxHiddenAsks = 1024

// listedAsks returns a page of the asks that a query selects, and the cursor of the next page.
func (rd *Reader) listedAsks(all bool, q mempool.AskQuery) (page []mempool.Entry, next *mempool.AskCursor, err error) {
	if all {
		page, next = rd.Pool.Asks(q)
		return page, next, nil
	}

	_, s, err := rd.State()
	if err != nil {
		return nil, nil, err
	}
	outlook := s.Opening.Outlook(s.Union, rd.Records, rd.Pool)

	for hidden := 0; ; q.After = *next {
		var list []mempool.Entry
		list, next = rd.Pool.Asks(q)
		short := len(list) < q.Limit // the pool has reached its own bound

		for _, e := range list {
			switch ok, err := outlook.Buyable(&e.Signed.Intent, rd.Clock().Unix()); {
			case err != nil:
				return nil, nil, fmt.Errorf("checking the ask %s: %w", e.ID, err)
			case ok:
				page = append(page, e)
				q.Limit--
			default:
				hidden++
			}
		}

		if next == nil || short || q.Limit == 0 || hidden >= maxHiddenAsks {
			return page, next, nil
		}
	}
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
