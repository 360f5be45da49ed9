package keys

import (
	"errors"
	"os"
	"path/filepath"
	"testing"

	"github.com/phantom-paradox/paradox/internal/needs"
	"github.com/phantom-paradox/paradox/internal/symlink"
)

func TestARestoreFollowsALinkAndCanBeCompleted(t *testing.T) {
	needs.Unix(t)

	old := filepath.Join(t.TempDir(), "keys")
	made, creating := Create(old)
	backup, sealing := Backup(old, nil, "away", quick)
	dir := filepath.Join(t.TempDir(), "keys")
	target := filepath.Join(t.TempDir(), "target")

	if err := errors.Join(creating, sealing, os.Symlink(target, dir)); err != nil {
		t.Fatal(err)
	}

	_, restoring := Restore(dir, backup, say("away"))
	_, installing := Install(dir, prepared)
	_, loading := Load(dir, nil)

	for _, err := range []error{restoring, installing, loading} {
		if !errors.Is(err, symlink.ErrDangling) {
			t.Errorf("without a target: got %v, want %v", err, symlink.ErrDangling)
		}
	}

	if err := os.Mkdir(target, 0o750); err != nil {
		t.Fatal(err)
	}

	if _, err := Restore(dir, backup, say("away")); err != nil || !symlink.Is(dir) {
		t.Fatalf("got %v or no link, want keys behind the link", err)
	}

	// A kill leaves the second file empty.
	err := errors.Join(os.Truncate(filepath.Join(target, VRFFile), 0), os.Remove(filepath.Join(target, FeePayerFile)))
	if err != nil {
		t.Fatal(err)
	}

	if got, err := Restored(dir, backup, say("away")); err != nil || !got.FeePayer.Equal(made.FeePayer) {
		t.Errorf("got %v or other keys, want those of the backup", err)
	}
}
