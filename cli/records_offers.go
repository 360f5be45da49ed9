package cli

import (
	"context"
	"fmt"
	"io"
	"maps"
	"net/url"
	"slices"

	client "github.com/phantom-paradox/paradox/clients/go"
	"github.com/phantom-paradox/paradox/intent"
)

const (
	// maxOfferRows is how many open offers a terminal lists one by one. More would bury the other rows.
	maxOfferRows = 3
	// maxUnsettled is how many of a wallet's unsettled intents a node lists.
	maxUnsettled = 200
)

// foldedOffers stands for the open offers that a table leaves out.
type foldedOffers struct {
	count int
	isCut bool // isCut is set if the node's list was full, so that there can be more.
}

// foldOffers takes the open offers out of a node's list of unsettled intents, unless they are few.
func foldOffers[T any](list []T, isOffer func(T) bool) ([]T, foldedOffers) {
	rest := slices.DeleteFunc(slices.Clone(list), isOffer)
	if len(list)-len(rest) <= maxOfferRows {
		return list, foldedOffers{}
	}

	return rest, foldedOffers{count: len(list) - len(rest), isCut: len(list) >= maxUnsettled}
}

func (f foldedOffers) print(w io.Writer, seller intent.Key) {
	if f.count == 0 {
		return
	}

	if f.isCut {
		fmt.Fprint(w, "At least ")
	}

	fmt.Fprintf(w, "%d open offers: paradox asks --seller %s\n", f.count, seller)
}

// A historyReader returns pages of a wallet's history.
type historyReader interface {
	History(ctx context.Context, who intent.Key, filter url.Values, limit int, after string) (*client.History, error)
}

// A foldingReader reads a history without its open offers, so that they do not count towards --limit.
type foldingReader struct {
	node   historyReader
	offers foldedOffers
}

// History implements historyReader.
func (r *foldingReader) History(
	ctx context.Context, who intent.Key, filter url.Values, limit int, after string,
) (*client.History, error) {
	page, err := r.node.History(ctx, who, filter, limit, after)
	if err != nil || after != "" {
		return page, err
	}

	page.Unsettled, r.offers = foldOffers(page.Unsettled, func(x client.Happening) bool {
		return x.Kind == string(intent.Ask) && x.State == client.Pending && !x.Confirmed && x.Voided == nil
	})
	if !r.offers.isCut || filter.Has("direction") {
		return page, nil
	}

	// The offers can have pushed the wallet's own payments and purchases out of the node's list.
	outward := url.Values{"direction": {client.Outward}}
	maps.Copy(outward, filter)

	paying, err := r.node.History(ctx, who, outward, 1, "")
	if err != nil {
		return nil, err
	}

	for _, x := range paying.Unsettled {
		isSame := func(y client.Happening) bool { // A payment has a row for each of its payees.
			return textOf(x.ID) == textOf(y.ID) && textOf(x.Counterparty) == textOf(y.Counterparty)
		}
		if !slices.ContainsFunc(page.Unsettled, isSame) {
			page.Unsettled = append(page.Unsettled, x)
		}
	}

	return page, nil
}
