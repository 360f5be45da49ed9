package pages

import (
	"context"
	"net/http"
	"slices"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/ledger"
	"github.com/phantom-paradox/paradox/node/api/param"
	"github.com/phantom-paradox/paradox/wire"
)

// The open offers of one wallet: a line on its page, and a list of their own.

const (
	// maxUnfolded is the most open offers that a wallet's page lists one by one, as in web/activity.js.
	maxUnfolded = 3
	// maxOpenOffers is more than a pool holds of one wallet.
	maxOpenOffers = 2 * ledger.NonceWindow
)

// foldOffers replaces the rows of a wallet's open offers with their number, if there are many.
func (s *Site) foldOffers(ctx context.Context, l *leaf) error {
	if len(l.Wallet.Pending) <= maxUnfolded {
		return nil
	}

	list, err := s.Source.Asks(ctx, wire.AskFilter{From: &l.Wallet.Wallet}, wire.Page{Limit: maxOpenOffers})
	if err != nil || len(list.Asks) <= maxUnfolded {
		return err
	}

	isOpen := map[intent.ID]bool{}
	for _, ask := range list.Asks {
		isOpen[ask.ID] = true
	}

	l.OpenOffers = uint64(len(list.Asks))
	l.Wallet.Pending = slices.DeleteFunc(l.Wallet.Pending, func(id intent.ID) bool { return isOpen[id] })
	l.Unsettled = slices.DeleteFunc(l.Unsettled, func(x wire.Happening) bool {
		return x.ID != nil && isOpen[*x.ID] && x.Voided == nil
	})

	return nil
}

// sellerPage lists all offers of a wallet that can still sell, also private ones.
func (s *Site) sellerPage(ctx context.Context, r *http.Request, l *leaf) error {
	key, err := param.Key("key", r.PathValue("key"))
	if err != nil {
		return err
	}

	l.Title = "Offers of " + short(key)
	l.Raw = "/api/asks?from=" + key.String()
	l.Live = true
	l.Search = search{Path: "/offers/" + key.String(), after: cursor(r)}

	next, err := s.listAsks(ctx, l, wire.AskFilter{From: &key}, cursor(r))
	l.Search.linkPages(next)

	return err
}
