package query

import (
	"context"
	"fmt"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/ledger"
	"github.com/phantom-paradox/paradox/node/market/sales"
	"github.com/phantom-paradox/paradox/wire"
)

// ReadSales reads a settled height for the market's figures. It bypasses the caches, which serve the newest heights.
func ReadSales(ctx context.Context, rd *Reader, height uint64) (sales.Height, error) {
	if err := rd.pruned(height); err != nil {
		return sales.Height{}, err
	}

	rec, err := rd.Records.Round(height)
	if err != nil {
		return sales.Height{}, err
	}

	if rec == nil {
		return sales.Height{}, wire.ErrNotFound
	}

	header, err := ledger.ParseHeader(rec.Certificate.Body)
	if err != nil {
		return sales.Height{}, fmt.Errorf("the record of height %d: %w", height, err)
	}

	out := sales.Height{Time: header.Time, Size: len(rec.Outcome.Accepted)}
	if settled := rec.Settlement.At / 1000; settled > 0 { // A window that closes early settles before its header's time.
		out.Time = min(out.Time, settled)
	}

	if out.Size > rec.Outcome.Payments { // Otherwise it has no ask, and so no sale.
		out.Intents, err = rd.readBatch(ctx, header)
	}

	return out, err
}

// RoyaltyOf returns the royalty of an item in hundredths of a percent, which is 0 for an unknown item.
func RoyaltyOf(rd *Reader, item string) (uint16, error) {
	v, _, err := rd.State()
	if err != nil {
		return 0, err
	}

	return v.Royalty(item)
}

const (
	// maxNamesakes is how many items of one name a search returns, which is a page of them.
	maxNamesakes = 50
	// maxItemsSearched bounds the items that a search by name reads, because the state sorts them by their issuers.
	maxItemsSearched = 20_000
)

// ItemsNamed returns the items of any issuer that have a name. It can miss some on a network with very many items.
func ItemsNamed(rd *Reader, name string) ([]string, error) {
	if _, _, isName := intent.ItemIssuer(intent.Key{}.String() + "/" + name); !isName {
		return nil, nil
	}

	v, _, err := rd.State()
	if err != nil {
		return nil, err
	}

	return v.ItemsNamed(name, maxNamesakes, maxItemsSearched)
}
