package studio

import (
	"context"
	"net/http"
	"os"
	"path/filepath"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/internal/catalogue"
	"github.com/phantom-paradox/paradox/internal/plainerr"
	"github.com/phantom-paradox/paradox/internal/usererr"
)

// Checked is the result of [Check].
type Checked struct {
	Site string `json:"site"`
	// Catalogues has those whose files have all passed.
	Catalogues []Summary `json:"catalogues"`
	// Size is the number of bytes that count against api.catalogue_size.
	Size   int64    `json:"size"`
	Faults []string `json:"faults"`
	// Stale is the result of [LastBuilds.Stale]. Nodes accept such editions.
	Stale []string `json:"stale,omitempty"`
}

// FindSite returns the site that a user means. A text that can be a domain is one, even if a folder has that name.
func FindSite(text string, transport http.RoundTripper) (catalogue.Site, error) {
	site, err := catalogue.ParseSite(text, transport)
	if err == nil {
		return site, nil
	}
	if info, statErr := os.Stat(text); statErr != nil || !info.IsDir() {
		return site, usererr.Input.Errorf("%w, and not a folder", err)
	}

	return catalogue.Site{Folder: filepath.Clean(text)}, nil
}

// Check reads a site as a node does, except that it stores nothing and goes on after a fault.
func Check(ctx context.Context, site catalogue.Site, n *intent.Network, maxSize int64) *Checked {
	checked := &Checked{Site: site.String(), Catalogues: []Summary{}, Faults: []string{}}

	list, err := site.List(ctx, networkOf(n))
	if err != nil {
		checked.Faults = append(checked.Faults, plainerr.Text(err))

		return checked
	}

	read := catalogue.Reader{Fetch: site.Fetch, MaxSize: maxSize, MaxFaults: maxFaults}.Read(ctx, list.Own)
	checked.Size = read.Size

	for _, e := range read.Editions {
		checked.Catalogues = append(checked.Catalogues, summarize(e))
	}

	for _, fault := range read.Faults {
		checked.Faults = append(checked.Faults, plainerr.Text(fault))
	}

	return checked
}
