// Package listings sorts a node's public offers of items by the kinds that its catalogues describe.
//
// Anyone can sign an ask for any item, so a count or a lowest price means something only among the asks that can be
// bought. Checking all of them for each page would cost as much as the market is large. An Index therefore remembers
// each verdict, and checks an offer
//
//   - when it enters the pool,
//   - before a page shows it or its price,
//   - and in its turn, since the state can change while the ask stays in the pool.
//
// Only the last can lag, by a second for every thousand offers. Nothing but the pages depends on an Index.
package listings

import (
	"context"
	"log/slog"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/internal/catalogue"
)

const (
	// sweepPause and sweepSize set the pace at which offers are checked again. A page waits for at most one step.
	sweepPause = 250 * time.Millisecond
	sweepSize  = 250
	// maxChanges bounds the changes of the pool that one step or page applies. The steps alone outpace admission.
	maxChanges = 2048
)

// A Check reports whether an ask can be bought now.
type Check func(ask *intent.Intent) (bool, error)

// Config has the parts that an Index reads.
type Config struct {
	Mints      []intent.Mint
	Catalogues func() *catalogue.Set
	// TakeChanges returns up to limit asks that have entered the pool, or nil for one that has left it.
	TakeChanges func(limit int) map[intent.ID]*intent.Signed
	// NewCheck returns a Check against the current state.
	NewCheck func() (Check, error)
	Logger   *slog.Logger
}

// An Offer is a pooled ask that sells an item to anyone.
type Offer struct {
	*intent.Signed

	ID intent.ID

	rank      int // rank is the index of its mint among the network's.
	isBuyable bool
}

// An Index has the offers of a pool by kind and price. It is safe for concurrent use.
type Index struct {
	config Config

	mu     sync.Mutex
	offers map[intent.ID]*Offer
	stock  *stock      // stock has exactly the offers that are marked as buyable.
	fresh  []*Offer    // fresh has the new offers that have yet to be checked.
	turns  []intent.ID // turns has the offers that the current sweep has yet to check.
}

// New returns an empty Index.
func New(c Config) *Index {
	return &Index{config: c, offers: map[intent.ID]*Offer{}, stock: newStock(nil)}
}

// Run keeps the index up to date until ctx ends.
func (x *Index) Run(ctx context.Context) error {
	for {
		select {
		case <-ctx.Done():
			return nil
		case <-time.After(sweepPause):
		}

		if err := x.sweep(); err != nil {
			x.config.Logger.Debug("the market's offers could not be checked", "err", err)
		}
	}
}

// sweep applies the pool's changes, and checks the offers whose turn it is.
func (x *Index) sweep() error {
	x.mu.Lock()
	defer x.mu.Unlock()

	check, err := x.update()
	if err != nil {
		return err
	}

	if len(x.turns) == 0 {
		x.turns = slices.Collect(maps.Keys(x.offers))
	}

	due := x.turns[:min(sweepSize, len(x.turns))]
	x.turns = x.turns[len(due):]

	for _, id := range due {
		if o := x.offers[id]; o != nil {
			if err := x.review(o, check); err != nil {
				return err
			}
		}
	}

	return nil
}

// update applies the changes of the catalogues and of the pool, and returns the Check that it has used.
func (x *Index) update() (Check, error) {
	if set := x.config.Catalogues(); set != x.stock.set {
		x.restock(set)
	}

	if len(x.fresh) == 0 {
		x.takeChanges()
	}

	check, err := x.config.NewCheck() // It comes second, so that its state is not older than an offer.
	if err != nil {
		return nil, err
	}

	fresh := x.fresh
	x.fresh = nil

	for _, o := range fresh { // After an error, the sweep checks the rest.
		if err := x.review(o, check); err != nil {
			return nil, err
		}
	}

	return check, nil
}

// takeChanges forgets the offers that have left the pool, and notes the new ones as fresh.
func (x *Index) takeChanges() {
	for id, ask := range x.config.TakeChanges(maxChanges) {
		if old := x.offers[id]; old != nil {
			x.mark(old, false)
			delete(x.offers, id)
		}

		if ask != nil && ask.To == nil && ask.Quantity == 0 {
			x.offers[id] = &Offer{Signed: ask, ID: id, rank: x.rankOf(*ask.Mint)}
			x.fresh = append(x.fresh, x.offers[id])
		}
	}
}

// restock sorts all offers by the kinds of other catalogues.
func (x *Index) restock(set *catalogue.Set) {
	x.stock = newStock(set)

	for _, o := range x.offers {
		if o.isBuyable {
			x.stock.add(o)
		}
	}
}

// review checks an offer, and records the verdict.
func (x *Index) review(o *Offer, check Check) error {
	isBuyable, err := check(&o.Intent)
	if err == nil {
		x.mark(o, isBuyable)
	}

	return err
}

func (x *Index) mark(o *Offer, isBuyable bool) {
	switch {
	case isBuyable && !o.isBuyable:
		x.stock.add(o)
	case !isBuyable && o.isBuyable:
		x.stock.remove(o)
	}

	o.isBuyable = isBuyable
}

func (x *Index) rankOf(mint intent.Key) int {
	return slices.IndexFunc(x.config.Mints, func(m intent.Mint) bool { return m.Mint == mint })
}
