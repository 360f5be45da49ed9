package testnet

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"sync"
	"time"

	"github.com/phantom-paradox/paradox/internal/backoff"
	"github.com/phantom-paradox/paradox/internal/filelock"
	"github.com/phantom-paradox/paradox/internal/usererr"
)

// A public testnet stops for as long as another process holds the lock of pauseFile. A lock ends with its
// process, so a backup that is killed leaves no testnet paused.
const (
	pauseFile = "pause.lock"
	pausePoll = 250 * time.Millisecond
	// pauseWait is how long a launcher may take to stop its nodes and its chain.
	pauseWait = 45 * time.Second
)

var errPaused = errors.New("paused for a backup")

// launchBetweenPauses is launch, but stops the network during each pause, and restarts it after a contradiction.
func launchBetweenPauses(ctx context.Context, o Options) (*Summary, error) {
	for pollUntil(ctx, func() bool { return !isPaused(o.Home) }) {
		run, stop := context.WithCancelCause(ctx)

		var watching sync.WaitGroup

		watching.Go(func() {
			if pollUntil(run, func() bool { return isPaused(o.Home) }) {
				stop(errPaused)
			}
		})
		watching.Go(func() {
			if awaitContradiction(run, o.Home) {
				stop(errContradicted)
			}
		})

		sum, err := launch(run, o)
		stop(nil)
		watching.Wait()

		why := context.Cause(run)
		if err != nil || (!errors.Is(why, errPaused) && !errors.Is(why, errContradicted)) {
			return sum, err
		}

		fmt.Fprintln(o.Out, why)
		if o.Intents > 0 || o.IntentsFile != "" { // Traffic that has an end is not sent twice.
			o.Intents = 0
			o.IntentsFile = ""
		}
	}
	return nil, nil
}

// pollUntil reports whether a condition holds before ctx ends.
func pollUntil(ctx context.Context, condition func() bool) bool {
	for !condition() {
		if backoff.Sleep(ctx, pausePoll) != nil {
			return false
		}
	}
	return ctx.Err() == nil
}

func isPaused(home string) bool {
	f, err := os.OpenFile(filepath.Join(home, pauseFile), os.O_RDWR, 0)
	if err != nil {
		return false
	}
	defer func() { _ = filelock.Release(f) }() // The file has no content.

	return errors.Is(filelock.TryLock(f), filelock.ErrHeld)
}

// whilePaused calls do with the home's lock, once a public testnet that runs there has stopped.
func whilePaused(ctx context.Context, home string, do func() error) error {
	f, err := os.OpenFile(filepath.Join(home, pauseFile), os.O_CREATE|os.O_RDWR, 0o600)
	if err != nil {
		return fmt.Errorf("pausing the testnet: %w", err)
	}
	defer func() { _ = filelock.Release(f) }() // The file has no content.

	ctx, cancel := context.WithTimeout(ctx, pauseWait)
	defer cancel()

	if !pollUntil(ctx, func() bool { return filelock.TryLock(f) == nil }) {
		return usererr.InUse.Errorf("--home: another backup of %s is being made; wait for it", home)
	}

	for {
		unlock, err := lockHome(home)
		if err == nil {
			defer unlock()

			return do()
		}
		if !errors.Is(err, usererr.InUse) || backoff.Sleep(ctx, pausePoll) != nil {
			return fmt.Errorf("only a public testnet pauses by itself: %w", err)
		}
	}
}
