package storage

import (
	"errors"
	"os"
	"path/filepath"
	"slices"
	"testing"

	"github.com/phantom-paradox/paradox/internal/needs"
	"github.com/phantom-paradox/paradox/internal/symlink"
)

// storeWith leaves a closed store in which the bucket "a" has a value for "key".
func storeWith(t *testing.T, dir, value string) {
	t.Helper()

	s := open(t, dir)
	check(t, bucket(t, s, "a").Set([]byte("key"), []byte(value), Durable))
	check(t, s.Close())
}

func wantStored(t *testing.T, dir, value string) {
	t.Helper()

	s := open(t, dir)
	if got := sure(bucket(t, s, "a").Get([]byte("key"))); string(got) != value {
		t.Errorf("got %q, want %q", got, value)
	}

	check(t, s.Close())
}

// install replaces a database by one like that of storeWith.
func install(t *testing.T, dir, value string) {
	t.Helper()

	in := sure(Receive(dir, Options{}))
	check(t, bucket(t, in.Store, "a").Set([]byte("key"), []byte(value), Durable))
	check(t, errors.Join(in.Install(nil), in.Discard()))
}

func TestLinksAndOtherFilesBehindThemStay(t *testing.T) {
	needs.Unix(t)

	data := t.TempDir()
	db := t.TempDir()
	dir := filepath.Join(t.TempDir(), "data")
	check(t, errors.Join(os.Symlink(data, dir), os.Symlink(db, filepath.Join(data, dbName))))

	var others []string

	for _, name := range []string{"cache.flushed", "incoming-mail/1", "incoming-2024/1", "salvage/1", "x.vital"} {
		for _, target := range []string{data, db} {
			path := filepath.Join(target, name)
			check(t, errors.Join(os.MkdirAll(filepath.Dir(path), 0o700), os.WriteFile(path, make([]byte, 1<<20), 0o600)))

			others = append(others, path)
		}
	}

	storeWith(t, dir, "old")

	if used := sure(DiskBytes(dir)); used == 0 || used > 2<<20 {
		t.Errorf("got %d bytes used, want those of the database alone", used)
	}

	install(t, dir, "new")
	wantStored(t, dir, "new")
	check(t, Salvage(dir, func(*Store) error { return nil }))

	aside := sure(SetAside(dir))
	wantStored(t, dir, "")

	kept := t.TempDir()
	check(t, os.Rename(aside, filepath.Join(kept, dbName)))
	wantStored(t, kept, "new")

	if !symlink.Is(dir) || !symlink.Is(filepath.Join(dir, dbName)) {
		t.Error("got a directory, want both links")
	}

	if gone := slices.DeleteFunc(others, exists); len(gone) > 0 {
		t.Errorf("got %q deleted, want them kept", gone)
	}
}

func TestAMissingTargetStopsEveryUseOfAStore(t *testing.T) {
	needs.Unix(t)

	read := func(*Store) error { return nil }
	uses := map[string]func(dir string) error{
		"Open":         func(dir string) error { return errorOf(Open(dir, Options{})) },
		"OpenToExport": func(dir string) error { return errorOf(OpenToExport(dir)) },
		"Receive":      func(dir string) error { return errorOf(Receive(dir, Options{})) },
		"Check":        func(dir string) error { return errorOf(Check(t.Context(), dir)) },
		"DiskBytes":    func(dir string) error { return errorOf(DiskBytes(dir)) },
		"SetAside":     func(dir string) error { return errorOf(SetAside(dir)) },
		"Peek":         func(dir string) error { return Peek(dir, func(Reader) error { return nil }) },
		"Salvage":      func(dir string) error { return Salvage(dir, read) },
		"Inspect":      func(dir string) error { return Inspect(t.Context(), dir, read) },
	}

	for _, part := range []string{"data", "data/db"} {
		home := t.TempDir()
		link := filepath.Join(home, part)
		target := filepath.Join(t.TempDir(), "unmounted")
		check(t, errors.Join(os.MkdirAll(filepath.Dir(link), 0o700), os.Symlink(target, link)))

		for name, use := range uses {
			if err := use(filepath.Join(home, "data")); !errors.Is(err, symlink.ErrDangling) {
				t.Errorf("%s with %s: got %v, want %v", name, part, err, symlink.ErrDangling)
			}
		}

		if exists(target) || !symlink.Is(link) {
			t.Errorf("%s: got a target or no link, want the link as it was", part)
		}
	}
}

func errorOf[T any](_ T, err error) error { return err }

// TestAKilledReplacementIsCompleted builds what a kill leaves after each file that a replacement deletes or moves.
func TestAKilledReplacementIsCompleted(t *testing.T) {
	old := t.TempDir()
	fresh := t.TempDir()

	storeWith(t, old, "older")
	storeWith(t, old, "old")
	storeWith(t, fresh, "new")

	for done, isLast := 0, false; !isLast; done++ {
		dir := t.TempDir()
		path := filepath.Join(dir, dbName)
		replacing := filepath.Join(path, replacingName)
		unpacking := filepath.Join(path, unpackingName)

		check(t, os.CopyFS(dir, os.DirFS(old)))
		check(t, os.CopyFS(replacing, os.DirFS(filepath.Join(fresh, dbName))))

		var steps []func() error
		for _, name := range sure(databaseFiles(path)) {
			steps = append(steps, func() error { return os.Remove(filepath.Join(path, name)) })
		}

		steps = append(steps, func() error { return os.Rename(replacing, unpacking) })
		for _, name := range sure(databaseFiles(replacing)) {
			from := filepath.Join(unpacking, name)
			steps = append(steps, func() error { return os.Rename(from, filepath.Join(path, name)) })
		}

		for _, step := range steps[:done] {
			check(t, step())
		}

		var peeked string

		check(t, Peek(dir, func(r Reader) error {
			return r.Scan("a", Range{}, func(_, value []byte) bool {
				peeked = string(value)

				return true
			})
		}))

		if peeked != "new" || isBeingReplaced(path) {
			t.Errorf("after %d steps: got %q, want the new database alone", done, peeked)
		}

		isLast = done == len(steps)
	}
}
