package pages

import (
	"cmp"
	"context"
	"net/http"
	"net/url"
	"slices"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/internal/counted"
	"github.com/phantom-paradox/paradox/internal/holdings"
	"github.com/phantom-paradox/paradox/ledger"
	"github.com/phantom-paradox/paradox/node/api/param"
	"github.com/phantom-paradox/paradox/wire"
)

// The page of a wallet: what it has, and its history with a filter.

func (s *Site) walletPage(ctx context.Context, r *http.Request, l *leaf) error {
	key, err := param.Key("key", r.PathValue("key"))
	if err != nil {
		return err
	}
	q := r.URL.Query()
	l.Filter.Direction, l.Filter.Mint = q.Get("direction"), q.Get("mint")
	filter := wire.HistoryFilter{Direction: l.Filter.Direction}
	filter.Mint, err = param.OptionalKey("mint", l.Filter.Mint)
	if err := cmp.Or(param.OneOf("direction", l.Filter.Direction, "in", "out", "none"), err); err != nil {
		return err
	}

	if l.Wallet, err = s.Source.Wallet(ctx, key, wire.Page{Limit: pageIntents}); err != nil {
		return err
	}
	history, err := s.Source.History(ctx, key, filter, wire.Page{Limit: pageIntents, After: cursor(r)})
	if err != nil {
		return err
	}
	l.Title, l.Raw = "Wallet "+short(key), "/api/wallets/"+key.String()
	l.Unsettled, l.Next = history.Unsettled, history.Next
	settled := counted.Sorted(history.History, func(x *wire.Happening) uint64 { return cmp.Or(x.Height, x.Due) })
	l.Notice = history.Notice
	l.Behind = history.Behind
	l.Live = true

	for _, list := range [][]wire.Happening{settled, l.Unsettled} {
		for i := range list {
			list[i].Time = s.timeOf(ctx, list[i].Height, list[i].Time)
		}
	}

	if len(l.Wallet.Entries) == 0 {
		if known := l.knownKeyOf(key); known != nil && len(settled)+len(l.Unsettled) == 0 {
			l.Known, l.Title, l.Live = known, known.Title, false
			return nil
		}

		if l.SignsFor, err = s.signsFor(ctx, key); err != nil {
			return err
		}
	}

	if err := s.foldOffers(ctx, l); err != nil {
		return err
	}

	l.Rows = s.rowsOf(ctx, l, key, slices.Concat(l.Unsettled, history.Voided, settled))

	return nil
}

// signsFor returns the wallets that have opened the newest sessions for a key.
func (s *Site) signsFor(ctx context.Context, key intent.Key) ([]intent.Key, error) {
	sessions, err := s.Source.History(ctx, key, wire.HistoryFilter{Kind: string(intent.Session)},
		wire.Page{Limit: pageIntents})
	if err != nil {
		return nil, err
	}

	var wallets []intent.Key

	for _, x := range slices.Concat(sessions.Unsettled, sessions.History) {
		if x.Kind == string(intent.Session) && x.Counterparty != nil && !slices.Contains(wallets, *x.Counterparty) {
			wallets = append(wallets, *x.Counterparty)
		}
	}

	return wallets, nil
}

// Holdings returns the wallet's items, with a note for those whose sale or purchase has not settled.
func (l *leaf) Holdings() map[string]string {
	return holdings.Notes(l.Wallet.Items, l.Wallet.ConfirmedItems)
}

// Mints returns the network's mints.
func (l *leaf) Mints() []intent.Mint { return l.network.Mints }

// FilterMint returns the key of the mint that the history is filtered by, "" for all.
func (l *leaf) FilterMint() string { return l.Filter.Mint }

// Filtered reports whether the history is only a part.
func (l *leaf) Filtered() bool { return len(l.filterQuery()) > 0 }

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
	return "?" + q.Encode() + "#history"
}

// CSV returns the address of the history as a table for spreadsheets.
func (l *leaf) CSV() string {
	q := l.filterQuery()
	q.Set("format", "csv")
	q.Set("all", "true")
	return l.Raw + "/history?" + q.Encode()
}

// Left returns what a session can still spend, after its confirmed payments. A lowered limit can be overspent.
func (l *leaf) Left(s wire.Session) string {
	return l.Money(s.Mint, s.MaxVolume-min(s.MaxVolume, *cmp.Or(s.ConfirmedUsed, &s.Used)))
}

// ReceiveOnly reports whether an entry can only be paid.
func (l *leaf) ReceiveOnly(e wire.Entry) bool { return e.Requested == ledger.ReceiveOnly }

// Asked returns what a wallet has asked the vault for.
func (l *leaf) Asked(e wire.Entry) string {
	if e.Requested == ledger.Everything {
		return "everything"
	}
	return l.Amount(e.Mint, e.Requested)
}
