package cli

import (
	"context"
	"os"
	"strings"

	"github.com/alecthomas/kong"

	"github.com/phantom-paradox/paradox/akash"
	"github.com/phantom-paradox/paradox/network"
	"github.com/phantom-paradox/paradox/node/config"
	"github.com/phantom-paradox/paradox/node/records"
)

// deployedFlags mark a command that runs in the container of the node that its home has deployed.
type deployedFlags struct {
	OnAkash bool `name:"akash" help:"Use the home's node on Akash, even if the home has a node of its own."`

	ChainAPI string `name:"chain-api" help:"Akash's chain (REST), to verify the provider's certificate." placeholder:"URL"`
}

func (f deployedFlags) deployed() deployedFlags { return f }

type deployable interface{ deployed() deployedFlags }

// remoteOf returns a command as it runs on Akash, or nil if it runs here.
func (a *app) remoteOf(ctx context.Context, parsed *kong.Context) *remoteCommand {
	command, ok := parsed.Selected().Target.Interface().(deployable)
	if !ok {
		return nil
	}

	remote := &remoteCommand{a: a, parsed: parsed, command: command}
	if command.deployed().OnAkash {
		return remote
	}

	c, err := a.load()
	if err != nil || remote.localFlag() != "" || !akash.HasNode(c.Home) {
		return nil
	}

	if a.runsHere(ctx, command, c) {
		a.note("This does not use the home's node on Akash; --akash does.\n")

		return nil
	}

	if holdsKeys(&c.Config) {
		a.note("This uses the home's node on Akash, since its own does not run or has moved.\n")
	}

	return remote
}

// runsHere reports whether a home that has deployed a node also has what a command needs, which then comes first.
func (a *app) runsHere(ctx context.Context, command deployable, c *config.Loaded) bool {
	hasKeys := holdsKeys(&c.Config)

	switch command.(type) {
	case statusCmd, healthCmd, peersCmd: // The node on Akash must not hide that the home's own is down.
		return hasKeys || a.ownNodeAnswers(ctx)
	case networkMembersCmd:
		hasAccount := c.Akash.Key != "" || c.Akash.KeyFile != ""

		return a.servingNode() != "" || (c.RemoteNode != "" && !hasAccount) || a.ownNodeAnswers(ctx)
	case networkAdmitCmd, networkRemoveCmd, networkAmendCmd, networkSuccessorCmd:
		return hasKeys && (a.ownNodeAnswers(ctx) || (mayHaveRun(c) && !hasMoved(ctx, c)))
	case resumeCmd:
		return hasKeys && !hasMoved(ctx, c)
	case snapshotExportCmd:
		_, err := os.Stat(c.DataDir())

		return err == nil
	}

	return hasKeys
}

// holdsKeys reports whether a home has keys, or may have some that this user cannot see.
func holdsKeys(c *config.Config) bool {
	entries, err := os.ReadDir(c.KeyDir())

	return len(entries) > 0 || os.IsPermission(err)
}

// mayHaveRun reports whether a home's keys may be those of a node. A wallet's `paradox init` makes unused ones.
func mayHaveRun(c *config.Loaded) bool {
	if _, err := os.Stat(c.DataDir()); err != nil { // The keys are from a backup.
		return true
	}

	return !isUnusedData(c.DataDir())
}

// isUnusedData reports whether a data directory can be read and belongs to no network yet.
func isUnusedData(dir string) bool {
	// No node has run with an empty network file, so the check refuses every directory that has a network.
	var empty network.File

	return records.CheckNetwork(dir, &empty) == nil
}

func hasMoved(ctx context.Context, c *config.Loaded) bool {
	s, _ := silenceOf(ctx, c) // If that is not known, the command runs here, and reports why.

	return s.Moved
}

func (a *app) ownNodeAnswers(ctx context.Context) bool {
	node, err := nodeAddress{}.connectOwn(a)
	if err != nil {
		return false
	}
	defer node.Close()

	ctx, cancel := context.WithTimeout(ctx, ownNodeWait)
	defer cancel()

	_, err = node.WithRetryWait(0).Health(ctx)

	return err == nil || ctx.Err() != nil // A slow node is there too.
}

// localFlag returns a given flag that asks for another node than the deployed one, or "".
func (r *remoteCommand) localFlag() string {
	if isGiven(r.parsed, "node") {
		return "--node"
	}

	_, examines := r.command.(doctorCmd)

	for _, f := range config.Fields() {
		if _, given := r.a.set[f.Key]; given && examines && f.Key != "home" && !strings.HasPrefix(f.Key, "akash.") {
			return f.Flag
		}
	}

	return ""
}
