package faucet

import (
	"errors"
	"fmt"
	"os"

	"github.com/phantom-paradox/paradox/internal/filelock"
	"github.com/phantom-paradox/paradox/internal/usererr"
)

// ErrInUse means that another faucet uses the same state.
var ErrInUse = usererr.InUse.Errorf("another faucet uses this state; stop it, or name another --state")

// lock locks a file against other faucets. The lock ends with the process, in whatever way it ends.
func lock(path string) (unlock func() error, err error) {
	f, err := os.OpenFile(path, os.O_CREATE|os.O_RDWR, 0o600)
	if err != nil {
		return nil, fmt.Errorf("faucet: state: %w", err)
	}

	err = filelock.TryLock(f)
	if errors.Is(err, filelock.ErrHeld) {
		err = ErrInUse
	}
	if err != nil {
		return nil, errors.Join(fmt.Errorf("faucet: %s: %w", path, err), f.Close())
	}
	return func() error { return filelock.Release(f) }, nil
}
