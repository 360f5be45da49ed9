// Package usererr gives errors a class and hints where they arise, so that a program's edge can
// choose an exit code and print a message without knowing the package that failed.
//
//	var ErrLocked = usererr.InUse.Errorf("the directory is in use by another process")
//
//	return usererr.Remedy(usererr.Input.Wrap(err), "--network names another file")
//
// An error type declares its class with an Is method. Test for a class with [errors.Is].
package usererr

import "fmt"

// A Class is a kind of failure to which callers react in the same way.
type Class string

// These are the classes. An error can have several; the first in this list then decides.
const (
	// Input means that a flag, file or setting is invalid, and that the user can correct it.
	Input Class = "bad input"
	// Unreachable means that a node or another service does not answer.
	Unreachable Class = "unreachable"
	// Check means that a check found a difference, or that an answer reports a problem.
	Check Class = "check failed"
	// InUse means that a home, key or port is taken.
	InUse Class = "in use"
	// Unusable means that something the user named does not exist or cannot be opened.
	Unusable Class = "unusable"
)

func (c Class) Error() string { return string(c) }

// Errorf is [fmt.Errorf] for an error of the class. The class adds nothing to the text.
func (c Class) Errorf(format string, args ...any) error { return Mark(c, fmt.Errorf(format, args...)) }

// Wrap returns err as an error of the class, or nil if err is nil.
func (c Class) Wrap(err error) error { return Mark(c, err) }

// Mark returns an error that has the text of err and also matches kind, or nil if err is nil.
func Mark(kind, err error) error {
	if err == nil {
		return nil
	}
	return &marked{kind, err}
}

type marked struct{ kind, err error }

func (e *marked) Error() string   { return e.err.Error() }
func (e *marked) Unwrap() []error { return []error{e.kind, e.err} }
