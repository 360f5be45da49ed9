// Package indexer fills the indexes of wallets' histories in the background, and reports its progress.
package indexer

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"sync/atomic"
	"time"

	"github.com/phantom-paradox/paradox/internal/backoff"
	"github.com/phantom-paradox/paradox/internal/jobs"
	"github.com/phantom-paradox/paradox/node/backend/eventindex"
	"github.com/phantom-paradox/paradox/node/backend/view"
)

const (
	// pause lies between two passes. A history walks the events and heights of that time.
	pause = time.Second
	// failurePause follows a pass that has failed, as on a full disk.
	failurePause = 10 * time.Second
	// farBehind is the number of missing events or heights from which the progress is reported.
	farBehind = 1024
)

// An Indexer keeps the index of events and that of heights up to date.
type Indexer struct {
	Node   *view.Node
	Vault  eventindex.Log
	Events *eventindex.Index
	Logger *slog.Logger

	progress atomic.Pointer[string]
}

// Run indexes what is new until ctx ends, and reports the results to a board.
func (x *Indexer) Run(ctx context.Context, board *jobs.Board) error {
	for wait := time.Duration(0); backoff.Sleep(ctx, wait) == nil; {
		wait = pause

		if err := board.Report("indexing histories", x.pass(ctx)); err != nil && ctx.Err() == nil {
			x.Logger.Warn("histories could not be indexed, and take longer; this is tried again", "err", err)

			wait = failurePause
		}
	}

	return nil
}

// Progress describes how far a long pass has come. It is empty if none is under way.
func (x *Indexer) Progress() string {
	if text := x.progress.Load(); text != nil {
		return *text
	}

	return ""
}

// pass begins with the heights, because the index of events is of little use without them.
func (x *Indexer) pass(ctx context.Context) error {
	began := time.Now()
	head, _ := x.Vault.Head()

	err := errors.Join(
		x.Node.Records.IndexWallets(ctx, func(height uint64) { x.note("heights", height, x.Node.Engine.Status().Height) }),
		x.Events.Update(ctx, func(number uint64) { x.note("events", number, head.Number) }),
	)
	if err == nil && x.progress.Swap(nil) != nil {
		x.Logger.Info("histories are indexed", "took", time.Since(began).Round(time.Millisecond))
	}

	return err
}

func (x *Indexer) note(what string, done, all uint64) {
	if done+farBehind > all {
		return
	}

	if x.progress.Swap(new(fmt.Sprintf("%d of %d %s are indexed", done, all, what))) == nil {
		x.Logger.Info("indexing histories in the background; paradox health shows the progress")
	}
}
