package cli

import (
	"errors"
	"io/fs"
	"net"
	"slices"
	"syscall"

	"github.com/phantom-paradox/paradox/internal/usererr"
)

// The exit codes. Scripts branch on them, so they never change their meaning. docs/cli.md documents them.
const (
	exitOK          = 0
	exitFailed      = 1 // the operation failed
	exitUsage       = 2 // bad input: a flag, a file, a setting
	exitUnreachable = 3 // the node, or every RPC endpoint, does not answer
	exitUnhealthy   = 4 // the answer reports a problem, or a check found a difference
	exitInUse       = 5 // a home, key or port is taken
)

// errInput marks invalid input to a command, and errMismatch a check that found a difference.
const errInput, errMismatch = usererr.Input, usererr.Check

// errUnhealthy marks an answer that reports a problem.
var errUnhealthy = usererr.Check.Errorf("not healthy")

// badInput returns an error about a flag, file or setting that the user can correct.
func badInput(format string, args ...any) error { return errInput.Errorf(format, args...) }

// codeOf returns the exit code of an error's class. The standard library's errors have no class, so
// they are named here.
func codeOf(err error) int {
	has := func(list ...error) bool {
		return slices.ContainsFunc(list, func(target error) bool { return errors.Is(err, target) })
	}

	switch {
	case has(errInterrupted):
		return exitFailed
	case has(usererr.Input):
		return exitUsage
	case has(usererr.Unreachable):
		return exitUnreachable
	case has(usererr.Check):
		return exitUnhealthy
	case has(usererr.InUse, syscall.EADDRINUSE):
		return exitInUse
	case has(usererr.Unusable, fs.ErrNotExist, fs.ErrPermission, syscall.ENOTDIR, syscall.EISDIR), is[*net.AddrError](err):
		return exitUsage
	}
	return exitFailed
}

func is[T error](err error) bool {
	_, ok := errors.AsType[T](err)
	return ok
}
