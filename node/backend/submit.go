package backend

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"sync"
	"time"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/internal/failurelog"
	"github.com/phantom-paradox/paradox/node/admission"
	"github.com/phantom-paradox/paradox/node/backend/view"
	"github.com/phantom-paradox/paradox/node/mempool"
	"github.com/phantom-paradox/paradox/node/outcome"
	"github.com/phantom-paradox/paradox/wire"
)

// submit passes intents to admission, and returns its verdicts with their explanations.
func (be *Backend) submit(ctx context.Context, list []*intent.Signed) ([]outcome.Verdict, error) {
	verdicts, err := be.Admitter.Submit(ctx, list)
	be.unstored.note(ctx, be.Logger, err)

	switch {
	case errors.Is(err, admission.ErrNotReady):
		return nil, view.NotReady(be.Engine.Status())
	case err != nil && ctx.Err() != nil:
		return nil, ctx.Err() // the client has disconnected
	case errors.Is(err, mempool.ErrDisk):
		return nil, fmt.Errorf("%w: it cannot write to its disk", wire.ErrNotReady)
	case err != nil:
		return nil, err
	}

	if err := be.ExplainVerdicts(list, verdicts); err != nil {
		return nil, err
	}

	return verdicts, nil
}

// storeFailures keeps a full disk from flooding the log: no submitted intent can be stored then, and many arrive each
// second.
type storeFailures struct {
	mu       sync.Mutex
	failures failurelog.Failures
}

// note takes the result of a submission. It logs the first failure to store intents, and again if the failures last.
func (s *storeFailures) note(ctx context.Context, logger *slog.Logger, err error) {
	if err != nil && !errors.Is(err, mempool.ErrDisk) {
		return
	}

	s.mu.Lock()
	defer s.mu.Unlock()

	if err == nil {
		s.failures.Passed()
		return
	}

	if level, news := s.failures.Record(time.Now(), "store"); news {
		logger.Log(ctx, level, "submitted intents could not be stored", "err", err)
	}
}
