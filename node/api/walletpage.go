package api

import (
	"context"
	"net/http"
	"net/url"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/ledger"
)

// The page of a wallet: what it has, and its history with a filter.

func (s *Server) walletPage(ctx context.Context, r *http.Request, l *leaf) error {
	key, err := parseKey("key", r.PathValue("key"))
	if err != nil {
		return err
	}
	q := r.URL.Query()
	l.Filter = HistoryFilterIn{Direction: q.Get("direction"), Mint: q.Get("mint")}
	filter, err := l.Filter.filter()
	if err != nil {
		return err
	}

	if l.Wallet, err = s.backend.Wallet(ctx, key, Page{Limit: pageIntents}); err != nil {
		return err
	}
	history, err := s.backend.History(ctx, key, filter, Page{Limit: pageIntents, After: cursor(r)})
	if err != nil {
		return err
	}
	l.Title, l.Raw, l.History, l.Unsettled, l.Next = "Wallet "+short(key), "/api/wallets/"+key.String(), history.History, history.Unsettled, history.Next
	l.Notice = history.Notice
	return nil
}

// Mints returns the network's mints.
func (l *leaf) Mints() []intent.Mint { return l.network.Mints }

// FilterMint returns the key of the mint that the history is filtered by, "" for all.
func (l *leaf) FilterMint() string { return l.Filter.Mint }

// Filtered reports whether the history is only a part.
func (l *leaf) Filtered() bool { return l.Filter != HistoryFilterIn{} }

func (l *leaf) filterQuery() url.Values {
	q := url.Values{}
	if l.Filter.Direction != "" {
		q.Set("direction", l.Filter.Direction)
	}
	if l.Filter.Mint != "" {
		q.Set("mint", l.Filter.Mint)
	}
	return q
}

// NextPage returns the address of the older part of the history, "" if there is none.
func (l *leaf) NextPage() string {
	if l.Next == "" {
		return ""
	}
	q := l.filterQuery()
	q.Set("after", l.Next)
	return "?" + q.Encode()
}

// CSV returns the address of the history as a table for spreadsheets.
func (l *leaf) CSV() string {
	q := l.filterQuery()
	q.Set("format", "csv")
	q.Set("all", "true")
	return l.Raw + "/history?" + q.Encode()
}

// Asked returns what a wallet has asked the vault for.
func (l *leaf) Asked(e Entry) string {
	if e.Requested == ledger.Everything {
		return "everything"
	}
	return l.Amount(e.Mint, e.Requested)
}

// A historyLine is a line of a wallet's history, with its amounts in the mint's own unit.
type historyLine struct {
	Happening
	Wallet     intent.Key
	Sum, After string
	Goods      string
}

// Line returns a line of the wallet's history.
func (l *leaf) Line(x Happening) historyLine {
	out := historyLine{Happening: x, Wallet: l.Wallet.Wallet, Goods: l.Goods(StatementIntent{Item: x.Item, Quantity: x.Quantity})}
	if x.Mint == nil {
		return out
	}
	switch {
	case x.everything():
		out.Sum = "everything"
	case x.Amount != nil:
		sign := map[Direction]string{Inward: "+", Outward: "−"}[x.Direction]
		out.Sum = sign + l.Amount(x.Mint, x.Amount) + " " + l.Symbol(x.Mint)
	}
	if x.Balance != nil {
		out.After = l.Amount(x.Mint, x.Balance)
	}
	return out
}
