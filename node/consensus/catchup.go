package consensus

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/phantom-paradox/paradox/internal/failurelog"
	"github.com/phantom-paradox/paradox/leader"
	"github.com/phantom-paradox/paradox/ledger"
	"github.com/phantom-paradox/paradox/network"
	"github.com/phantom-paradox/paradox/node/batch"
	"github.com/phantom-paradox/paradox/node/consensus/height"
	"github.com/phantom-paradox/paradox/node/statesync/snapshot"
)

// A node that is behind gets certificates from peers, batches by CID, and re-executes: what a liar sends fails its check
// and costs time only. While a height is executed, the batches of the next are fetched.

// A catchUp gets the heights that the vault shows settled and that this node did not decide itself.
type catchUp struct {
	catchUpConfig
	// worker is active exactly while an attempt runs. The next begins no earlier than after.
	worker   scope
	after    time.Time
	failures failurelog.Failures
	// misses counts the attempts in a row at the next height in which a quorum had no certificate.
	misses int
	// unexecutable is the newest settled height that this node has found invalid, or 0.
	unexecutable uint64
	// ofLaterRules is the newest settled height whose amendment this release cannot read, or 0.
	ofLaterRules uint64
	// certificates has headers above the settled height only, each of which the vault shows.
	certificates map[uint64]*ledger.Certificate
	prefetcher   batch.Prefetcher
	// search is the newest search for a state, or nil. waited is how much of headStart is used up.
	search *stateSearch
	waited time.Duration
	// detach runs work that outlasts an attempt on a goroutine. The simulator has its own.
	detach func(work func())
}

func newCatchUp(c catchUpConfig) *catchUp {
	return &catchUp{
		catchUpConfig: c, certificates: map[uint64]*ledger.Certificate{}, detach: func(work func()) { go work() },
	}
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

// A progress is the result of an attempt: an error, a newer state, or the next height.
type progress struct {
	// doing names the step that has failed with err. differs is set if that is this node's own execution.
	doing   string
	err     error
	differs bool
	// isOfLaterRules is set if the settled batch itself says so. A peer's state proves nothing of the kind.
	isOfLaterRules bool

	// state comes with the certificates of skipped heights that have a commit of this key.
	state *snapshot.Staged
	own   []*ledger.Certificate

	decision *height.Decision
	// found has a peer's certificates from the next height on.
	found []*ledger.Certificate

	// waited is how long the attempt has waited for a search.
	waited time.Duration
}

func (c *catchUp) isReady() bool { return !c.worker.isActive() && !c.Clock().Before(c.after) }

// plan returns the attempt to get past a state. shown settles the next height. If it is nil, only a newer
// state can help.
func (c *catchUp) plan(ctx context.Context, base settledState, shown *ledger.Event) func(context.Context) progress {
	next := base.Height() + 1
	var known []*ledger.Certificate
	if shown != nil {
		known = append(known, c.certificates[next], c.recorded(next))
		c.prefetch(ctx, next+1)
	}

	replay := func(ctx context.Context) progress {
		if shown == nil {
			return progress{doing: "the vault's events begin at a newer state; it is asked for again", err: errNoState}
		}

		d, found, err := c.replay(ctx, base, shown, known)
		return progress{
			doing: "cannot catch up yet; it is tried again", err: err, differs: errors.Is(err, batch.ErrInvalid),
			isOfLaterRules: errors.Is(err, network.ErrLaterRules), decision: d, found: found,
		}
	}

	search := c.searchFrom(ctx, next)
	if search == nil {
		return replay
	}
	limit := headStart - c.waited
	if shown == nil {
		limit = headStart
	}

	return func(ctx context.Context) progress {
		var p progress
		waited := search.wait(ctx, limit)
		if !search.covers(next) {
			search.runBeside(ctx, next, func(ctx context.Context) { p = replay(ctx) })
		}

		switch {
		case search.covers(next):
			p = progress{state: search.state, own: c.ownCommits(ctx, next, search.state.Height)}
		case p.err != nil && isClosed(search.found) && search.err != nil:
			p.err = errors.Join(p.err, fmt.Errorf("taking a newer state: %w", search.err))
		}
		p.waited = waited
		return p
	}
}

// end notes the result of the attempt at a height. A failure is logged once, and again as a warning if it
// lasts: a node that has just started waits for its peers.
func (c *catchUp) end(ctx context.Context, at uint64, p progress) {
	c.worker.stop()
	c.waited += p.waited
	if p.state != nil {
		c.endSearch(true)
	}

	for i, cert := range p.found {
		if len(c.certificates) < maxCertificatesAhead {
			c.certificates[at+uint64(i)] = cert
		}
	}
	if p.err == nil {
		return
	}

	if p.differs {
		c.unexecutable = at
	}
	if p.isOfLaterRules {
		c.ofLaterRules = at
	}
	c.after = c.Clock().Add(retryCatchUp)
	if level, news := c.failures.Record(c.Clock(), fmt.Sprint(p.doing, at)); news {
		c.Logger.Log(ctx, level, p.doing, "height", at, "err", p.err)
	}
}

// replay re-executes the batch of the header that the vault shows settled.
func (c *catchUp) replay(
	ctx context.Context, base settledState, shown *ledger.Event, known []*ledger.Certificate,
) (*height.Decision, []*ledger.Certificate, error) {
	q, found, err := c.certified(ctx, base.State, shown, known)
	if err != nil {
		return nil, found, err
	}
	q.request.Previous = base.batch
	p, err := c.Executor.Check(ctx, &q.request)
	if err != nil {
		return nil, found, err
	}

	d := &height.Decision{Certificate: q.cert, Digest: p.Digest, At: c.Clock(), Proposal: (*height.Proposal)(p)}
	return d, found, nil
}

// certified gets the certificate of the header that the vault shows settled: one that is known, or else a peer's, and with it
// those that the peer has of the next heights.
func (c *catchUp) certified(
	ctx context.Context, base *ledger.State, shown *ledger.Event, known []*ledger.Certificate,
) (*certified, []*ledger.Certificate, error) {
	for _, cert := range known {
		if q, err := c.certify(base, shown, cert); err == nil {
			return q, nil, nil
		}
	}
	var q *certified
	var found []*ledger.Certificate
	err := c.Certificates.Certificates(ctx, shown.Height, func(list []*ledger.Certificate) (enough, good bool) {
		if len(list) == 0 {
			return false, false
		}

		var err error
		if q, err = c.certify(base, shown, list[0]); err != nil {
			c.Logger.Debug("a peer's certificate is not of what the vault shows", "height", shown.Height, "err", err)
			return false, false
		}
		found = c.sift(base, shown.Height, list)
		return true, len(found) == len(list) && len(list) > 1
	})
	switch {
	case q != nil:
		return q, found, err
	case err != nil:
		return nil, nil, fmt.Errorf("%w: %w", errNoCertificate, err)
	}
	return nil, nil, errNoCertificate
}

// certify checks a certificate against what the vault shows.
func (c *catchUp) certify(base *ledger.State, shown *ledger.Event, cert *ledger.Certificate) (*certified, error) {
	if cert == nil {
		return nil, errNoCertificate
	}
	h, err := ledger.ParseHeader(cert.Body)
	if err != nil {
		return nil, fmt.Errorf("parsing the header: %w", err)
	}
	if h.Digest() != shown.Digest {
		return nil, fmt.Errorf("it certifies %s, the vault has %s", h.Digest().Hex(), shown.Digest.Hex())
	}

	op, err := openAt(c.Vault, base, h.Cut)
	if err != nil {
		return nil, err
	}
	members := op.Members()
	if _, err := cert.Verify(c.Network, members); err != nil {
		return nil, fmt.Errorf("verifying the certificate: %w", err)
	}
	return &certified{cert: cert, request: batch.VerificationRequest{
		Header: h, Body: cert.Body, Opening: op, Members: members,
		Order: leader.Draw{}.Order(h.Height, op.Seed(), members),
	}}, nil
}

// sift keeps the certificates whose headers the vault shows settled, from one on, up to the first that is another:
// what lies ahead is fetched on the vault's word, not on a peer's.
func (c *catchUp) sift(base *ledger.State, from uint64, list []*ledger.Certificate) []*ledger.Certificate {
	head, _ := c.Vault.Head()
	good := 0
	for after := base.Cut().Number; after < head.Number && after < base.Cut().Number+siftEvents; {
		to := min(after+pageEvents, head.Number)
		page, err := c.Vault.Events(after, to)
		if err != nil {
			break
		}

		for i := range page {
			if page[i].Tag != ledger.EventSettled || page[i].Height != from+uint64(good) {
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
func (c *catchUp) prefetch(ctx context.Context, from uint64) {
	size := uint64(0)
	for at := from; at < from+batch.PrefetchHeights && c.certificates[at] != nil; at++ {
		h, err := ledger.ParseHeader(c.certificates[at].Body)
		if err != nil {
			return
		}

		if size += h.Bytes; size > batch.PrefetchBytes {
			return
		}
		c.prefetcher.Start(ctx, at, func(ctx context.Context) {
			if err := c.Executor.Prefetch(ctx, h); err != nil && ctx.Err() == nil {
				c.Logger.Debug("a batch could not be fetched ahead", "height", at, "err", err)
			}
		})
	}
}

// rest ends all work, because the node lacks no height.
func (c *catchUp) rest() {
	c.prefetcher.Stop()
	c.worker.stop() // before the search ends, whose state it may be about to deliver
	c.endSearch(false)
	c.waited = 0
}

// close ends all work and waits for it.
func (c *catchUp) close() {
	c.rest()
	if c.search != nil {
		<-c.search.over
	}
}

// forget drops what it has of a height that is merged.
func (c *catchUp) forget(merged uint64) {
	c.misses = 0
	delete(c.certificates, merged)
	c.prefetcher.Done(merged)
}

// reset drops what it has of all heights.
func (c *catchUp) reset() {
	c.prefetcher.Stop()
	c.misses = 0
	clear(c.certificates)
}

// recorded returns the certificate of this node's own record of a height, or nil.
func (c *catchUp) recorded(at uint64) *ledger.Certificate {
	cert, err := c.Records.Certificate(at)
	if err != nil {
		c.Logger.Warn("the own record of a height cannot be read; peers are asked", "height", at, "err", err)
		return nil
	}
	return cert
}
