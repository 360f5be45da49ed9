package backend

import (
	"github.com/phantom-paradox/paradox/internal/catalogue"
	"github.com/phantom-paradox/paradox/node/backend/query"
	"github.com/phantom-paradox/paradox/node/market/listings"
)

// NewShelves returns an index of the pool's offers for the market's pages. A node can have only one.
func (be *Backend) NewShelves(catalogues func() *catalogue.Set) *listings.Index {
	return listings.New(listings.Config{
		Mints: be.File.Intents().Mints, Catalogues: catalogues, TakeChanges: be.Pool.TakeAskChanges, Logger: be.Logger,
		NewCheck: func() (listings.Check, error) { return query.NewAskCheck(be.queries) },
	})
}
