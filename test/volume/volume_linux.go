package volume

import (
	"errors"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"syscall"
	"testing"

	"github.com/phantom-paradox/paradox/internal/needs"
)

// insideEnv is set in a process that has its own mounts.
const insideEnv = "PARADOX_TEST_OWN_MOUNTS"

// Enter reports whether the test can call Mount. If it cannot, Enter has run the test in a process that can, and the
// caller returns.
func Enter(t *testing.T) bool {
	t.Helper()
	needs.Time(t)

	if os.Getenv(insideEnv) != "" {
		return true
	}

	var said strings.Builder

	child := exec.CommandContext(t.Context(), os.Args[0], "-test.run=^"+t.Name()+"$")
	child.Env = append(os.Environ(), insideEnv+"=1")
	child.Stdout = &said
	child.Stderr = &said
	child.SysProcAttr = &syscall.SysProcAttr{
		Cloneflags:  syscall.CLONE_NEWUSER | syscall.CLONE_NEWNS,
		UidMappings: []syscall.SysProcIDMap{{ContainerID: 0, HostID: os.Getuid(), Size: 1}},
		GidMappings: []syscall.SysProcIDMap{{ContainerID: 0, HostID: os.Getgid(), Size: 1}},
	}

	if err := child.Start(); err != nil {
		t.Skipf("it needs user namespaces: %v", err)
	}

	if err := child.Wait(); err != nil && strings.Contains(said.String(), mayNotMount) {
		t.Skip(mayNotMount)
	} else if err != nil {
		t.Errorf("%v:\n%s", err, &said)
	}

	return false
}

// mayNotMount is the failure where a security module limits user namespaces.
const mayNotMount = "it needs the right to mount in a user namespace"

// Mount returns the root of a new volume in memory. The options are those of tmpfs, such as size and nr_inodes.
func Mount(t *testing.T, options string) string {
	t.Helper()

	root := t.TempDir()
	if err := syscall.Mount("tmpfs", root, "tmpfs", 0, "mode=700,"+options); errors.Is(err, os.ErrPermission) {
		t.Fatal(mayNotMount)
	} else if err != nil {
		t.Fatal(err)
	}

	t.Cleanup(func() { _ = syscall.Unmount(root, syscall.MNT_DETACH) }) // The namespace ends with the process.

	return root
}

// TakeInodes uses up the inodes of a volume, until free is called.
func TakeInodes(t *testing.T, root string) (free func()) {
	t.Helper()

	return take(t, root, 0)
}

// TakeBytes uses up the bytes of a volume, until free is called.
func TakeBytes(t *testing.T, root string) (free func()) {
	t.Helper()

	return take(t, root, 1<<20)
}

// take writes files of a size until the volume refuses one.
func take(t *testing.T, root string, size int) (free func()) {
	t.Helper()

	dir := filepath.Join(root, "other")
	content := make([]byte, size)

	err := os.Mkdir(dir, 0o700)
	for n := 0; err == nil; n++ {
		err = os.WriteFile(filepath.Join(dir, strconv.Itoa(n)), content, 0o600)
	}

	if !errors.Is(err, syscall.ENOSPC) {
		t.Fatal(err)
	}

	return func() {
		if err := os.RemoveAll(dir); err != nil {
			t.Error(err)
		}
	}
}
