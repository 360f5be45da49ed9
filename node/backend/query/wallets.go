package query

import (
	"context"
	"fmt"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/ledger"
	"github.com/phantom-paradox/paradox/node/consensus"
	"github.com/phantom-paradox/paradox/wire"
)

const (
	// maxPendingShown is how many pending intents the answer about a wallet lists; a funded wallet may have 1,024.
	maxPendingShown = 200
)

// Wallet returns a wallet's entry in the state and its pending intents.
func (rd *Reader) Wallet(_ context.Context, key intent.Key, p wire.Page) (*wire.Wallet, error) {
	return steady(rd, func(v *ledger.StateReader, s *consensus.Status) (*wire.Wallet, error) {
		out := &wire.Wallet{Wallet: key, Entries: []wire.Entry{}, Items: []string{},
			Pending: []intent.ID{}, Height: s.Height}
		entries, err := v.Accounts(key)
		if err != nil {
			return nil, fmt.Errorf("reading the entries of %s: %w", key, err)
		}
		for _, e := range entries {
			m, _ := rd.Net.MintOf(e.Mint)
			out.Entries = append(out.Entries, wire.Entry{Mint: e.Mint, Symbol: m.Symbol, Number: e.Number,
				Balance: e.Balance, Requested: e.Requested, Spendable: e.Spendable()})
			if s.Union != nil {
				out.Entries[len(out.Entries)-1].Confirmed = new(s.Union.Spendable(e))
			}
		}

		moving, err := rd.movingAsks(v, key)
		if err != nil {
			return nil, err
		}

		pending := rd.unsettledOf(key, s)

		rd.addSessionChanges(out, s.Union, pending)
		if err := rd.addSessions(out, v, s.Union, pending); err != nil {
			return nil, err
		}

		out.Issued, err = v.IssuedBy(key)
		if err != nil {
			return nil, fmt.Errorf("counting the items that %s has issued: %w", key, err)
		}

		items, err := v.ItemsOf(key, p.After, p.Limit+1)
		if err != nil {
			return nil, fmt.Errorf("reading the items of %s: %w", key, err)
		}
		if len(items) > p.Limit {
			items = items[:p.Limit]
			out.Next = items[p.Limit-1]
		}

		out.Items = append(out.Items, items...)
		if rd.File.Params.Slice != 0 {
			out.ConfirmedItems = confirmedItems(s.Union, key, items, p.After == "")
		}

		for i, e := range append(pending, moving...) {
			if i == maxPendingShown {
				break
			}
			out.Pending = append(out.Pending, e.ID)
		}
		return out, nil
	})
}

// confirmedItems returns a page of a wallet's settled items as it is after a union, which may be nil. The first page
// has all that the wallet has bought, which its windows of nonces bound.
func confirmedItems(u *ledger.Union, wallet intent.Key, settled []string, first bool) []string {
	items := []string{}
	if u == nil {
		return append(items, settled...)
	}

	if first {
		items = append(items, u.Bought(wallet)...)
	}
	for _, item := range settled {
		if _, sold := u.Buyer(item); !sold {
			items = append(items, item)
		}
	}
	return items
}
