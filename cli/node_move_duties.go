package cli

import (
	"context"
	"fmt"
	"maps"
	"os"
	"slices"
	"strings"

	"github.com/phantom-paradox/paradox/akash"
	"github.com/phantom-paradox/paradox/cli/internal/akashstart"
	"github.com/phantom-paradox/paradox/node/config"
	"github.com/phantom-paradox/paradox/node/statesync/duties"
)

// This file has the checks that stop a move for a lacking setting while the old node can still go on.

// deployedSettings returns the settings of the node that a home has deployed, or nil if it has none.
func deployedSettings(home string) (*config.Loaded, error) {
	svc, isNode, err := akash.NodeOf(home)
	if !isNode {
		return nil, err
	}

	settings, err := akashstart.OwnSettings(svc, parseDeployedRun)
	if err != nil {
		return nil, badInput("reading the settings of the deployment of %s: %w", home, err)
	}

	return settings, nil
}

// deployedDuties adds the duties that a home's record of its deployment shows to those that the node has named.
func deployedDuties(home string, named duties.List) (duties.List, error) {
	settings, err := deployedSettings(home)
	if settings == nil {
		return named, err
	}

	return named.With(duties.Of(&settings.Config)), nil
}

// continueNode prepares the settings of a file for a node that will take over a home's node. It adds the settings of
// the home's deployment, and refuses to drop a duty of the home's own node. A flag overrides both.
func (a *app) continueNode(c *config.Loaded) error {
	old, err := deployedSettings(c.Home)
	if err != nil {
		return err
	}

	if old != nil {
		a.inheritSettings(c, old)

		return nil
	}

	had, err := duties.OfHome(&c.Config)
	if err != nil {
		return err
	}

	return slices.DeleteFunc(had, a.isFlagged).Check(&c.Config, "the node of "+c.Home+" had them at its last start, so "+
		"pass them here too, with an empty or false value to give one up; for another node, pass --home")
}

// inheritSettings copies the settings that a deployment has, unless a flag replaces them.
func (a *app) inheritSettings(c, old *config.Loaded) {
	var taken []string

	for _, f := range config.Fields() {
		if f.Key == "home" || a.isFlagged(f.Key) || old.Origin[f.Key] == config.FromDefault {
			continue
		}

		f.Copy(&c.Config, &old.Config)
		c.Origin[f.Key] = akash.StateFile
		taken = append(taken, f.Key)
	}

	if len(taken) > 0 {
		a.note("These settings are those of this home's deployment: %s.\n", strings.Join(taken, ", "))
	}
}

// isFlagged reports whether the command line has the flag of a setting.
func (a *app) isFlagged(key string) bool {
	_, isGiven := a.set[key]

	return isGiven
}

// checkNewHome returns an error if the home of --to lacks a duty. deployedFrom is the home whose deployed node moves,
// or "" for a node of this machine.
func (f leavingFlags) checkNewHome(a *app, had duties.List, deployedFrom string) error {
	if f.To == "" {
		return nil
	}

	to, err := os.Stat(f.To)
	if err != nil {
		return badInput("--to: %w; give the new home its settings first", err)
	}

	settings, err := deployedSettings(f.To)
	if err != nil {
		return err
	}

	// A deployed node can move into the very home that has deployed it.
	if from, unknown := os.Stat(deployedFrom); settings == nil || (unknown == nil && os.SameFile(from, to)) {
		settings, err = config.Load(config.Sources{Flags: map[string]any{"home": f.To}, Environ: a.environ})
		if err != nil {
			return err
		}
	}

	return had.Check(&settings.Config, "nothing has changed, so add them to "+f.To+", and run this again; to give them "+
		"up, leave out --to")
}

// checkNewNode returns an error if the node that a deployed one moves to lacks a duty. Without --to, that can be any
// node of the account that waits for keys.
func (c akashMoveOutCmd) checkNewNode(ctx context.Context, a *app, d *akash.Deployer, had duties.List) error {
	if c.WithoutDuties || len(had) == 0 {
		return nil
	}

	if c.To != "" {
		return c.checkNewHome(a, had, d.Home)
	}

	waiting, err := d.Console.WaitingNodes(ctx)
	if err != nil {
		return fmt.Errorf("looking for the node that waits for keys: %w; nothing has changed, so run this again, or "+
			"name the new home with --to", err)
	}

	for _, dseq := range slices.Sorted(maps.Keys(waiting)) {
		settings, unreadable := akashstart.OwnSettings(waiting[dseq], parseDeployedRun)
		if unreadable != nil {
			continue
		}

		err = had.Check(&settings.Config, "nothing has changed, so add them to the file of deployment "+dseq+", and "+
			"deploy it again; pass --to if the node moves elsewhere, or --without-duties to give them up")
		if err == nil {
			return nil
		}
	}

	return err
}
