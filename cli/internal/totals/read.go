package totals

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"net/url"
	"slices"

	client "github.com/phantom-paradox/paradox/clients/go"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/internal/usererr"
	"github.com/phantom-paradox/paradox/wire"
)

const (
	// pageSize is the most that a node gives at once.
	pageSize = 200
	// maxPages only ends the pages of a faulty node. An honest one has up to 200 million entries on so many.
	maxPages = 1_000_000
)

// ErrNotWhole means that totals could lack something.
var ErrNotWhole = usererr.Check.Errorf("the node's history is not whole, so there are no totals")

// Read adds up the part of a wallet's history that the API's query parameters in filter select. It holds one page at a
// time. If the node lacks heights that may belong to that part, or is behind, the error is [ErrNotWhole].
func Read(
	ctx context.Context, node *client.Client, wallet, feeOwner intent.Key, filter url.Values, by Grouping,
) (*Totals, error) {
	t := &Totals{
		wallet: wallet, by: by,
		ofKeys: map[intent.Key]sumsByMint{}, ofMints: sumsByMint{}, income: map[intent.Key]*Income{},
	}

	for _, part := range partsOf(filter, wallet == feeOwner) {
		err := t.read(ctx, node, part)

		problem, ok := errors.AsType[*client.Problem](err)
		if ok && problem.Field == "kind" && part.Get("kind") == wire.FeesEvent {
			t.LacksFees = true

			clear(t.income) // Another node may have given the first pages.
		} else if err != nil {
			return nil, err
		}
	}

	return t, nil
}

// partsOf divides a filter into those that are read one after the other. The fee owner's fees are asked for by their
// kind, because a node that does not list them then refuses the request, and does not just leave them out.
func partsOf(filter url.Values, isFeeOwner bool) (parts []url.Values) {
	if !isFeeOwner || filter.Has("kind") || filter.Has("with") || filter.Get("direction") == client.Outward {
		return []url.Values{filter}
	}

	for _, kind := range []string{string(intent.Pay), string(intent.Buy), wire.FeesEvent} {
		part := url.Values{"kind": {kind}}
		maps.Copy(part, filter)

		parts = append(parts, part)
	}

	return parts
}

// read adds all pages that a filter selects.
func (t *Totals) read(ctx context.Context, node *client.Client, filter url.Values) error {
	cursors := map[string]bool{}

	for after := ""; !cursors[after] && len(cursors) < maxPages; {
		cursors[after] = true

		page, err := node.History(ctx, t.wallet, filter, pageSize, after)
		if err != nil {
			return err
		}

		if err := t.addPage(page); err != nil || page.Next == "" {
			return err
		}

		after = page.Next
	}

	return fmt.Errorf("%w: its pages do not end", ErrNotWhole)
}

func (t *Totals) addPage(page *client.History) error {
	if err := page.Incomplete(); err != nil {
		return fmt.Errorf("%w: %w", ErrNotWhole, err)
	}

	if page.Behind {
		return fmt.Errorf("%w: it lacks the latest settled heights", ErrNotWhole)
	}

	t.HasUnsettled = t.HasUnsettled || slices.ContainsFunc(page.Unsettled, isTransfer)

	for k := range page.History {
		if err := t.add(&page.History[k]); err != nil {
			return err
		}
	}

	return nil
}
