package cli

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"log"
	"log/slog"
	"os"
	"time"

	chainrpc "github.com/phantom-paradox/paradox/chain/rpc"
	"github.com/phantom-paradox/paradox/network"
	"github.com/phantom-paradox/paradox/node"
	"github.com/phantom-paradox/paradox/node/setup"
)

type runCmd struct {
	Init      bool `help:"Make keys first where the home has none: for a container with an empty volume." xor:"keys"`
	AwaitKeys bool `help:"Wait until paradox keys restore has put keys into the home: for a container that takes up another's." xor:"keys"`

	settingFlags `embed:""`
}

func (r runCmd) Run(ctx context.Context, a *app) error {
	c, err := a.load()
	if err != nil {
		return err
	}
	if a.json {
		c.Log.Format = "json"
	}

	accept := func(f *network.File) error { return a.acceptNetwork(ctx, f) }
	if err := setup.Join(ctx, &c.Config, accept); err != nil {
		return err
	}

	made := false
	if r.Init {
		if made, err = setup.Ensure(&c.Config); err != nil {
			return err
		}
	}

	if r.AwaitKeys {
		if there, err := waitForKeys(ctx, a, c.KeyDir()); !there {
			return err
		}
	}

	parts, err := setup.NodeConfig(&c.Config, a.version, a.err, a.passphrase(ctx, c.PassphraseFile))
	if err != nil {
		return err
	}
	quietLibraries(parts.Logger)
	if made {
		parts.Logger.Info("made new keys; back them up", "directory", c.KeyDir())
	}
	if len(c.Unknown) > 0 {
		parts.Logger.Warn("these environment variables name no setting", "variables", c.Unknown)
	}

	if _, err := c.Endpoints(parts.File); err != nil {
		return err
	}

	n, err := node.New(ctx, parts)
	if errors.Is(err, chainrpc.ErrNoEndpoint) {
		return fmt.Errorf("%w; `paradox config set chain.rpc URL` names another endpoint of the network's cluster, and `paradox doctor` looks at each", err)
	}
	if err != nil {
		return err
	}
	defer n.Close()

	return n.Run(ctx)
}

// quietLibraries makes what libraries print for themselves, such as QUIC's advice on the size of buffers, details of the node's log.
func quietLibraries(l *slog.Logger) {
	log.SetFlags(0)
	log.SetOutput(slog.NewLogLogger(l.Handler(), slog.LevelDebug).Writer())
}

// awaitKeys waits until there are keys, which come all at once, or ctx ends.
func waitForKeys(ctx context.Context, a *app, dir string) (there bool, err error) {
	tick := time.NewTicker(time.Second)
	defer tick.Stop()
	for said := false; ; said = true {
		entries, err := os.ReadDir(dir)
		if err == nil && len(entries) > 0 {
			return true, nil
		}
		if err != nil && !errors.Is(err, fs.ErrNotExist) {
			return false, fmt.Errorf("waiting for keys: %w", err)
		}
		if !said {
			a.note("waiting for keys in %s: paradox keys restore\n", dir)
		}

		select {
		case <-ctx.Done():
			return false, nil
		case <-tick.C:
		}
	}
}
