package cli

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"

	"github.com/phantom-paradox/paradox/node/config"
	"github.com/phantom-paradox/paradox/node/records"
	"github.com/phantom-paradox/paradox/node/setup"
	"github.com/phantom-paradox/paradox/storage"
)

type downgradeCmd struct {
	Home string `help:"The node's home; the node must not be running." placeholder:"DIR"`

	IgnoreEstimate bool `help:"Begin even if the volume seems too small. The command then stops if the volume fills up."`
}

func (downgradeCmd) Help() string {
	return `Versions before 0.4.0 refuse a home in which a later one has stored a height. This command rewrites
the history in their layout, and loses nothing. It first estimates the disk space that this takes. It can be
interrupted and run again, and later versions still open the home.`
}

func (d downgradeCmd) Run(ctx context.Context, a *app, c *config.Loaded) error {
	if _, err := os.Stat(c.DataDir()); err != nil {
		return badInput("--home: %w: no node has run in %s; --home names another", err, c.Home)
	}
	if err := setup.CheckHome(&c.Config); err != nil {
		return err
	}

	downgrade := records.Downgrade
	if d.IgnoreEstimate {
		downgrade = records.DowngradeUnchecked
	}

	heights, err := downgrade(ctx, c.DataDir())
	if _, ok := errors.AsType[*records.SpaceError](err); ok {
		return fmt.Errorf("%w; --ignore-estimate begins anyway", err)
	}
	if errors.Is(err, storage.ErrLocked) {
		return fmt.Errorf("%s: %w: stop its node first", c.Home, storage.ErrLocked)
	}
	if err != nil {
		return err
	}

	return a.print(map[string]any{"heights": heights}, func(w io.Writer) {
		fmt.Fprintf(w, "Rewrote %s. An earlier release can now open %s.\n", count(heights, "height"), c.Home)
	})
}
