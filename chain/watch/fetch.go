package watch

import (
	"context"
	"errors"
	"fmt"
	"sync/atomic"
	"time"

	"github.com/gagliardetto/solana-go"
	"golang.org/x/sync/errgroup"

	"github.com/phantom-paradox/paradox/chain"
	endpoints "github.com/phantom-paradox/paradox/chain/rpc"
	"github.com/phantom-paradox/paradox/chain/vault"
)

// Bounds of reading transactions from one endpoint.
const (
	fetchers = 8 // getTransaction requests at once, for each endpoint
	// readRate is how many transactions are read in a second: what eight requests at once make of a public endpoint that is
	// 160 ms away. A stranger who names the vault in many cheap transactions gets no more of an endpoint's quota than that.
	readRate = 50
	// readBurst is how many are read at once before the rate binds: one page of a long replay.
	readBurst = replayPage
	// pageWait is how long a page is read before other nodes are asked for the events instead. A free
	// plan can allow as little as one transaction a second.
	pageWait = 15 * time.Second
)

// errSlow ends the reading of a page after pageWait. What has been read is kept.
var errSlow = errors.New("reading the transactions takes long")

// A listed transaction names the vault, by an endpoint's list.
type listed struct {
	sig  solana.Signature
	slot uint64
}

// A reading is the result of fetching a transaction.
type reading struct {
	listed
	tx       *vault.Transaction // nil: it could not be read
	borrowed bool               // from another source than was asked first
	final    bool               // the form is the cause: the source would answer the same again
	again    bool               // again is set if another attempt may succeed at once.
	err      error
}

// readError is a failure that ends the reading of a page.
type readError struct {
	listed
	err error
}

func (e *readError) Error() string { return e.err.Error() }
func (e *readError) Unwrap() error { return e.err }

// place returns the source that may read now, and takes a place of its rate: the one that is replayed, or where that has read as many as it may,
// another. So a stranger who names the vault in many transactions must outrun all of them together. After a replay that came to nothing with the
// help of others, its source reads alone for a while, because one of the others may lie.
func (w *Watcher) place(ctx context.Context, source int) (int, error) {
	if w.limits[source].Allow() {
		return source, nil
	}
	if time.Since(w.spoiled) >= w.cfg.RetryPause {
		for i, l := range w.limits {
			if i != source && l.Allow() {
				return i, nil
			}
		}
	}
	return source, w.limits[source].Wait(ctx)
}

// readPage reads transactions in their order. Those that cannot be read have no content. One that fails in all its
// attempts for an endpoint's health ends the page, until it is the same transaction again and again. What has been
// read is kept for the next poll.
func (w *Watcher) readPage(ctx context.Context, source int, page []listed) ([]reading, error) {
	out := make([]reading, len(page))
	began := time.Now()

	var failed atomic.Bool // the page ends here; requests under way are answered, and not wasted
	var g errgroup.Group
	g.SetLimit(fetchers * len(w.cfg.Sources))

	for i, l := range page {
		g.Go(func() error {
			if kept, ok := w.readings[source][l.sig]; ok {
				out[i] = kept
				return nil
			}
			if failed.Load() {
				return nil
			}
			if w.cfg.History != nil && time.Since(began) > pageWait {
				return errSlow
			}
			out[i] = w.read(ctx, source, l)

			if r := &out[i]; r.tx == nil && !r.final && !w.unreadable[l.sig] {
				failed.Store(true)
				return &readError{l, r.err}
			}

			w.backlog.shrink()
			return nil
		})
	}

	err := g.Wait()
	if err == nil {
		clear(w.readings)
		clear(w.failures)
		return out, nil
	}

	w.readings[source] = make(map[solana.Signature]reading, len(page))
	for _, r := range out {
		if r.tx != nil {
			w.readings[source][r.sig] = r
		}
	}
	return out, err
}

// countFailure counts the polls in which a transaction could not be read. One that fails again and
// again, while its source shows others, will be set aside. A rate limit says nothing about it.
func (w *Watcher) countFailure(ctx context.Context, t *replay, err error) {
	var failure *readError
	if ctx.Err() != nil || !errors.As(err, &failure) || endpoints.IsRateLimit(err) {
		return
	}
	if len(w.failures) >= maxUnread {
		clear(w.failures)
	}
	w.failures[failure.sig]++
	if w.failures[failure.sig] >= readPolls && w.showsOthers(ctx, t) {
		w.unreadable[failure.sig] = true
	}
}

// showsOthers reports whether a replay's source shows the transaction that was replayed last. A new
// node has none, and the source may have pruned it; then another one of the page counts.
func (w *Watcher) showsOthers(ctx context.Context, t *replay) bool {
	shows := func(sig solana.Signature) bool {
		_, err := chain.FetchTransaction(ctx, w.cfg.Sources[t.source].RPC, sig)
		return err == nil
	}
	if !t.last.IsZero() && shows(t.last) {
		return true
	}

	for sig, r := range w.readings[t.source] {
		if !r.borrowed {
			return shows(sig)
		}
	}
	return false
}

// applyPage replays transactions as far as event highest. What cannot be read is set aside.
func (w *Watcher) applyPage(ctx context.Context, t *replay, page []listed, highest uint64) error {
	read, err := w.readPage(ctx, t.source, page)
	if err != nil {
		w.countFailure(ctx, t, err)
		return err
	}

	for _, r := range read {
		if t.number() >= highest {
			return nil
		}

		if r.tx == nil {
			t.setAside(UnreadTransaction{Signature: r.sig, Slot: r.slot, Since: time.Now(), Reason: chain.FailureKind(r.err)})
			delete(w.unreadable, r.sig)
			continue
		}

		t.borrowed = t.borrowed || r.borrowed
		switch err := t.apply(r.tx); {
		case err != nil && !t.follower.Founded():
			return fmt.Errorf("%w: they begin with %s, which does not found the vault, for it has pruned its history%s", ErrGap, r.sig, &t.unread)
		case err != nil && t.inconclusive():
			return fmt.Errorf("%w: %w%s", errInconclusive, err, &t.unread)
		case err != nil:
			return fmt.Errorf("%w: %w", ErrMismatch, err)
		}

		if w.observed[t.number()] {
			t.saveCheckpoint()
		}
	}

	return nil
}

// errInconclusive is the gap of a replay that cannot go on: a transaction that it needs may be among those that were set aside.
var errInconclusive = fmt.Errorf("%w: the transactions do not follow from each other", ErrGap)
