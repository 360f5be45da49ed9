package audit

import (
	"context"
	"errors"
	"fmt"
	"math"
	"time"

	"github.com/phantom-paradox/paradox/internal/backoff"
	"github.com/phantom-paradox/paradox/internal/usererr"
	"github.com/phantom-paradox/paradox/ledger"
	"github.com/phantom-paradox/paradox/node/consensus"
)

// eventsAtOnce bounds the vault's events that are in memory.
const eventsAtOnce = 256

var errUnsettled = errors.New("the vault has not settled this height")

// settlements reads the events that settled heights, each once and in order.
type settlements struct {
	vault   consensus.Vault
	timeout time.Duration // timeout bounds a wait without progress, unless it is 0.

	read   uint64         // read is the number of the last event that was taken from the vault.
	unseen []ledger.Event // unseen has the events that were taken but not yet examined.
	height uint64         // height is that of the last event that next has returned.
}

// next returns the event that settled the next height, or errUnsettled if the vault shows none now.
func (s *settlements) next() (*ledger.Event, error) {
	for {
		for len(s.unseen) > 0 {
			event := &s.unseen[0]
			s.unseen = s.unseen[1:]

			if event.Tag == ledger.EventSettled {
				s.height = event.Height

				return event, nil
			}
		}

		head, _ := s.vault.Head()
		if head.Number <= s.read {
			return nil, errUnsettled
		}

		to := min(s.read+eventsAtOnce, head.Number)

		page, err := s.vault.Events(s.read, to)
		if err != nil {
			return nil, fmt.Errorf("reading the vault's events after %d: %w", s.read, err)
		}

		s.unseen = page
		s.read = to
	}
}

// await is next, but waits for the event: the endpoints can lag behind those of the node that has exported the height.
func (s *settlements) await(ctx context.Context) (event *ledger.Event, err error) {
	err = s.retry(ctx, func() (err error) {
		event, err = s.next()

		return err
	})

	return event, err
}

// newest passes all remaining events, and returns the newest settled height.
func (s *settlements) newest(ctx context.Context) (uint64, error) {
	err := s.retry(ctx, func() error {
		for {
			if _, err := s.next(); errors.Is(err, errUnsettled) {
				return nil
			} else if err != nil {
				return err
			}
		}
	})

	return s.height, err
}

// retry calls read until it succeeds, but not while the vault reports an error, such as missing events. The timeout
// starts again whenever the backlog of unread transactions reaches a new low.
func (s *settlements) retry(ctx context.Context, read func() error) error {
	began := time.Now()
	fewest := uint64(math.MaxUint64)

	for ctx.Err() == nil {
		err := lacksEvents(s.vault.Err())
		if err == nil {
			err = read()
		} else if left := s.backlog(); left > 0 && left < fewest {
			fewest = left
			began = time.Now()
		}

		if err == nil || (s.timeout > 0 && time.Since(began) >= s.timeout) {
			return err
		}

		_ = backoff.Sleep(ctx, poll) // The loop checks the context.
	}

	return ctx.Err()
}

func (s *settlements) backlog() uint64 {
	if watcher, ok := s.vault.(interface{ Backlog() uint64 }); ok {
		return watcher.Backlog()
	}

	return 0
}

// lacksEvents explains an error of the vault, if there is one.
func lacksEvents(cause error) error {
	if cause == nil {
		return nil
	}

	return usererr.Mark(ErrNoProgress, fmt.Errorf("the audit lacks the vault's events, which are not in the folder: %w; "+
		"name an endpoint with all history with --rpc or any node with --bootstrap, or raise --timeout", cause))
}
