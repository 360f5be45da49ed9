//go:build linux && upgrade

package chaos

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"testing"

	"github.com/phantom-paradox/paradox/network"
)

// switchTo stops a node, and waits until its supervisor has started it from the binary that a link names now.
func (w *world) switchTo(t *testing.T, link, binary string, node int) {
	t.Helper()

	if err := os.Remove(link); err != nil {
		t.Fatal(err)
	}

	copyFile(t, binary, link)

	name := w.nodes[node].Name
	stopped := w.pids(t)[name]
	w.signal(t, node, syscall.SIGTERM)
	eventually(t, backWait, func(context.Context) string {
		if pid := w.pids(t)[name]; pid == 0 || pid == stopped {
			return name + " has not started again"
		}

		return ""
	})
}

func copyFile(t *testing.T, from, to string) {
	t.Helper()
	output(t, ".", "cp", from, to)
}

// TestUpgradeAfterAnAdoption lets three members adopt the latest version while the fourth runs the last release. That
// one stays behind and asks for an upgrade. Once it is upgraded, it votes again without a command, and the last release
// refuses its home.
func TestUpgradeAfterAnAdoption(t *testing.T) {
	const late = 3

	current := os.Getenv(binaryEnv)
	released := strings.TrimSpace(string(output(t, "../../..", ".ci/released")))
	old := filepath.Join(released, "bin", "paradox")
	binary := filepath.Join(t.TempDir(), "paradox")

	copyFile(t, old, binary)
	t.Setenv(binaryEnv, binary)

	r := dice(t)
	w := launch(t, "--members=4", "--observers=0", "--intents=0", "--window=2s")

	for n := range late {
		w.switchTo(t, binary, current, n)
		w.whole(t, w.all())
	}

	p := newPayers(t, w, r)
	p.every *= 10
	stop := p.run(t, r)
	w.goesOn(t, "the upgrade of three members", w.all()...)

	w.approveAmendment(t, network.Amendment{Version: network.Version})
	w.inEpoch(t, 1, 0, 1, 2)
	eventually(t, goOnWait, func(context.Context) string {
		log, err := os.ReadFile(filepath.Join(w.home, "logs", w.nodes[late].Name+".log"))
		if err != nil || !strings.Contains(string(log), "upgrade Paradox") {
			return fmt.Sprintf("%s has not asked for an upgrade: %v", w.nodes[late].Name, err)
		}

		return ""
	})
	w.goesOn(t, "the adoption", 0, 1, 2)

	w.switchTo(t, binary, current, late)
	w.inEpoch(t, 1, late)
	w.signal(t, 0, syscall.SIGSTOP) // Now no height settles without the late member's vote.
	w.goesOn(t, "the late upgrade", 1, 2, late)
	w.signal(t, 0, syscall.SIGCONT)

	stop()

	for _, odd := range p.odd {
		t.Error(odd)
	}

	w.conclude(t, p)

	export := exec.CommandContext(t.Context(), old, "snapshot", "export", filepath.Join(t.TempDir(), "snapshot"),
		"--home", filepath.Join(w.home, "nodes", w.nodes[late].Name))
	if said, _ := export.CombinedOutput(); !strings.Contains(string(said), "upgrade Paradox") {
		t.Errorf("the last release on an amended home: got %q, want it to ask for an upgrade", said)
	}
}
