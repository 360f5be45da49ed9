package node

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	client "github.com/phantom-paradox/paradox/clients/go"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/internal/usererr"
)

// trade obeys an order about a lot or a bid. The reason of a refusal is the reply's code.
func (d *goDevice) trade(ctx context.Context, o order) (reply, error) {
	t := d.node.Trader(d.File, d.dir, d.Wallet)
	if o.ByKey {
		t = d.node.Trader(d.File, d.dir, d.Key)
		t.Wallet = publicOf(d.Wallet)
	}

	t.Quiet = true

	r, err := d.tradeAs(ctx, t, o)
	if _, ok := errors.AsType[*client.ObstacleError](err); ok || errors.Is(err, usererr.Input) {
		return reply{Code: intent.Code(err.Error())}, nil
	}

	return r, err
}

func (d *goDevice) tradeAs(ctx context.Context, t *client.Trader, o order) (r reply, err error) {
	n := d.File.Intents()
	lot, _ := client.ParseLot(n, o.Link) // The link is at most one of the two.
	b, _ := client.ParseBid(n, o.Link)

	var bids []*client.Bid

	for _, link := range o.Bids {
		if known, err := client.ParseBid(n, link); err == nil {
			bids = append(bids, known)
		}
	}

	switch {
	case o.Do == "lot":
		terms := client.Lot{Item: d.Item, Mint: n.Mints[0].Mint, Least: o.Amount}
		if lot, err = t.OpenLot(ctx, terms, time.Duration(o.Lifetime)*time.Second); err == nil {
			r.Link = lot.Link(n, "")
		}
	case o.Do == "bid status":
		s, err := t.Status(ctx, b)
		return reply{Link: string(s.State)}, err
	case o.Do == "standing":
		price := client.Price{Kind: client.PriceKind(o.Link), Item: d.Item, Mint: n.Mints[0].Mint, Amount: o.Amount}

		standing, err := t.StandingPrices(ctx, price)
		for _, p := range standing {
			r.Link += fmt.Sprint(p.Kind, " ", p.Amount, ";")
		}

		return r, err
	case o.Do == "withdraw":
		return r, t.Withdraw(ctx, b)
	case o.Do == "accept":
		r.ID, err = t.Accept(ctx, b)
	case o.Do == "close":
		var c client.Closed

		c, err = t.CloseLot(ctx, lot, bids)
		r.ID = c.Sale
		b = c.Winner
	case lot != nil:
		b, err = t.Bid(ctx, lot, o.Amount, bids...)
	default:
		b, err = t.BidOnItem(ctx, d.Item, n.Mints[0].Mint, o.Amount, 0, bids...)
	}

	if b != nil && err == nil {
		r.Link = b.Link(n, "")
	}

	return r, err
}

func linksOf(bids []*bid) (links []string) {
	for _, b := range bids {
		links = append(links, b.link)
	}

	return links
}

// nextSecond separates signatures of different keys, which only their times can order.
func (s *sequence) nextSecond() {
	now := time.Now().Unix()

	for key := range s.submitted.Range {
		signed, _ := key.(*intent.Signed)
		now = max(now, signed.Created) // An ask can be dated ahead.
	}

	s.waitPast(now)
}

func (s *sequence) waitPast(second int64) {
	s.wait("a later second has begun", func() bool { return time.Now().Unix() > second })
}

// place makes a bid, and reports whether that was before the end of its lot.
func (s *sequence) place(b *bid) bool {
	own := slices.DeleteFunc(slices.Clone(s.model.bids), func(o *bid) bool { return o.bidder != b.bidder || !o.open })

	r := s.call(b.bidder, order{Do: "bid", Link: b.lot, Amount: b.price, ByKey: b.byKey, Bids: linksOf(own)})
	if strings.Contains(string(r.Code), "the lot has ended") {
		return false
	}

	b.link = s.must(r).Link
	b.signed = s.parsed(b)
	s.claimed[keyNonce{key: b.signed.Signer, nonce: b.signed.Nonce}] = true

	if b.lot == "" && !s.claimNonces(&b.signed.Lot) {
		return s.place(b)
	}

	b.device = r.deviceNumber
	b.seller = s.model.owner
	b.open = true
	s.model.bids = append(s.model.bids, b)

	return true
}

// drawBid draws a bid by a session key, one that is not covered, or an ordinary one.
func (s *sequence) drawBid() *bid {
	b := &bid{bidder: s.stranger(), price: s.price()}

	switch left := s.model.left[b.bidder]; {
	case left > 0 && s.IntN(2) == 0:
		b.byKey = true
		b.price = 1 + s.Uint64N(left)
	case s.IntN(5) == 0:
		b.price = beyondMeans
	}

	return b
}

func (s *sequence) bidDirectly() *bid {
	b := s.drawBid()
	s.nextSecond()
	s.place(b)
	s.nextSecond()

	return b
}

// anyBid returns a direct bid that was ever made to the item's owner, or a new one.
func (s *sequence) anyBid() *bid {
	old := slices.DeleteFunc(slices.Clone(s.model.bids), func(b *bid) bool {
		return b.lot != "" || b.seller != s.model.owner
	})
	if k := s.IntN(len(old) + 1); k < len(old) {
		return old[k]
	}

	return s.bidDirectly()
}

func (s *sequence) withdrawBid(b *bid) {
	if b.open {
		s.must(s.call(b.bidder, order{Do: "withdraw", Link: b.link, ByKey: b.byKey}))
		s.model.withdrawBids(b.bidder, b.byKey)
		s.align()
	}
}

func (s *sequence) accept(b *bid) {
	s.sell(order{Do: "accept", Link: b.link}, b)
}

func (s *sequence) closeLot(bids ...*bid) {
	s.sell(order{Do: "close", Link: bids[0].lot, Bids: append(linksOf(bids), "#bid:damaged")}, bids...)
}

func (s *sequence) sell(o order, bids ...*bid) {
	s.checkClosing(s.call(bids[0].seller, o), bids)
}

func (s *sequence) checkClosing(r reply, bids []*bid) {
	s.check(s.model.closed(bids, r))

	if r.Link != "" {
		s.must(s.await(r, "confirmed"))
	}
}

func (s *sequence) openLot(seconds int64) (link string) {
	for {
		link = s.must(s.call(s.model.owner, order{Do: "lot", Amount: 1, Lifetime: seconds})).Link

		lot, err := client.ParseLot(s.net, link)
		s.check(err)

		if s.claimNonces(lot) {
			return link
		}
	}
}

// lotWith opens a short lot and places bids on it. On a slow machine it begins again with a longer one.
func (s *sequence) lotWith(bids ...*bid) []*bid {
	for seconds := int64(2); ; seconds *= 2 {
		lot := s.openLot(seconds)
		late := func(b *bid) bool {
			b.lot = lot
			return !s.place(b)
		}

		if !slices.ContainsFunc(bids, late) {
			return bids
		}
	}
}

// auction closes a lot twice. Before that, a bidder may withdraw, the seller may sell the item and buy it back, or
// former owners may submit the bids that they hold.
func (s *sequence) auction() {
	s.nextSecond()

	bids := s.lotWith(s.drawBid(), s.drawBid(), s.drawBid())

	switch s.IntN(4) {
	case 0:
		s.withdrawBid(bids[0])
	case 1:
		s.nextSecond()
		s.buy(s.stranger(), s.offer())
		s.buyBack()
	default:
		s.replay()
	}

	s.closeLot(bids...)
	s.closeLot(bids...)
}
