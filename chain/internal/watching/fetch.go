package watching

import (
	"errors"
	"fmt"
	"maps"
	"slices"
	"time"

	"golang.org/x/time/rate"

	"github.com/phantom-paradox/paradox/chain/routine"
	endpoints "github.com/phantom-paradox/paradox/chain/rpc"
	"github.com/phantom-paradox/paradox/chain/txid"
	"github.com/phantom-paradox/paradox/chain/vault"
)

// Bounds of reading transactions from one endpoint.
const (
	fetchers = 8 // getTransaction requests at once, for each endpoint
	// readRate is how many transactions are read in a second: what eight requests at once make of a public endpoint
	// that is 160 ms away. A stranger who names the vault in many cheap transactions gets no more of an endpoint's
	// quota than that.
	readRate = 50
	// readBurst is how many are read at once before the rate binds: one page of a long replay.
	readBurst = replayPage
	// pageWait is how long a page is read before other nodes are asked for the events instead. A free
	// plan can allow as little as one transaction a second.
	pageWait = 15 * time.Second
)

// errSlow ends the reading of a page after pageWait. What has been read is kept.
var errSlow = errors.New("reading the transactions takes long")

// A reader reads the transactions that name the vault from the sources.
type reader struct {
	cfg     *Config
	limits  []*rate.Limiter // limits has the rate limit of each source.
	backlog backlog

	// readings has, by the source that was asked, those of a page that could not be read to its end.
	readings   map[int]map[txid.ID]reading
	failures   map[txid.ID]int  // failures counts the polls in which a transaction could not be read.
	unreadable map[txid.ID]bool // unreadable has those that will be set aside if they fail once more.

	readTime time.Duration // readTime is how long the last successful read took.
	spoiled  time.Time     // spoiled is when a replay with transactions from several sources came to nothing.
	alone    bool          // alone is set from then until an event is verified, since a replay can outlast any pause.
}

func newReader(cfg *Config) *reader {
	r := &reader{
		cfg: cfg, readings: map[int]map[txid.ID]reading{},
		failures: map[txid.ID]int{}, unreadable: map[txid.ID]bool{},
	}
	for range cfg.Sources {
		r.limits = append(r.limits, rate.NewLimiter(rate.Limit(cfg.ReadRate), cfg.ReadBurst))
	}

	return r
}

// A listed transaction names the vault, by an endpoint's list.
type listed struct {
	id   txid.ID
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

// place returns the source that may read now, and consumes one token of its rate limit. That is the one that is
// replayed or, where that has read as many as it may, another. So a stranger who names the vault in many transactions
// must outrun all of them together. After a replay that came to nothing with the help of others, its source reads alone
// for a while, because one of the others may lie.
func (r *reader) place(sc *routine.Scope, source int) (int, error) {
	if r.limits[source].AllowN(sc.Now(), 1) {
		return source, nil
	}

	if !r.alone && sc.Since(r.spoiled) >= r.cfg.RetryPause {
		for i, l := range r.limits {
			if i != source && l.AllowN(sc.Now(), 1) {
				return i, nil
			}
		}
	}

	return source, r.awaitToken(sc, source)
}

// awaitToken waits until a source's rate limit allows a read.
func (r *reader) awaitToken(sc *routine.Scope, source int) error {
	token := r.limits[source].ReserveN(sc.Now(), 1)
	if !token.OK() {
		return errors.New("the limit on reads allows none")
	}

	err := sc.Sleep(token.DelayFrom(sc.Now()))
	if err != nil {
		token.CancelAt(sc.Now())
	}

	return err
}

// readPage reads transactions in their order. Those that cannot be read have no content. One that fails in all its
// attempts for an endpoint's health ends the page, until it is the same transaction again and again. What has been
// read is kept for the next poll.
func (r *reader) readPage(sc *routine.Scope, in turn, page []listed) ([]reading, error) {
	out := make([]reading, len(page))
	began := sc.Now()

	var err error // The first one ends the page. Requests under way are answered, and not wasted.

	sc.Each(len(page), fetchers*len(r.limits), func(i int) {
		kept, isKept := r.readings[in.source][page[i].id]

		switch {
		case isKept:
			out[i] = kept
		case err != nil:
		case in.isOver(sc.Now()):
			err = errTurnOver
		case r.cfg.Peers && sc.Since(began) > pageWait:
			err = errSlow
		default:
			out[i] = r.read(sc, in.source, page[i], r.replayPolicy())

			if x := &out[i]; x.tx != nil || x.final || r.unreadable[x.id] {
				r.backlog.shrink(sc.Now())
			} else if err == nil {
				err = &readError{x.listed, x.err}
			}
		}
	})

	if err == nil {
		clear(r.readings)
		clear(r.failures)

		return out, nil
	}

	r.readings[in.source] = make(map[txid.ID]reading, len(page))

	for _, x := range out {
		if x.tx != nil {
			r.readings[in.source][x.id] = x
		}
	}

	return out, err
}

// countFailure counts the polls in which a transaction could not be read. One that fails again and
// again, while its source shows others, will be set aside. A rate limit says nothing about it.
func (r *reader) countFailure(sc *routine.Scope, t *replay, err error) {
	var failure *readError
	if sc.Err() != nil || !errors.As(err, &failure) || endpoints.IsRateLimit(err) {
		return
	}
	if len(r.failures) >= maxUnread {
		clear(r.failures)
	}
	r.failures[failure.id]++
	if r.failures[failure.id] >= readPolls && r.showsOthers(sc, t) {
		r.unreadable[failure.id] = true
	}
}

// showsOthers reports whether a replay's source shows the transaction that was replayed last. A new
// node has none, and the source may have pruned it; then another one of the page counts.
func (r *reader) showsOthers(sc *routine.Scope, t *replay) bool {
	shows := func(id txid.ID) bool {
		_, err := routine.Ask[*vault.Transaction](sc, FetchTransaction{Source: t.source, ID: id})
		return err == nil
	}
	if last := t.lastID(); last.IsReadable() && shows(last) {
		return true
	}

	for _, id := range slices.SortedFunc(maps.Keys(r.readings[t.source]), txid.Compare) {
		if !r.readings[t.source][id].borrowed {
			return shows(id)
		}
	}
	return false
}

// errInconclusive is the gap of a replay that cannot go on: a transaction that it needs may be among those that were
// set aside.
var errInconclusive = fmt.Errorf("%w: the transactions do not follow from each other", ErrGap)

// countUnread returns how many of a source's transactions have not been read in an earlier poll.
func (r *reader) countUnread(source int, list []listed) uint64 {
	var n uint64

	for _, l := range list {
		if _, kept := r.readings[source][l.id]; !kept {
			n++
		}
	}

	return n
}
