package watch

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/gagliardetto/solana-go/rpc"

	"github.com/phantom-paradox/paradox/chain"
	endpoints "github.com/phantom-paradox/paradox/chain/rpc"
	"github.com/phantom-paradox/paradox/chain/vault"
)

// A request that fails is repeated at once. If it ended the poll, an endpoint that fails one request in ten would
// show ten transactions per poll, which a stranger outruns for a few fees.
const (
	// readAttempts leaves one read in 10,000 failed at such an endpoint.
	readAttempts = 4
	// leastReadWait is the least time after which a read is given up for the next attempt. A pool would wait ten times
	// as long, and a few lost requests would hold all fetchers.
	leastReadWait = time.Second
	// slowRead is how many times as long as the last one a read may take, if that is more.
	slowRead = 3
)

// errLate is the failure of a read that was given up.
var errLate = errors.New("it does not answer in time")

// isWorthRepeating reports whether a failed request may succeed at once. A paused endpoint fails until its pause ends.
func isWorthRepeating(err error) bool {
	return chain.IsTransient(err) && !errors.Is(err, endpoints.ErrResting) && !errors.Is(err, endpoints.ErrWrongCluster)
}

// read reads a transaction, in up to readAttempts. Each waits twice as long as the one before, and the last as long as
// the endpoint's client does.
func (w *Watcher) read(ctx context.Context, source int, l listed) reading {
	wait := max(leastReadWait, slowRead*time.Duration(w.readTime.Load()))

	for range readAttempts - 1 {
		r := w.readAnywhere(ctx, source, l, wait)
		if !r.again || r.final || ctx.Err() != nil {
			return r
		}

		wait *= 2
	}

	return w.readAnywhere(ctx, source, l, 0)
}

// readAnywhere reads a transaction from a source, or where that fails from another one. It makes no difference whose
// it is, because its events must meet the accounts.
func (w *Watcher) readAnywhere(ctx context.Context, source int, l listed, wait time.Duration) reading {
	var failures []error

	r := reading{listed: l}
	first, err := w.place(ctx, source)

	for k := range w.cfg.Sources {
		i := (first + k) % len(w.cfg.Sources)
		if k > 0 {
			err = w.limits[i].Wait(ctx)
		}

		if err != nil {
			failures = append(failures, err)
			break
		}

		tx, err := w.fetch(ctx, i, l, wait)
		if err == nil {
			return reading{listed: l, tx: tx, borrowed: i != source}
		}

		failures = append(failures, &chain.SourceError{Name: w.cfg.Sources[i].Name, Err: err})

		if ctx.Err() != nil {
			break
		}

		r.again = r.again || isWorthRepeating(err)

		if i == source {
			r.final = errors.Is(err, chain.ErrUnsupportedTransaction)
		}
	}

	r.err = errors.Join(failures...)

	return r
}

// fetch asks one source for a transaction, and gives up after wait unless that is 0. It sets no deadline, before
// which a pool would not begin to wait for a rate limit.
func (w *Watcher) fetch(ctx context.Context, source int, l listed, wait time.Duration) (*vault.Transaction, error) {
	asking, cancel := context.WithCancel(ctx)
	defer cancel()

	if wait > 0 {
		defer time.AfterFunc(wait, cancel).Stop()
	}

	began := time.Now()
	tx, err := chain.FetchTransaction(asking, w.cfg.Sources[source].RPC, l.sig)

	switch {
	case err == nil:
		w.readTime.Store(int64(time.Since(began)))
	case asking.Err() != nil && ctx.Err() == nil:
		err = fmt.Errorf("reading transaction %s: %w", l.sig, errLate)
	}

	return tx, err
}

// listPage reads a page of a source's list of transactions. A page after the first has readAttempts, because its
// failure loses all pages before it.
func (w *Watcher) listPage(
	ctx context.Context, source int, opts *rpc.GetSignaturesForAddressOpts,
) (page []*rpc.TransactionSignature, more bool, err error) {
	for range readAttempts {
		page, more, err = chain.ListSignatures(ctx, w.cfg.Sources[source].RPC, w.addr.Vault, opts)
		if opts.Before.IsZero() || !isWorthRepeating(err) {
			break
		}
	}

	return page, more, err
}
