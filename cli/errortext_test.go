package cli

import (
	"errors"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/phantom-paradox/paradox/akash"
	client "github.com/phantom-paradox/paradox/clients/go"
	"github.com/phantom-paradox/paradox/node/config"
	"github.com/phantom-paradox/paradox/node/keys"
)

func TestErrorText(t *testing.T) {
	s := newShell(t)
	node := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		http.Error(w, `{"detail":"this node never saw it"}`, http.StatusNotFound)
	}))
	defer node.Close()

	for line, want := range map[string]string{
		"testnet up --members x":      `--members: "x" is not a whole number`,
		"akash cost --akt-usd x":      `--akt-usd: "x" is not a number`,
		"status --timeout 5":          `--timeout: "5" is not a valid duration; write it with its unit, such as 5s`,
		"status --timeout -5s":        "--timeout -5s: no command takes negative numbers",
		"status --timeout":            "--timeout needs a value",
		"history --csv":               "--csv needs a value",
		"intent show x --wait foo":    `--wait must be one of "confirmed","accepted","settled" but got "foo"`,
		"completion foo":              `[<shell>] must be one of "bash","zsh","fish" but got "foo"`,
		"intent pay":                  "missing: <amount> <mint> <to>\n",
		"network show /nowhere/a":     "there is no /nowhere/a\n",
		"network show /":              "/ is a directory, not a file\n",
		"evidence --node " + node.URL: "the node does not know it: this node never saw it\n",
	} {
		code, _, got := s.run(strings.Fields(line)...)

		if code != exitUsage || !strings.HasPrefix(got, "paradox: "+want) {
			t.Errorf("paradox %s: got exit %d and %q, want exit 2 and %q", line, code, got, want)
		}
	}
}

func TestTheFirstClassOfAnErrorDecidesItsExitCode(t *testing.T) {
	err := errors.New("no class")
	for _, c := range []struct {
		add  error
		want int
	}{
		{nil, exitFailed}, {keys.ErrMissing, exitUsage}, {keys.ErrExists, exitInUse}, {&akash.NodeError{}, exitUnhealthy},
		{client.ErrUnreachable, exitUnreachable}, {&config.Error{}, exitUsage}, {errInterrupted, exitFailed},
	} {
		if err = errors.Join(err, c.add); codeOf(err) != c.want {
			t.Errorf("after adding %T: got exit %d, want %d", c.add, codeOf(err), c.want)
		}
	}
}

func TestNoArgumentsPrintTheHelp(t *testing.T) {
	_, want, _ := newShell(t).run("--help")
	if code, got, _ := newShell(t).run(); code != exitOK || got != want {
		t.Errorf("got exit %d and %q, want exit 0 and the help", code, got)
	}
}

func TestANodeThatDoesNotAnswer(t *testing.T) {
	node := httptest.NewServer(nil)
	node.Close()
	s := newShell(t)
	for _, args := range [][]string{{"status"}, {"health"}, {"peers"}, {"evidence"}, {"asks"}} {
		_, _, err := s.run(append(args, "--node", node.URL)...)
		if !strings.Contains(err, "nothing listens at "+node.URL+"\nhint: is a node running there") {
			t.Errorf("paradox %s: got %q, want that nothing listens there, and what to check", args[0], err)
		}
	}
}
