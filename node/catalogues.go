package node

import (
	"context"
	"fmt"

	"github.com/phantom-paradox/paradox/node/market/catalogues"
)

// keepCatalogues adds the task that copies the catalogues of api.catalogues.
func keepCatalogues(r rounds) (*catalogues.Keeper, error) {
	settings := r.cfg.Settings

	keeper, err := catalogues.New(catalogues.Config{
		Dir: settings.CatalogueDir(), Sites: settings.Catalogues.Sites, MaxSize: settings.Catalogues.Bytes(),
		Network: r.cfg.File.Intents(), Logger: r.log.With("part", "catalogues"), Clock: r.clock.Now,
	})
	if err != nil {
		return nil, fmt.Errorf("api.catalogues: %w", err)
	}

	r.life.task(func(ctx context.Context) error {
		keeper.Run(ctx)

		return nil
	})

	return keeper, nil
}
