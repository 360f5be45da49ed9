package api

import (
	"cmp"
	"context"
	"errors"
	"net/http"
	"slices"
	"time"

	"github.com/danielgtaylor/huma/v2"
	"github.com/danielgtaylor/huma/v2/adapters/humago"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/internal/overload"
	"github.com/phantom-paradox/paradox/internal/spreadsheet"
	"github.com/phantom-paradox/paradox/node/api/pages"
	"github.com/phantom-paradox/paradox/wire"
)

// A wallet's history as CSV: one page of it, or all pages in one download.

// rowBytes is the memory of one entry of a history, with its line.
const rowBytes = 1 << 10

// busyPause is how long an export waits before it asks again for a page that the backend could not give yet.
const busyPause = time.Second

func setCSVHeaders(hc huma.Context, key intent.Key) {
	hc.SetHeader("Content-Type", typeCSV+"; charset=utf-8")
	hc.SetHeader("Content-Disposition", `attachment; filename="`+key.String()+`.csv"`)
}

// rows returns the lines of a page. The last page ends with the notice of missing heights, if any.
func (s *Server) rows(h *wire.History) []spreadsheet.Movement {
	var rows []spreadsheet.Movement
	for _, x := range slices.Concat(h.Unsettled, h.History) {
		rows = append(rows, s.movement(&x))
	}
	if h.Next == "" && h.Notice != "" {
		rows = append(rows, spreadsheet.Incomplete(h.Notice))
	}
	return rows
}

// writeHistoryCSV writes one page, with a link to the next.
func (s *Server) writeHistoryCSV(hc huma.Context, key intent.Key, h *wire.History) {
	setCSVHeaders(hc, key)
	overload.Hold(hc.Context(), rowBytes*(len(h.Unsettled)+len(h.History)))

	if h.Next != "" {
		next := hc.URL()
		q := next.Query()
		q.Set("after", h.Next)
		r, _ := humago.Unwrap(hc)
		hc.SetHeader("Link", "<"+pages.Root(r)+next.EscapedPath()[1:]+"?"+q.Encode()+`>; rel="next"`)
	}
	hc.SetStatus(http.StatusOK)
	_ = spreadsheet.Write(hc.BodyWriter(), s.rows(h)) // the client has gone if this fails
}

// exportHistory writes a page and all that follow it. After a failure it drops the connection, so
// that no client takes a part for the whole.
func (s *Server) exportHistory(hc huma.Context, key intent.Key, filter wire.HistoryFilter, h *wire.History) {
	r, w := humago.Unwrap(hc)
	setCSVHeaders(hc, key)
	hc.SetStatus(http.StatusOK)
	if r.Method == http.MethodHead {
		return
	}

	overload.Hold(r.Context(), rowBytes*(len(h.Unsettled)+maxPage))

	err := spreadsheet.Write(w, s.rows(h))
	for err == nil && h.Next != "" {
		before := h.Incomplete
		if h, err = s.nextPage(w, r, key, filter, h.Next); err != nil {
			break
		}
		if h.Notice == "" { // only the page that needs a damaged block notices it
			h.Incomplete = before
		}
		err = spreadsheet.Append(w, s.rows(h))
	}

	if err != nil {
		s.log.Debug("the export of a history was cut off", "err", err)
		panic(http.ErrAbortHandler)
	}
}

// nextPage reads a further page of an export. Each consumes a token of the client's rate limit, so
// an export costs the node no more than a client that asks for the pages one by one.
func (s *Server) nextPage(
	w http.ResponseWriter, r *http.Request, key intent.Key, filter wire.HistoryFilter, after string,
) (*wire.History, error) {
	for end := time.Now().Add(writeTime); ; {
		wait := s.limits.request(r)
		if err := s.pause(r.Context(), wait); err != nil {
			return nil, err
		}

		if wait > 0 {
			continue
		}

		out := http.NewResponseController(w)
		// The request's read deadline would end its context.
		err := errors.Join(out.SetReadDeadline(time.Time{}), out.SetWriteDeadline(time.Now().Add(writeTime)), out.Flush())
		if err != nil && !errors.Is(err, http.ErrNotSupported) {
			return nil, err
		}

		h, err := s.backend.History(r.Context(), key, filter, wire.Page{Limit: maxPage, After: after})
		if !errors.Is(err, wire.ErrBusy) || time.Now().After(end) {
			return h, err
		}

		if err := s.pause(r.Context(), busyPause); err != nil {
			return nil, err
		}
	}
}

// pause holds an export back. The time counts against its client, since an export can last for hours.
func (s *Server) pause(ctx context.Context, wait time.Duration) error {
	defer overload.Await(ctx)()

	select {
	case <-ctx.Done():
		return context.Cause(ctx)
	case <-s.closing:
		return http.ErrServerClosed
	case <-time.After(wait):
		return nil
	}
}

func (s *Server) movement(x *wire.Happening) spreadsheet.Movement {
	m := spreadsheet.Movement{Time: x.Time, Height: x.Height, State: string(x.State),
		Kind: cmp.Or(x.Kind, x.Event), Out: x.Direction == wire.Outward,
		Fee: x.Fee, Balance: x.Balance, Item: x.Item, Memo: x.Memo, Transaction: x.Transaction}
	if x.Estimated {
		m.Time = 0 // A sheet has no mark for a time that can change.
	}
	if !x.RequestsEverything() && !x.RequestsReceiveOnly() { // those amounts stand for no sum
		m.Amount = x.Amount
	}
	if x.Mint != nil {
		mint, _ := s.net.MintOf(*x.Mint)
		m.Mint = spreadsheet.Mint{Symbol: mint.Symbol, Decimals: mint.Decimals}
	}
	if goods, err := intent.ParseKey(x.Item); err == nil && x.Quantity != nil {
		mint, _ := s.net.MintOf(goods)
		m.Item = intent.FormatUnits(*x.Quantity, mint)
	}

	if x.Counterparty != nil {
		m.Counterparty = x.Counterparty.String()
	}
	if x.Signer != nil {
		m.Signer = x.Signer.String()
	}
	if x.ID != nil {
		m.ID = x.ID.String()
	}
	return m
}
