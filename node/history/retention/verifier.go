package retention

import (
	"context"
	"log/slog"
	"time"

	"github.com/phantom-paradox/paradox/internal/backoff"
	"github.com/phantom-paradox/paradox/internal/jobs"
	"github.com/phantom-paradox/paradox/node/records"
)

// verifyEvery is how often the kept heights are read. Each time costs a read of their rounds and tables from the disk.
const verifyEvery = 24 * time.Hour

// A Verifier finds damaged heights that nobody has asked for, so that the node's status and health name them.
type Verifier struct {
	Records *records.Store
	Logger  *slog.Logger
	// Jobs gets the result of each pass. It may be nil.
	Jobs *jobs.Board
}

// Run reads all kept heights now and once a day, until ctx ends.
func (v *Verifier) Run(ctx context.Context) error {
	for ctx.Err() == nil {
		if err := v.Jobs.Report("checking the history", v.verify(ctx)); err != nil && ctx.Err() == nil {
			v.Logger.Warn("the history could not be checked", "err", err)
		}

		_ = backoff.Sleep(ctx, verifyEvery) // the loop checks the context
	}
	return nil
}

func (v *Verifier) verify(ctx context.Context) error {
	if err := v.Records.Verify(ctx); err != nil {
		return err
	}

	damaged, err := v.Records.Damaged()
	if len(damaged) > 0 {
		v.Logger.Warn("heights are damaged on disk, and answers name them as missing",
			"from", damaged[0].First, "to", damaged[len(damaged)-1].Last)
	}
	return err
}
