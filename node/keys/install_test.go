package keys

import (
	"errors"
	"os"
	"path/filepath"
	"testing"

	"github.com/phantom-paradox/paradox/internal/filelock"
)

func prepared(*Keys) error { return nil }

func TestInstallGoesOnWithTheKeysThatWerePrepared(t *testing.T) {
	dir, errCrash := filepath.Join(t.TempDir(), "keys"), errors.New("crash")
	var first *Keys
	if _, err := Install(dir, func(k *Keys) error { first = k; return errCrash }); !errors.Is(err, errCrash) {
		t.Fatalf("got %v, want %v", err, errCrash)
	}
	if _, err := Load(dir, nil); !errors.Is(err, ErrMissing) || !Unfinished(dir) {
		t.Errorf("got %v, want %v in an unfinished home", err, ErrMissing)
	}

	if _, err := Install(dir, prepared); err != nil {
		t.Fatal(err)
	}
	if got, err := Load(dir, nil); err != nil || !got.Member.Equal(first.Member) || Unfinished(dir) {
		t.Errorf("got %v or other keys, want those of the first attempt in a finished home", err)
	}
	if _, err := Install(dir, prepared); !errors.Is(err, ErrExists) {
		t.Errorf("got %v, want %v", err, ErrExists)
	}
}

func TestInstallReplacesKeysThatWereNeverComplete(t *testing.T) {
	for _, damage := range []func(string) error{os.Remove, func(path string) error { return os.Truncate(path, 0) }} {
		for _, name := range files() {
			dir := filepath.Join(t.TempDir(), "keys")
			_, err := Create(dir + stagedSuffix)
			if err := errors.Join(err, damage(filepath.Join(dir+stagedSuffix, name))); err != nil {
				t.Fatal(err)
			}

			_, installing := Install(dir, prepared)
			if _, loading := Load(dir, nil); installing != nil || loading != nil {
				t.Errorf("without %s: got %v and %v, want keys", name, installing, loading)
			}
		}
	}
}

func TestOneProcessInstallsAtATime(t *testing.T) {
	dir := filepath.Join(t.TempDir(), "keys")
	_, err := Install(dir, func(*Keys) error {
		_, err := Install(dir, prepared)
		return err
	})
	if !errors.Is(err, filelock.ErrHeld) {
		t.Errorf("got %v, want %v", err, filelock.ErrHeld)
	}
}

func TestInstallKeepsALinkToAnotherVolume(t *testing.T) {
	dir, target := filepath.Join(t.TempDir(), "keys"), t.TempDir()
	if err := errors.Join(os.Chmod(target, 0o700), os.Symlink(target, dir)); err != nil {
		t.Fatal(err)
	}

	_, installing := Install(dir, prepared)
	if _, loading := Load(target, nil); installing != nil || loading != nil {
		t.Errorf("got %v and %v, want keys in the link's target", installing, loading)
	}
}
