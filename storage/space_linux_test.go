package storage

import (
	"bytes"
	"errors"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"

	"github.com/phantom-paradox/paradox/test/volume"
)

func TestACompactionWithoutInodesKeepsItsTables(t *testing.T) {
	if !volume.Enter(t) {
		return
	}

	root := volume.Mount(t, "size=200m,nr_inodes=100")
	dir := filepath.Join(root, "data")
	storeWith(t, dir, "old")

	s := open(t, dir)
	b := bucket(t, s, "a")
	free := volume.TakeInodes(t, root)

	// The compaction begins as if the inodes had gone after the store's measurement.
	if err := s.flatten(); !errors.Is(err, syscall.ENOSPC) {
		t.Errorf("the compaction: got %v, want %v", err, syscall.ENOSPC)
	}

	if err := b.Set([]byte("key"), nil, Durable); !IsFull(err) || !strings.Contains(err.Error(), "0 inodes") {
		t.Errorf("a write: got %v, want a full disk without inodes", err)
	}

	if u := sure(s.Usage()); u.Free < u.Min || s.Spare() != 0 || CanOpen(dir) {
		t.Errorf("got %+v and %d to spare, want free bytes that cannot be used", u, s.Spare())
	}

	wantValue(t, b.Get, "key", []byte("old"))
	free()
	check(t, s.Compact())
	check(t, s.Close())
	wantStored(t, dir, "old")
}

func TestAStoreWithoutInodesIsExported(t *testing.T) {
	if !volume.Enter(t) {
		return
	}

	root := volume.Mount(t, "size=200m,nr_inodes=100")
	dir := filepath.Join(root, "data")
	storeWith(t, dir, "old")
	volume.TakeInodes(t, root)

	if _, err := Open(dir, Options{}); !IsFull(err) {
		t.Errorf("got %v, want %v", err, ErrDiskFull)
	}

	s := sure(OpenToExport(dir))
	wantValue(t, bucket(t, s, "a").Get, "key", []byte("old"))
	check(t, s.Close())
}

func TestAVolumeThatCountsNoInodesIsNotFull(t *testing.T) {
	if volume.Enter(t) {
		storeWith(t, volume.Mount(t, "size=200m,nr_inodes=0"), "old")
	}
}

func TestAWriteWaitsForTheInodeOfItsLog(t *testing.T) {
	if !volume.Enter(t) {
		return
	}

	root := volume.Mount(t, "size=200m,nr_inodes=100")
	s := sure(Open(filepath.Join(root, "data"), Options{files: func(string) uint64 { return 1000 }})) // As with a quota.
	b := bucket(t, s, "a")
	free := volume.TakeInodes(t, root)
	value := bytes.Repeat([]byte("x"), valueThreshold/2)
	written := make(chan error)

	go func() {
		var err error
		for n := 0; err == nil && n < 3*memTableSize/4/len(value); n++ {
			err = b.Set([]byte("key"), value, Buffered)
		}

		written <- err
	}()

	await(t, "writes are refused", func() bool { return IsFull(s.CheckRoom()) })
	free()

	if err := <-written; err != nil && !IsFull(err) {
		t.Errorf("got %v, want the write, or a full disk", err)
	}

	await(t, "writes are taken", func() bool { return s.CheckRoom() == nil })
	wantValue(t, b.Get, "key", value)
	check(t, s.Close())
}

func TestADatabaseOnAnotherVolumeIsMeasuredAndReplacedThere(t *testing.T) {
	if !volume.Enter(t) {
		return
	}

	for _, place := range []func(root, db string) error{
		os.Symlink,
		func(root, db string) error {
			t.Cleanup(func() { check(t, syscall.Unmount(db, syscall.MNT_DETACH)) })

			return errors.Join(os.Mkdir(db, 0o700), syscall.Mount(root, db, "", syscall.MS_BIND, ""))
		},
	} {
		root := volume.Mount(t, "size=100m")
		dir := t.TempDir()
		check(t, place(root, filepath.Join(dir, dbName)))
		storeWith(t, dir, "old")
		install(t, dir, "new")
		wantStored(t, dir, "new")
		check(t, Salvage(dir, func(*Store) error { return nil }))

		s := open(t, dir)
		b := bucket(t, s, "a")
		free := volume.TakeBytes(t, root)

		if err := b.Set([]byte("key"), nil, Durable); !IsFull(err) || CanOpen(dir) {
			t.Errorf("got %v, want %v", err, ErrDiskFull)
		}

		if u := sure(s.Usage()); u.Volume != 100<<20 || u.Tree == 0 {
			t.Errorf("got %+v, want tables on a volume of 100 MiB", u)
		}

		free()
	}
}
