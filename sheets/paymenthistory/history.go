package paymenthistory

import (
	"context"
	"errors"
	"fmt"
	"math"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"time"

	client "github.com/phantom-paradox/paradox/clients/go"
	"github.com/phantom-paradox/paradox/internal/backoff"
	"github.com/phantom-paradox/paradox/internal/sanitize"
	"github.com/phantom-paradox/paradox/wire"
)

const (
	// historyPage is the most entries that a node gives at once.
	historyPage = 200
	// newsPage is the size of the first page after an earlier reading, since which few payments are usually new.
	newsPage = 2 * maxUncached
	// maxHistoryRows bounds one reading of a history, and so its memory.
	maxHistoryRows = 1_000_000
	// maxHistoryPages only ends the pages of a faulty node. An honest one can give an empty page for each 4,096 events
	// of other wallets, and these cover hundreds of millions.
	maxHistoryPages = 100_000
	// syncWait is how long a plan waits for a node that is catching up, and syncPoll how often it asks.
	syncWait = 10 * time.Second
	syncPoll = 500 * time.Millisecond
	// pageTime exceeds the 20 seconds for which a busy node lets a request wait, and maxBusyAnswers bounds how often
	// one page is asked for.
	pageTime       = 30 * time.Second
	maxBusyAnswers = 100
)

// A position is how far a reading of a history has come.
type position struct {
	after                string
	pages, rows, maxRows int
	// isStuck is set if the node has repeated a cursor, or if the only node has gone back to a later event.
	isStuck, isAlone bool
}

func (p *position) advance(page *client.History) {
	goesBack := eventOf(p.after) != 0 && eventOf(page.Next) > eventOf(p.after)+1
	p.isStuck = page.Next == p.after || (goesBack && p.isAlone)
	p.after = page.Next
	p.pages++
	p.rows += len(page.History)
}

// hasReached reports whether the rest of the history lies at or before an event.
func (p *position) hasReached(event uint64) bool {
	return 0 < eventOf(p.after) && eventOf(p.after) <= event
}

// eventOf returns the number of the vault's event with which a cursor begins, or 0 for a cursor of another form.
func eventOf(cursor string) uint64 {
	digits, _, _ := strings.Cut(cursor, ".")
	number, _ := strconv.ParseUint(digits, 10, 64)

	return number
}

func (p *position) isAtBound() bool {
	return p.isStuck || p.rows >= p.maxRows || p.pages == maxHistoryPages
}

// awaitSynced gives the node time to catch up. It returns the reason if the node has not.
func (f *Facts) awaitSynced(ctx context.Context, timeout time.Duration) (string, error) {
	late := time.After(min(syncWait, timeout))
	for {
		s, err := f.Node.Status(ctx)
		if err != nil || s.Synced {
			return "", err
		}

		select {
		case <-time.After(syncPoll):
		case <-late:
			return "the node is out of step: " + sanitize.Line(s.Why), nil
		case <-ctx.Done():
			return "", ctx.Err()
		}
	}
}

// update is [Facts.Update] at the preferred node.
func (f *Facts) update(ctx context.Context) (isForeign bool, _ error) {
	// A payment that settles while a page is made can be in neither of its lists. So the unsettled
	// ones come first, in a request of their own.
	page, err := f.page(ctx, 1, "", f.Patience)
	if err != nil {
		return false, fmt.Errorf("reading the wallet's payments: %w", err)
	}

	f.IsBehind = false
	f.noteMark(page)
	f.noteLister()

	isForeign = f.list(page.Unsettled)

	top := f.height
	event := f.event
	at := position{maxRows: f.maxRows, isAlone: !f.Node.HasOthers()}

	for !at.isAtBound() {
		limit := historyPage
		if at.pages == 0 && f.height > 0 {
			limit = newsPage
		}

		if page, err = f.page(ctx, limit, at.after, max(f.Patience, pageTime)); err != nil {
			return isForeign, fmt.Errorf("reading the wallet's payments: %w", err)
		}
		f.noteGaps(page)
		f.noteMark(page)
		f.noteLister()

		isForeign = f.list(slices.Concat(page.Unsettled, page.History)) || isForeign
		seen := false
		for _, x := range page.History {
			top = max(top, x.Height)
			seen = x.Height <= f.height
		}
		if at.advance(page); at.pages == 1 && !seen {
			event = f.landmark(ctx, page, limit)
		}
		if at.after == "" || seen || (f.event <= event && at.hasReached(f.event)) {
			f.height = top
			f.event = event
			return isForeign, nil
		}

		if f.Progress != nil {
			f.Progress(at.pages)
		}
	}

	f.isCut = true
	f.height = top
	f.Incomplete = fmt.Sprintf("only its newest %d payments are read", at.rows)
	f.lastMissing = math.MaxUint64
	return isForeign, nil
}

// noteGaps notes the heights that a page lacks.
func (f *Facts) noteGaps(page *client.History) {
	if err := page.Incomplete(); err != nil {
		f.Incomplete = strings.TrimSuffix(err.Error(), ".")
	}

	for _, gap := range page.Missing {
		f.lastMissing = max(f.lastMissing, gap.Last)
		f.gaps[gap.First] = gap.Last
	}
}

// noteMark notes whether a page is that of a node which is behind.
func (f *Facts) noteMark(page *client.History) {
	if page.Behind {
		f.IsBehind = true
		f.Incomplete = wire.BehindNotice
		f.lastMissing = math.MaxUint64
	}
}

// landmark returns the event at which a short first page has ended, or 0. A later reading can stop there, although no
// payment marks the place. A node that is catching up gives none, since no later reading would make up
// for an event that it has passed over.
func (f *Facts) landmark(ctx context.Context, first *client.History, limit int) uint64 {
	if first.Next == "" || len(first.History) == limit || f.IsBehind || !f.isSynced(ctx) {
		return 0
	}

	return eventOf(first.Next)
}

// isSynced reports whether the node says that it has caught up.
func (f *Facts) isSynced(ctx context.Context) bool {
	ctx, cancel := context.WithTimeout(ctx, syncWait)
	defer cancel()

	s, err := f.Node.Status(ctx)

	return err == nil && s.Synced
}

// page reads a page of the history. If the sources have patience, each request gets some time.
func (f *Facts) page(ctx context.Context, limit int, after string, timeout time.Duration) (*client.History, error) {
	if f.Patience == 0 {
		return f.Node.History(ctx, f.Wallet, f.filter, limit, after)
	}

	for answers := 1; ; answers++ {
		limited, cancel := context.WithTimeout(ctx, timeout)
		page, err := f.Node.History(limited, f.Wallet, f.filter, limit, after)

		cancel()

		if !isBusy(err) || answers == maxBusyAnswers || backoff.Sleep(ctx, syncPoll) != nil {
			return page, err
		}
	}
}

func isBusy(err error) bool {
	p, ok := errors.AsType[*client.Problem](err)

	return ok && (p.StatusCode == http.StatusTooManyRequests || p.Reason == wire.ReasonBusy)
}

// list notes the payments among entries of the history, and reports whether a new one is from elsewhere.
func (f *Facts) list(entries []client.Happening) (isForeign bool) {
	for _, x := range entries {
		if x.ID == nil || x.Counterparty == nil || x.Mint == nil || x.Amount == nil {
			continue
		}

		isNew := f.Payment(*x.ID) == nil

		f.listed[*x.ID] = withRow(f.listed[*x.ID], &x)
		f.correctByOutbox(*x.ID)

		if isNew {
			isForeign = true
			f.Foreign = append(f.Foreign, f.listed[*x.ID])
		}
	}
	return isForeign
}
