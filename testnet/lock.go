package testnet

import (
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"

	"github.com/phantom-paradox/paradox/internal/filelock"
)

// maxPID bounds the process number that is read from a lock file, in bytes.
const maxPID = 20

// lockHome locks a home against other launchers. The lock ends with the process, in whatever way it ends.
func lockHome(home string) (unlock func(), err error) {
	f, err := os.OpenFile(filepath.Join(home, lockFile), os.O_CREATE|os.O_RDWR, 0o600)
	if err != nil {
		return nil, fmt.Errorf("locking the home: %w", err)
	}

	err = filelock.TryLock(f)
	if errors.Is(err, filelock.ErrHeld) {
		holder, _ := io.ReadAll(io.LimitReader(f, maxPID)) // only for the message
		f.Close()
		return nil, &InUseError{Home: home, PID: strings.TrimSpace(string(holder))}
	}
	if err == nil {
		err = f.Truncate(0)
	}
	if err == nil {
		_, err = fmt.Fprintf(f, "%d\n", os.Getpid())
	}

	if err != nil {
		f.Close()
		return nil, fmt.Errorf("locking the home: %w", err)
	}
	return func() { _ = filelock.Release(f) }, nil // nothing is lost if closing fails
}
