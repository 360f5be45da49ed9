package cli

import (
	"flag"
	"fmt"
	"os"
	"strings"
	"testing"

	"github.com/alecthomas/kong"

	"github.com/phantom-paradox/paradox/node/config"
)

var update = flag.Bool("update", false, "write docs/cli.md anew")

// exits says each exit code as docs/cli.md does.
var exits = []struct {
	code        int
	means, then string
}{
	{exitOK, "done", ""},
	{exitFailed, "it was tried and did not work", "the message has the reason; `paradox doctor` checks further. What was sent to the chain may still arrive: look at the link before you repeat it"},
	{exitUsage, "bad input: a flag, a file, a key or a setting that you can fix, whichever command finds it",
		"the message names the field and the remedy; repeating it as it is gives the same"},
	{exitUnreachable, "the node, or every RPC endpoint, does not answer",
		"is it running (`paradox run`)? `--node URL` or `--rpc URL` names another; worth repeating later. " +
			"An intent that may have been sent has not failed: the message says how to continue it"},
	{exitUnhealthy, "it answers that something is wrong, or a check found a difference", "`paradox health` has cause and remedy. From `batch verify` it means: do not believe that batch"},
	{exitInUse, "a home, a key or a port is taken", "another process has it, or it was made before; nothing was overwritten"},
}

// TestReference holds docs/cli.md against the command line.
func TestReference(t *testing.T) {
	var c cli
	k, err := newParser(&c)
	must(t, err)
	var b strings.Builder
	b.WriteString("# The command line\n\nGenerated from the commands (`go test ./cli -run TestReference -update`); `paradox COMMAND --help` says the same. Every command takes\n`--json`, which makes the answer one line of JSON (of `run`, the log; `completion` answers for shells). Flags that are settings of the node are in [configuration](configuration.md), with\ntheir environment names. `paradox completion` completes in bash, zsh and fish.\n\n## Exit codes\n\nScripts branch on them, so they never change their meaning. With `--json` an error is one line on standard error:\n`{\"error\":{\"exit\":2,\"message\":\"…\"}}`.\n\n| code | means | then |\n|---:|---|---|\n")
	for _, e := range exits {
		fmt.Fprintf(&b, "| %d | %s | %s |\n", e.code, e.means, e.then)
	}

	describeRanges(t, &b, k)

	for _, n := range k.Model.Children {
		fmt.Fprintf(&b, "\n## %s\n\n%s\n", n.Name, n.Help)
		if long := n.Tag.Get("short-for"); long != "" {
			fmt.Fprintf(&b, "\nThis is another name for [%s](#%s).\n", long, strings.ReplaceAll(long, " ", "-"))
			continue
		}
		describe(t, &b, n)
	}

	const file = "../docs/cli.md"
	if *update {
		must(t, os.WriteFile(file, []byte(b.String()), 0o644))
	}
	want, err := os.ReadFile(file)
	must(t, err)
	if string(want) != b.String() {
		t.Errorf("%s is not what the code has; run go test ./cli -run TestReference -update", file)
	}
}

// describe writes a command, or the commands below it. All of them must teach something.
func describe(t *testing.T, b *strings.Builder, n *kong.Node) {
	t.Helper()
	if n.Help == "" {
		t.Errorf("%s has no help", n.FullPath())
	}
	if len(n.Children) > 0 {
		for _, child := range n.Children {
			fmt.Fprintf(b, "\n### %s\n\n%s\n", strings.TrimPrefix(child.FullPath(), "paradox "), child.Help)
			describe(t, b, child)
		}
		return
	}
	if n.Detail != "" {
		fmt.Fprintf(b, "\n%s\n", n.Detail)
	}

	fmt.Fprintf(b, "\n    %s\n\n", strings.TrimSpace(n.Summary()))
	for _, p := range n.Positional {
		fmt.Fprintf(b, "- `%s`: %s\n", p.Summary(), p.Help)
		if p.Help == "" {
			t.Errorf("%s: %s has no help", n.FullPath(), p.Summary())
		}
	}

	flags, hasSettings := listedFlags(n)
	for _, f := range flags {
		if f.Help == "" {
			t.Errorf("%s: %s has no help", n.FullPath(), f)
		}
		if f.Default != "" && f.PlaceHolder != "" && !strings.Contains(strings.ToLower(f.Help), "default") {
			t.Errorf("%s: got %s without its default, want a help that names %s", n.FullPath(), f, f.Default)
		}
		fmt.Fprintf(b, "- `%s`: %s\n", f, f.Help)
	}
	if hasSettings {
		b.WriteString("- the flags of all [settings](configuration.md)\n")
	}
}

// listedFlags returns the visible flags of a command. If it takes all settings of a node, which have
// a page of their own, it leaves those out and reports true.
func listedFlags(n *kong.Node) (flags []*kong.Flag, hasSettings bool) {
	missing := map[string]bool{}
	for _, f := range config.Fields() {
		if f.Flag != "" {
			missing[f.Flag] = true
		}
	}

	var others []*kong.Flag
	for _, f := range n.Flags {
		if f.Hidden {
			continue
		}
		flags = append(flags, f)
		key := "--" + f.Name
		if !missing[key] {
			others = append(others, f)
		}
		delete(missing, key)
	}

	if len(missing) == 0 {
		return others, true
	}
	return flags, false
}

// TestExitCodesArePublic holds the constants against the table and what --help says.
func TestExitCodesArePublic(t *testing.T) {
	for i, e := range exits {
		if e.code != i || e.means == "" {
			t.Errorf("line %d of the table has code %d, want %d with its meaning", i, e.code, i)
		}
	}
	for code := range exits {
		if !strings.Contains(description, fmt.Sprintf(" %d ", code)) {
			t.Errorf("--help does not say exit code %d", code)
		}
	}
}
