package query

import (
	"context"
	"fmt"
	"slices"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/ledger"
	"github.com/phantom-paradox/paradox/node/consensus"
	"github.com/phantom-paradox/paradox/node/mempool"
	"github.com/phantom-paradox/paradox/wire"
)

// The formats of a cursor in a list by price. In other lists it is the id alone.
const (
	// priceCursor has amount, quantity and id.
	priceCursor = "%d-%d-%s"
	// groupCursor has the numbers of the price's mint and of the mint that is sold, and a priceCursor. The network's mints
	// are numbered from 1, because their keys would make the cursor too long.
	groupCursor = "%d.%d.%s"
)

// Asks returns the pool's asks that no height has accepted and that the filter selects.
func (rd *Reader) Asks(_ context.Context, f wire.AskFilter, p wire.Page) (*wire.Asks, error) {
	after, err := parseAskCursor(p.After, f, rd.Net.Mints)
	if err != nil {
		return nil, wire.ErrBadCursor
	}

	q := mempool.AskQuery{Item: f.Item, Issuer: f.Issuer, Mint: f.Mint, From: f.From,
		ByPrice: f.ByPrice, After: after, Limit: p.Limit, Name: f.Name, Descending: f.Descending,
		Words: f.Words, Public: f.Public}
	if f.Goods != "" {
		q.Tokens = new(f.Goods == wire.GoodsTokens)
	}

	height := rd.Engine.Status().Height
	list, next, err := rd.listedAsks(f, q)
	if f.From != nil && rd.Engine.Status().Height != height { // A move may have taken an ask out of the pool meanwhile.
		list, next, err = rd.listedAsks(f, q)
	}
	if err != nil {
		return nil, err
	}

	out := &wire.Asks{Asks: []wire.OpenAsk{}}
	if next != nil {
		out.Next = askCursor(*next, f, rd.Net.Mints)
	}
	for _, e := range list {
		text, err := e.Signed.JSON(rd.Net)
		if err != nil {
			return nil, fmt.Errorf("pooled intent %s: %w", e.ID, err)
		}
		out.Asks = append(out.Asks, wire.OpenAsk{ID: e.ID, Intent: text, Unbuyable: e.unbuyable})
	}
	return out, nil
}

// maxHiddenAsks bounds the asks that one request checks and leaves out. Beyond it, the page is short.
const maxHiddenAsks = 1024

// maxLongWalks bounds how often one request lets the pool look at its most asks, 8,192. Beyond it, the page is short.
// The pool's lock is free between two walks.
const maxLongWalks = 2

type buysByWallet map[intent.Key][]ledger.BatchIntent

// waitingBuys is the pool as one list of asks needs it. It reads a seller's intents once, and not for each ask.
type waitingBuys struct {
	*mempool.Pool
	of buysByWallet
}

// Waiting returns a wallet's pooled buys, which can bring an item back to it.
func (w waitingBuys) Waiting(wallet intent.Key) []ledger.BatchIntent {
	buys, ok := w.of[wallet]
	if ok {
		return buys
	}

	for _, b := range w.Pool.Waiting(wallet) {
		if b.Signed.Kind == intent.Buy {
			buys = append(buys, b)
		}
	}
	w.of[wallet] = buys
	return buys
}

func (rd *Reader) askOutlook(s *consensus.Status) *ledger.Outlook {
	return s.Opening.Outlook(s.Union, rd.Records, waitingBuys{Pool: rd.Pool, of: buysByWallet{}})
}

// NewAskCheck returns a function that reports whether an ask can be bought in the current state.
func NewAskCheck(rd *Reader) (func(*intent.Intent) (bool, error), error) {
	_, s, err := rd.State()
	if err != nil {
		return nil, err
	}

	outlook := rd.askOutlook(s)
	now := rd.Clock().Unix()

	return func(ask *intent.Intent) (bool, error) { return outlook.Buyable(ask, now) }, nil
}

// A listedAsk is a pooled ask with its mark.
type listedAsk struct {
	mempool.Entry
	unbuyable wire.Unbuyable
}

// listedAsks returns a page of the asks that a query selects, and the cursor of the next page.
func (rd *Reader) listedAsks(
	f wire.AskFilter, q mempool.AskQuery,
) (page []listedAsk, next *mempool.AskCursor, err error) {
	var outlook *ledger.Outlook
	state, s, err := rd.State()
	if err == nil {
		outlook = rd.askOutlook(s)
	} else if !f.All {
		return nil, nil, err
	}

	source, isMoving, err := rd.askSource(state, f)
	if err != nil {
		return nil, nil, err
	}

	for hidden, walks := 0, 0; ; q.After = *next {
		var list []mempool.Entry
		list, next = source(q)
		if len(list) < q.Limit { // the pool has reached its own bound
			walks++
		}

		for _, e := range list {
			switch mark, listed, err := rd.markAsk(outlook, f, &e, isMoving[e.ID]); {
			case err != nil:
				return nil, nil, fmt.Errorf("checking the ask %s: %w", e.ID, err)
			case listed:
				page = append(page, listedAsk{Entry: e, unbuyable: mark})
				q.Limit--
			default:
				hidden++
			}
		}

		if next == nil || walks == maxLongWalks || q.Limit == 0 || hidden >= maxHiddenAsks {
			return page, next, nil
		}
	}
}

// An askSource returns a page of asks, and the cursor of the next page.
type askSource func(mempool.AskQuery) ([]mempool.Entry, *mempool.AskCursor)

// askSource returns the pool, to which the list of one seller adds the asks in mid-move. state may be nil.
func (rd *Reader) askSource(
	state *ledger.StateReader, f wire.AskFilter,
) (source askSource, isMoving map[intent.ID]bool, err error) {
	if state == nil || f.From == nil || f.Buyable {
		return rd.Pool.Asks, nil, nil
	}

	moving, err := rd.movingAsks(state, *f.From)
	if len(moving) == 0 {
		return rd.Pool.Asks, nil, err
	}

	pooled, _ := rd.Pool.Asks(mempool.AskQuery{From: f.From, Limit: 2 * ledger.NonceWindow})
	all := slices.Concat(pooled, moving)

	isMoving = map[intent.ID]bool{}
	for _, e := range moving {
		isMoving[e.ID] = true
	}

	source = func(q mempool.AskQuery) ([]mempool.Entry, *mempool.AskCursor) { return mempool.AsksAmong(all, q) }
	return source, isMoving, err
}

// markAsk returns the mark of an ask, and whether a list has it. outlook is nil while the node has no state.
func (rd *Reader) markAsk(
	outlook *ledger.Outlook, f wire.AskFilter, e *mempool.Entry, isMoving bool,
) (mark wire.Unbuyable, listed bool, err error) {
	if outlook == nil {
		return "", true, nil
	}

	// A seller who cancels what is listed must be left with nothing that can sell.
	forSeller := f.From != nil && !f.Buyable
	now := rd.Clock().Unix()

	buyable, err := outlook.Buyable(&e.Signed.Intent, now)
	if err != nil || buyable || (!forSeller && !f.All) {
		return "", buyable, err
	}

	canSell, err := outlook.CanStillSell(&e.Signed.Intent, now)
	if canSell || isMoving || rd.isBeingMoved(&e.Signed.Intent) {
		return wire.UnbuyableForNow, true, err
	}
	return wire.UnbuyableForGood, f.All, err
}

func askCursor(c mempool.AskCursor, f wire.AskFilter, mints []intent.Mint) string {
	if !f.ByPrice {
		return c.ID.String()
	}

	text := fmt.Sprintf(priceCursor, c.Amount, c.Quantity, c.ID)
	if f.Goods == "" {
		return text
	}

	number := func(key string) int {
		return 1 + slices.IndexFunc(mints, func(m intent.Mint) bool { return m.Mint.String() == key })
	}
	return fmt.Sprintf(groupCursor, number(c.Mint.String()), number(c.Token), text)
}

func parseAskCursor(text string, f wire.AskFilter, mints []intent.Mint) (c mempool.AskCursor, err error) {
	if text == "" {
		return c, nil
	}

	if f.ByPrice && f.Goods != "" {
		var mint, token int
		if _, err := fmt.Sscanf(text, groupCursor, &mint, &token, &text); err != nil {
			return c, err
		}
		if mint < 1 || max(mint, token) > len(mints) {
			return c, wire.ErrBadCursor
		}

		c.Mint = mints[mint-1].Mint
		if token > 0 {
			c.Token = mints[token-1].Mint.String()
		}
	}

	if f.ByPrice {
		if _, err := fmt.Sscanf(text, priceCursor, &c.Amount, &c.Quantity, &text); err != nil {
			return c, err
		}
	}
	c.ID, err = intent.ParseID(text)
	return c, err
}
