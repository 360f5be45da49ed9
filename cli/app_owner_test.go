//go:build linux

package cli

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"syscall"
	"testing"
)

func TestRootLeavesAHomeToItsOwner(t *testing.T) {
	t.Parallel()

	owner := os.Geteuid()
	if owner == 0 { // Only root can give files away.
		owner = 54321
	}

	l := newLeaver(t)
	home := filepath.Join(l.home, "service")
	settings := filepath.Join(home, "config.toml") // Root keeps it from the node on purpose.
	must(t, errors.Join(os.Mkdir(home, 0o700), os.Chown(home, owner, -1), os.WriteFile(settings, nil, 0o644)))

	for _, line := range []string{
		"move in ./node.move --passphrase-file ./pass", "resume -y", "config set log.level debug",
	} {
		l.expect(exitOK, "", l.words("%s --home ./service", line)...)

		must(t, filepath.Walk(home, func(path string, info fs.FileInfo, err error) error {
			must(t, err)

			want := owner
			if path == settings {
				want = os.Geteuid()
			}

			if got := int(info.Sys().(*syscall.Stat_t).Uid); got != want {
				t.Errorf("after paradox %s: got the owner %d of %s, want %d", line, got, path, want)
			}

			return nil
		}))
	}
}
