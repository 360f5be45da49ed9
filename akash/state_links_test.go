package akash

import (
	"errors"
	"os"
	"path/filepath"
	"testing"

	"github.com/phantom-paradox/paradox/internal/symlink"
)

func TestALinkedStateStaysALink(t *testing.T) {
	home := t.TempDir()
	link := filepath.Join(home, StateFile)
	target := filepath.Join(t.TempDir(), "state")

	if err := os.Symlink(target, link); err != nil {
		t.Fatal(err)
	}

	if _, err := LoadState(home); !errors.Is(err, symlink.ErrDangling) {
		t.Errorf("without a target: got %v, want %v", err, symlink.ErrDangling)
	}

	if err := errors.Join(os.WriteFile(target, []byte("{}"), 0o600), removeState(home)); err != nil {
		t.Fatal(err)
	}

	if _, err := LoadState(home); !errors.Is(err, ErrNoDeployment) || !symlink.Is(link) {
		t.Errorf("after a removal: got %v and a link: %t, want %v and one", err, symlink.Is(link), ErrNoDeployment)
	}
}
