package platform

import (
	"errors"
	"fmt"
	"os"
	"slices"
	"time"

	"golang.org/x/sys/windows"
)

// A rename waits up to five seconds for a reader or a virus scanner to close the file.
const (
	renameTries = 250
	renamePause = 20 * time.Millisecond
)

// OpenShared opens an existing file with os.O_RDONLY or os.O_RDWR. Others can delete it while it is open, which
// os.OpenFile forbids.
func OpenShared(path string, flag int) (*os.File, error) {
	const share = windows.FILE_SHARE_READ | windows.FILE_SHARE_WRITE | windows.FILE_SHARE_DELETE

	access := uint32(windows.GENERIC_READ)
	if flag == os.O_RDWR {
		access |= windows.GENERIC_WRITE
	}

	name, err := windows.UTF16PtrFromString(path)
	if err != nil {
		return nil, &os.PathError{Op: "open", Path: path, Err: err}
	}

	// The last flag lets it open a directory too.
	h, err := windows.CreateFile(name, access, share, nil, windows.OPEN_EXISTING, windows.FILE_FLAG_BACKUP_SEMANTICS, 0)
	if err != nil {
		return nil, &os.PathError{Op: "open", Path: path, Err: err}
	}

	return os.NewFile(uintptr(h), path), nil
}

// Rename is os.Rename, but waits a little while either file is open.
func Rename(from, to string) error { return rename(from, to, time.Sleep) }

func rename(from, to string, sleep func(time.Duration)) (err error) {
	for range renameTries {
		err = os.Rename(from, to)
		if !isAny(err, windows.ERROR_ACCESS_DENIED, windows.ERROR_SHARING_VIOLATION) {
			return err
		}

		sleep(renamePause)
	}

	return fmt.Errorf("%w; close the program that has the file open", err)
}

// SyncDir makes the names in a directory durable, where the file system offers that. NTFS does.
func SyncDir(dir string) error {
	d, err := OpenShared(dir, os.O_RDWR) // Windows flushes only what is open for writing.
	if err == nil {
		err = errors.Join(d.Sync(), d.Close())
	}

	return unlessUnsupported(err)
}

// Restrict closes a file or directory to all but this user, the system and the administrators, where the file system
// offers that. Windows ignores modes, and outside a user's profile every user can read new files by default.
func Restrict(path string) error {
	user, err := windows.GetCurrentProcessToken().GetTokenUser()
	if err != nil {
		return err
	}

	// Each entry allows (A) full access (FA), which new files and directories inherit (OICI).
	rights, err := windows.SecurityDescriptorFromString(
		"D:(A;OICI;FA;;;" + user.User.Sid.String() + ")(A;OICI;FA;;;SY)(A;OICI;FA;;;BA)")
	if err != nil {
		return err
	}

	list, _, err := rights.DACL()
	if err != nil {
		return err
	}

	return unlessUnsupported(windows.SetNamedSecurityInfo(path, windows.SE_FILE_OBJECT,
		windows.DACL_SECURITY_INFORMATION|windows.PROTECTED_DACL_SECURITY_INFORMATION, nil, nil, list, nil))
}

// unlessUnsupported drops the errors with which shares, memory sticks and the root of a drive refuse a call.
func unlessUnsupported(err error) error {
	if isAny(err, errors.ErrUnsupported, windows.ERROR_INVALID_FUNCTION, windows.ERROR_INVALID_PARAMETER,
		windows.ERROR_ACCESS_DENIED, windows.ERROR_SHARING_VIOLATION) {
		return nil
	}

	return err
}

func isAny(err error, targets ...error) bool {
	return slices.ContainsFunc(targets, func(target error) bool { return errors.Is(err, target) })
}
