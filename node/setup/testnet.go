package setup

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net"
	"net/url"
	"os"
	"path/filepath"
	"sync"
	"time"

	chainrpc "github.com/phantom-paradox/paradox/chain/rpc"
	"github.com/phantom-paradox/paradox/internal/atomicfile"
	"github.com/phantom-paradox/paradox/internal/backoff"
	"github.com/phantom-paradox/paradox/internal/bounded"
	"github.com/phantom-paradox/paradox/internal/standby"
	"github.com/phantom-paradox/paradox/internal/usererr"
	"github.com/phantom-paradox/paradox/network"
	"github.com/phantom-paradox/paradox/node"
	"github.com/phantom-paradox/paradox/node/config"
	"github.com/phantom-paradox/paradox/node/hosted"
	"github.com/phantom-paradox/paradox/node/records"
	"github.com/phantom-paradox/paradox/storage"
)

// This file keeps a home in step with the host of a public testnet. The host runs the chain, so it can replace
// the testnet, or take it back to a backup. All of this applies to play money only.

const (
	// RestoredHeader, in a public testnet's answer for its network file, changes with each restore from a backup.
	RestoredHeader = "Paradox-Restored"
	// HostPoll is how often a node asks for that.
	HostPoll = 5 * time.Second

	// restartWait is how long a testnet may take from then until its nodes are ready.
	restartWait = 3 * time.Minute

	// restoredFile has the RestoredHeader that a home's data belongs to, of at most maxRestored bytes.
	restoredFile = "restored"
	maxRestored  = 64
	// undoneSuffix ends the name of the data directory from before the last restore.
	undoneSuffix = ".undone"
)

// ErrReset means that a home's testnet has been replaced by a new one.
var ErrReset = usererr.Input.Errorf("the testnet has been reset")

// otherTestnet returns the error for a testnet's home that is given the line of another network.
func otherTestnet(c *config.Config, kept *network.File) error {
	return usererr.Mark(ErrReset, &config.Error{
		Field: "hash", Value: c.Hash,
		Problem: fmt.Sprintf("this home belongs to a testnet with another hash, %s (%s)", kept.Hash(), kept.Name),
		Remedy: fmt.Sprintf("A testnet that has been reset needs a new home: run the same line with `--home %s-%.6s`.",
			filepath.Clean(c.Home), c.Hash),
	})
}

// resetRemedy returns the way on after a reset. It is public, so it does not name the home.
func resetRemedy(f *network.File) string {
	return "The old balances are gone. Join the new testnet with the line under Join at " + hosted.Host(f) +
		", and a new --home."
}

// ExplainEndpoint returns the error of a public testnet's endpoint with its likely cause, and nil for
// any other network.
func ExplainEndpoint(f *network.File, err error) error {
	switch {
	case hosted.Host(f) == "":
		return nil
	case errors.Is(err, chainrpc.ErrWrongCluster):
		return fmt.Errorf("%w. %s", ErrReset, resetRemedy(f))
	}
	return fmt.Errorf("%w; the %s", err, hosted.Silence(f))
}

// A hostState is what a testnet's host says about it.
type hostState struct {
	reset    bool
	restored string
}

// askHost returns the state of a public testnet, and last if the host does not answer.
func askHost(ctx context.Context, f *network.File, last hostState) hostState {
	ctx, cancel := context.WithTimeout(ctx, compareWait)
	defer cancel()

	root, _ := url.Parse(hosted.Host(f)) // Host has parsed it.
	text, from, err := download(ctx, root.JoinPath(servedFile))
	if err != nil {
		return last
	}

	served, err := network.Parse(text)
	restored := from.header.Get(RestoredHeader)

	switch {
	case err != nil || len(restored) > maxRestored:
		return last
	case served.Hash() != f.Hash():
		return hostState{reset: true, restored: last.restored}
	}
	return hostState{restored: restored}
}

// Follow calls run, which runs the node of a home until its context ends. A node of a public testnet gets the
// testnet's faucet, starts over after a restore, and gives way to a report at its API after a reset.
func Follow(ctx context.Context, parts node.Config, run func(context.Context, node.Config) error) error {
	c := parts.Settings
	if hosted.Host(parts.File) == "" || len(c.Chain.RPC) > 0 {
		return run(ctx, parts)
	}

	c.API.Faucet = cmp.Or(c.API.Faucet, hosted.Host(parts.File)+"/api/faucet")
	state := askHost(ctx, parts.File, hostState{restored: restoredOf(c)})
	if state.reset {
		return ExplainEndpoint(parts.File, chainrpc.ErrWrongCluster)
	}

	for {
		step := run
		if state.reset {
			step = reportReset
		} else if state.restored != restoredOf(c) {
			if err := startOver(parts, state.restored); err != nil {
				return fmt.Errorf("following the testnet back to its backup: %w", err)
			}

			awaitChain(ctx, parts)
		}

		running, stop := context.WithCancel(ctx)
		next := state

		var watching sync.WaitGroup

		watching.Go(func() {
			defer stop()

			for next == state && backoff.Sleep(running, HostPoll) == nil {
				next = askHost(running, parts.File, state)
			}
		})

		err := step(running, parts)
		stop()
		watching.Wait()
		if next == state || ctx.Err() != nil {
			return err
		}

		state = next
	}
}

// awaitChain waits for the endpoint of a testnet that has announced its restore. A node without data does not.
func awaitChain(ctx context.Context, parts node.Config) {
	ctx, cancel := context.WithTimeout(ctx, restartWait)
	defer cancel()

	for CheckEndpoints(ctx, parts.Settings, parts.File) != nil {
		if backoff.Sleep(ctx, time.Second) != nil {
			return
		}
	}
}

// reportReset answers in the place of a node whose testnet is gone, until ctx ends.
func reportReset(ctx context.Context, parts node.Config) error {
	why := standby.Reason{Detail: ErrReset.Error(), Remedy: resetRemedy(parts.File)}
	parts.Logger.Error(why.Detail, "remedy", why.Remedy)

	if address := parts.Settings.API.Listen; address != "" {
		listener, err := new(net.ListenConfig).Listen(ctx, "tcp", address)
		if err != nil {
			return err
		}
		defer listener.Close()

		stop := standby.Serve(listener, standby.UnhealthyHandler(func() standby.Reason { return why }))
		defer stop()
	}

	<-ctx.Done()
	return nil
}

func restoredOf(c *config.Config) string {
	text, _ := bounded.ReadFile(filepath.Join(c.Home, restoredFile), maxRestored) // Most homes have none.
	return string(text)
}

// startOver sets a home's data aside if it is from before a restore, since it may have heights and events that the
// testnet no longer has. The node then counts as one that has lost its data, and gets the state from its peers.
func startOver(parts node.Config, restored string) error {
	c := parts.Settings
	store, err := storage.Open(c.DataDir(), storage.Options{}) // It fails while another process runs the node.
	if err != nil {
		return err
	}

	used, err := records.HasNetworkData(store)
	if err := errors.Join(err, store.Close()); err != nil {
		return err
	}

	if used {
		if halt, _, err := records.Silence(c.DataDir()); err == nil && halt.Moved {
			return records.ErrMoved // Without its data, the key would vote from two homes.
		}

		undone, err := setDataAside(c)
		if err != nil {
			return err
		}

		parts.Logger.Warn("the testnet has been restored from a backup, so this node starts over", "old_data", undone)
	}
	return atomicfile.Write(filepath.Join(c.Home, restoredFile), []byte(restored), 0o600)
}

// setDataAside leaves a home without data and without a count of its votes, and returns where the old data is.
func setDataAside(c *config.Config) (undone string, err error) {
	if err := atomicfile.Clear(filepath.Join(c.Home, records.MarkFile)); err != nil {
		return "", err
	}

	if storage.IsLinked(c.DataDir()) {
		if err := records.Unbind(c.DataDir()); err != nil {
			return "", err
		}

		return storage.SetAside(c.DataDir())
	}

	undone = c.DataDir() + undoneSuffix

	return undone, cmp.Or(os.RemoveAll(undone), os.Rename(c.DataDir(), undone))
}
