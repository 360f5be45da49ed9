package container

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strconv"
	"syscall"
)

// DropRoot makes a process of root the owner of home. If the home does not exist yet, its parent
// directory, the volume, is first given to user. Without root, a user or a home it does nothing.
//
// The process stays root if the home is root's or the volume cannot be given away, because no
// other user could write there.
func DropRoot(user, home string) error {
	if user == "" || home == "" || os.Getuid() != 0 {
		return nil
	}
	uid, err := strconv.Atoi(user)
	if err != nil || uid < 0 {
		return fmt.Errorf("%s is %q, which is not a numeric user ID", UserEnv, user)
	}

	var stat syscall.Stat_t
	volume := filepath.Dir(filepath.Clean(home))
	switch err := syscall.Stat(home, &stat); {
	case err == nil:
		uid = int(stat.Uid)
	case errors.Is(err, fs.ErrNotExist) && (volume == "/" || os.Chown(volume, uid, uid) != nil):
		uid = 0
	}
	if uid == 0 {
		return nil
	}

	// Only the owner of a pipe can open it as /dev/stdin. If this fails, so does that open.
	for _, f := range []*os.File{os.Stdin, os.Stdout, os.Stderr} {
		if info, err := f.Stat(); err == nil && info.Mode()&fs.ModeNamedPipe != 0 {
			_ = f.Chown(uid, -1)
		}
	}

	if err := errors.Join(syscall.Setgroups(nil), syscall.Setgid(uid), syscall.Setuid(uid)); err != nil {
		return fmt.Errorf("changing to user %d: %w; without capabilities, start the container with --user %d:%d",
			uid, err, uid, uid)
	}
	return nil
}

// endsWithParent returns the attributes of a child that must not outlive this process.
func endsWithParent() *syscall.SysProcAttr { return &syscall.SysProcAttr{Pdeathsig: syscall.SIGKILL} }
