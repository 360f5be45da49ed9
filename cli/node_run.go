package cli

import (
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"log"
	"log/slog"
	"os"
	"sync"
	"time"

	chainrpc "github.com/phantom-paradox/paradox/chain/rpc"
	"github.com/phantom-paradox/paradox/internal/gcpace"
	"github.com/phantom-paradox/paradox/network"
	"github.com/phantom-paradox/paradox/node"
	"github.com/phantom-paradox/paradox/node/config"
	"github.com/phantom-paradox/paradox/node/records"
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
		return fmt.Errorf("%w; `paradox config set chain.rpc URL` names another endpoint of the network's cluster, and "+
			"`paradox doctor` looks at each", err)
	}
	if err != nil {
		return err
	}
	defer n.Close()

	pacing, stop := context.WithCancel(ctx)
	var paced sync.WaitGroup
	paced.Go(func() { gcpace.Run(pacing) })
	defer paced.Wait()
	defer stop()

	return n.Run(ctx)
}

// quietLibraries makes what libraries print for themselves, such as QUIC's advice on the size of
// buffers, details of the node's log.
func quietLibraries(l *slog.Logger) {
	log.SetFlags(0)
	log.SetOutput(slog.NewLogLogger(l.Handler(), slog.LevelDebug).Writer())
}

// waitForKeys waits until there are keys, which come all at once, or ctx ends.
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

type resumeCmd struct {
	Home string `help:"The node's home; the node must not be running." placeholder:"DIR"`
	Yes  bool   `short:"y" help:"Accept the risk of an incomplete vote log without being asked."`
}

func (resumeCmd) Help() string {
	return `A node stops voting, also across restarts, if voting could do harm: another process votes with its key, it
computes a result that differs from what the committee certified, or the vault's events contradict its state. It
continues to follow and to serve; paradox health shows the reason.

Fix the cause first: stop the other process, or upgrade. Then stop the node, run this, and start it again.

A member whose vote log is incomplete votes again by itself where that is safe. If health reports for minutes that the
silent weight leaves no quorum, this command lets it vote anyway. It states the risk and asks first.`
}

// lostVotesRisk is what an operator accepts by resuming a member whose vote log is incomplete.
const lostVotesRisk = `This node is silent: %s.
If it votes now, it may contradict a vote of the open height that it has forgotten. The others would then hold
evidence against this member, and two batches could be certified for that height. The vault settles only one,
so payments that were reported as accepted and not yet as settled may be undone.
So may confirmed payments, if no other node holds their confirmations; this node could not report them as void.
Go on only if no other process has this key, and nothing settles without it.
`

func (r resumeCmd) Run(ctx context.Context, a *app, c *config.Loaded) error {
	if _, err := os.Stat(c.DataDir()); err != nil {
		return badInput("--home: %w: no node has run in %s; --home names another", err, c.Home)
	}

	var halt records.Halt
	var loss records.Loss
	err := setup.CheckHome(&c.Config)
	if err == nil {
		halt, loss, err = records.Silence(c.DataDir())
	}
	if errors.Is(err, storage.ErrLocked) {
		return fmt.Errorf("%s: %w: its node runs, and would not notice; stop it, run this again, and start it",
			c.Home, storage.ErrLocked)
	}
	if err != nil {
		return err
	}

	if halt.Reason == "" && loss.Reason != "" {
		if err := a.confirm(ctx, r.Yes, func(w io.Writer) { fmt.Fprintf(w, lostVotesRisk, loss.Reason) }); err != nil {
			return err
		}
	}
	why, err := records.Resume(c.DataDir())
	if err != nil {
		return err
	}

	return a.print(map[string]string{"reason": why}, func(w io.Writer) {
		if why == "" {
			fmt.Fprintln(w, "this node had not stopped voting")
			return
		}

		fmt.Fprintf(w, "it had stopped voting: %s\nit votes again when it starts\n", why)
	})
}
