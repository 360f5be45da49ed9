package client

import (
	"cmp"
	"context"
	"crypto/ed25519"
	"errors"
	"time"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/network"
)

// defaultTries lets a closing outlast two bids that fail after their submission.
const defaultTries = 3

// A Trader bids, and sells to bids, with one key (docs/spec/bids.md). Nodes carry neither lots nor bids, so the caller
// passes their links on. Its methods are safe for concurrent use.
type Trader struct {
	Node *Client
	File *network.File
	// Dir is the directory of the wallet's outbox, which need not be open.
	Dir string
	// Key is the wallet's own key, or a session key, which can only bid and withdraw.
	Wallet, Key intent.Key
	// Sign signs a text with Key, as it is or as an off-chain message.
	Sign func(text string) (intent.Signature, error)
	// Quiet is for callers that show [Trader.StandingPrices] themselves. Otherwise they are logged before each signing.
	Quiet bool
}

// Trader returns the trader of a wallet's own key. For a session key, set its Wallet.
func (c *Client) Trader(f *network.File, dir string, key ed25519.PrivateKey) *Trader {
	return c.TraderBy(f, dir, KeySigner(key))
}

// TraderBy is [Client.Trader] for a signer.
func (c *Client) TraderBy(f *network.File, dir string, key Signer) *Trader {
	public := key.Address()
	sign := func(text string) (intent.Signature, error) { return SignText(key, text) }

	return &Trader{Node: c, File: f, Dir: dir, Wallet: public, Key: public, Sign: sign}
}

func (t *Trader) owner() *Owner {
	sign := func(i *intent.Intent) (*intent.Signed, error) { return signBy(t.File.Intents(), i, t.Sign) }
	return &Owner{Node: t.Node, File: t.File, Sign: sign}
}

func (t *Trader) usualLifetime() int64 {
	return min(t.File.MaxAge.Default, (t.File.MaxAge.Ask+1)/2, bidDay)
}

// OpenLot signs a lot that ends after a duration. It reads Item, Mint, Least, Step and Tries of l. The step is one base
// unit by default, and there are three tries. The lot gets the royalty that is due.
func (t *Trader) OpenLot(ctx context.Context, l Lot, duration time.Duration) (*Lot, error) {
	n := t.File.Intents()
	now := t.openingTime(ctx, l.Item)
	ends := now + int64(duration.Seconds())
	l = Lot{
		Seller: t.Key, Item: l.Item, Mint: l.Mint, Least: l.Least, Step: cmp.Or(l.Step, 1),
		Opened: now, Ends: ends, Expires: ends + t.usualLifetime(), Tries: cmp.Or(l.Tries, defaultTries),
	}

	if err := cmp.Or(demand(now < ends, "a lot lasts at least a second"), l.check(n)); err != nil {
		return nil, err
	}

	var err error
	if l.Royalty, err = t.Node.RoyaltyDue(ctx, l.Item, l.Seller, l.Mint); err != nil {
		return nil, err
	}

	if err := t.seconded(ctx, sellerCan(&l)); err != nil {
		return nil, err
	}

	t.warnOfStanding(ctx, Price{Kind: LotPrice, Item: l.Item, Mint: l.Mint, Amount: l.Least}, nil)

	lock, err := t.lock(ctx)
	if err != nil {
		return nil, err
	}
	defer lock.Close()

	if err := t.makeRoom(ctx, l.Tries); err != nil {
		return nil, err
	}

	l.Nonce, err = t.ownNonce(ctx, l.Seller, func(w *Nonce) (uint64, error) { return t.lotNonce(w, l.Tries) })
	if err == nil {
		l.Sig, err = t.Sign(l.Text(n))
	}

	if err == nil {
		_, err = formOf(n, t.Key, l.Text(n), l.Sig)
	}

	if err != nil {
		return nil, err
	}

	return &l, t.keep(l.Link(n, ""), ".lot")
}

// Bid signs a bid on a lot. It locks no money. With the known bids, a raise shares the nonce of one that the key has
// signed on another device.
func (t *Trader) Bid(ctx context.Context, l *Lot, amount uint64, known ...*Bid) (*Bid, error) {
	n := t.File.Intents()
	if _, err := ParseLot(n, l.Link(n, "")); err != nil {
		return nil, err
	}

	now := time.Now().Unix()
	if now < l.Opened { // The clock may also be behind the seller's last sale.
		now = t.openingTime(ctx, l.Item)
	}

	return t.place(ctx, &Bid{Lot: *l, Bidder: t.Wallet, Signer: t.Key, Amount: amount, Placed: now}, known)
}

// BidOnItem signs a direct bid. With a lifetime of zero it lasts as long as the network allows, and at most a day.
func (t *Trader) BidOnItem(
	ctx context.Context, item string, mint intent.Key, amount uint64, lifetime time.Duration, known ...*Bid,
) (*Bid, error) {
	now := t.openingTime(ctx, item)
	expires := now + int64(cmp.Or(lifetime.Seconds(), float64(t.usualLifetime())))
	l := Lot{Item: item, Mint: mint, Least: amount, Step: 1, Opened: now, Ends: now, Expires: expires, Tries: 1}

	err := l.check(t.File.Intents())
	if err == nil {
		l.Seller, _, err = t.itemOwner(ctx, item)
	}

	if err == nil {
		l.Royalty, err = t.Node.RoyaltyDue(ctx, item, l.Seller, mint)
	}

	if err != nil {
		return nil, err
	}

	w, err := t.Node.Nonce(ctx, l.Seller, l.Seller)
	if err == nil {
		l.Nonce, err = directNonce(w)
	}

	if err != nil {
		return nil, err
	}

	return t.place(ctx, &Bid{Lot: l, Bidder: t.Wallet, Signer: t.Key, Amount: amount, Placed: now}, known)
}

// place gives a bid its nonce, signs it and stores it.
func (t *Trader) place(ctx context.Context, b *Bid, known []*Bid) (*Bid, error) {
	n := t.File.Intents()
	dated := demand(b.Lot.Opened <= b.Placed+clockTolerance, "the lot is dated in the future")

	if err := cmp.Or(b.check(n), dated); err != nil {
		return nil, err
	}

	lock, err := t.lock(ctx)
	if err != nil {
		return nil, err
	}
	defer lock.Close()

	b.Nonce, err = t.ownNonce(ctx, b.Bidder, func(w *Nonce) (uint64, error) { return t.bidNonce(w, b, known) })
	if err != nil {
		return nil, err
	}

	err = t.seconded(ctx, func(ctx context.Context, t *Trader) error { return t.checkBid(ctx, b) })
	if why, ok := errors.AsType[*ObstacleError](err); err != nil && (!ok || why.State != BidUncovered) {
		return nil, err
	}

	t.warnOfStanding(ctx, Price{Kind: BidPrice, Item: b.Lot.Item, Mint: b.Lot.Mint, Amount: b.Amount}, known)

	err = b.addBuys(n, t.Sign)
	if err == nil && b.Signer == b.Bidder {
		err = t.owner().cancelOldAsksFor(ctx, &intent.Intent{From: b.Bidder, Created: b.Placed}, b.Ask(n, 0))
	}

	if err != nil {
		return nil, err
	}

	return b, t.keep(b.Link(n, ""), ".bid")
}
