package paymenthistory

import (
	"cmp"
	"context"
	"math"
	"slices"
	"time"

	client "github.com/phantom-paradox/paradox/clients/go"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/sheets/paid"
)

const (
	// firstReadingLimit is how long one of several nodes may take for a history, before the next one is asked.
	firstReadingLimit = 10 * time.Second
	// limitGrowth lets a history that is long at every node be read after few attempts.
	limitGrowth = 8
	// maxSecondReadings bounds the nodes that are tried for a second reading: the other three of four members.
	maxSecondReadings = 3
)

// Update reads what the node lists beyond the last reading, and reports whether that has a payment from elsewhere.
// Among several nodes, none can hold it up with endless pages.
func (f *Facts) Update(ctx context.Context) (isForeign bool, _ error) {
	if !f.Node.HasOthers() {
		return f.update(ctx)
	}

	for limit := firstReadingLimit; ; limit *= limitGrowth {
		limited, cancel := context.WithTimeout(ctx, limit)
		found, err := f.update(limited)
		isSlow := err != nil && limited.Err() != nil && ctx.Err() == nil

		cancel()

		isForeign = isForeign || found
		if !isSlow {
			return isForeign, err
		}

		f.Node.PreferNext()
	}
}

// addSecondReading adds the payments to a payee that the preferred node has hidden, and removes those that it has
// invented. ownErr is the error of the first reading.
func (f *Facts) addSecondReading(
	ctx context.Context, payee intent.Key, cachePath string, began time.Time, ownErr error,
) {
	preferred := f.Node.Address()

	defer f.prefer(preferred) // The homes of a wallet must meet at one node.

	f.PreferLister()

	first := f.Node.Address()
	f.Node.PreferNext()

	second, unread := f.readPayee(ctx, payee, cachePath+"-second") // A part of its list serves too.
	isNoWitness := func() bool { return second != nil && (client.IsTemporary(unread) || len(f.unseconded(second)) > 0) }

	for tries := 1; isNoWitness() && f.Node.Address() != first && tries < maxSecondReadings; tries++ {
		f.addHidden(ctx, second, payee)
		f.Node.PreferNext()

		second, unread = f.readPayee(ctx, payee, cachePath+"-second")
	}

	if second == nil {
		return
	}

	switch {
	case client.IsTemporary(unread) || f.Node.Address() == first:
		f.Unwitnessed = cmp.Or(f.Node.CheckAlone(ctx, began), f.CheckSeconded(ctx, nil, began))
	case client.IsTemporary(ownErr): // The second list is the only one, so it needs a witness itself.
		second.addSecondReading(ctx, payee, cachePath+"-second", began, nil)
		f.Unwitnessed = second.Unwitnessed
	default:
		f.Unwitnessed = f.CheckSeconded(ctx, second, began)
	}

	f.addHidden(ctx, second, payee)

	secondNode := f.Node.Address()
	f.prefer(preferred)

	doubted := f.unprovenBeside(ctx, second)
	if len(doubted) == 0 {
		return
	}

	f.prefer(secondNode)
	f.Node.PreferNext()

	third, err := f.readPayee(ctx, payee, cachePath+"-third")
	if err != nil || f.Node.Address() == secondNode || f.Node.Address() == preferred || !f.isSynced(ctx) {
		return
	}

	f.align(third)

	for _, id := range doubted {
		if third.denies(id) { // The second node alone could hide a payment whose receipt is deleted.
			delete(f.listed, id)
		}
	}

	f.recall(slices.DeleteFunc(doubted, func(id intent.ID) bool { return f.listed[id] != nil }))
}

// addHidden adds the settled payments to a payee that only another reading has, if a receipt or the home proves them.
func (f *Facts) addHidden(ctx context.Context, other *Facts, payee intent.Key) {
	f.align(other)

	var hidden, deleted []intent.ID

	for id, p := range other.settledTo(payee) {
		if !f.hasSettled(p) {
			hidden = append(hidden, id)
		}
	}

	proven := f.Node.Prove(ctx, f.Network, hidden)

	for _, id := range hidden {
		if other.isAsListed(id, proven[id]) {
			f.listed[id] = other.Payment(id)
		} else if proven[id].State != client.Settled {
			deleted = append(deleted, id)
		}
	}

	if len(deleted) > 0 {
		f.recall(deleted)
	}
}

// recall adds those of some payments whose receipts the home has checked earlier.
func (f *Facts) recall(ids []intent.ID) {
	home, _ := f.open() // The first reading has read the same file.
	home.payee = f.payee
	home.lastMissing = math.MaxUint64
	_ = home.fillGaps() // What can be read serves too.

	for _, id := range ids {
		isOwn := home.own[id] != nil && home.own[id].State == client.Settled
		isChecked := home.remembered[id] && home.listed[id].Memo != ""

		if isOwn || isChecked {
			f.listed[id] = home.Payment(id)
			f.remembered[id] = true
		}
	}
}

// unprovenBeside returns the payments that another reading denies, and that lack their proof: a receipt if they are
// settled, and otherwise the wallet's signature.
func (f *Facts) unprovenBeside(ctx context.Context, other *Facts) (ids []intent.ID) {
	brief, cancel := context.WithTimeout(ctx, pageTime) // A node can invent any number of payments.
	defer cancel()

	var denied []*paid.Payment

	for id, p := range f.listed {
		switch {
		case !other.denies(id):
		case p.State == client.Settled:
			denied = append(denied, p)
		case !f.isSigned(brief, id):
			ids = append(ids, id)
		}
	}

	holds, _ := f.prove(ctx, denied) // The error only names one of them.
	for _, p := range denied {
		if isProven, isChecked := holds[p.ID.String()]; isChecked && !isProven {
			ids = append(ids, p.ID)
		}
	}

	return ids
}

// denies reports whether the history is complete and lacks a payment.
func (f *Facts) denies(id intent.ID) bool { return f.Incomplete == "" && f.listed[id] == nil }

// prefer makes one of the client's nodes the preferred one.
func (f *Facts) prefer(address string) {
	for f.Node.Address() != address {
		f.Node.PreferNext()
	}
}
