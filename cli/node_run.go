package cli

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"log"
	"log/slog"
	"os"
	"sync"
	"time"

	chainrpc "github.com/phantom-paradox/paradox/chain/rpc"
	"github.com/phantom-paradox/paradox/internal/backoff"
	"github.com/phantom-paradox/paradox/internal/gcpace"
	"github.com/phantom-paradox/paradox/internal/standby"
	"github.com/phantom-paradox/paradox/internal/usererr"
	"github.com/phantom-paradox/paradox/network"
	"github.com/phantom-paradox/paradox/node"
	"github.com/phantom-paradox/paradox/node/config"
	"github.com/phantom-paradox/paradox/node/keys"
	"github.com/phantom-paradox/paradox/node/setup"
	"github.com/phantom-paradox/paradox/storage"
)

type runCmd struct {
	Init      bool `help:"Create keys if the home has none, as in a container with an empty volume." xor:"keys"`
	AwaitKeys bool `help:"Wait until paradox keys restore has put keys into the home." xor:"keys"`

	settingFlags `embed:""`
}

func (r runCmd) Run(ctx context.Context, a *app, c *config.Loaded) error {
	if a.json {
		c.Log.Format = "json"
	}

	wasOpen := r.tighten(&c.Config)
	accept := func(f *network.File) error { return a.acceptNetwork(ctx, f) }
	if err := setup.Join(ctx, &c.Config, accept); err != nil {
		return err
	}

	made := false
	if r.Init {
		var err error
		if made, err = setup.Ensure(&c.Config); err != nil {
			return err
		}
	}

	if r.AwaitKeys {
		if there, err := waitForKeys(ctx, a, &c.Config); !there {
			return err
		}
		wasOpen = r.tighten(&c.Config) || wasOpen
	}

	parts, err := setup.NodeConfig(&c.Config, a.version, a.err, a.passphrase(ctx, c.PassphraseFile))
	if err != nil {
		return err
	}
	quietLibraries(parts.Logger)
	if made {
		parts.Logger.Info("made new keys; back them up", "directory", c.KeyDir())
	}
	if wasOpen {
		parts.Logger.Info("closed the home and its keys to other users", "home", c.Home)
	}
	if len(c.Unknown) > 0 {
		parts.Logger.Warn("these environment variables name no setting", "variables", c.Unknown)
	}

	if _, err := c.Endpoints(parts.File); err != nil {
		return err
	}

	helping, stop := context.WithCancel(ctx)
	var helpers sync.WaitGroup
	defer helpers.Wait()
	defer stop()
	helpers.Go(func() { gcpace.Run(helping) })
	if a.logQueue != nil {
		if err := captureOutput(a.logQueue); err != nil {
			return err
		}
		parts.DroppedLogLines = a.logQueue.Dropped
		helpers.Go(func() { a.logQueue.ReportGaps(helping, parts.Logger) })
	}

	serve := func(ctx context.Context, parts node.Config) error { return runResumable(ctx, c, parts) }
	return stopInTime(ctx, func() error { return setup.Follow(ctx, parts, serve) })
}

// tighten closes the home to other users, and reports whether it was open. With a flag for an empty
// volume, the node is in charge of the home, whatever mode a supervisor has given it.
func (r runCmd) tighten(c *config.Config) (wasOpen bool) {
	if r.Init || r.AwaitKeys {
		return setup.Tighten(c)
	}
	return setup.TightenGroup(c)
}

// runNode starts a node, and runs it until ctx ends.
func runNode(ctx context.Context, c *config.Loaded, parts node.Config) error {
	n, err := newNodeWhenRoom(ctx, c, parts)
	switch {
	case err != nil && ctx.Err() != nil:
		return nil // The start was told to stop.
	case errors.Is(err, chainrpc.ErrNoEndpoint):
		return usererr.Advise(err,
			usererr.Prose("specify another endpoint of the network's cluster with `paradox config set chain.rpc "+
				"URL`"),
			usererr.Command("check each endpoint", "doctor"))
	case err != nil:
		return err
	}
	defer n.Close()

	withdraw := publishAddress(c, &parts)
	defer withdraw()

	return n.Run(ctx)
}

// newNodeWhenRoom is node.New, but waits while the volume is too full to open the database. A supervisor would
// restart a process that exits ever more rarely, or give up.
func newNodeWhenRoom(ctx context.Context, c *config.Loaded, parts node.Config) (*node.Node, error) {
	for isFirst := true; ; isFirst = false {
		n, err := node.New(ctx, parts)
		if !storage.IsFull(err) || ctx.Err() != nil {
			return n, err
		}

		if isFirst {
			parts.Logger.Error("the disk is full; the node starts once there is room", "err", err)
		}

		stop := answerProbes(ctx, c.API.Listen, standby.Reason{
			Detail: "the disk is full; the node starts once there is room",
			Remedy: "Free some space on the volume of the database, or enlarge it.",
		})
		for backoff.Sleep(ctx, time.Second) == nil {
			if storage.CanOpen(c.DataDir()) {
				break
			}
		}

		stop()
	}
}

// stopWait bounds the stop of a node. It is shorter than the 30 s after which Kubernetes and the
// systemd unit kill a process.
const stopWait = 25 * time.Second

var errStuck = errors.New("a part of the node is stuck and does not stop; the next start recovers as after a crash")

// stopInTime returns the result of work, or errStuck if it lasts for stopWait after the end of ctx.
// The process must then exit.
func stopInTime(ctx context.Context, work func() error) error {
	done := make(chan error, 1)
	go func() { done <- work() }()
	select {
	case err := <-done:
		return err
	case <-ctx.Done():
	}

	select {
	case err := <-done:
		return err
	case <-time.After(stopWait):
		return errStuck
	}
}

// quietLibraries makes what libraries print for themselves, such as QUIC's advice on the size of
// buffers, details of the node's log.
func quietLibraries(l *slog.Logger) {
	log.SetFlags(0)
	log.SetOutput(slog.NewLogLogger(l.Handler(), slog.LevelDebug).Writer())
}

// waitForKeys waits until there are keys, which come all at once, or ctx ends.
func waitForKeys(ctx context.Context, a *app, c *config.Config) (there bool, err error) {
	if err := setup.CheckLinks(c); err != nil {
		return false, err
	}

	dir := c.KeyDir()
	tick := time.NewTicker(time.Second)
	defer tick.Stop()

	for said := false; ; said = true {
		entries, err := os.ReadDir(dir)
		if err == nil && len(entries) > 0 && !keys.AreArriving(dir) {
			return true, nil
		}
		if err != nil && !errors.Is(err, fs.ErrNotExist) {
			return false, fmt.Errorf("waiting for keys: %w", err)
		}
		if !said {
			a.note("waiting for keys in %s: paradox keys restore\n", dir)
			stop := answerProbes(ctx, c.API.Listen, standby.Reason{
				Detail: "the node waits for its keys", Remedy: "Run `paradox keys restore` or `paradox move in`.",
			})
			defer stop()
		}

		select {
		case <-ctx.Done():
			return false, nil
		case <-tick.C:
		}
	}
}

// answerProbes answers in the place of a node that waits for its keys, until stop is called.
func answerProbes(ctx context.Context, address string, why standby.Reason) (stop func()) {
	return standby.Listen(ctx, address, standby.Handler(func() standby.Reason { return why }))
}
