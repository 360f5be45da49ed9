//go:build compat

package compat

import (
	"context"
	"fmt"
	"io"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/phantom-paradox/paradox/testnet"
)

// timeout bounds each wait for a process; on an idle machine they take seconds.
const timeout = 3 * time.Minute

// A process is a network or a node that runs until it is stopped.
type process struct {
	api   string // api is the URL of a node's HTTP API.
	log   string // log is the file that has the process's output.
	cmd   *exec.Cmd
	ended chan struct{}
}

func start(t *testing.T, tr tree, dir, line string) *process {
	t.Helper()
	log, err := os.Create(filepath.Join(t.TempDir(), "log"))
	must(t, err)
	defer log.Close()

	p := &process{log: log.Name(), ended: make(chan struct{})}
	p.cmd = command(t.Context(), dir, tr.binary(), strings.Fields(line)...)
	p.cmd.Stdout, p.cmd.Stderr = log, log
	p.cmd.Cancel = func() error { return p.cmd.Process.Signal(os.Interrupt) }
	p.cmd.WaitDelay = timeout
	must(t, p.cmd.Start())

	go func() {
		_ = p.cmd.Wait() // stop reads the exit code
		close(p.ended)
	}()
	t.Cleanup(func() { <-p.ended })
	return p
}

// startNetwork founds or continues the testnet in dir/net, and waits until its traffic has ended.
func startNetwork(t *testing.T, tr tree, dir, flags string) *process {
	t.Helper()
	p := start(t, tr, dir, "testnet up --home net "+flags)
	idle := regexp.MustCompile(`stays up for you: (http://\S+)`)
	p.until(t, "the end of the traffic", func() bool {
		if m := idle.FindStringSubmatch(p.said()); m != nil {
			p.api = m[1]
		}
		return p.api != ""
	})
	return p
}

// startNode runs the node of a home, on the loopback alone.
func startNode(t *testing.T, tr tree, dir, home string, flags ...string) *process {
	t.Helper()
	ports, err := testnet.FreePorts(t.Context(), 1)
	must(t, err)
	config := fmt.Sprintf(`
api.listen = "127.0.0.1:%d"
p2p.listen = ["/ip4/127.0.0.1/tcp/0"]
p2p.public = false
clock.ntp = []
`, ports[0])
	must(t, os.WriteFile(filepath.Join(dir, home, "config.toml"), []byte(config), 0o600))

	p := start(t, tr, dir, "run --home "+home+" "+strings.Join(flags, " "))
	p.api = fmt.Sprintf("http://127.0.0.1:%d", ports[0])
	return p
}

func (p *process) said() string {
	b, _ := os.ReadFile(p.log)
	return string(b)
}

// until polls a condition for as long as the process runs.
func (p *process) until(t *testing.T, what string, holds func() bool) {
	t.Helper()
	late, poll := time.After(timeout), time.Tick(50*time.Millisecond)
	for !holds() {
		select {
		case <-p.ended:
			t.Fatalf("%s: got %s, want %s\n%s", p.cmd, p.cmd.ProcessState, what, p.said())
		case <-late:
			t.Fatalf("%s: want %s within %s\n%s", p.cmd, what, timeout, p.said())
		case <-poll:
		}
	}
}

// await waits until the answer of a route contains a text, and returns it.
func (p *process) await(t *testing.T, route, text string) (answer string) {
	t.Helper()
	p.until(t, text+" from "+route, func() bool {
		answer = fetch(t.Context(), p.api+route)
		return strings.Contains(answer, text)
	})
	return answer
}

// fetch returns the body of an answer, or nothing where none comes.
func fetch(ctx context.Context, url string) string {
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	req, _ := http.NewRequestWithContext(ctx, http.MethodGet, url, nil)
	answer, err := http.DefaultClient.Do(req)
	if err != nil {
		return ""
	}
	defer answer.Body.Close()

	b, _ := io.ReadAll(answer.Body)
	return string(b)
}

func (p *process) stop(t *testing.T) {
	t.Helper()
	must(t, p.cmd.Process.Signal(os.Interrupt))
	select {
	case <-p.ended:
	case <-time.After(timeout):
		t.Fatalf("%s: want it to end within %s of an interrupt\n%s", p.cmd, timeout, p.said())
	}

	if !p.cmd.ProcessState.Success() {
		t.Fatalf("%s: got %s, want exit status 0\n%s", p.cmd, p.cmd.ProcessState, p.said())
	}
}
