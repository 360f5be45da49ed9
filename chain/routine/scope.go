package routine

import (
	"context"
	"fmt"
	"reflect"
	"time"
)

// A Scope is to a routine what a context is to a goroutine. It ends by the machine's time, or with its parent. The nil
// scope never ends.
type Scope struct {
	m      *Machine
	parent *Scope

	ends  time.Time // ends is zero until an end is set.
	cause error
}

// Now returns the time of the present step.
func (s *Scope) Now() time.Time { return s.m.now }

// Since returns the time that has passed since t.
func (s *Scope) Since(t time.Time) time.Duration { return s.m.now.Sub(t) }

// Child returns a scope that can be cancelled by itself.
func (s *Scope) Child() *Scope { return &Scope{m: s.m, parent: s} }

// WithTimeout returns a scope that ends after d. Its requests have that deadline.
func (s *Scope) WithTimeout(d time.Duration) *Scope {
	return &Scope{m: s.m, parent: s, ends: s.m.now.Add(d), cause: context.DeadlineExceeded}
}

// CancelAfter ends the scope after d, unless it ends earlier.
func (s *Scope) CancelAfter(d time.Duration) {
	if at := s.m.now.Add(d); s.ends.IsZero() || at.Before(s.ends) {
		s.ends = at
		s.cause = context.Canceled
	}
}

// Err returns the error of a context that has ended in the same way, or nil.
func (s *Scope) Err() error {
	for ; s != nil; s = s.parent {
		if s.m.reached(s.ends) {
			return s.cause
		}
	}

	return nil
}

// Unless returns err, or nil if the scope has ended, which then explains it.
func (s *Scope) Unless(err error) error {
	if s.Err() == nil {
		return err
	}

	return nil
}

// end returns when the scope ends, or the zero time.
func (s *Scope) end() (at time.Time) {
	for ; s != nil; s = s.parent {
		at = earlier(at, s.ends)
	}

	return at
}

// deadline returns the earliest end that WithTimeout has set, or the zero time.
func (s *Scope) deadline() (at time.Time) {
	for ; s != nil; s = s.parent {
		if s.cause == context.DeadlineExceeded { //nolint:errorlint // It is never wrapped.
			at = earlier(at, s.ends)
		}
	}

	return at
}

// Sleep waits for d, and returns the scope's error.
func (s *Scope) Sleep(d time.Duration) error {
	if d > 0 {
		s.m.wait(s, s.m.now.Add(d), func() bool { return false })
	}

	return s.Err()
}

// Await waits for signals until a time, or without a limit if that is zero. It returns and clears those that have come
// since its last call.
func (s *Scope) Await(until time.Time) Signals {
	s.m.wait(s, until, func() bool { return s.m.signals != 0 })

	got := s.m.signals
	s.m.signals = 0

	return got
}

// WaitFor waits until a condition holds that other routines bring about, or until a time unless that is zero.
func (s *Scope) WaitFor(until time.Time, holds func() bool) {
	if !holds() {
		s.m.wait(s, until, holds)
	}
}

// Go starts a routine, which must return once the scope has ended.
func (s *Scope) Go(run func()) { s.m.spawn(run) }

// Each calls do for 0 to n-1 in that order, with up to limit calls under way, and waits for all of them.
func (s *Scope) Each(n, limit int, do func(i int)) {
	var next, helpers int

	work := func() {
		for next < n {
			next++
			do(next - 1)
		}
	}

	for range min(n, limit) - 1 {
		helpers++

		s.m.spawn(func() {
			work()

			helpers--
		})
	}

	work()

	if helpers > 0 {
		s.m.wait(nil, time.Time{}, func() bool { return helpers == 0 })
	}
}

// Ask makes a request whose answer is a T. It panics if the driver answers with another type.
func Ask[T any](s *Scope, what any) (T, error) {
	value, err := s.m.request(s, what, nil)

	return typed[T](what, value, err)
}

// Converse is Ask for a request with partial answers, which it passes to take one after the other.
func Converse[T, Part any](s *Scope, what any, take func(Part) error) (T, error) {
	value, err := s.m.request(s, what, func(part any) error { return take(part.(Part)) })

	return typed[T](what, value, err)
}

// typed returns an answer as a T. It can be missing only after a failure, or if T is an interface.
func typed[T any](what, value any, err error) (T, error) {
	answer, ok := value.(T)
	mayBeMissing := err != nil || any(answer) == nil

	if !ok && (value != nil || !mayBeMissing) {
		panic(fmt.Sprintf("routine: the answer to a %T is a %T, want a %v", what, value, reflect.TypeFor[T]()))
	}

	return answer, err
}
