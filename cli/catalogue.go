package cli

import (
	"context"
	"fmt"
	"time"

	"github.com/phantom-paradox/paradox/cli/internal/studio"
	"github.com/phantom-paradox/paradox/internal/catalogue"
	"github.com/phantom-paradox/paradox/internal/sanitize"
	"github.com/phantom-paradox/paradox/internal/usererr"
	"github.com/phantom-paradox/paradox/node/config"
)

type catalogueCmd struct {
	Build catalogueBuildCmd `cmd:"" help:"Sign a folder of pictures and Metaplex files for your web site."`
	Check catalogueCheckCmd `cmd:"" help:"Read a site's catalogues as a node does; exit 4 for a fault."`
}

type catalogueBuildCmd struct {
	Folder string `arg:"" help:"The folder with the items' pictures and JSON files."`

	Domain string  `required:"" help:"The domain that will publish the catalogue." placeholder:"DOMAIN"`
	Out    string  `required:"" help:"The site's web root, in which .well-known/paradox is written." placeholder:"DIR"`
	Prefix string  `help:"Begin each item's name with this: with ape-, 0.json describes ape-0." placeholder:"TEXT"`
	Terms  *string `help:"Put this sentence before the terms of each item's card." placeholder:"TEXT"`
	Home   string  `help:"Directory of the key and the network file; default: ~/.paradox." placeholder:"DIR"`

	keyFlags     `embed:""`
	networkFlags `embed:""`
}

func (catalogueBuildCmd) Help() string {
	return `sword.png or sword.json describes the item sword, and cup-.png every item whose name begins with cup-.
collection.json has the studio's name and logo. Sign with the key that issues the items. See docs/catalogues.md.`
}

func (c catalogueBuildCmd) Run(ctx context.Context, a *app, settings *config.Loaded) error {
	file, err := a.network(settings)
	if err != nil {
		return err
	}

	key, err := c.load(ctx, a, settings)
	if err != nil {
		return err
	}

	built, err := studio.Build(ctx, studio.Options{
		Folder: c.Folder, Out: c.Out, Domain: c.Domain, Prefix: c.Prefix, Terms: c.Terms,
		Network: file.Intents(), Key: key, Now: a.now(),
	})
	if err != nil {
		return err
	}

	for _, warning := range built.Warnings {
		a.note("warning: %s\n", sanitize.Line(warning))
	}

	if hint := built.CaseHint(); hint != "" {
		a.note("%s\n", hint)
	}

	// A build needs no writable home. Without the record, a check still shows the edition's date.
	_ = studio.LastBuilds{Home: settings.Home, Network: file.Intents().Hash}.Record(built.Summary)

	return a.print(built, built.Print)
}

type catalogueCheckCmd struct {
	Site string `arg:"" help:"A domain, or the folder that build has written."`

	Size string `name:"api-catalogue-size" help:"The size that a node allows; default: the home's." placeholder:"SIZE"`
	Home string `help:"Directory of the network file; default: ~/.paradox." placeholder:"DIR"`

	Timeout time.Duration `default:"30m" help:"Time limit for reading all files."`

	networkFlags `embed:""`
}

func (c catalogueCheckCmd) Run(ctx context.Context, a *app, settings *config.Loaded) error {
	file, err := a.network(settings)
	if err != nil {
		return err
	}

	transport := catalogue.NewTransport()
	defer transport.CloseIdleConnections()

	site, err := studio.FindSite(c.Site, transport)
	if err != nil {
		return err
	}

	ctx, cancel := context.WithTimeoutCause(ctx, c.Timeout,
		fmt.Errorf("reading %s takes more than %s; raise --timeout", site, c.Timeout))
	defer cancel()

	checked := studio.Check(ctx, site, file.Intents(), settings.Catalogues.Bytes())
	if ctx.Err() != nil {
		return context.Cause(ctx)
	}

	checked.Stale = studio.LastBuilds{Home: settings.Home, Network: file.Intents().Hash}.Stale(checked.Catalogues)

	if err := a.print(checked, checked.Print); err != nil || len(checked.Faults) == 0 {
		return err
	}

	return usererr.Mark(errMismatch, fmt.Errorf("nodes refuse this edition of %s, and keep their last good one", site))
}
