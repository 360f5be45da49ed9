//go:build linux

package cli

import (
	"context"
	"errors"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"testing"
	"testing/synctest"
	"time"

	"golang.org/x/sys/unix"

	"github.com/phantom-paradox/paradox/internal/needs"
	"github.com/phantom-paradox/paradox/node/records"
	"github.com/phantom-paradox/paradox/storage"
)

// A supervisedNode is a home whose only Solana endpoint has used up its quota.
type supervisedNode struct {
	t                   *testing.T
	home, api, endpoint string
}

// newSupervisedNode returns a home that has not run yet.
func newSupervisedNode(t *testing.T) *supervisedNode {
	t.Helper()
	needs.Time(t)
	t.Parallel()
	endpoint := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		w.WriteHeader(http.StatusTooManyRequests)
		io.WriteString(w, `{"jsonrpc":"2.0","error":{"code":-32429,"message":"max usage reached"}}`)
	}))
	t.Cleanup(endpoint.Close)

	s := newShell(t)
	n := &supervisedNode{t: t, home: filepath.Join(s.home, "node"), api: freeAddress(t), endpoint: endpoint.URL}
	s.expect(exitOK, "is a home", "init", "--network", s.networkFile(), "--home", n.home)
	return n
}

// hasRun leaves in the home what a successful start leaves.
func (n *supervisedNode) hasRun() *supervisedNode {
	n.t.Helper()
	f, err := readNetwork(filepath.Join(n.home, "network.json"))
	must(n.t, err)
	store, err := storage.Open(filepath.Join(n.home, "data"), storage.Options{})
	must(n.t, err)
	must(n.t, errors.Join(records.BindNetwork(store, f.Hash()), store.Close()))
	return n
}

func (n *supervisedNode) command(args ...string) *exec.Cmd {
	cmd := paradox(n.t, args...)
	cmd.Env = append(cmd.Env, "PARADOX_HOME="+n.home, "PARADOX_API_LISTEN="+n.api, "PARADOX_CHAIN_RPC="+n.endpoint,
		"PARADOX_P2P_LISTEN=/ip4/127.0.0.1/tcp/0", "PARADOX_P2P_PUBLIC=false", "PARADOX_CLOCK_NTP=,")
	return cmd
}

// answers polls a path until it answers with a status and a body that matches, and returns the body.
func (n *supervisedNode) answers(p *process, path string, status int, pattern string) string {
	n.t.Helper()
	client, want := http.Client{Timeout: 5 * time.Second}, regexp.MustCompile(pattern)
	defer client.CloseIdleConnections()

	var body []byte
	for late := time.After(patience); ; {
		if r, err := client.Get("http://" + n.api + path); err == nil {
			body, _ = io.ReadAll(r.Body)
			r.Body.Close()
			if r.StatusCode == status && want.Match(body) {
				return string(body)
			}
		}

		select {
		case <-p.done:
			n.t.Fatalf("got the end of the node (%v), want an answer at %s:\n%s", p.err, path, p.said)
		case <-late:
			n.t.Fatalf("%s: got %s, want status %d and %s:\n%s", path, body, status, pattern, p.said)
		case <-time.After(50 * time.Millisecond):
		}
	}
}

// beginPiped starts a command whose standard output and standard error are out.
func beginPiped(t *testing.T, cmd *exec.Cmd, out *os.File) *process {
	t.Helper()
	p := &process{t: t, cmd: cmd, said: newSpool(), done: make(chan struct{})}
	cmd.Stdout, cmd.Stderr = out, out
	must(t, cmd.Start())
	go func() { p.err = cmd.Wait(); close(p.done) }()
	t.Cleanup(p.stop)
	return p
}

// fullPipe returns the writing end of a pipe that has no capacity left, and is never read.
func fullPipe(t *testing.T) *os.File {
	t.Helper()
	reader, writer, err := os.Pipe()
	must(t, err)
	t.Cleanup(func() { reader.Close(); writer.Close() })
	size, err := unix.FcntlInt(writer.Fd(), unix.F_GETPIPE_SZ, 0)
	must(t, err)
	_, err = writer.Write(make([]byte, size))
	must(t, err)
	return writer
}

func TestANodeRunsAndStopsWhileItsLogIsNotRead(t *testing.T) {
	for name, variable := range map[string]string{
		"its own lines":      "PARADOX_LOG_LEVEL=debug",
		"those of libraries": "GOLOG_LOG_LEVEL=debug",
		"in a container":     "PARADOX_STAY_UP=true",
	} {
		t.Run(name, func(t *testing.T) {
			n := newSupervisedNode(t).hasRun()
			cmd := n.command("run")
			cmd.Env = append(cmd.Env, variable)
			p := beginPiped(t, cmd, fullPipe(t))
			n.answers(p, "/api/network", http.StatusOK, "cli-test")
			p.stop()
		})
	}
}

func TestANodeOutlivesTheReaderOfItsLog(t *testing.T) {
	n := newSupervisedNode(t).hasRun()
	reader, writer, err := os.Pipe()
	must(t, errors.Join(err, reader.Close()))
	defer writer.Close()

	p := beginPiped(t, n.command("--json", "run"), writer)
	n.answers(p, "/metrics", http.StatusOK, `paradox_log_lines_dropped_total [1-9]`)
	n.answers(p, "/health", http.StatusServiceUnavailable, `"name":"log","status":"degraded"`)
}

func TestAStartAtARateLimitIsAliveAndNamesTheLimit(t *testing.T) {
	for name, hasRun := range map[string]bool{"first start": false, "restart": true} {
		t.Run(name, func(t *testing.T) {
			n := newSupervisedNode(t)
			if hasRun {
				n.hasRun()
			}

			p := begin(t, n.command("run"))
			n.answers(p, "/livez", http.StatusOK, "ok")
			n.answers(p, "/readyz", http.StatusServiceUnavailable, "")
			said := n.answers(p, "/health", http.StatusServiceUnavailable, "at its rate limit: .*max usage reached")
			said += p.until("waits for a Solana RPC endpoint")
			if value := regexp.MustCompile(`%!|0x[0-9a-f]{6}|\(\*\w+\.|map\[|<nil>`).FindString(said); value != "" {
				t.Errorf("got the Go value %q, want only words in:\n%s", value, said)
			}
		})
	}
}

func TestANodeThatWaitsForKeysIsAlive(t *testing.T) {
	n := newSupervisedNode(t).hasRun()
	keyDir, away := filepath.Join(n.home, "keys"), filepath.Join(t.TempDir(), "keys")
	must(t, os.Rename(keyDir, away))

	p := begin(t, n.command("run", "--await-keys"))
	n.answers(p, "/livez", http.StatusOK, "ok")
	n.answers(p, "/readyz", http.StatusServiceUnavailable, "waits for its keys")

	must(t, os.Rename(away, keyDir))
	n.answers(p, "/api/network", http.StatusOK, "cli-test")
}

func TestAStuckNodeDoesNotOutlastItsStop(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		ctx, stop := context.WithCancel(t.Context())
		err := stopInTime(ctx, func() error {
			stop()
			<-t.Context().Done()
			return nil
		})
		if !errors.Is(err, errStuck) {
			t.Errorf("got %v, want %v", err, errStuck)
		}
	})
}
