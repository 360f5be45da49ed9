package payout

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"math"
	"net/url"
	"slices"
	"strings"
	"time"

	client "github.com/phantom-paradox/paradox/clients/go"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/internal/sanitize"
)

const (
	// historyPage is the most entries that a node gives at once.
	historyPage = 200
	// maxHistoryPages bounds one reading of a history, and so its memory, to a million payments.
	maxHistoryPages = 5000
	// unsettledOfOlderNodes is the number of unsettled payments after which older nodes cut their list.
	unsettledOfOlderNodes = 200
	// syncWait is how long a plan waits for a node that is catching up.
	syncWait = 10 * time.Second
)

// A payment is one that the wallet has signed, here or elsewhere.
type payment struct {
	id intent.ID
	transfer
	memo string
	// state is empty if only the outbox has the payment, and has not seen it settled.
	state  client.State
	time   int64 // time is in Unix seconds.
	height uint64
}

// A transfer is what a payment does with money.
type transfer struct {
	to, mint intent.Key
	amount   uint64
}

func (r *Row) transfer() transfer { return transfer{r.To, r.Mint.Mint, r.Amount} }

// paymentOf returns a signed intent as a payment in no state.
func paymentOf(n *intent.Network, s *intent.Signed) *payment {
	id, _ := s.ID(n) // it was signed over its text
	e := &payment{id: id, memo: s.Memo, time: s.Created}
	if s.Kind == intent.Pay {
		e.transfer = transfer{*s.To, *s.Mint, s.Amount}
	}
	return e
}

// A history is what the node and the outbox know of a wallet's payments.
type history struct {
	node   *client.Client
	wallet intent.Key

	// listed has the settled and unsettled payments that the node lists, or that a node has listed for
	// heights which this one lacks. own has those of the outbox.
	listed, own map[intent.ID]*payment
	// height is the newest settled one that has been read.
	height uint64

	// incomplete is the reason why listed may lack payments, or empty.
	incomplete string
	// lastMissing is the newest height whose payments the node may not have listed, or 0.
	lastMissing uint64
	// blind reports whether there may be payments that the home does not know either.
	blind bool
	// doubted is the account that the user's word would advance, or nil.
	doubted *account
}

// readHistory reads all that the wallet has paid.
func (p *Payout) readHistory(ctx context.Context) (*history, error) {
	h := &history{node: p.Node, wallet: p.Wallet(), listed: map[intent.ID]*payment{}, own: map[intent.ID]*payment{}}
	behind, err := p.awaitSynced(ctx)
	if err != nil {
		return nil, err
	}
	a, err := p.openAccount(ctx, h)
	if err != nil {
		return nil, err
	}
	if _, err := h.update(ctx); err != nil {
		return nil, err
	}
	if err := a.readOwn(); err != nil {
		return nil, err
	}

	a.memory.exchange(h)
	if h.blind, err = a.isBlind(ctx); err != nil {
		return nil, err
	}
	switch {
	case behind != "":
		h.blind = true
		h.incomplete = behind
	case h.blind:
		h.doubted = a
	default:
		a.advance()
	}
	return h, a.memory.write(p.Dir)
}

// awaitSynced gives the node time to catch up. It returns the reason if the node has not.
func (p *Payout) awaitSynced(ctx context.Context) (string, error) {
	late := time.After(min(syncWait, p.Timeout))
	for {
		s, err := p.Node.Status(ctx)
		if err != nil || s.Synced {
			return "", err
		}

		select {
		case <-time.After(retryPause):
		case <-late:
			return "the node is out of step: " + sanitize.Line(s.Why), nil
		case <-ctx.Done():
			return "", ctx.Err()
		}
	}
}

// update reads what the node lists beyond the last reading, and returns the payments that are new.
func (h *history) update(ctx context.Context) (fresh []*payment, err error) {
	// A payment that settles while a page is made can be in neither of its lists. So the unsettled
	// ones come first, in a request of their own.
	filter := url.Values{"kind": {string(intent.Pay)}, "direction": {client.Outward}}
	page, err := h.node.History(ctx, h.wallet, filter, 1, "")
	if err != nil {
		return nil, fmt.Errorf("reading the wallet's payments: %w", err)
	}
	if fresh = h.add(nil, page.Unsettled); len(page.Unsettled) == unsettledOfOlderNodes {
		h.incomplete = fmt.Sprintf("the node may list only %d of the unsettled payments", unsettledOfOlderNodes)
		h.lastMissing = math.MaxUint64
	}

	top, after := h.height, ""
	for range maxHistoryPages {
		if page, err = h.node.History(ctx, h.wallet, filter, historyPage, after); err != nil {
			return fresh, fmt.Errorf("reading the wallet's payments: %w", err)
		}
		if err := page.Incomplete(); err != nil {
			h.incomplete = strings.TrimSuffix(err.Error(), ".")
		}
		for _, gap := range page.Missing {
			h.lastMissing = max(h.lastMissing, gap.Last)
		}

		fresh = h.add(h.add(fresh, page.Unsettled), page.History)
		seen := false
		for _, x := range page.History {
			top, seen = max(top, x.Height), x.Height <= h.height
		}
		if after = page.Next; after == "" || seen {
			h.height = top
			return fresh, nil
		}
	}

	h.height, h.incomplete = top, fmt.Sprintf("only its newest %d pages are read", maxHistoryPages)
	h.lastMissing = math.MaxUint64
	return fresh, nil
}

// add notes the payments among entries of the history, and appends the new ones to fresh.
func (h *history) add(fresh []*payment, list []client.Happening) []*payment {
	for _, x := range list {
		if x.ID == nil || x.Counterparty == nil || x.Mint == nil || x.Amount == nil {
			continue
		}

		e := h.listed[*x.ID]
		if e == nil {
			e = &payment{id: *x.ID, transfer: transfer{*x.Counterparty, *x.Mint, *x.Amount}, memo: x.Memo}
			h.listed[e.id], fresh = e, append(fresh, e)
		}
		if e.state != client.Settled {
			e.state, e.time, e.height = x.State, x.Time, x.Height
		}
	}
	return fresh
}

// all returns the payments that are settled or on their way, the settled and the older ones first.
func (h *history) all() []*payment {
	list := slices.Collect(maps.Values(h.listed))
	for id, e := range h.own {
		if h.listed[id] == nil && e.state == client.Settled {
			list = append(list, e)
		}
	}

	rank := map[client.State]int{client.Settled: -2, client.Accepted: -1}
	slices.SortFunc(list, func(a, b *payment) int {
		return cmp.Or(rank[a.state]-rank[b.state], cmp.Compare(a.time, b.time), slices.Compare(a.id[:], b.id[:]))
	})
	return list
}
