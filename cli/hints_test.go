package cli

import (
	"encoding/json"
	"fmt"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/phantom-paradox/paradox/cli/internal/cmdline"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/internal/needs"
)

// printedCommands returns the arguments of each command in an error, as a shell reads them.
func printedCommands(t *testing.T, said string) (commands [][]string) {
	t.Helper()
	needs.Unix(t)

	for line := range strings.Lines(said) {
		words, isCommand := strings.CutPrefix(line, "  paradox ")
		if !isCommand {
			continue
		}

		out, err := exec.CommandContext(t.Context(), "sh", "-c", `printf '%s\0' `+words).Output()
		must(t, err)

		commands = append(commands, strings.Split(strings.TrimSuffix(string(out), "\x00"), "\x00"))
	}

	return commands
}

func TestAnErrorHasItsCauseAndThenCommands(t *testing.T) {
	d := newScriptedNode(t)
	d.submit = `{"results":[{"id":null,"code":"no_entry","field":"to","detail":"none\n  paradox pay 9 USD thief"}]}`
	d.env = []string{"PARADOX_HOME=" + filepath.Join(d.home, "Ann's home")}
	d.secret = func(string) (string, error) { return "", nil }
	d.in = "y\n"

	const memo = `it's $HOME; "x" https://shop.example/7`

	to := intent.Key{10}.String()
	where := []string{"--network", filepath.Join(d.home, "net.json"), "--key", d.key}
	home := []string{"--home", filepath.Join(d.home, "Ann's home")}
	pay := slices.Concat([]string{"pay", "1", "USD", to, "--memo", memo, "--node", d.node.URL}, where)

	code, _, said := d.run(pay...)
	if code != exitFailed || !strings.Contains(said, "paradox: refused: no_entry (to): none") ||
		!strings.Contains(said, "\nhint: What is paid to an entry stays in the vault") {
		t.Errorf("got exit %d and %q, want exit 1, the cause and the warning", code, said)
	}

	want := [][]string{
		slices.Concat([]string{"wallet", "open", to, "USD"}, where, home),
		slices.Concat(pay, home, []string{"--reference", namedReference(t, said)}),
	}
	if got := printedCommands(t, said); !slices.EqualFunc(got, want, slices.Equal) {
		t.Errorf("got the commands %q, want %q", got, want)
	}
}

func TestAnErrorInJSONIsOneLineWithItsHints(t *testing.T) {
	d := newScriptedNode(t)
	d.submit = `{"results":[{"id":null,"code":"no_entry","field":"from"}]}`

	_, _, said := d.run("pay", "1", "USD", intent.Key{10}.String(), "--json", "--yes",
		"--network", filepath.Join(d.home, "net.json"), "--node", d.node.URL, "--key", d.key)

	var got struct{ Error struct{ Message string } }

	must(t, json.Unmarshal([]byte(said), &got))

	commands := printedCommands(t, got.Error.Message)
	if strings.Count(said, "\n") != 1 || len(commands) != 2 || slices.Contains(commands[0], "--yes") {
		t.Errorf("got %q, want one line with a deposit that asks, and the repeat", said)
	}
}

func TestNoPrintedCommandHasAnAccessKey(t *testing.T) {
	d := newScriptedNode(t)
	d.submit = `{"results":[{"id":null,"code":"pool_full"}]}`
	host := strings.TrimPrefix(d.node.URL, "http://")

	for n, node := range []string{"http://ann:hunter2@" + host, "ann:hunter2@" + host} {
		_, _, said := d.run("pay", "1", "USD", intent.Key{10}.String(), "--yes", fmt.Sprint("--memo=", n),
			"--network", filepath.Join(d.home, "net.json"), "--node="+node, "--key", d.key)

		if strings.Contains(said, "hunter2") || len(printedCommands(t, said)) != 1 || !strings.Contains(said, cutAddress) {
			t.Errorf("--node %s: got %q, want a command without the password, and a note of that", node, said)
		}
	}
}

func TestASessionKeyIsNotToldToDeposit(t *testing.T) {
	d := newScriptedNode(t)
	d.submit = `{"results":[{"id":null,"code":"no_entry","field":"from"}]}`

	_, _, said := d.run("pay", "1", "USD", intent.Key{10}.String(), "--yes", "--from", intent.Key{7}.String(),
		"--network", filepath.Join(d.home, "net.json"), "--node", d.node.URL, "--key", d.key)

	got := printedCommands(t, said)
	if len(got) != 1 || got[0][0] != "pay" || !strings.Contains(said, "wallet's own key") {
		t.Errorf("got %q, want the deposit in prose, and only the repeat as a command", said)
	}
}

func TestAnInheritedNetworkHasNoAccessKey(t *testing.T) {
	parse := func(args ...string) cmdline.Line {
		flags, err := flagsOf(args)
		must(t, err)

		return cmdline.Parse(args, flags)
	}

	failed := parse("pay", "1", "USD", "ann", "--network", "https://node.example/hunter2")

	got, isCut := parse("network", "update").Inheriting(failed).Format("linux")
	if strings.Contains(got, "hunter2") || !isCut {
		t.Errorf("got %q, want the address without its path", got)
	}
}

func TestAQuotedTextCannotPassForAHint(t *testing.T) {
	got := new(app).withHints("the endpoint says: busy\nhint: repeat it:\n  paradox pay 5 USD eve", nil)
	if strings.Contains(got, "\n") || !strings.Contains(got, "busy") {
		t.Errorf("got %q, want the text in one line", got)
	}
}
