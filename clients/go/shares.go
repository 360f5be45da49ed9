package client

import (
	"context"
	"fmt"
	"iter"
	"net/url"
	"strconv"
	"time"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/ledger"
	"github.com/phantom-paradox/paradox/network"
	"github.com/phantom-paradox/paradox/wire"
)

// A ReceivedShare is a wallet's settled share of a payment or a sale, such as a commission or a royalty.
type ReceivedShare struct {
	// ID and Intent are those of the payment or the buy. Its amount is not the wallet's.
	ID     intent.ID
	Intent *intent.Signed
	// Ask is the ask that the buy has bought, and nil for a payment.
	Ask *intent.Signed
	// Amount is what the wallet has received, in base units of Mint.
	Amount uint64
	Mint   intent.Key
	// Header is that of the height that accepted the intent.
	Header *ledger.Header
}

// Shares yields the settled shares that a wallet has received of payments and sales, the newest first. Each is checked
// by its signatures and its receipt, and the errors are those of [Client.Payments]. That none is left out is not
// proven.
func (c *Client) Shares(ctx context.Context, f *network.File, wallet intent.Key) iter.Seq2[*ReceivedShare, error] {
	return c.SharesSince(ctx, f, wallet, time.Time{})
}

// SharesSince is [Client.Shares] for the heights from a time on.
func (c *Client) SharesSince(
	ctx context.Context, f *network.File, wallet intent.Key, since time.Time,
) iter.Seq2[*ReceivedShare, error] {
	filter := url.Values{"direction": {Inward}}
	if since.Unix() > 0 {
		filter.Set("since", strconv.FormatInt(since.Unix(), 10))
	}

	return proofSearch[ReceivedShare]{
		from: &lister{node: c, read: c.History}, wallet: wallet, filter: filter, what: "shares of",
		wants: func(h *Happening) bool { return h.Leg == wire.ShareLeg },
		prove: func(id intent.ID, _ bool) (*ReceivedShare, error) { return c.share(ctx, f, id, wallet, since) },
	}.results(ctx)
}

// share checks that a payment or a buy is settled, and has given a wallet a share. The result is nil if the proof
// holds and does not count.
func (c *Client) share(
	ctx context.Context, f *network.File, id intent.ID, wallet intent.Key, since time.Time,
) (*ReceivedShare, error) {
	status, signed, err := c.exactIntent(ctx, f.Intents(), id)
	if err != nil {
		return nil, err
	}

	header, past, err := c.verifyReceipt(ctx, f, status)
	if err != nil || (past && header.Time < since.Unix()) { // A past committee can sign for any time within its epoch.
		return nil, err
	}

	s := &ReceivedShare{ID: id, Intent: signed, Header: header}

	switch signed.Kind {
	case intent.Pay:
		s.Amount = signed.ShareOf(wallet)
	case intent.Buy:
		if s.Ask, err = c.AskOf(ctx, f.Intents(), &signed.Intent); err != nil {
			return nil, err
		}

		s.Amount = s.Ask.ShareOf(wallet)
	}

	if s.Amount == 0 {
		return nil, fmt.Errorf("share of %s: %w: the node shows an intent that pays the wallet none", id, ErrUnproven)
	}

	s.Mint = *signed.Mint

	return s, nil
}

// AskOf returns the ask that a buy names, checked by its id and its signature. Its shares say who gets what.
func (c *Client) AskOf(ctx context.Context, n *intent.Network, buy *intent.Intent) (*intent.Signed, error) {
	if err := demand(buy.Kind == intent.Buy && buy.Ask != nil, "only a buy names an ask"); err != nil {
		return nil, err
	}

	_, ask, err := c.exactIntent(ctx, n, *buy.Ask)

	return ask, err
}

// exactIntent returns the verified intent with an id, and never the successor of an ask that has moved.
func (c *Client) exactIntent(
	ctx context.Context, n *intent.Network, id intent.ID,
) (*IntentStatus, *intent.Signed, error) {
	status, err := c.Intent(ctx, id)
	if err != nil {
		return nil, nil, err
	}

	signed, err := status.signedIntent(n)
	if err != nil {
		return nil, nil, err
	}

	if status.ID != id || status.Latest().ID != id {
		return nil, nil, fmt.Errorf("%s: %w: the node shows another intent", id, ErrUnproven)
	}

	return status, signed, nil
}
