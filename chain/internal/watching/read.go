package watching

import (
	"errors"
	"fmt"
	"time"

	"github.com/phantom-paradox/paradox/chain"
	"github.com/phantom-paradox/paradox/chain/routine"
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

// A readPolicy decides whom a read asks after a timeout or another temporary failure of its source.
type readPolicy int

const (
	// anySource asks the other sources at once.
	anySource readPolicy = iota
	// ownSource asks them only in the last attempt. Otherwise a quick liar could spoil every replay of a slow source.
	ownSource
)

// replayPolicy returns the policy for the reads of a replay.
func (r *reader) replayPolicy() readPolicy {
	if r.alone {
		return ownSource
	}

	return anySource
}

// read reads a transaction, in up to readAttempts. Each waits twice as long as the one before, and the last as long as
// the endpoint's client does.
func (r *reader) read(sc *routine.Scope, source int, l listed, policy readPolicy) reading {
	wait := max(leastReadWait, slowRead*r.readTime)

	for range readAttempts - 1 {
		x := r.readAnywhere(sc, source, l, wait, policy)
		if !x.again || x.final || sc.Err() != nil {
			return x
		}

		wait *= 2
	}

	return r.readAnywhere(sc, source, l, 0, anySource)
}

// readAnywhere reads a transaction from a source, or where that fails from another one. It makes no difference whose
// it is, because its events must meet the accounts.
func (r *reader) readAnywhere(sc *routine.Scope, source int, l listed, wait time.Duration, policy readPolicy) reading {
	var failures []error

	x := reading{listed: l}
	first, err := r.place(sc, source)

	for k := range r.cfg.Sources {
		i := (first + k) % len(r.cfg.Sources)
		if k > 0 {
			err = r.awaitToken(sc, i)
		}

		if err != nil {
			failures = append(failures, err)
			break
		}

		tx, err := r.fetch(sc, i, l, wait)
		if err == nil {
			return reading{listed: l, tx: tx, borrowed: i != source}
		}

		failures = append(failures, &chain.SourceError{Name: r.cfg.Sources[i], Err: err})

		if sc.Err() != nil {
			break
		}

		x.again = x.again || isWorthRepeating(err)

		if i == source {
			x.final = errors.Is(err, chain.ErrUnsupportedTransaction)
		}

		if policy == ownSource && i == source && x.again {
			break
		}
	}

	x.err = errors.Join(failures...)

	return x
}

// fetch asks one source for a transaction, and gives up after wait unless that is 0. It sets no deadline, before
// which a pool would not begin to wait for a rate limit.
func (r *reader) fetch(sc *routine.Scope, source int, l listed, wait time.Duration) (*vault.Transaction, error) {
	asking := sc.Child()
	if wait > 0 {
		asking.CancelAfter(wait)
	}

	began := sc.Now()
	tx, err := routine.Ask[*vault.Transaction](asking, FetchTransaction{Source: source, ID: l.id})

	switch {
	case err == nil:
		r.readTime = sc.Since(began)
	case asking.Err() != nil && sc.Err() == nil:
		err = fmt.Errorf("reading transaction %s: %w", l.id, errLate)
	}

	return tx, err
}
