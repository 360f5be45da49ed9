package pages

import (
	"context"
	"errors"
	"regexp"
	"slices"
	"strings"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/wire"
)

// The earlier intents that a sentence needs.

// keptIntents is how many intents, and how many links between two, a site remembers: those of twenty pages.
const keptIntents = 20 * pageIntents

// refundMemo matches the memo of a refund, which has a payment's id or its beginning (docs/spec/request.md).
var refundMemo = regexp.MustCompile(`^refund (?:([a-z2-7]{52})|([a-z2-7]{40}) [0-9a-f]{16})$`)

// intentOf returns the intent with an id, or nil if this node cannot read it.
func (s *Site) intentOf(ctx context.Context, id *intent.ID) *intent.Intent {
	if id == nil {
		return nil
	}

	if i, ok := s.intents.Get(*id); ok {
		return i
	}

	status, err := s.Source.Intent(ctx, *id)
	if err != nil {
		return nil
	}

	return s.remember(*id, status.Intent)
}

// remember parses an intent and keeps it for [Site.intentOf]. It returns nil if the intent is malformed.
func (s *Site) remember(id intent.ID, raw wire.IntentJSON) *intent.Intent {
	signed, err := intent.ParseJSON(raw, s.Network)
	if err != nil {
		return nil
	}

	s.intents.Add(id, &signed.Intent)

	return &signed.Intent
}

// earlierOf returns the ask of a buy, the payment that a refund returns, or the terms that a budget replaces. It
// returns nil if there is no such intent, or if this node does not find it.
func (s *Site) earlierOf(ctx context.Context, id intent.ID, i *intent.Intent) *intent.Intent {
	if i.Kind == intent.Buy {
		return s.intentOf(ctx, i.Ask)
	}

	earlier, ok := s.links.Get(id)
	if ok {
		return earlier
	}

	var err error

	switch {
	case i.Replaces != 0:
		earlier, err = s.replacedBy(ctx, i)
	case i.Kind == intent.Pay && len(i.Shares) == 0 && refundMemo.MatchString(i.Memo):
		earlier, err = s.refundedBy(ctx, i)
	default:
		return nil
	}

	if err == nil && ctx.Err() == nil {
		s.links.Add(id, earlier)
	}

	return earlier
}

// replacedBy looks for the terms that a budget replaces among the wallet's newest sessions.
func (s *Site) replacedBy(ctx context.Context, budget *intent.Intent) (*intent.Intent, error) {
	filter := wire.HistoryFilter{Kind: string(intent.Session)}

	page, err := s.Source.History(ctx, budget.From, filter, wire.Page{Limit: pageIntents})
	if err != nil {
		return nil, err
	}

	for _, x := range slices.Concat(page.History, page.Unsettled) {
		if x.Nonce == budget.Replaces {
			return s.intentOf(ctx, x.ID), nil
		}
	}

	return nil, nil
}

// refundedBy returns the payment that a refund's memo names. Anyone can write such a memo, so the payment counts only
// if it has settled, and has brought at least the refund's amount from the refund's payee to its payer.
func (s *Site) refundedBy(ctx context.Context, refund *intent.Intent) (*intent.Intent, error) {
	match := refundMemo.FindStringSubmatch(refund.Memo)
	prefix := "bafkrei" + match[1] + match[2]

	id, err := intent.ParseID(prefix)
	if err != nil {
		if id, err = s.completeID(ctx, refund, prefix); err != nil {
			return nil, ignoreNotFound(err)
		}
	}

	status, err := s.Source.Intent(ctx, id)
	if err != nil {
		return nil, ignoreNotFound(err)
	}

	paid := s.remember(id, status.Intent)
	if status.State != wire.Settled || paid == nil || paid.Kind != intent.Pay {
		return nil, nil
	}

	part := paid.ShareOf(refund.From)
	if *paid.To == refund.From {
		part = paid.Amount
	}

	if paid.From != *refund.To || *paid.Mint != *refund.Mint || refund.Amount > part {
		return nil, nil
	}

	return paid, nil
}

// completeID looks for the beginning of an id among the newest payments that a refund can return.
func (s *Site) completeID(ctx context.Context, refund *intent.Intent, prefix string) (intent.ID, error) {
	filter := wire.HistoryFilter{Kind: string(intent.Pay), Direction: wire.Outward, With: &refund.From}

	page, err := s.Source.History(ctx, *refund.To, filter, wire.Page{Limit: pageIntents})
	if err != nil {
		return intent.ID{}, err
	}

	for _, x := range page.History {
		if x.ID != nil && strings.HasPrefix(x.ID.String(), prefix) {
			return *x.ID, nil
		}
	}

	return intent.ID{}, wire.ErrNotFound
}

func ignoreNotFound(err error) error {
	if errors.Is(err, wire.ErrNotFound) {
		return nil
	}

	return err
}
