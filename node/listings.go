package node

import (
	"github.com/phantom-paradox/paradox/node/backend"
	"github.com/phantom-paradox/paradox/node/market/catalogues"
	"github.com/phantom-paradox/paradox/node/market/listings"
	"github.com/phantom-paradox/paradox/node/market/sales"
)

// keepShelves adds the task that sorts the pool's offers by kind. It returns nil if the node lists no catalogues.
func keepShelves(r rounds, b *backend.Backend, keeper *catalogues.Keeper) *listings.Index {
	if len(r.cfg.Settings.Catalogues.Sites) == 0 {
		return nil
	}

	index := b.NewShelves(keeper.Current)
	r.life.task(index.Run)

	return index
}

// keepSales adds the task that follows the sales of the listed studios. It returns nil if the node lists no catalogues.
func keepSales(r rounds, b *backend.Backend, keeper *catalogues.Keeper) *sales.Index {
	if len(r.cfg.Settings.Catalogues.Sites) == 0 {
		return nil
	}

	index := b.NewSales(keeper.Current)
	r.life.task(index.Run)

	return index
}
