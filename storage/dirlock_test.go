//go:build unix

package storage

import (
	"errors"
	"os"
	"path/filepath"
	"testing"
	"testing/synctest"
	"time"

	"github.com/phantom-paradox/paradox/internal/filelock"
)

// A child process that was forked while the store was open has Badger's lock until its exec.
func TestOpenWaitsBrieflyForBadgersLock(t *testing.T) {
	for name, c := range map[string]struct {
		held time.Duration
		want error
	}{
		"for a moment": {100 * time.Millisecond, nil},
		"for good":     {time.Hour, ErrLocked},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				dir := t.TempDir()
				holdBadgersLock(t, dir, c.held)

				s, err := Open(dir, Options{})
				if err == nil {
					err = s.Close()
				}
				if !errors.Is(err, c.want) {
					t.Errorf("got %v, want %v", err, c.want)
				}
			})
		})
	}
}

func holdBadgersLock(t *testing.T, dir string, held time.Duration) {
	t.Helper()

	path := filepath.Join(dir, dbName)
	check(t, os.Mkdir(path, 0o700))

	f, err := os.Open(path)
	check(t, err)
	check(t, filelock.TryLock(f))

	release := time.AfterFunc(held, func() { f.Close() })
	t.Cleanup(func() {
		if release.Stop() {
			f.Close()
		}
	})
}
