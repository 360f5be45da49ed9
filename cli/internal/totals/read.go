package totals

import (
	"context"
	"fmt"
	"net/url"
	"slices"

	client "github.com/phantom-paradox/paradox/clients/go"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/internal/usererr"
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
	ctx context.Context, node *client.Client, wallet intent.Key, filter url.Values, by Grouping,
) (*Totals, error) {
	t := &Totals{wallet: wallet, by: by, ofKeys: map[intent.Key]sumsByMint{}, ofMints: sumsByMint{}}
	cursors := map[string]bool{}

	for after := ""; !cursors[after] && len(cursors) < maxPages; {
		cursors[after] = true

		page, err := node.History(ctx, wallet, filter, pageSize, after)
		if err != nil {
			return nil, err
		}

		if err := t.addPage(page); err != nil {
			return nil, err
		}

		if page.Next == "" {
			return t, nil
		}

		after = page.Next
	}

	return nil, fmt.Errorf("%w: its pages do not end", ErrNotWhole)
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
