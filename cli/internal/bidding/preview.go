package bidding

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"

	client "github.com/phantom-paradox/paradox/clients/go"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/internal/sanitize"
)

// PreviewClosing returns the lines that a seller reads before it closes a lot: the damaged links, the higher bids that
// cannot win, and the bid that wins as things stand.
func PreviewClosing(
	ctx context.Context, t *client.Trader, l *client.Lot, bids []*client.Bid, invalid []string,
) (string, error) {
	var lines strings.Builder

	for _, reason := range invalid {
		fmt.Fprintf(&lines, "damaged  %s\n", sanitize.Line(reason))
	}

	ranked := slices.Clone(bids)
	slices.SortStableFunc(ranked, func(a, b *client.Bid) int { return cmp.Compare(b.Amount, a.Amount) })

	for _, b := range ranked {
		m, _ := t.File.Intents().MintOf(b.Lot.Mint)
		offer := fmt.Sprintf("%s from %s", intent.FormatUnits(b.Amount, m), b.Bidder)

		if b.Lot != *l {
			fmt.Fprintf(&lines, "skip     %s: it is not a bid on this lot\n", offer)
			continue
		}

		s, err := t.Status(ctx, b)
		if err != nil {
			return "", err
		}

		if s.State != client.BidOver && s.State != client.BidUncovered {
			fmt.Fprintf(&lines, "best     %s\n", offer)
			PrintRoyalty(&lines, m, l.Royalty, b.Amount)

			return lines.String(), nil
		}

		fmt.Fprintf(&lines, "skip     %s: %s\n", offer, sanitize.Line(s.Detail))
	}

	return lines.String() + "best     none: no bid can pay now\n", nil
}
