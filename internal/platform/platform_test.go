package platform

import (
	"errors"
	"fmt"
	"net"
	"os"
	"path/filepath"
	"slices"
	"testing"
)

func check(t *testing.T, err error) {
	t.Helper()

	if err != nil {
		t.Fatal(err)
	}
}

func TestCommandsQuoteTheirPaths(t *testing.T) {
	const mac, windows = System("darwin"), System("windows")

	for want, got := range map[string]string{
		`export A=/tmp/a`:                              mac.Export("A", "/tmp/a"),
		`export A='/it'\''s $b'`:                       mac.Export("A", "/it's $b"),
		`$env:A = 'C:\O''Neil’’s $b'`:                  windows.Export("A", `C:\O'Neil’s $b`),
		`icacls 'C:\a' /grant "${env:USERNAME}:F" /T`:  windows.Grant(`C:\a`, true),
		fmt.Sprintf("chown -R %d '/a b'", os.Getuid()): mac.Grant("/a b", true),
		fmt.Sprintf("chown %d /a", os.Getuid()):        mac.Grant("/a", false),
	} {
		if got != want {
			t.Errorf("got %s, want %s", got, want)
		}
	}
}

func TestSocketsReturnTheNamedErrors(t *testing.T) {
	taken, err := net.Listen("tcp", "127.0.0.1:0")
	check(t, err)

	if _, err := net.Listen("tcp", taken.Addr().String()); !errors.Is(err, ErrAddressInUse) {
		t.Errorf("got %v, want %v", err, ErrAddressInUse)
	}

	check(t, taken.Close())

	if _, err := net.Dial("tcp", taken.Addr().String()); !errors.Is(err, ErrConnectionRefused) {
		t.Errorf("got %v, want %v", err, ErrConnectionRefused)
	}
}

func TestASharedFileCanBeDeleted(t *testing.T) {
	path := filepath.Join(t.TempDir(), "a")
	check(t, os.WriteFile(path, nil, 0o600))

	f, err := OpenShared(path, os.O_RDONLY)
	check(t, err)
	check(t, errors.Join(os.Remove(path), f.Close(), SyncDir(filepath.Dir(path))))
}

func TestNamesThatLeadToAnotherFile(t *testing.T) {
	others := slices.Values([]string{"Zoë", "ZOË", "Conrad"})

	for system, want := range map[System][]string{"linux": {}, "darwin": {"Zoë"}, "windows": {"Zoë", "Aux", "Con. Ltd"}} {
		got := slices.DeleteFunc([]string{"Zoë", "Conrad", "Aux", "Con. Ltd"}, func(name string) bool {
			return system.HasOwnFile(name, others)
		})
		if !slices.Equal(got, want) {
			t.Errorf("%s: got %q, want %q", system, got, want)
		}
	}
}
