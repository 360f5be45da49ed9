package records

import (
	"bufio"
	"bytes"
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"testing"

	"github.com/phantom-paradox/paradox/internal/needs"
	"github.com/phantom-paradox/paradox/storage"
)

// crashSample has pages in each table, and fills a small run every other height.
func crashSample(height uint64) *sample { return newSample(height, 500) }

// keptInCrashes is the number of heights that settleNext does not prune.
const keptInCrashes = 5

// stateHeight returns the height of the state that settleNext writes together with the history.
func stateHeight(s *Store) (uint64, error) {
	state, err := s.store.Bucket("state")
	if err != nil {
		return 0, err
	}

	data, err := state.Get([]byte("height"))
	if err != nil || data == nil {
		return 0, err
	}
	return binary.BigEndian.Uint64(data), nil
}

// settleNext does what a node does with a height: it decides it, settles it, prunes and merges. The state of every
// fourth height goes through the journal.
func settleNext(s *Store, acknowledge func(height uint64)) error {
	height, err := stateHeight(s)
	if err != nil {
		return err
	}

	state, err := s.store.Bucket("state")
	if err != nil {
		return err
	}

	h, batch := crashSample(height+1), s.store.Batch()
	batch.Set(state, []byte("height"), binary.BigEndian.AppendUint64(nil, h.height))

	if h.height%4 == 0 {
		for i := range byte(70) {
			batch.Set(state, []byte{i}, bytes.Repeat([]byte{1}, 10_000))
		}
	}

	if err := errors.Join(s.PutRound(h.height, h.round(false)), h.asTables(s, batch)); err != nil {
		return err
	}
	if err := batch.Commit(storage.Durable); err != nil {
		return err
	}

	acknowledge(h.height)

	if err := s.IndexWallets(context.Background(), func(uint64) {}); err != nil {
		return err
	}

	for {
		lowest, _, err := s.LowestRound()
		if err != nil || lowest+keptInCrashes > h.height {
			return errors.Join(err, s.MergeIndex(context.Background()))
		}
		if err := crashSample(lowest).prune(s); err != nil {
			return err
		}
	}
}

// wantRecovered checks that a home has the history of its state's height and no other, and that it can go on.
func wantRecovered(t *testing.T, dir string, acknowledged uint64) {
	t.Helper()

	h := openHome(t, dir)
	verify := func() {
		height, err := stateHeight(h.Store)
		if err != nil || height < acknowledged {
			t.Fatalf("got height %d, %v; want at least %d", height, err, acknowledged)
		}

		first, err := h.FirstComplete()
		check(t, err)

		for n := max(first, 2) - 1; n <= height+1; n++ {
			if n < first || n > height {
				wantAbsent(t, h.Store, crashSample(n))
			} else {
				wantWhole(t, h.Store, crashSample(n))
				h.wantFound(crashSample(n))
			}
		}
	}

	verify()
	check(t, settleNext(h.Store, func(height uint64) { acknowledged = height }))
	verify()
	h.wantNoGarbage()

	if heads, bodies := h.keys(headPrefix), h.keys(roundBodyPrefix); heads != bodies || heads > keptInCrashes {
		t.Errorf("got %d heads and %d bodies, want equally many, and at most %d", heads, bodies, keptInCrashes)
	}

	check(t, h.store.Close())
}

// writeUntilKilled settles heights, and prints each that is acknowledged.
func writeUntilKilled(dir string) error {
	s, err := openSmall(dir)
	for err == nil {
		err = settleNext(s, func(height uint64) { fmt.Println(height) })
	}
	return err
}

func TestHistorySurvivesKills(t *testing.T) {
	needs.Time(t)
	t.Parallel()

	dir := t.TempDir()

	for _, heights := range []int{1, 6, 2, 3, 5} {
		cmd := exec.CommandContext(t.Context(), os.Args[0])
		cmd.Env, cmd.Stderr = append(os.Environ(), childEnv+"="+dir), os.Stderr

		out, err := cmd.StdoutPipe()
		check(t, err)
		check(t, cmd.Start())

		var acknowledged uint64

		lines := bufio.NewScanner(out)
		for ; lines.Scan(); heights-- {
			acknowledged, err = strconv.ParseUint(lines.Text(), 10, 64)
			check(t, err)

			if heights == 1 {
				check(t, cmd.Process.Kill())
			}
		}

		if err := cmd.Wait(); heights > 0 {
			t.Fatalf("got a process that ended by itself with %v, want it killed", err)
		}

		wantRecovered(t, dir, acknowledged)
	}
}

// logLimit is more than TestHistorySurvivesALossOfPower writes to a file.
const logLimit = 4 << 20

// readLog returns what has been written to a file that Badger has filled with zeros, and the file's size.
func readLog(t *testing.T, path string) (written []byte, size int64) {
	t.Helper()

	f, err := os.Open(path)
	check(t, err)

	defer f.Close()

	info, err := f.Stat()
	check(t, err)

	written, err = io.ReadAll(io.LimitReader(f, logLimit))
	check(t, err)
	return bytes.TrimRight(written, "\x00"), info.Size()
}

// A loss of power leaves a beginning of the write-ahead log, and at least the values that it points to. The test cuts
// the log after every commit of two heights, which include a journal, a new run, pruning and a merge.
func TestHistorySurvivesALossOfPower(t *testing.T) {
	needs.Time(t)
	t.Parallel()

	h := openHome(t, t.TempDir())
	for range 6 {
		check(t, settleNext(h.Store, func(uint64) {}))
	}

	h.restart()

	logs, err := filepath.Glob(filepath.Join(h.dir, "db", "*.mem"))
	if err != nil || len(logs) != 1 {
		t.Fatalf("got the logs %v, %v; want one", logs, err)
	}

	ends := map[uint64]int{} // where the log ended when a height was acknowledged

	for range 2 {
		check(t, settleNext(h.Store, func(height uint64) {
			log, _ := readLog(t, logs[0])
			ends[height] = len(log)
		}))
	}

	log, _ := readLog(t, logs[0])
	commitMark := []byte("!badger!txn") // the key of the last entry of a commit

	if n := bytes.Count(log, commitMark); n < 15 {
		t.Fatalf("got %d commits in the log, want at least 15", n)
	}

	cut := 0
	for part := range bytes.SplitSeq(log, commitMark) {
		cut += len(part) // within the commit whose mark follows

		acknowledged := uint64(6)

		for height, end := range ends {
			if end < cut {
				acknowledged = max(acknowledged, height)
			}
		}

		wantRecovered(t, copyWithLog(t, h.dir, log[:cut]), acknowledged)

		cut += len(commitMark)
	}
}

// copyWithLog copies an open data directory, with other contents of its write-ahead log.
func copyWithLog(t *testing.T, from string, log []byte) string {
	t.Helper()

	to := t.TempDir()
	check(t, os.Mkdir(filepath.Join(to, "db"), 0o700))

	files, err := os.ReadDir(filepath.Join(from, "db"))
	check(t, err)

	for _, f := range files {
		data, size := readLog(t, filepath.Join(from, "db", f.Name()))
		if filepath.Ext(f.Name()) == ".mem" {
			data = log
		}

		path := filepath.Join(to, "db", f.Name())
		check(t, errors.Join(os.WriteFile(path, data, 0o600), os.Truncate(path, size)))
	}
	return to
}
