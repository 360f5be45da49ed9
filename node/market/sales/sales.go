// Package sales keeps the figures of the recent sales of the studios that a node lists.
//
// An Index reads each settled height once, in the background, and keeps a few sales of each kind and one sum for each
// studio, mint and day. A page reads only those, so its cost depends neither on the history nor on the number of sales.
//
// Nothing is stored. After a start, the Index reads backwards from the newest height, until it has covered [Days] days,
// meets a height that the node lacks, or has spent its budget. What it has read is always one unbroken run of heights,
// and every answer comes with the [Span] of that run.
package sales

import (
	"context"
	"log/slog"
	"slices"
	"sync"
	"time"

	"github.com/phantom-paradox/paradox/internal/catalogue"
	"github.com/phantom-paradox/paradox/ledger"
)

// Days is how many days of UTC the figures cover at most, today included.
const Days = 30

// The pace and the bounds of reading. The unit of work is one decoded intent.
const (
	// stepPause and stepWork let an Index read 20,000 intents a second, which outpaces a network.
	stepPause = 250 * time.Millisecond
	stepWork  = 5000
	// heightWork is the work of reading the record of a height, and idsPerWork how many of its ids add one unit.
	heightWork = 25
	idsPerWork = 32
	// pastWork bounds the reading of earlier heights after a start, to about four minutes.
	pastWork = 1000 * stepWork
	// maxLag is by how many heights an Index can fall behind before it begins again at the newest.
	maxLag = 1000
	// retryPause is the wait after an earlier height could not be read. The node may fetch it later.
	retryPause = time.Minute
)

// A Height is a settled height, as far as sales need it.
type Height struct {
	// Time is in unix seconds.
	Time int64
	// Size is the number of its intents.
	Size int
	// Intents can be empty if the height has no sale.
	Intents []ledger.BatchIntent
}

// Config has the parts that an Index reads.
type Config struct {
	Catalogues func() *catalogue.Set
	// Settled returns the node's last settled height, and whether that is the network's last one too.
	Settled func() (height uint64, isCurrent bool)
	Read    func(ctx context.Context, height uint64) (Height, error)
	Clock   func() time.Time
	Logger  *slog.Logger
}

// An Index has the recent sales of the listed studios. It is safe for concurrent use.
type Index struct {
	config Config

	// mu guards book. Only Run changes it, so Run reads it without the lock.
	mu   sync.Mutex
	book *book

	pastWork int       // pastWork is what is left of the budget for earlier heights.
	retryAt  time.Time // retryAt is when earlier heights are read again after an error.
}

// New returns an Index that has read nothing.
func New(c Config) *Index { return &Index{config: c} }

// Run keeps the index up to date until ctx ends.
func (x *Index) Run(ctx context.Context) error {
	for {
		x.step(ctx)

		select {
		case <-ctx.Done():
			return nil
		case <-time.After(stepPause):
		}
	}
}

// step reads the heights that have settled since the last step, and spends the rest of its work on earlier ones.
func (x *Index) step(ctx context.Context) {
	now := x.config.Clock()
	set := x.config.Catalogues()
	settled, isCurrent := x.config.Settled()

	if x.book == nil || settled > x.book.last+maxLag || !haveSameKinds(set, x.book.set) {
		x.begin(set, settled)
	}

	x.book.set = set // No page reads it, and an earlier edition must not stay in memory.

	work := x.readNewer(ctx, settled)
	x.readEarlier(ctx, work, now)

	if isCurrent && x.book.last == settled {
		x.change(func(b *book) { b.until = max(b.until, now.Unix()) })
	}
}

// begin forgets all sales, and starts a new run of heights just after a settled one.
func (x *Index) begin(set *catalogue.Set, settled uint64) {
	x.mu.Lock()
	defer x.mu.Unlock()

	x.book = newBook(set, settled)
	x.pastWork = pastWork
	x.retryAt = time.Time{}
}

// readNewer reads towards a settled height, and returns the work that the step has left.
func (x *Index) readNewer(ctx context.Context, settled uint64) int {
	work := stepWork

	for work > 0 && x.book.last < settled {
		h, err := x.read(ctx, x.book.last+1)
		if err != nil {
			x.begin(x.book.set, settled) // The figures must not reach across a height that is missing.

			break
		}

		work -= h.work()

		x.change(func(b *book) { b.addNewer(h) })
	}

	return work
}

func (x *Index) readEarlier(ctx context.Context, work int, now time.Time) {
	for work > 0 && x.pastWork > 0 && !x.book.covers(firstDay(now)) && !now.Before(x.retryAt) {
		h, err := x.read(ctx, x.book.first-1)
		if err != nil {
			x.retryAt = now.Add(retryPause)

			return
		}

		work -= h.work()
		x.pastWork -= h.work()

		x.change(func(b *book) { b.addEarlier(h) })
	}
}

func (x *Index) read(ctx context.Context, height uint64) (Height, error) {
	h, err := x.config.Read(ctx, height)
	if err != nil {
		x.config.Logger.Debug("the sales of a height could not be read", "height", height, "err", err)
	}

	return h, err
}

func (x *Index) change(apply func(*book)) {
	x.mu.Lock()
	defer x.mu.Unlock()

	apply(x.book)
}

func (h Height) work() int { return heightWork + h.Size/idsPerWork + len(h.Intents) }

// haveSameKinds reports whether two sets of catalogues sort all items alike.
func haveSameKinds(a, b *catalogue.Set) bool {
	return a == b || slices.EqualFunc(a.Studios(), b.Studios(), func(a, b *catalogue.Studio) bool {
		return a.Signed.Issuer == b.Signed.Issuer &&
			slices.EqualFunc(a.Kinds(), b.Kinds(), func(a, b catalogue.Kind) bool { return a.Key == b.Key })
	})
}
