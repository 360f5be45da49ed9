package akash

import (
	"errors"
	"fmt"
	"io"
	"net/http"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/phantom-paradox/paradox/akash/akashtest"
)

// reporting makes the provider report one pod that exists, with other counts as given.
func (w *world) reporting(ready, updated, generation int) {
	w.server.Running(map[string]any{"services": map[string]any{"node": map[string]any{
		"available": 1, "total": 1, "ready_replicas": ready, "updated_replicas": updated, "observed_generation": generation,
	}}})
}

// impatient deploys a file and polls once.
func (w *world) impatient(file string) (*Result, error) {
	d := w.deployer(file)
	d.Wait = time.Nanosecond
	return d.Deploy(w.Context())
}

func wantError(t *testing.T, got, want error, texts ...string) {
	t.Helper()
	if !errors.Is(got, want) {
		t.Fatalf("got %v, want %v", got, want)
	}

	for _, text := range texts {
		if !strings.Contains(got.Error(), text) {
			t.Errorf("got %v, want %q in it", got, text)
		}
	}
}

func health(status, name, detail string) akashtest.Fault {
	return akashtest.Says(http.StatusServiceUnavailable,
		fmt.Sprintf(`{"status":%q,"checks":[{"name":%q,"status":%[1]q,"detail":%[3]q}]}`, status, name, detail))
}

func TestANodeThatDoesNotWorkFailsTheDeployment(t *testing.T) {
	for name, c := range map[string]struct {
		ready  int
		answer akashtest.Fault
		says   string
	}{
		"a crash loop":   {0, nil, "its container is not ready"},
		"unhealthy":      {1, health("unhealthy", "peers", "no peers"), "peers: no peers"},
		"a bare ingress": {1, akashtest.Says(http.StatusBadGateway, "<html>"), "502 Bad Gateway, and not as a node"},
		"another server": {1, akashtest.Says(http.StatusOK, `{"status":"ok"}`), "not as a node"},
	} {
		t.Run(name, func(t *testing.T) {
			w := newWorld(t)
			w.reporting(c.ready, 1, 1)

			w.server.Saying(`{"name":"node-0","message":"the last words"}`)
			if c.answer != nil {
				w.server.On(http.MethodGet, "/health", c.answer)
			}

			_, err := w.impatient(w.file())
			wantError(t, err, ErrNotReady, c.says, "the last words", "still costs money, $7.95 a month")

			seen := !strings.Contains(c.says, "not as a node")
			if got := strings.Contains(err.Error(), "akash close"); got != seen {
				t.Errorf("got %v, want an offer to close the lease: %t", err, seen)
			}
		})
	}
}

func TestANodeThatRefusesItsSettingsIsNotWaitedFor(t *testing.T) {
	w := newWorld(t)
	w.server.On(http.MethodGet, "/health", health("unhealthy", "start", "exit code 3"), akashtest.Says(502, ""))
	w.must() // An endpoint may come back.

	w.server.On(http.MethodGet, "/health", health("unhealthy", "start", "exit code 2"))
	_, _, err := w.deploy()
	wantError(t, err, ErrNotReady, "exit code 2")
}

func TestADegradedNodeWorksWithItsFindings(t *testing.T) {
	w := newWorld(t)
	w.server.On(http.MethodGet, "/health", health("degraded", "sync", "catching up"))
	r, err := w.impatient(w.file())
	if err != nil || r.Health.Condition != Degraded || fmt.Sprint(r.Health.Findings) != "[sync: catching up]" {
		t.Errorf("got %+v, %v, want a degraded node that is catching up", r.Health, err)
	}
}

func TestTheOldContainerDoesNotVouchForAnUpgrade(t *testing.T) {
	w := newWorld(t)
	w.reporting(1, 1, 5)
	w.must()

	next := strings.Replace(w.file(), "paradox:0.13.0", "paradox:0.13.1", 1)
	w.server.On(http.MethodPatch, "/v1/deployments", func(http.ResponseWriter, *http.Request) bool {
		w.reporting(1, 1, 4) // With this update it is generation 5 again: the provider has not acted yet.
		return false
	})
	for range 2 {
		_, err := w.impatient(next)
		wantError(t, err, ErrNotReady, "an earlier file")
	}

	w.reporting(1, 0, 5) // It knows the new file, and the old pod still runs.
	_, err := w.impatient(next)
	wantError(t, err, ErrNotReady, "an earlier file")

	w.reporting(1, 1, 5)
	if _, err := w.impatient(next); err != nil || w.one().Updates != 1 {
		t.Errorf("got %v after %d updates, want success after 1", err, w.one().Updates)
	}
}

func TestAFixReachesANodeThatIsDown(t *testing.T) {
	w := newWorld(t)
	w.must()
	w.server.Running(nil)
	_, err := w.impatient(strings.Replace(w.file(), "paradox:0.13.0", "paradox:0.13.1", 1))
	wantError(t, err, ErrNotReady)
	if got := w.one().SDL; !strings.Contains(got, "paradox:0.13.1") || !strings.Contains(got, "198.51.100.7") {
		t.Errorf("the provider has\n%s\nwant the new image, and the addresses as before", got)
	}
}

func TestAFileThatChangesNoContainerAwaitsNoRestart(t *testing.T) {
	w := newWorld(t)
	w.reporting(1, 1, 5)
	w.must()
	w.server.On(http.MethodPatch, "/v1/deployments", func(http.ResponseWriter, *http.Request) bool {
		w.reporting(1, 1, 4)
		return false
	})
	if _, err := w.impatient("# A comment.\n" + w.file()); err != nil {
		t.Errorf("got %v, want success", err)
	}
}

func TestAContainerThatCannotStartIsNeverReady(t *testing.T) {
	w := newWorld(t)
	w.server = akashtest.NewWithNodes(filepath.Join(t.TempDir(), "missing"), t.TempDir(), nil)
	t.Cleanup(w.server.Close)
	w.client = client(t, w.server.URL, akashtest.Key)

	r, err := w.impatient(w.file())
	wantError(t, err, ErrNotReady, "not ready", "still costs money")
	if got := r.Deployment.ActiveLease().Status.Services["node"]; got.Available != 1 || got.Ready != 0 {
		t.Errorf("the provider reports %+v, want one pod that is available and not ready", got)
	}

	node, err := w.deployer("").Container()
	if err != nil {
		t.Fatal(err)
	}

	wantError(t, node.Backup(t.Context(), "some words", io.Discard), ErrShell, "needs a running container")
}

func TestALongFindingKeepsItsRemedy(t *testing.T) {
	text := strings.Repeat("a member is absent, ", 30)
	h := parseHealth([]byte(`{"status":"degraded","checks":[{"name":"committee","status":"degraded","detail":"` +
		text + `","remedy":"` + text + `"}]}`))

	if want := "committee: " + text + ". " + text; len(h.Findings) != 1 || h.Findings[0] != want {
		t.Errorf("got %q, want %q", h.Findings, want)
	}
}
