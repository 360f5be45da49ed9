//go:build linux

package cli

import (
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"strconv"
	"strings"
	"testing"

	"golang.org/x/sys/unix"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/internal/hyperlink"
	"github.com/phantom-paradox/paradox/ledger"
)

// link is a text as a terminal with links gets it.
func link(url, text string) string { return "\x1b]8;;" + url + "\x1b\\" + text + "\x1b]8;;\x1b\\" }

// TestAnswersHaveLinks: a payment's answer leads to the transaction, the height and the intent; an answer for programs holds no escape sequence.
func TestAnswersHaveLinks(t *testing.T) {
	d := newScriptedNode(t)
	sig := strings.Repeat("1", 64)
	d.status = `{"id":"ID",SETTLED,"settled":{"transactions":["` + sig + `"],"slot":9}}`
	pay := []string{"intent", "pay", "1", "USD", intent.Key{10}.String(), "-y", "--wait", "settled"}
	d.links = new(hyperlink.Links)
	page := "https://explorer.solana.com/tx/" + sig + "?cluster=custom&customUrl=http%3A%2F%2F127.0.0.1%3A1"
	d.says(0, "transaction "+link(page, sig)+"\n  "+link(page, page)+"\n", pay...)
	d.says(0, "height 3, batch "+link(d.node.URL+"/round/3", ledger.BlockCID(nil).String()), pay...)
	d.says(0, `"signature":"`+sig+`"`, append(pay, "--json")...)
	if _, out, _ := d.run("--json", "version"); strings.Contains(out, "\x1b") {
		t.Errorf("an answer for programs has links: %q", out)
	}
}

// terminal opens a pseudo-terminal: what is written to the second file is read from the first.
func terminal(t *testing.T) (screen, tty *os.File) {
	t.Helper()
	screen, err := os.OpenFile("/dev/ptmx", os.O_RDWR|unix.O_NOCTTY, 0)
	must(t, err)
	t.Cleanup(func() { screen.Close() })
	must(t, unix.IoctlSetPointerInt(int(screen.Fd()), unix.TIOCSPTLCK, 0))
	n, err := unix.IoctlGetInt(int(screen.Fd()), unix.TIOCGPTN)
	must(t, err)
	tty, err = os.OpenFile("/dev/pts/"+strconv.Itoa(n), os.O_RDWR|unix.O_NOCTTY, 0)
	must(t, err)
	t.Cleanup(func() { tty.Close() })
	return screen, tty
}

// TestOnlyTerminalsGetLinks runs a command on a terminal that has links, on one that has none, and into a pipe.
func TestOnlyTerminalsGetLinks(t *testing.T) {
	node := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		fmt.Fprint(w, `{"version":"v","network":"n","height":3,"peers":4,"voting":"observer","synced":true,"chain":{"events":"5"},"state_digest":"abc"}`)
	}))
	defer node.Close()
	command := func(name string) *exec.Cmd {
		cmd := paradox(t, "status", "--node", node.URL)
		cmd.Env = append(cmd.Env, "TERM="+name, "CI=", "NO_COLOR=", "FORCE_HYPERLINK=")
		return cmd
	}

	for name, want := range map[string]bool{"xterm-kitty": true, "dumb": false} {
		screen, tty := terminal(t)
		cmd := command(name)
		cmd.Stdout = tty
		must(t, cmd.Run())
		must(t, tty.Close())
		out, _ := io.ReadAll(screen) // a terminal ends with an error
		if got := strings.Contains(string(out), link(node.URL, node.URL)); got != want || !strings.Contains(string(out), node.URL) {
			t.Errorf("TERM=%s: a link is %v, want %v: %q", name, got, want, out)
		}
	}

	out, err := command("xterm-kitty").Output()
	must(t, err)
	if strings.Contains(string(out), "\x1b") || !strings.Contains(string(out), node.URL) {
		t.Errorf("a pipe gets %q, want no escape sequence", out)
	}
}
