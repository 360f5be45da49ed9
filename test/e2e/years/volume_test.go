//go:build upgrade && linux

package years

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/phantom-paradox/paradox/storage"
	"github.com/phantom-paradox/paradox/wire"
)

const (
	// bound is three fifths of the volume, as 6 GiB are of Akash's.
	volumeSize = "400m"
	bound      = "--history-size 240MiB"
	// fatalHeights is a number of pruned heights that 0.8.0 does not survive on that volume.
	fatalHeights = 150_000
	// stride is how many heights pass between two runs of the member.
	stride = 50_000
	// thinnedBytes is the most that a thinned height may take.
	thinnedBytes = 250
)

// mount makes a directory a small volume. The test must have a mount namespace of its own.
func (n *net) mount(dir string) {
	n.must(os.MkdirAll(n.path(dir), 0o700), syscall.Mount("tmpfs", n.path(dir), "tmpfs", 0, "mode=700,size="+volumeSize))
	n.tb.Cleanup(func() { n.must(syscall.Unmount(n.path(dir), syscall.MNT_DETACH)) })
}

func foundOnVolume(t *testing.T, binary string) *net {
	t.Helper()

	n := found(t, binary)
	n.replace("moving", memberHome)
	n.mount(memberHome)
	n.run("cp", "-a moving/. "+memberHome)

	return n
}

// fill takes all but some bytes of the member's volume, and returns the file that has them.
func (n *net) fill(left uint64) string {
	free, err := storage.FreeBytes(n.path(memberHome))
	n.must(err)

	path := n.path(memberHome, "filler")
	if err := os.WriteFile(path, make([]byte, free-left), 0o600); !errors.Is(err, syscall.ENOSPC) {
		n.must(err)
	}

	return path
}

// thinned returns the height up to which the member's health says that it has thinned.
func (n *net) thinned() (height uint64) {
	_, rest, _ := strings.Cut(n.disk().Detail, "heights up to ")
	_, _ = fmt.Sscan(rest, &height) // Without it, none is.

	return height
}

// killWhileBusy kills the member once it has begun to write some tables, or has nothing left to thin.
func (n *net) killWhileBusy(tables int) {
	list := func() []string {
		names, _ := filepath.Glob(n.path(memberHome, "data/db/*.sst"))

		return names
	}

	seen := list()
	tables += len(seen)

	n.startMember(*current, bound)
	n.until(n.member, "some work", func() bool {
		seen = slices.Compact(slices.Sorted(slices.Values(append(seen, list()...))))

		return len(seen) >= tables || strings.Contains(n.disk().Detail, "never pruned")
	})
	n.member.stop(os.Kill)
}

// live takes a member from a height to three times fatalHeights, with kills. least says how far it must thin.
func (n *net) live(from uint64, least func(height uint64) uint64) {
	random := rand.New(rand.NewPCG(from, 1))

	for height := from + stride; height <= 3*fatalHeights; height += stride {
		n.age(height, longAgo)
		n.startChain()

		for range 3 {
			n.killWhileBusy(1 + random.IntN(25))
		}

		n.startMember(*current, bound)
		n.awaitSynced()
		n.pay()
		n.until(n.member, "thinned heights", func() bool { return n.thinned() >= least(height) })
		n.pay()
		n.tb.Logf("height %d: %s", height, n.disk().Detail)
		n.member.stop(os.Kill)
		n.down()
	}
}

func TestANewHomeThinsByItself(t *testing.T) {
	n := foundOnVolume(t, *current)

	n.live(0, func(height uint64) uint64 { return height - min(height, 2*stride) })
	n.inHome(func(h *home) {
		if want := uint64(3*fatalHeights - 1000); h.header(want).Height != want {
			t.Errorf("got height %d thinned, want only as many as the volume needs", want)
		}
	})
}

func TestAHomeThatTheReleaseHasCrashedLivesOn(t *testing.T) {
	n := foundOnVolume(t, *release)
	n.age(fatalHeights, longAgo)
	n.inHome(func(h *home) { h.must(h.store.Compact()) }) // The pruner has done that many times on the way.
	n.up(*release, "--history-size=")
	n.pay() // Its records lie on both sides of the old certificates.
	n.member.stop(os.Interrupt)
	n.startMember(*release, bound)
	n.awaitLog(n.member, "SIGBUS")
	n.down()

	n.up(*current, bound)
	n.pay()
	n.awaitAnswer(n.member, n.api+"/health", "history.thin")
	n.down()
	n.inHome(func(h *home) {
		if got := h.header(1000).Height; got != 1000 {
			t.Errorf("on a volume with room: got no certificate from height 1000 to %d, want all kept", got)
		}
	})

	filler := n.fill(40 << 20) // The store then takes only the writes that free space.
	n.up(*current, bound)
	n.until(n.member, "thinning without the setting", func() bool { return n.thinned() > 0 })
	n.pay()

	if got := n.thinned(); got >= fatalHeights-1 {
		t.Errorf("on a full volume: got %d heights thinned, want only as many as give room", got)
	}

	n.down()
	n.run(*current, "config set history.thin true --home "+memberHome)
	n.up(*current, bound)
	n.until(n.member, "thinned heights", func() bool { return n.thinned() >= fatalHeights-1 })
	n.pay()
	n.down()
	n.must(os.Remove(filler))

	n.live(fatalHeights, func(height uint64) uint64 { return height - 1 })
	n.inHome(func(h *home) {
		h.must(h.store.Compact())

		u, err := h.store.Usage()
		got := (u.Tree + u.Values) / h.height()

		if t.Logf("%d bytes per height", got); err != nil || got > thinnedBytes {
			t.Errorf("got %d bytes per height, %v; want at most %d", got, err, thinnedBytes)
		}
	})
}

func TestHealthWarnsAWeekAhead(t *testing.T) {
	const interval = 4 * time.Second // That fills the volume in nine more days.

	n := foundOnVolume(t, *release)
	n.age(20_000, func(below uint64) time.Duration { return time.Duration(below) * interval })
	n.up(*current, bound)
	n.awaitAnswer(n.member, n.api+"/health", "is full in")

	got := n.disk()
	if t.Log(got.Detail); got.Status != wire.Degraded || !strings.Contains(got.Remedy, "history.thin") {
		t.Errorf("got %+v, want a warning that names history.thin", got)
	}
}

// Heights that are not pruned append to several prefixes, and a compaction could copy them all.
func TestAStoreTakesHistoryUntilItsVolumeIsFull(t *testing.T) {
	n := &net{tb: t, dir: t.TempDir()}
	n.mount("volume")

	store, err := storage.Open(n.path("volume"), storage.Options{})
	n.must(err)

	defer func() { _ = store.Close() }() // It reports the full volume.

	book, err := store.Bucket("book")

	for height := uint64(0); err == nil; height++ {
		batch := store.Batch()
		for _, prefix := range []string{"H", "R", "c", "r"} {
			batch.Set(book, numbered(prefix, height), make([]byte, 1200))
		}

		if err = batch.Commit(storage.Buffered); err == nil && height%20_000 == 0 {
			err = store.Compact()
		}
	}

	n.must(store.Compact())

	if u, _ := store.Usage(); !errors.Is(err, storage.ErrDiskFull) || u.Tree < 300<<20 {
		t.Errorf("got %v with %d MB, want a full disk with at least 300", err, u.Tree>>20)
	}
}

func TestAMemberLeavesAVolumeWithoutAFreeByte(t *testing.T) {
	for state, signal := range map[string]os.Signal{"running": nil, "stopped": os.Interrupt, "killed": os.Kill} {
		t.Run(state, func(t *testing.T) {
			n := foundOnVolume(t, *release)
			n.up(*current, "")
			n.pay()

			if signal != nil {
				n.member.stop(signal)
			}

			filler := n.fill(0)
			n.write("words", "some words of a test\n")
			n.run(*current, "snapshot export state.snap --home "+memberHome)
			n.run(*current, "move out node.move --seal words --yes --home "+memberHome)
			n.member.stop(os.Kill)
			n.must(os.Remove(filler))

			n.startMember(*release, "")
			n.awaitLog(n.member, ".vital.mem")
			n.member.stop(os.Kill)

			for _, binary := range []string{*current, *release} {
				n.startMember(binary, "")
				n.awaitAnswer(n.member, n.api+"/health", "votes no more")
				n.member.stop(os.Interrupt)
			}

			n.newHome("larger")
			n.run(*current, "move in node.move --passphrase-file words --home larger")
			n.member = n.start(*current, "run --home larger --api-listen "+strings.TrimPrefix(n.api, "http://"))
			n.awaitSynced()
			n.pay()
		})
	}
}
