package paymenthistory

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"math"
	"slices"
	"strconv"

	client "github.com/phantom-paradox/paradox/clients/go"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/sheets/paid"
	"github.com/phantom-paradox/paradox/wire"
)

// withRow returns a payment after one of its rows in a history. A payment with shares has a row for each payee, and
// known is what its other rows have shown, or nil.
func withRow(known *paid.Payment, x *client.Happening) *paid.Payment {
	p := known

	if known == nil || known.State != client.Settled {
		p = &paid.Payment{
			ID: *x.ID, Transfer: paid.Transfer{Mint: *x.Mint}, Memo: x.Memo, State: x.State, Time: x.Time,
			Height: x.Height, IsBySession: x.Signer != nil, Fee: new(uint64),
		}

		if known != nil {
			p.Shares = known.Shares
		}
	}

	switch {
	case x.Leg == wire.ShareLeg:
		if known != nil && known.HasMainPayee() {
			p.Transfer = known.Transfer
			p.Fee = known.Fee
		}

		p.AddShares(intent.Share{To: *x.Counterparty, Amount: *x.Amount})
	case p != known || !p.HasMainPayee() || p.ShareOf(p.To) > 0: // Release 0.12.0 can have stored a share as the whole.
		p.Transfer = paid.Transfer{To: *x.Counterparty, Mint: *x.Mint, Amount: *x.Amount}

		if x.Fee != nil {
			p.Fee = x.Fee
		}
	}

	return p
}

// ReadFor is [Sources.ReadPayee] for the payee of a debt. It also finds out which payments with the debt's memo have
// shares, which the rows of one payee do not show.
func (s Sources) ReadFor(ctx context.Context, d paid.Debt) (*Facts, error) {
	f, unread := s.ReadPayee(ctx, d.To)
	if f == nil || d.Memo == "" {
		return f, unread
	}

	if f.Incomplete != "" { // The outbox knows the shares of payments that the node lacks.
		f.OutboxErr = cmp.Or(f.OutboxErr, f.eachSplitWith(d.Memo, f.addLeftOut))
	}

	if unread != nil {
		return f, unread
	}

	return f, f.readShares(ctx, d.Memo)
}

// readShares adds their shares to the listed payments with a memo. It reads only the newest rows, because a memo can
// recur without end.
func (f *Facts) readShares(ctx context.Context, memo string) error {
	if f.older != nil && f.oldestWithMemo(memo) == math.MaxInt64 {
		f.addOlderFor(paid.Debt{Invoice: memo})
	}

	since := f.oldestWithMemo(memo)
	if since == math.MaxInt64 {
		return nil
	}

	reader := *f
	reader.filter = maps.Clone(f.filter)
	reader.filter.Del("with")
	reader.filter.Set("memo", memo)
	reader.filter.Set("since", strconv.FormatInt(max(1, since-expiryMargin), 10))

	for at := (position{maxRows: historyPage}); !at.isAtBound(); {
		page, err := reader.page(ctx, historyPage, at.after, max(f.Patience, pageTime))
		if err != nil {
			return fmt.Errorf("reading the wallet's payments with the memo %q: %w", memo, err)
		}

		f.list(slices.DeleteFunc(slices.Concat(page.Unsettled, page.History), func(x client.Happening) bool {
			return x.Leg != wire.ShareLeg || x.ID == nil || f.listed[*x.ID] == nil
		}))

		if at.advance(page); at.after == "" {
			break
		}
	}

	return nil
}

// oldestWithMemo returns the time of the oldest listed payment that has a memo and may have unknown shares, or the
// highest number if there is none.
func (f *Facts) oldestWithMemo(memo string) int64 {
	oldest := int64(math.MaxInt64)

	for id, p := range f.listed {
		if p.Memo == memo && f.own[id] == nil && p.HasMainPayee() {
			oldest = min(oldest, p.Time)
		}
	}

	return oldest
}

// eachSplitWith visits the outbox's payments that have shares and a memo. Its index has only their main payees.
func (f *Facts) eachSplitWith(memo string, visit func(s *intent.Signed, settled bool)) error {
	return f.eachWith([]byte(memo), func(s *intent.Signed, settled bool) {
		if s.Kind == intent.Pay && s.IsSplit() && s.Memo == memo {
			visit(s, settled)
		}
	})
}
