//go:build unix

package storage

import (
	"bytes"
	"errors"
	"os"
	"path/filepath"
	"sync/atomic"
	"testing"

	"github.com/dgraph-io/badger/v4"
)

func noFreeByte(string) (uint64, error) { return 0, nil }

// killedStore returns the directory of a store that has "old" in a table, and "new" only in its logs.
func killedStore(t *testing.T, value []byte) string {
	t.Helper()

	dir := t.TempDir()
	crashed := t.TempDir()

	for _, key := range []string{"old", "new"} {
		s, err := Open(dir, Options{volume: smallVolume / 2})
		check(t, err)
		check(t, bucket(t, s, "a").Set([]byte(key), value, Durable))

		if key == "new" {
			check(t, os.CopyFS(crashed, os.DirFS(dir)))
		}

		check(t, s.Close())
	}

	return crashed
}

func TestAStoreOpensThatACompactionHasFilled(t *testing.T) {
	dir := killedStore(t, []byte("value"))
	half := filepath.Join(dir, dbName, "000099.sst")
	check(t, os.WriteFile(half, make([]byte, 4096), 0o600))

	s, err := Open(dir, Options{free: func(string) (free uint64, _ error) {
		if _, err := os.Stat(half); errors.Is(err, os.ErrNotExist) {
			free = 1 << 30
		}

		return free, nil
	}})
	check(t, err)
	wantValue(t, bucket(t, s, "a").Get, "old", []byte("value"))
	check(t, s.Close())
}

func TestAFullStoreIsExportedAndKeepsAVitalWrite(t *testing.T) {
	large := bytes.Repeat([]byte("x"), 2*valueThreshold)
	dir := killedStore(t, large)

	for _, want := range [][]byte{nil, []byte("has moved; a=b")} {
		s, err := openToExport(dir, Options{free: noFreeByte})
		check(t, err)

		b := bucket(t, s, "a")
		wantValue(t, b.Get, "old", large)
		wantValue(t, b.Get, "new", large)
		wantValue(t, b.GetVital, "halt", want)

		if _, err := Open(dir, Options{free: noFreeByte}); !errors.Is(err, ErrLocked) {
			t.Errorf("during the export: got %v, want %v", err, ErrLocked)
		}

		check(t, b.SetVital([]byte("halt"), []byte("has moved; a=b")))
		check(t, s.Close())
	}

	b := bucket(t, open(t, dir), "a")
	wantValue(t, b.Get, "old", large)
	wantValue(t, b.Get, "new", large)
	wantValue(t, b.Get, "halt", []byte("has moved; a=b"))
}

func TestARunningStoreTakesAVitalWriteWithoutAFreeByte(t *testing.T) {
	var free atomic.Uint64

	free.Store(1 << 30)

	dir := t.TempDir()
	s, err := Open(dir, Options{free: func(string) (uint64, error) { return free.Load(), nil }})
	check(t, err)

	b := bucket(t, s, "a")

	free.Store(0)
	check(t, b.SetVital([]byte("halt"), []byte("moved")))
	wantValue(t, b.GetVital, "halt", []byte("moved"))
	free.Store(1 << 30)
	check(t, s.Close())

	wantValue(t, bucket(t, open(t, dir), "a").Get, "halt", []byte("moved"))
}

func TestAStoreOfAnEarlierReleaseStaysOld(t *testing.T) {
	for _, want := range []bool{false, true} {
		dir := t.TempDir()

		if want {
			s := open(t, dir)
			check(t, s.db.Update(func(txn *badger.Txn) error { return txn.Delete(schemaKey(thinnableName)) }))
			check(t, s.Close())
		}

		if got, err := open(t, dir).PredatesThinning(); got != want || err != nil {
			t.Errorf("got %t, %v; want %t", got, err, want)
		}
	}
}
