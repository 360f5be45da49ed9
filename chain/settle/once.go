package settle

import (
	"context"
	"fmt"

	"github.com/phantom-paradox/paradox/ledger"
)

// Once settles one height without a journal, and returns when the job is over or ctx ends. It ignores cfg.Store.
// The vault holds the progress, so it can be called again after any failure.
func Once(ctx context.Context, cfg Config, j Job) (Status, error) {
	cfg.Store = noJournal{}

	var failure error

	s, err := open(cfg, func(err error) { failure = err })
	if err == nil {
		err = s.Submit(j)
	}
	if err != nil {
		return Status{}, err
	}

	s.machine.StartOnce()
	s.drive(ctx)

	status, _ := s.Status(j.Header.Height)
	switch {
	case s.allJobs()[0].Over():
		return status, nil
	case failure != nil:
		return status, fmt.Errorf("%w; the last attempt: %w", ctx.Err(), failure)
	}
	return status, ctx.Err()
}

// noJournal is a chain.Store that keeps nothing.
type noJournal struct{}

func (noJournal) Get([]byte) ([]byte, error)                         { return nil, nil }
func (noJournal) Iterate([]byte, func(key, value []byte) bool) error { return nil }
func (noJournal) Write([]ledger.Change) error                        { return nil }
