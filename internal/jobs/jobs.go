// Package jobs records which background jobs keep failing, so that a node's health can show them. A job logs its own
// errors, and tries again by itself.
package jobs

import (
	"cmp"
	"slices"
	"sync"
	"time"
)

// overdue is how long a single failure may wait for the next attempt before it counts. Some jobs run once an hour.
const overdue = time.Minute

// A Failure describes a job whose latest attempts have all failed.
type Failure struct {
	// Job says what the job does, such as "deleting old heights".
	Job string
	// Since is the time of the first of those attempts, and Attempts is their number.
	Since    time.Time
	Attempts int
	// Err is the error of the latest one.
	Err error
}

// A Board holds the latest results of jobs. It is safe for concurrent use. The zero value is empty, and a nil Board
// records nothing.
type Board struct {
	mu     sync.Mutex
	failed map[string]Failure
}

// Report records the result of an attempt, and returns err. The name of a job must be a constant, which bounds the
// board.
func (b *Board) Report(job string, err error) error {
	if b == nil {
		return err
	}

	b.mu.Lock()
	defer b.mu.Unlock()

	if err == nil {
		delete(b.failed, job)
		return nil
	}

	f, again := b.failed[job]
	if !again {
		f = Failure{Job: job, Since: time.Now()}
	}

	f.Attempts++
	f.Err = err

	if b.failed == nil {
		b.failed = map[string]Failure{}
	}

	b.failed[job] = f
	return err
}

// Failing returns the jobs that have failed twice in a row, or once and a minute ago, ordered by name.
func (b *Board) Failing() []Failure {
	if b == nil {
		return nil
	}

	b.mu.Lock()
	defer b.mu.Unlock()

	var list []Failure

	for _, f := range b.failed {
		if f.Attempts > 1 || time.Since(f.Since) >= overdue {
			list = append(list, f)
		}
	}

	slices.SortFunc(list, func(a, b Failure) int { return cmp.Compare(a.Job, b.Job) })
	return list
}
