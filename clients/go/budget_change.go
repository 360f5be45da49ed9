package client

import (
	"context"
	"fmt"
	"net/url"
	"slices"
	"strconv"
	"time"

	"github.com/phantom-paradox/paradox/intent"
)

const (
	// repeatWindow is for how many seconds after a change the same terms count as a retry, and do not extend a budget.
	repeatWindow = 3600
	// maxRecentOpenings bounds the search for that change. Only openings in other mints can be newer.
	maxRecentOpenings = 16
)

// defaultEnd returns the end of the last whole period within 366 days. A remainder after it would have a whole limit.
func (b *Budget) defaultEnd(replaced *StandingSession, now int64) int64 {
	if b.Period.Number() == 0 {
		return now + intent.MaxStandingLife
	}

	start := now
	if replaced != nil {
		start = min(max(replaced.Start, 0), now) // It is a node's word.
	}

	return b.Period.Begin(start, now+intent.MaxStandingLife)
}

// end returns when the budget ends if it is set now. The old end is a node's word, so the default caps it.
func (b *Budget) end(replaced *StandingSession, now int64, isRetry bool) int64 {
	if b.Life != 0 {
		return now + int64(b.Life/time.Second)
	}

	if replaced != nil && replaced.Expires > now && (isRetry || !b.hasTermsOf(replaced)) {
		return min(replaced.Expires, b.defaultEnd(replaced, now))
	}

	return b.defaultEnd(replaced, now)
}

// hasTermsOf reports whether a session has the budget's limit, payees and actions.
func (b *Budget) hasTermsOf(s *StandingSession) bool {
	return b.Limit == s.MaxVolume && slices.Equal(intent.SortPayees(b.Payees), intent.SortPayees(s.Payees)) &&
		slices.Equal(b.actions(), slices.Sorted(slices.Values(withoutCancel(s.Actions))))
}

// isRetry reports whether setting a budget repeats a recent change that has not extended the session. It asks the node
// and not the outbox, because a caller also retries after a failed wait, or from another machine.
func (o *Owner) isRetry(ctx context.Context, b *Budget, s *StandingSession, now int64) (bool, error) {
	if s == nil || b.Life != 0 || !b.hasTermsOf(s) {
		return false, nil
	}

	since := now - repeatWindow
	filter := url.Values{"kind": {"session"}, "with": {b.Wallet.String()}, "since": {strconv.FormatInt(since, 10)}}

	page, err := o.Node.History(ctx, b.Key, filter, maxRecentOpenings, "")
	if err != nil {
		return false, fmt.Errorf("reading the key's recent changes: %w", err)
	}

	for _, row := range only(page.History, func(row Happening) bool { return row.ID != nil }) {
		opening, err := o.show(ctx, *row.ID)
		if err != nil {
			return false, fmt.Errorf("reading the key's recent changes: %w", err)
		}

		if i := opening.signed; i.From == b.Wallet && i.Nonce == s.Nonce {
			return i.Replaces != 0 && i.Created > since && i.Ends < b.defaultEnd(s, i.Created), nil
		}
	}

	return false, nil
}
