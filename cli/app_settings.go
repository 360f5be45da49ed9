package cli

import (
	"cmp"
	"errors"
	"io"

	"github.com/alecthomas/kong"

	"github.com/phantom-paradox/paradox/node/config"
)

// settingFlags are the flags of all settings. A flag with the tag setting is a second name of one.
type settingFlags struct {
	Settings config.Config `embed:""`

	Bootstrap []string `setting:"p2p.bootstrap" help:"Short for --p2p-bootstrap." placeholder:"MULTIADDR"`

	AutoTLS bool `setting:"p2p.autotls" name:"p2p-auto-tls" negatable:"" help:"Another spelling of --p2p-autotls."`
}

// flagValues returns the settings on the command line, by their keys. A flag with the tag setting:"-" only shares the
// name of one.
func flagValues(k *kong.Context) (map[string]any, error) {
	keys := map[string]string{}
	for _, f := range config.Fields() {
		keys[f.Flag] = f.Key
	}

	set, by := map[string]any{}, map[string]string{}
	for _, p := range k.Path {
		if p.Flag == nil || p.Resolved {
			continue
		}
		key := cmp.Or(p.Flag.Tag.Get("setting"), keys["--"+p.Flag.Name])
		if key == "" || key == "-" {
			continue
		}
		if first := cmp.Or(by[key], p.Flag.Name); first != p.Flag.Name {
			return nil, badInput("--%s and --%s are the same setting; use one", first, p.Flag.Name)
		}
		set[key], by[key] = p.Flag.Target.Interface(), p.Flag.Name
	}

	return set, nil
}

// parseRun parses the command line of a node without running it. It returns the flags of run, and
// the settings among them.
func parseRun(args []string) (*runCmd, map[string]any, error) {
	var c cli
	exits := false
	parser, err := newParser(&c, append(onlyNamed(args),
		kong.Writers(io.Discard, io.Discard), kong.Bind(&app{out: io.Discard}), kong.Exit(func(int) { exits = true }))...)
	if err != nil {
		return nil, nil, err
	}

	parsed, err := parser.Parse(args)
	if err != nil {
		return nil, nil, err
	}
	if exits || parsed.Command() != "run" {
		return nil, nil, errors.New("this does not run a node; write run --init")
	}

	set, err := flagValues(parsed)
	return &c.Run, set, err
}
