package setup

import (
	"errors"
	"io"
	"os"
	"path/filepath"
	"testing"

	"github.com/phantom-paradox/paradox/internal/needs"
	"github.com/phantom-paradox/paradox/internal/symlink"
	"github.com/phantom-paradox/paradox/node/config"
	"github.com/phantom-paradox/paradox/node/records"
	"github.com/phantom-paradox/paradox/storage"
)

// linkedHome returns a home in which one part has been moved away, and is linked.
func linkedHome(t *testing.T, file []byte, part string) (c *config.Config, target string) {
	t.Helper()
	needs.Unix(t)

	c = &config.Config{Home: filepath.Join(t.TempDir(), "home")}
	link := filepath.Join(c.Home, part)
	target = filepath.Join(t.TempDir(), "target")

	_, err := Init(c, file, nil)
	if err := errors.Join(err, os.Rename(link, target), os.Symlink(target, link)); err != nil {
		t.Fatal(err)
	}

	return c, target
}

func TestAHomeOpensThroughALinkAndStopsWithoutItsTarget(t *testing.T) {
	file := networkFile(t)

	for _, part := range []string{
		".", "data", "data/db", "keys", "keys/member.json", "config.toml", "network.json", records.MarkFile,
	} {
		c, target := linkedHome(t, file, part)
		if _, err := NodeConfig(c, "v", io.Discard, nil); err != nil {
			t.Errorf("%s: got %v, want the home", part, err)
		}

		if err := os.RemoveAll(target); err != nil {
			t.Fatal(err)
		}

		_, opening := NodeConfig(c, "v", io.Discard, nil)
		_, initialising := Init(c, file, nil)
		errs := []error{opening, initialising, CheckHome(c)}

		if part == "config.toml" {
			_, loading := config.Load(config.Sources{Flags: map[string]any{"home": c.Home}})
			errs = append(errs, loading)
		}

		for i, err := range errs {
			if !errors.Is(err, symlink.ErrDangling) {
				t.Errorf("%s, use %d: got %v, want %v", part, i, err, symlink.ErrDangling)
			}
		}

		if _, err := os.Lstat(target); err == nil || !symlink.Is(filepath.Join(c.Home, part)) {
			t.Errorf("%s: got a target or no link, want the link as it was", part)
		}
	}
}

func TestStartingOverKeepsALink(t *testing.T) {
	for _, part := range []string{"data", "data/db", records.MarkFile} {
		c, _ := linkedHome(t, networkFile(t), part)

		undone, err := setDataAside(c)
		if err != nil {
			t.Fatal(err)
		}

		used, measuring := storage.DiskBytes(c.DataDir())
		kept, listing := os.ReadDir(undone)

		if err := errors.Join(measuring, listing); err != nil || used > 0 || len(kept) == 0 {
			t.Errorf("%s: got %d bytes, %d old files and %v, want the database set aside", part, used, len(kept), err)
		}

		if link := filepath.Join(c.Home, part); !symlink.Is(link) || symlink.Check(link) != nil {
			t.Errorf("%s: got no link or no target, want both", part)
		}
	}
}
