package cli

import (
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"log"
	"log/slog"
	"net"
	"os"
	"sync"
	"time"

	chainrpc "github.com/phantom-paradox/paradox/chain/rpc"
	"github.com/phantom-paradox/paradox/internal/gcpace"
	"github.com/phantom-paradox/paradox/internal/standby"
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

	run := func(ctx context.Context, parts node.Config) error { return runNode(ctx, c, parts) }
	return stopInTime(ctx, func() error { return setup.Follow(ctx, parts, run) })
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
	n, err := node.New(ctx, parts)
	switch {
	case err != nil && ctx.Err() != nil:
		return nil // The start was told to stop.
	case errors.Is(err, chainrpc.ErrNoEndpoint):
		return fmt.Errorf("%w; `paradox config set chain.rpc URL` names another endpoint of the network's cluster, and "+
			"`paradox doctor` looks at each", err)
	case err != nil:
		return err
	}
	defer n.Close()

	withdraw := publishAddress(c, &parts)
	defer withdraw()

	return n.Run(ctx)
}

// stopWait bounds the stop of a node. It is shorter than the 30 s after which Kubernetes and the
// systemd unit kill a process.
const stopWait = 25 * time.Second

var errStuck = errors.New("a part of the node is stuck and does not stop; the next start recovers as after a crash")

// stopInTime returns the result of run, or errStuck if run lasts for stopWait after the end of ctx.
// The process must then exit.
func stopInTime(ctx context.Context, run func() error) error {
	done := make(chan error, 1)
	go func() { done <- run() }()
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
	dir := c.KeyDir()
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
			stop := answerProbes(ctx, c.API.Listen)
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
func answerProbes(ctx context.Context, address string) (stop func()) {
	if address == "" {
		return func() {}
	}
	listener, err := new(net.ListenConfig).Listen(ctx, "tcp", address)
	if err != nil {
		return func() {} // The node reports it when it starts.
	}

	why := standby.Reason{Detail: "the node waits for its keys",
		Remedy: "Run `paradox keys restore` or `paradox move in`."}
	stopServing := standby.Serve(listener, standby.Handler(func() standby.Reason { return why }))
	return func() {
		stopServing()
		_ = listener.Close() // The node reports a port that stays in use.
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
