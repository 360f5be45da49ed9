package query

import (
	"cmp"
	"context"
	"errors"
	"sync"
	"time"

	"github.com/gagliardetto/solana-go"
	"github.com/gagliardetto/solana-go/rpc/jsonrpc"
	"golang.org/x/time/rate"

	"github.com/phantom-paradox/paradox/chain/rpc"
	"github.com/phantom-paradox/paradox/node/records"
	"github.com/phantom-paradox/paradox/wire"
)

const (
	// blockTimeWait bounds one question to the cluster, and datingWait those of one page of a history.
	blockTimeWait = 2 * time.Second
	datingWait    = 3 * time.Second
	// firstEntryWait is how long a page without entries waits for the rate limit. With one question, it stays below the
	// 10 s that clients allow for an answer.
	firstEntryWait = 7 * time.Second
	// blockTimeRate and blockTimeBurst bound what readers of histories take of an endpoint's quota.
	blockTimeRate  = 5
	blockTimeBurst = 200
	// endpointLag is the most, in seconds, by which an endpoint is taken to be behind the node.
	endpointLag = 600
	// codeNoBlock is the error of an endpoint for a block that it has not reached. Some give it for old blocks too.
	codeNoBlock = -32004
)

// A Cluster tells when its blocks were made.
type Cluster interface {
	GetBlockTime(ctx context.Context, slot uint64) (*solana.UnixTimeSeconds, error)
}

// eventTimes dates the vault's events. A time that it has given as final never changes, because it is stored.
type eventTimes struct {
	records *records.Store
	cluster Cluster // cluster may be nil.
	limit   *rate.Limiter
	// after is the height up to which an event has the time of the height that counted it.
	after uint64

	mu sync.Mutex // mu makes looking up and storing a time one step.
}

// A dating is the state of eventTimes for one page.
type dating struct {
	spent time.Duration
	// isEmpty reports whether the page has no entry yet.
	isEmpty bool
	// failed reports whether the cluster has not answered, so that it is not asked again.
	failed bool
	// work is the meter of the page, whose slot is not kept while the cluster answers. It may be nil.
	work *meter
}

// An eventDate is what a node knows of the time of an event without asking.
type eventDate struct {
	slot uint64
	// height is the settled one that counted the event, or 0.
	height uint64
	// estimate is that height's time, or else a guess. latest is the latest time that can be true.
	estimate, latest int64
	// now is the time of the newest slot that the node has read.
	now int64
}

// errNoAnswer means that the cluster has said neither when a block was made nor that it lacks the block.
var errNoAnswer = errors.New("no endpoint has answered")

// of returns the time of an event: that of its block or, if the cluster lacks that, the estimate. If the cluster does
// not answer, it returns the estimate, which is then not final. At a rate limit, it returns wire.ErrBusy.
func (t *eventTimes) of(ctx context.Context, d *dating, e eventDate) (unix int64, isFinal bool, _ error) {
	stored, err := t.records.SlotTime(e.slot)
	switch {
	case stored != 0 || err != nil:
		return stored, true, err
	case e.height != 0 && e.height <= t.after:
		return e.estimate, true, nil
	}

	unix, err = t.ask(ctx, d, e)
	switch {
	case ctx.Err() != nil:
		return 0, false, ctx.Err()
	case errors.Is(err, errNoAnswer):
		return e.estimate, false, nil
	case err != nil:
		return 0, false, err
	}

	unix = cmp.Or(min(unix, e.latest), e.estimate)

	t.mu.Lock()
	defer t.mu.Unlock()
	if stored, err := t.records.SlotTime(e.slot); stored != 0 || err != nil {
		return stored, true, err
	}
	_ = t.records.SetSlotTime(e.slot, unix) // a node with a full disk still answers, and its health says why
	return unix, true, nil
}

// ask returns the time of an event's block, or 0 if the cluster lacks it. Its errors are wire.ErrBusy and errNoAnswer.
func (t *eventTimes) ask(ctx context.Context, d *dating, e eventDate) (int64, error) {
	switch {
	case t.cluster == nil:
		return 0, nil
	case d.failed:
		return 0, errNoAnswer
	case d.work != nil:
		d.work.release()
	}

	began := time.Now()
	defer func() { d.spent += time.Since(began) }()

	if !t.awaitTurn(ctx, d) {
		return 0, wire.ErrBusy
	}

	ctx, cancel := context.WithTimeout(ctx, blockTimeWait)
	defer cancel()

	unix, err := t.cluster.GetBlockTime(ctx, e.slot)
	switch {
	case err == nil && unix != nil:
		return max(int64(*unix), 0), nil
	case err == nil, lacksForGood(err, e):
		return 0, nil
	case rpc.IsRateLimit(err):
		return 0, wire.ErrBusy
	}

	d.failed = !rpc.IsFinal(err) // An endpoint that has not reached this block may have an older one.

	return 0, errNoAnswer
}

// awaitTurn waits for the node's own rate limit, and reports whether the page may ask.
func (t *eventTimes) awaitTurn(ctx context.Context, d *dating) bool {
	wait := blockTimeWait
	if d.isEmpty {
		wait = firstEntryWait - d.spent
	}

	ctx, cancel := context.WithTimeout(ctx, wait)
	defer cancel()

	return t.limit.Wait(ctx) == nil
}

// lacksForGood reports whether an error says that the endpoints will never have the block of an event.
func lacksForGood(err error, e eventDate) bool {
	said, ok := errors.AsType[*jsonrpc.RPCError](err)
	mayFollow := ok && said.Code == codeNoBlock && e.now-e.estimate < endpointLag

	return rpc.IsFinal(err) && !mayFollow
}
