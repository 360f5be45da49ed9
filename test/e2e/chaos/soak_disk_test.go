//go:build linux && soak

package chaos

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"syscall"
	"testing"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/node/records"
	"github.com/phantom-paradox/paradox/storage"
	"github.com/phantom-paradox/paradox/wire"
)

const (
	// volumeSize holds the history of an hour. On such a volume, a node refuses writes below 48 MiB.
	volumeSize = "600m"
	// roomToDelete is the free space at which a node can only start and delete, and noRoom one at which it cannot.
	roomToDelete = 36 << 20
	noRoom       = 16 << 20
)

// onVolumes returns the nodes whose disks fill: a member that is an archive, one that prunes, and the observer.
func onVolumes() []int { return []int{0, 3, 4} }

func (w *world) nodeHome(node int) string { return filepath.Join(w.home, "nodes", w.nodes[node].Name) }

// configure changes a setting of a node that does not run.
func (w *world) configure(t *testing.T, node int, name, value string) {
	t.Helper()

	if out, code := paradox(t, "config", "set", name, value, "--home", w.nodeHome(node)); code != 0 {
		t.Fatalf("setting %s: got exit %d, want 0: %s", name, code, out)
	}
}

// mount makes an empty directory a small volume.
func mount(t *testing.T, dir string) {
	t.Helper()

	if err := syscall.Mount("tmpfs", dir, "tmpfs", 0, "mode=700,size="+volumeSize); err != nil {
		t.Fatalf("mounting a volume: %v; make soak gives the test a mount namespace", err)
	}

	t.Cleanup(func() { _ = syscall.Unmount(dir, syscall.MNT_DETACH) }) // It ends with the namespace in any case.
}

// fill takes all but some bytes of a directory's volume, and returns the function that frees them.
func fill(t *testing.T, dir string, left uint64) (free func()) {
	t.Helper()

	filler, err := os.Create(filepath.Join(dir, "filler"))
	if err != nil {
		t.Fatal(err)
	}

	available, err := storage.FreeBytes(dir)
	if err == nil {
		err = syscall.Fallocate(int(filler.Fd()), 0, 0, int64(available-left))
	}

	if err := errors.Join(err, filler.Close()); err != nil {
		t.Fatal(err)
	}

	return func() {
		if err := os.Remove(filler.Name()); err != nil {
			t.Fatal(err)
		}
	}
}

// mountVolumes moves some homes of the stopped network to volumes of their own.
func (s *soak) mountVolumes(t *testing.T) {
	t.Helper()

	w := s.w
	w.pruning = map[int]bool{}
	w.expectedError = storage.ErrDiskFull.Error()
	w.configure(t, 0, "history.archive", "true")

	for _, n := range onVolumes() {
		home := w.nodeHome(n)
		aside := filepath.Join(t.TempDir(), "home")
		copyAll(t, home, aside)
		mount(t, home)
		copyAll(t, aside, home)

		w.pruning[n] = n != 0
	}
}

// copyAll copies a directory with the modes of its files.
func copyAll(t *testing.T, from, to string) {
	t.Helper()

	if out, err := exec.CommandContext(t.Context(), "cp", "-a", from+"/.", to).CombinedOutput(); err != nil {
		t.Fatalf("copying %s: %v: %s", from, err, out)
	}
}

// fillDisk fills the volume of a node until the others have settled further heights, and may kill the node meanwhile.
// It must keep its process and answer, and go on by itself once there is room.
func (s *soak) fillDisk(t *testing.T, kills bool) {
	t.Helper()

	w := s.w
	turn := s.counts["full disk"] + s.counts["start on a full disk"]
	node := onVolumes()[turn%len(onVolumes())]
	name := w.nodes[node].Name
	left := []uint64{roomToDelete, noRoom}[s.r.IntN(2)]
	others := slices.DeleteFunc(w.all(), func(n int) bool { return n == node })

	w.whole(t, w.all())

	pid := w.pids(t)[name]
	free := fill(t, w.nodeHome(node), left)
	s.goesOn(t, others...)

	if kills {
		pid = w.restart(t, node)
	}

	if !kills || left == roomToDelete {
		eventually(t, backWait, func(ctx context.Context) string {
			return w.refusal(ctx, node, "/api/wallets/"+public(s.payers.keys[0]).String())
		})
	}

	free()
	w.whole(t, w.all())
	s.goesOn(t, node)

	if got := w.pids(t)[name]; got != pid {
		t.Errorf("%s: got process %d after its disk was full, want still %d", name, got, pid)
	}

	if node == 0 {
		w.fetch(t, node, "/api/rounds/1", new(wire.Round))
	}

	t.Logf("%s has gone on after %d MiB were free (killed meanwhile: %t)", name, left>>20, kills)
}

// restart kills a node, and returns its next process once that answers the liveness probe.
func (w *world) restart(t *testing.T, node int) (pid int) {
	t.Helper()

	name := w.nodes[node].Name
	killed := w.pids(t)[name]
	w.signal(t, node, syscall.SIGKILL)

	eventually(t, backWait, func(ctx context.Context) string {
		if pid = w.pids(t)[name]; pid == 0 || pid == killed {
			return name + " has not started again"
		}

		return w.refusal(ctx, node, "/livez")
	})

	return pid
}

// refusal returns why a node does not answer a GET with status 200, or "".
func (w *world) refusal(ctx context.Context, node int, path string) string {
	ctx, cancel := context.WithTimeout(ctx, askWait)
	defer cancel()

	request, err := http.NewRequestWithContext(ctx, http.MethodGet, "http://"+w.nodes[node].API+path, nil)
	if err != nil {
		return err.Error()
	}

	request.Close = true // A new connection must find room too.

	answer, err := http.DefaultClient.Do(request)
	if err != nil {
		return err.Error()
	}
	defer answer.Body.Close()

	if answer.StatusCode != http.StatusOK {
		return fmt.Sprintf("%s answers %s with %s", w.nodes[node].Name, path, answer.Status)
	}

	return ""
}

// A process that is killed now has nothing but its disk to remember the halt by.
func TestAHaltIsKeptOnAVolumeWithoutAFreeByte(t *testing.T) {
	home := t.TempDir()
	key := intent.Key{1}
	dir := filepath.Join(home, "data")
	must := func(err error) {
		t.Helper()

		if err != nil {
			t.Fatal(err)
		}
	}

	mount(t, home)
	must(records.InitVoteLog(dir, key))

	store, err := storage.Open(dir, storage.Options{})
	must(err)

	votes, err := records.OpenVoteLog(store, key)
	must(err)

	free := fill(t, home, 0)
	if err := votes.Halt("another process has the key"); !storage.IsFull(err) || errors.As(err, new(*fs.PathError)) {
		t.Errorf("got %v, want only %v", err, storage.ErrDiskFull)
	}

	free()
	must(errors.Join(votes.Close(), store.Close()))

	for _, wantsHalt := range []bool{true, false} {
		why, err := records.Resume(dir)
		must(err)

		if (why != "") != wantsHalt {
			t.Errorf("got the halt %q, want one only until it is resumed", why)
		}
	}
}
