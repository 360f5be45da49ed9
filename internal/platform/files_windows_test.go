package platform

import (
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"golang.org/x/sys/windows"
)

func TestRenameWaitsForAReader(t *testing.T) {
	path := filepath.Join(t.TempDir(), "a")
	check(t, errors.Join(os.WriteFile(path, nil, 0o600), os.WriteFile(path+".new", nil, 0o600)))

	reader, err := os.Open(path)
	check(t, err)

	err = rename(path+".new", path, func(time.Duration) {})
	if err == nil || !strings.Contains(err.Error(), "close the program") {
		t.Errorf("a reader that stays: got %v, want the advice to close it", err)
	}

	check(t, rename(path+".new", path, func(pause time.Duration) {
		if reader.Close() != nil {
			time.Sleep(pause) // A virus scanner has the file.
		}
	}))
}

// SyncDir would not report that the system refuses this.
func TestADirectoryCanBeFlushed(t *testing.T) {
	d, err := OpenShared(t.TempDir(), os.O_RDWR)
	check(t, err)
	check(t, errors.Join(d.Sync(), d.Close()))
}

func TestRestrictKeepsOtherUsersOut(t *testing.T) {
	const everyone = ";WD)"

	path := filepath.Join(t.TempDir(), "key")
	check(t, os.WriteFile(path, nil, 0o600))

	public, err := windows.SecurityDescriptorFromString("D:(A;;FA;;" + everyone)
	check(t, err)

	list, _, err := public.DACL()
	check(t, err)
	check(t, windows.SetNamedSecurityInfo(path, windows.SE_FILE_OBJECT, windows.DACL_SECURITY_INFORMATION,
		nil, nil, list, nil))

	for _, want := range []bool{true, false} {
		rights, err := windows.GetNamedSecurityInfo(path, windows.SE_FILE_OBJECT, windows.DACL_SECURITY_INFORMATION)
		check(t, err)

		if got := strings.Contains(rights.String(), everyone); got != want {
			t.Errorf("%s is open to everyone: got %v, want %v", rights, got, want)
		}

		check(t, Restrict(path))
	}

	check(t, os.WriteFile(path, []byte("secret"), 0o600))
}
