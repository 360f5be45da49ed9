package consensus

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"time"

	"github.com/phantom-paradox/paradox/internal/grace"
	"github.com/phantom-paradox/paradox/ledger"
	"github.com/phantom-paradox/paradox/node/batch"
)

// A node that is behind gets certificates from peers, batches by CID, and re-executes: what a liar sends fails its check
// and costs time only. While a height is executed, the batches of the next are fetched.

// catchUp is how the engine follows heights that the vault shows settled and that it did not decide itself. At most one height is
// replayed at a time: cancel is set exactly while its worker runs. certificates holds headers above the settled height only, each of
// which the vault shows.
type catchUp struct {
	cancel       context.CancelFunc
	running      sync.WaitGroup
	after        time.Time // the next attempt begins no earlier
	failures     grace.Failures
	behind       bool // the vault shows a height settled that this node has not executed
	unread       bool // the last attempt to read the vault's events has failed
	confirmed    bool // the vault has shown the height that the node started from settled, as it has it
	certificates map[uint64]*ledger.Certificate
	prefetcher   batch.Prefetcher
}

const (
	// maxCertificatesAhead bounds the certificates kept ahead of need: at 3 KB each, 3 MB.
	maxCertificatesAhead = 1024
	// retryCatchUp is the pause after a failed attempt.
	retryCatchUp = time.Second
	// siftEvents bounds the events that are read to judge one answer: 64 heights have far fewer.
	siftEvents = 64 * pageEvents
)

// A certified header is one that the vault shows settled, and what it takes to execute its batch.
type certified struct {
	cert    *ledger.Certificate
	request batch.VerificationRequest
}

var errNoCertificate = errors.New("no peer has the certificate")

// catchUp gets and replays a height that the vault shows settled and this node did not decide itself.
func (e *Engine) catchUp(shown ledger.Event) {
	if e.sync.cancel != nil || e.Clock().Before(e.sync.after) {
		return
	}
	ctx, cancel := context.WithCancel(e.ctx)
	e.sync.cancel = cancel
	base, previous := e.settled, e.lastBatch
	known := []*ledger.Certificate{e.sync.certificates[shown.Height], e.recorded(shown.Height)}
	e.prefetch(shown.Height + 1)

	e.work(ctx, &e.sync.running, func(ctx context.Context) func() {
		if skip := e.skipAhead(ctx, base, shown.Height); skip != nil {
			return skip
		}
		var d *decision
		q, found, err := e.certified(ctx, base, shown, known)
		if err == nil {
			q.request.Previous = previous
			d, err = e.replay(ctx, q)
		}
		return func() { e.caughtUp(base, shown, d, found, err) }
	})
}

// certified gets the certificate of the header that the vault shows settled: one that is known, or else a peer's, and with it
// those that the peer has of the next heights.
func (e *Engine) certified(ctx context.Context, base *ledger.State, shown ledger.Event, known []*ledger.Certificate) (*certified, []*ledger.Certificate, error) {
	for _, c := range known {
		if q, err := e.certify(base, shown, c); err == nil {
			return q, nil, nil
		}
	}
	var q *certified
	var found []*ledger.Certificate
	err := e.Certificates.Certificates(ctx, shown.Height, func(list []*ledger.Certificate) (enough, good bool) {
		if len(list) == 0 {
			return false, false
		}

		var err error
		if q, err = e.certify(base, shown, list[0]); err != nil {
			e.Logger.Debug("a peer's certificate is not of what the vault shows", "height", shown.Height, "err", err)
			return false, false
		}
		found = e.sift(base, shown.Height, list)
		return true, len(found) == len(list) && len(list) > 1
	})
	if err == nil && q == nil {
		err = errNoCertificate
	}
	return q, found, err
}

// certify checks a certificate against what the vault shows.
func (e *Engine) certify(base *ledger.State, shown ledger.Event, c *ledger.Certificate) (*certified, error) {
	if c == nil {
		return nil, errNoCertificate
	}
	h, err := ledger.ParseHeader(c.Body)
	if err != nil {
		return nil, fmt.Errorf("parsing the header: %w", err)
	}
	if h.Digest() != shown.Digest {
		return nil, fmt.Errorf("it certifies %s, the vault has %s", h.Digest().Hex(), shown.Digest.Hex())
	}

	op, err := e.openAt(base, h.Cut)
	if err != nil {
		return nil, err
	}
	members := op.Members()
	if _, err := c.Verify(e.Network, members); err != nil {
		return nil, fmt.Errorf("verifying the certificate: %w", err)
	}
	return &certified{cert: c, request: batch.VerificationRequest{Header: h, Body: c.Body, Opening: op, Members: members,
		Order: e.schedule.Order(h.Height, op.Seed(), members)}}, nil
}

// sift keeps the certificates whose headers the vault shows settled, from the height on, up to the first that is another:
// what lies ahead is fetched on the vault's word, not on a peer's.
func (e *Engine) sift(base *ledger.State, height uint64, list []*ledger.Certificate) []*ledger.Certificate {
	head, _ := e.Vault.Head()
	good := 0
	for after := base.Cut().Number; after < head.Number && after < base.Cut().Number+siftEvents; {
		to := min(after+pageEvents, head.Number)
		page, err := e.Vault.Events(after, to)
		if err != nil {
			break
		}

		for i := range page {
			if page[i].Tag != ledger.EventSettled || page[i].Height != height+uint64(good) {
				continue
			}
			if digest, err := list[good].Digest(); err != nil || digest != page[i].Digest {
				return list[:good]
			}
			if good++; good == len(list) {
				return list
			}
		}
		after = to
	}
	return list[:good]
}

// prefetch begins to fetch the batches of certified heights from one on.
func (e *Engine) prefetch(from uint64) {
	size := uint64(0)
	for height := from; height < from+batch.PrefetchHeights; height++ {
		c := e.sync.certificates[height]
		if c == nil {
			return
		}
		h, err := ledger.ParseHeader(c.Body)
		if err != nil {
			return
		}

		if size += h.Bytes; size > batch.PrefetchBytes {
			return
		}
		e.sync.prefetcher.Start(e.ctx, height, func(ctx context.Context) {
			if err := e.Executor.Prefetch(ctx, h); err != nil && ctx.Err() == nil {
				e.Logger.Debug("a batch could not be fetched ahead", "height", height, "err", err)
			}
		})
	}
}

// stopCatchUp ends a running catch-up: the state under it is about to change.
func (e *Engine) stopCatchUp() {
	if e.sync.cancel == nil {
		return
	}
	e.sync.cancel()
	e.sync.running.Wait()
	e.sync.cancel = nil
}

// recorded is the certificate of this node's own record.
func (e *Engine) recorded(height uint64) *ledger.Certificate {
	c, err := e.Records.Certificate(height)
	if err != nil {
		e.Logger.Warn("the own record of a height cannot be read; peers are asked", "height", height, "err", err)
		return nil
	}
	return c
}

// endCatchUp notes that the worker has ended.
func (e *Engine) endCatchUp() {
	if e.sync.cancel != nil {
		e.sync.cancel()
		e.sync.cancel = nil
	}
}

// reportDelay logs once that a height cannot be had, and again as a warning if that lasts: a node that has just started waits for its peers.
func (e *Engine) reportDelay(message string, height uint64, err error) {
	if level, news := e.sync.failures.Record(e.Clock(), fmt.Sprint(message, height)); news {
		e.Logger.Log(e.ctx, level, message, "height", height, "err", err)
	}
}

func (e *Engine) caughtUp(base *ledger.State, shown ledger.Event, d *decision, found []*ledger.Certificate, err error) {
	e.endCatchUp()
	if e.settled != base {
		return
	}
	for i, c := range found {
		if len(e.sync.certificates) >= maxCertificatesAhead {
			break
		}
		e.sync.certificates[shown.Height+uint64(i)] = c
	}

	if err != nil {
		e.sync.after = e.Clock().Add(retryCatchUp)
		e.reportDelay("cannot catch up yet; it is tried again", shown.Height, err)
		if errors.Is(err, batch.ErrInvalid) {
			e.halt(fmt.Sprintf("height %d is settled but this node computes otherwise: %v", shown.Height, err))
		}
		return
	}
	e.compareVotes(d)
	e.merge(shown, d)
	e.follow()
}

// replay re-executes the batch of a certified header.
func (e *Engine) replay(ctx context.Context, q *certified) (*decision, error) {
	p, err := e.Executor.Check(ctx, &q.request)
	if err != nil {
		return nil, err
	}
	return &decision{cert: q.cert, header: q.request.Header, digest: p.Digest, at: e.Clock(), prop: p}, nil
}
