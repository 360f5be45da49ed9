package cli

import (
	"fmt"
	"reflect"
	"slices"
	"strings"
	"testing"

	"github.com/alecthomas/kong"

	"github.com/phantom-paradox/paradox/node/config"
)

// TestEveryFlagChangesItsSetting goes both ways: each setting's documented flag exists, and each
// flag that a command gets from the settings changes one.
func TestEveryFlagChangesItsSetting(t *testing.T) {
	fields := config.Fields()
	for _, command := range [][]string{{"run"}, {"doctor"}, {"config", "show"}, {"akash", "sdl"}} {
		parser, err := newParser(new(cli), onlyNamed(command)...)
		must(t, err)

		for _, f := range fields {
			if f.Flag != "" {
				expectSetting(t, parser, command, f.Flag, f.Key)
			}
		}
		expectSetting(t, parser, command, "--bootstrap", "p2p.bootstrap")
		expectSetting(t, parser, command, "--p2p-auto-tls", "p2p.autotls")
	}

	parser, err := kong.New(new(config.Config))
	must(t, err)
	for _, flag := range parser.Model.Flags[1:] { // after --help
		if !slices.ContainsFunc(fields, func(f config.Field) bool { return f.Flag == "--"+flag.Name }) {
			t.Errorf("--%s is accepted, want it to be the flag of a setting", flag.Name)
		}
	}
}

// expectSetting checks that a flag, and its negation if it has one, set the key and nothing else.
func expectSetting(t *testing.T, parser *kong.Kong, command []string, name, key string) {
	t.Helper()
	bare, err := parser.Parse(command)
	must(t, err)
	i := slices.IndexFunc(bare.Flags(), func(f *kong.Flag) bool { return "--"+f.Name == name })
	if i < 0 {
		t.Errorf("%v: got no flag %s, want one for %s", command, name, key)
		return
	}

	cases := map[string]string{name + "=7": "7"}
	if flag := bare.Flags()[i]; flag.Target.Kind() == reflect.Bool {
		cases = map[string]string{name: "true", name + "=false": "false"}
		if flag.Tag.Negatable != "" {
			cases["--no-"+flag.Name] = "false"
		}
	}

	for arg, want := range cases {
		parsed, err := parser.Parse(append(slices.Clone(command), arg))
		must(t, err)
		set, err := flagValues(parsed)
		if got := strings.Trim(fmt.Sprint(set[key]), "[]"); err != nil || len(set) != 1 || got != want {
			t.Errorf("%v %s: got %v, %v, want only %s = %s", command, arg, set, err, key, want)
		}
	}
}

func TestFlagsOverrideTheOtherSources(t *testing.T) {
	s := newShell(t)
	s.env = []string{"PARADOX_P2P_AUTOTLS=true"}
	s.expect(0, "p2p.autotls = false", "config", "--no-p2p-autotls")
	s.expect(0, "p2p.autotls = false", "config", "--no-p2p-auto-tls")
	s.expect(0, somePeer, "config", "--bootstrap", somePeer)
	s.expect(2, "are the same setting", "config", "--bootstrap", somePeer, "--p2p-bootstrap", somePeer)
}
