package atomicfile

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"syscall"
	"testing"

	"github.com/phantom-paradox/paradox/internal/filelock"
)

func TestWrite(t *testing.T) {
	dir := t.TempDir()
	path := filepath.Join(dir, "file")
	for _, want := range []string{"a long first text", "short"} {
		if err := Write(path, []byte(want), 0o600); err != nil {
			t.Fatal(err)
		}
		if got, err := os.ReadFile(path); err != nil || string(got) != want {
			t.Errorf("got %q, %v; want %q", got, err, want)
		}
	}

	if err := Write(dir, []byte("x"), 0o600); err == nil {
		t.Error("a directory was replaced by a file")
	}
	if files, err := os.ReadDir(dir); err != nil || len(files) != 1 {
		t.Errorf("got %v, %v; want the file alone", files, err)
	}

	path = filepath.Join(dir, "nowhere", "file")
	if err := Write(path, nil, 0o600); !errors.Is(err, fs.ErrNotExist) || strings.Contains(err.Error(), "remove") {
		t.Errorf("got %v, want that the directory is missing, and nothing of a file to remove", err)
	}
}

// TestUpdate: writers at the same time lose nothing that was acknowledged, and a failed change leaves the file as it was.
func TestUpdate(t *testing.T) {
	path := filepath.Join(t.TempDir(), "file")
	add := func(old []byte) ([]byte, error) { return append(old, 'x'), nil }
	var all sync.WaitGroup
	for range 20 {
		all.Go(func() {
			err := Update(path, 0o600, add)
			for errors.Is(err, filelock.ErrHeld) {
				err = Update(path, 0o600, add)
			}
			if err != nil {
				t.Error(err)
			}
		})
	}
	all.Wait()

	refused := errors.New("refused")
	if err := Update(path, 0o600, func([]byte) ([]byte, error) { return nil, refused }); !errors.Is(err, refused) {
		t.Errorf("got %v, want %v", err, refused)
	}
	if got, err := os.ReadFile(path); err != nil || string(got) != strings.Repeat("x", 20) {
		t.Errorf("after 20 updates: got %q, %v; want 20 times x", got, err)
	}
}

func TestAMountIsNamedAsTheCause(t *testing.T) {
	got := explainMount("network.json", &os.LinkError{Op: "rename", Err: syscall.EBUSY})
	if want := "network.json is a mount"; !errors.Is(got, syscall.EBUSY) || !strings.Contains(got.Error(), want) {
		t.Errorf("got %v, want %q", got, want)
	}
}
