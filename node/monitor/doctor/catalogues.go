package doctor

import (
	"context"
	"errors"
	"io/fs"
	"time"

	"github.com/phantom-paradox/paradox/internal/catalogue"
	"github.com/phantom-paradox/paradox/internal/plural"
	"github.com/phantom-paradox/paradox/node/market/catalogues"
)

// catalogues reports how the node's latest poll of each site went. It makes no request.
func (v *visit) catalogues(context.Context) (found []Finding) {
	if v.file == nil {
		return nil
	}

	const name = "catalogue"

	// The node's own sites come from its folder, since it may have been started with a flag.
	sites, err := catalogues.ReadStatus(v.c.CatalogueDir(), v.file.Hash())
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return []Finding{warn(name, "Restart the node, which copies the catalogues again.", "%w", err)}
	}

	isPolled := map[string]bool{}

	for _, s := range sites {
		held := plural.Count(len(s.Signed), "catalogue")
		isPolled[s.Site] = s.Failure != "" || s.Listed != 0

		if s.Failure != "" {
			found = append(found, warn(name, "Send the studio the output of: paradox catalogue check "+s.Site,
				"%s: %s; the node keeps %s", s.Site, s.Failure, held))
		} else if s.Listed != 0 {
			listed := time.Unix(s.Listed, 0).UTC().Format("2006-01-02 15:04 MST")
			found = append(found, ok(name, "%s: %s, as of %s", s.Site, held, listed))
		}
	}

	for _, text := range v.c.Catalogues.Sites {
		if site, err := catalogue.ParseSite(text, nil); err == nil && !isPolled[site.String()] {
			found = append(found, ok(name, "%s: not copied yet; the node begins with that when it starts", site))
		}
	}

	return found
}
