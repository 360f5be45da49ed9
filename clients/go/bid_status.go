package client

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"time"

	"github.com/phantom-paradox/paradox/clients/go/draft"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/ledger"
	"github.com/phantom-paradox/paradox/network"
)

const (
	// bidReach is how far above the floor a lot or a bid has its nonce. The window's last eighth closes heights early.
	bidReach = ledger.NonceWindow * 7 / 8
	// maxPendingShown is how many of a wallet's pending intents a node lists.
	maxPendingShown = 200
	// clockTolerance is how far a clock may be ahead, in seconds, as at a node's admission.
	clockTolerance = 30
)

// A BidState is what has become of a bid.
type BidState string

// The states of a bid. One that is over cannot be accepted now; only a withdrawal or its expiry makes that final.
const (
	BidOpen      BidState = "open"
	BidUncovered BidState = "uncovered"
	BidClosing   BidState = "closing"
	BidWon       BidState = "won"
	BidOver      BidState = "over"
)

// BidStatus is the state of a bid with its reason. Only [BidWon] is proven.
type BidStatus struct {
	State  BidState `json:"state"`
	Detail string   `json:"detail"`
	// Sale is the id of the ask that the bid has bought.
	Sale *intent.ID `json:"sale,omitempty"`
}

// An ObstacleError is the reason why the state of the network does not allow a bid or a sale.
type ObstacleError struct{ BidStatus }

func (e *ObstacleError) Error() string { return e.Detail }

func obstacle(format string, args ...any) error {
	return &ObstacleError{BidStatus: BidStatus{State: BidOver, Detail: fmt.Sprintf(format, args...)}}
}

// isOver reports whether an error is an obstacle that ends a lot or a bid.
func isOver(err error) bool {
	why, ok := errors.AsType[*ObstacleError](err)
	return ok && why.State == BidOver
}

const noTryLeft = "the seller has no try left"

// Status asks what has become of a bid. It needs only Node and File.
func (t *Trader) Status(ctx context.Context, b *Bid) (BidStatus, error) {
	status := BidStatus{State: BidOpen, Detail: "it waits for the seller"}

	err := t.checkBid(ctx, b)
	if why, ok := errors.AsType[*ObstacleError](err); ok {
		status = why.BidStatus
	} else if err != nil {
		return BidStatus{}, err
	}

	// The sale is looked up last, since it causes obstacles itself.
	submitted, err := t.submission(ctx, b)

	return cmp.Or(submitted, status), err
}

// submission returns the status of a bid that the seller has submitted and that has not failed, or the zero value.
func (t *Trader) submission(ctx context.Context, b *Bid) (status BidStatus, err error) {
	for try := range b.Lot.Tries {
		switch s, taken, err := t.lookUp(ctx, b.Ask(t.File.Intents(), try)); {
		case err != nil:
			return status, err
		case taken:
			return BidStatus{State: BidWon, Detail: "it has bought the item", Sale: &s.ID}, nil
		case s.State == Pending && !s.Stalled() && t.mayBuy(ctx, b, try):
			status = BidStatus{State: BidClosing, Detail: "the seller has submitted it"}
		}
	}

	return status, nil
}

// mayBuy reports whether the buy of a try can still follow its pooled ask. A seller can pool that of any dead bid.
func (t *Trader) mayBuy(ctx context.Context, b *Bid, try uint64) bool {
	if !isOver(t.checkBidder(ctx, b)) {
		return true
	}

	s, _, err := t.lookUp(ctx, &b.Buys[try].Intent) // The buy itself may be what has taken the nonce.

	return err != nil || (s.State != "" && s.State != Dropped && !s.Stalled())
}

// lookUp returns the status of an intent, whose state is empty if the node does not know it. taken reports whether it
// is proven to be confirmed, accepted or settled.
func (t *Trader) lookUp(ctx context.Context, i *intent.Intent) (s *IntentStatus, taken bool, err error) {
	id, err := i.ID(t.File.Intents())
	if err != nil {
		return nil, false, err
	}

	check := func(s *IntentStatus) (bool, error) { return t.isCertified(ctx, s) }

	seen := t.Node.secondSight(ctx, id, check, t.Node.sight(ctx, id, "", check))
	if seen.err != nil && seen.isDisputed {
		return &IntentStatus{ID: id}, false, nil
	}

	return seen.status, seen.isGoal, seen.err
}

// isCertified reports whether a status proves its intent to be confirmed, accepted or settled.
func (t *Trader) isCertified(ctx context.Context, s *IntentStatus) (_ bool, err error) {
	switch {
	case s.State == Accepted || s.State == Settled:
		_, err = t.Node.VerifyReceipt(ctx, t.File, s)
	case s.State == Pending && len(s.Confirmed) > 0:
		if _, err = t.Node.VerifyConfirmed(ctx, t.File, s, time.Now()); errors.Is(err, ErrLapsed) {
			return false, nil
		}
	default:
		return false, nil
	}

	return err == nil, err
}

func isNotFound(err error) bool {
	p, ok := errors.AsType[*Problem](err)
	return errors.Is(err, ErrUnknown) || (ok && p.StatusCode == http.StatusNotFound)
}

// holder returns the unsettled intent that has the nonce of another, a cancel before others, or nil. sure is false if
// the node's list was cut, or has an unreadable intent.
func (t *Trader) holder(ctx context.Context, of *intent.Intent) (holder *intent.Intent, sure bool, err error) {
	w, err := t.Node.Wallet(ctx, of.From)
	if err != nil {
		return nil, false, err
	}

	sure = len(w.Pending) < maxPendingShown

	for _, id := range w.Pending[:min(len(w.Pending), maxPendingShown)] {
		switch s, err := t.owner().show(ctx, id); {
		case isNotFound(err):
		case errors.Is(err, ErrUnreadable):
			sure = false
		case err != nil:
			return nil, false, err
		case s.signed.From != of.From || s.signed.Nonce != of.Nonce || s.signed.SigningKey() != of.SigningKey():
		case holder == nil || s.signed.Kind == intent.Cancel:
			holder = &s.signed.Intent
		}
	}

	return holder, sure, nil
}

// highestForBids returns the highest nonce of a lot or a bid. It is in the last eighth only if no lower one is free.
func highestForBids(w *Nonce) uint64 {
	if w.Next == 0 || w.Next > w.Floor+bidReach {
		return w.Floor + ledger.NonceWindow
	}

	return w.Floor + bidReach
}

// freeForBids returns how many of count nonces from first on a lot or a bid can use.
func freeForBids(w *Nonce, first, count uint64) (free uint64) {
	for n := first; n < first+count; n++ {
		if w.Next != 0 && n >= w.Next && n <= highestForBids(w) && !isTaken(w, n) {
			free++
		}
	}

	return free
}

// isNonceFree reports whether a lot or a bid can use a nonce of a key.
func (t *Trader) isNonceFree(ctx context.Context, wallet, signer intent.Key, nonce uint64) (bool, error) {
	w, err := t.Node.Nonce(ctx, wallet, signer)
	return err == nil && freeForBids(w, nonce, 1) == 1, err
}

func (t *Trader) window() int64 { return windowOf(t.File) }

// windowOf returns a network's window in seconds, or 0. A height's time is that far ahead.
func windowOf(f *network.File) int64 {
	if f.Params.Slice == 0 {
		return 0
	}

	return (f.Params.MaxWait + 999) / 1000
}

// itemOwner returns an item's owner after all that is confirmed, and the time of the height in which that wallet last
// parted with it, or 0.
func (t *Trader) itemOwner(ctx context.Context, name string) (owner intent.Key, parted int64, err error) {
	item, err := t.Node.Item(ctx, name, "")
	if isNotFound(err) {
		return owner, 0, obstacle("there is no item %s; a new one must settle first", name)
	} else if err != nil {
		return owner, 0, err
	}

	owner = *cmp.Or(item.ConfirmedOwner, &item.Owner)
	parted, err = t.owner().partedAt(ctx, owner, name)

	return owner, max(parted, item.ConfirmedParted), err
}

// openingTime returns the time for new terms. It waits if the owner's last sale of the item is dated ahead, at the
// end of its window, since that would supersede them.
func (t *Trader) openingTime(ctx context.Context, item string) int64 {
	_, parted, err := t.itemOwner(ctx, item) // The checks of the terms report an error.
	for err == nil && time.Now().Unix() <= parted && parted-time.Now().Unix() < t.window()+clockTolerance {
		err = pauseBids(ctx)
	}

	return time.Now().Unix()
}

func (t *Trader) checkBid(ctx context.Context, b *Bid) error {
	l := &b.Lot
	if err := t.checkSeller(ctx, l); err != nil {
		return err
	}

	w, err := t.Node.Nonce(ctx, l.Seller, l.Seller)
	if err != nil {
		return err
	}

	if freeForBids(w, l.Nonce, l.Tries) == 0 && !awaitsUpkeep(w, l.Nonce) {
		return obstacle(noTryLeft)
	}

	return t.checkBidder(ctx, b)
}

// checkSeller returns an [*ObstacleError] if the seller cannot sell on the terms.
func (t *Trader) checkSeller(ctx context.Context, l *Lot) error {
	switch owner, parted, err := t.itemOwner(ctx, l.Item); {
	case err != nil:
		return err
	case time.Now().Unix()+t.window()+2 >= l.Expires:
		return obstacle("it has expired, or would before it could settle")
	case owner != l.Seller:
		return obstacle("the item belongs to %s", owner)
	case parted >= l.Opened && parted >= time.Now().Unix():
		return obstacle("it dates from before the seller last parted with the item; new terms can begin in %d seconds",
			parted+1-time.Now().Unix())
	case parted >= l.Opened:
		return obstacle("it dates from before the seller last parted with the item")
	}

	w, err := t.Node.Wallet(ctx, l.Seller)
	if err == nil && !slices.ContainsFunc(w.Entries, func(e Account) bool { return e.Mint == l.Mint }) {
		return obstacle("the seller has no entry for the mint; a deposit opens one")
	} else if err != nil {
		return err
	}

	return t.checkRoyalty(ctx, l)
}

// checkRoyalty returns an [*ObstacleError] unless the terms have the royalty that is due now.
func (t *Trader) checkRoyalty(ctx context.Context, l *Lot) error {
	due, err := t.Node.RoyaltyDue(ctx, l.Item, l.Seller, l.Mint)
	if err == nil && due != l.Royalty {
		return obstacle("its terms have a royalty of %s, but %s is due now",
			draft.FormatPercentage(l.Royalty), draft.FormatPercentage(due))
	}

	return err
}

// checkBidder returns an [*ObstacleError] if the bidder cannot pay.
func (t *Trader) checkBidder(ctx context.Context, b *Bid) error {
	cost, err := b.cost(t.File.Intents())
	if err != nil {
		return err
	}

	w, err := t.Node.Wallet(ctx, b.Bidder)
	if err != nil {
		return err
	}

	if err := t.checkSession(w, b, cost); err != nil {
		return err
	}

	if free, err := t.isNonceFree(ctx, b.Bidder, b.Signer, b.Nonce); !free {
		return cmp.Or(err, obstacle("it is withdrawn, or another intent has its nonce"))
	}

	covers := func(e Account) bool { return e.Mint == b.Lot.Mint && *cmp.Or(e.Confirmed, &e.Spendable) >= cost }
	if !slices.ContainsFunc(w.Entries, covers) {
		return &ObstacleError{BidStatus: BidStatus{State: BidUncovered, Detail: "the balance does not cover price and fee"}}
	}

	return nil
}

// cost returns a bid's price with its fee, or an [*ObstacleError] if the network no longer takes that fee.
func (b *Bid) cost(n *intent.Network) (uint64, error) {
	if len(b.Buys) == 0 { // It is about to be signed.
		return b.Amount + intent.Fee(b.Amount, n.FeeBps), nil
	}

	buy := b.Buys[0]
	if e, ok := errors.AsType[*intent.Error](buy.Check(n)); ok && e.Code == intent.FeeRaised {
		return 0, obstacle("its fee is of a rate that ends before the bid expires; " +
			"the bidder must run `paradox network update`, and bid again")
	}

	return b.Amount + buy.Fee, nil
}

func (t *Trader) checkSession(w *Wallet, b *Bid, cost uint64) error {
	if b.Signer == b.Bidder {
		return nil
	}

	closing := max(time.Now().Unix(), b.Lot.Ends)
	sale := closing + t.window() + 2

	for _, s := range allSessions(w) {
		switch {
		case s.Key != b.Signer || s.Mint != b.Lot.Mint:
		case s.Revoke != "" || !slices.Contains(s.Actions, "buy") || s.Expires <= sale:
		case s.leftAt(closing) < cost:
			return obstacle("price and fee exceed what the session has left")
		case b.Placed <= s.BidsAfter:
			return obstacle("it was signed under an earlier session of the key")
		default:
			return nil
		}
	}

	return obstacle("the key needs a session that may buy and that lasts until the sale")
}
