package backend

import (
	"context"

	"github.com/phantom-paradox/paradox/internal/catalogue"
	"github.com/phantom-paradox/paradox/node/backend/query"
	"github.com/phantom-paradox/paradox/node/market/listings"
	"github.com/phantom-paradox/paradox/node/market/sales"
)

// NewShelves returns an index of the pool's offers for the market's pages. A node can have only one.
func (be *Backend) NewShelves(catalogues func() *catalogue.Set) *listings.Index {
	return listings.New(listings.Config{
		Mints: be.File.Intents().Mints, Catalogues: catalogues, TakeChanges: be.Pool.TakeAskChanges, Logger: be.Logger,
		NewCheck: func() (listings.Check, error) { return query.NewAskCheck(be.queries) },
	})
}

// NewSales returns an index of the settled sales for the market's pages.
func (be *Backend) NewSales(catalogues func() *catalogue.Set) *sales.Index {
	return sales.New(sales.Config{
		Catalogues: catalogues, Clock: be.queries.Clock, Logger: be.Logger,
		Settled: func() (uint64, bool) {
			isCurrent := be.queries.Ready() == nil // It comes first, so that the height is not older.

			return be.queries.Engine.Status().Height, isCurrent
		},
		Read: func(ctx context.Context, height uint64) (sales.Height, error) {
			return query.ReadSales(ctx, be.queries, height)
		},
	})
}

// Royalty returns the royalty of an item for the market's pages, in hundredths of a percent.
func (be *Backend) Royalty(item string) (uint16, error) { return query.RoyaltyOf(be.queries, item) }

// ItemsNamed returns the items of any issuer that have a name, for the pages' search.
func (be *Backend) ItemsNamed(name string) ([]string, error) {
	return query.ItemsNamed(be.queries, name)
}
