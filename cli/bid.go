package cli

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"time"

	"github.com/phantom-paradox/paradox/cli/internal/bidding"
	client "github.com/phantom-paradox/paradox/clients/go"
	"github.com/phantom-paradox/paradox/clients/go/draft"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/internal/usererr"
)

type bidCmd struct {
	Place    bidPlaceCmd    `cmd:"" help:"Sign a bid, and print its link for the seller."`
	Show     bidShowCmd     `cmd:"" help:"Show the state of some bids, or of your own."`
	Withdraw bidWithdrawCmd `cmd:"" help:"Withdraw your bids on an item."`
	Accept   bidAcceptCmd   `cmd:"" help:"Sell your item for a bid."`
}

// tradeFlags are the flags of the commands for bids and auctions.
type tradeFlags struct {
	nodeAddress `embed:""`
	keyFlags    `embed:""`
	Timeout     time.Duration `default:"2m" help:"Time limit for submitting and waiting; a window adds to the default."`

	networkFlags `embed:""`
}

// dealFlags are those of the ones that sign.
type dealFlags struct {
	tradeFlags `embed:""`
	Yes        bool `short:"y" help:"Do not ask for confirmation."`
}

// A trade is one run of such a command.
type trade struct {
	*intentSubmitter
	trader *client.Trader
	page   string
}

// trade connects to the node, reads the key if it is needed, and runs a command.
func (f tradeFlags) trade(ctx context.Context, a *app, needsKey bool, run func(*trade) error) error {
	k, err := submitFlags{nodeAddress: f.nodeAddress}.open(ctx, a, false)
	if err != nil {
		return err
	}
	defer k.close()

	t := &trade{intentSubmitter: k, trader: &client.Trader{Node: k.node, File: k.file}, page: k.walletPage(ctx)}

	if needsKey {
		key, err := f.load(ctx, a, k.config)
		if err != nil {
			return err
		}

		t.trader = k.node.TraderBy(k.file, outboxDir(k.config.Home, k.net, key.Address()), key)
		t.trader.Quiet = true
	}

	return k.explainUnreachable(run(t))
}

// deal asks the user, and then acts within the time limit.
func (f dealFlags) deal(ctx context.Context, t *trade, show func(io.Writer), act func(context.Context) error) error {
	if err := t.a.confirm(ctx, f.Yes, show); err != nil {
		return err
	}

	ctx, cancel := context.WithTimeout(ctx, withWindow(f.Timeout, t.file))
	defer cancel()

	err := act(ctx)
	if is[*client.ObstacleError](err) || is[*intent.Error](err) {
		return usererr.Mark(errRefused, err)
	}

	if err != nil && !errors.Is(err, errInput) {
		return usererr.Remedy(err, "repeat the command to continue")
	}

	return err
}

// printLink prints the link alone on standard output, so that it can go to a file.
func (t *trade) printLink(v bidding.View) error {
	t.a.note("expires  %s\n", formatMoment(v.Expires))

	return t.a.print(v, func(w io.Writer) { fmt.Fprintln(w, v.Link) })
}

type bidPlaceCmd struct {
	On    string `arg:"" help:"A lot, as a link or a file; or an item, as ISSUER/NAME."`
	Price string `arg:"" help:"What you offer. The fee comes on top."`
	Mint  string `arg:"" optional:"" help:"The price's mint. An item needs it; a lot must be in it."`

	From      string        `help:"The wallet to sign for, if the key is a session key." placeholder:"KEY"`
	Life      time.Duration `help:"Lifetime of a bid on an item; default: usually an hour." placeholder:"DURATION"`
	Raises    []string      `sep:"none" help:"Your earlier bid, if another machine has made it." placeholder:"BID"`
	dealFlags `embed:""`
}

func (bidPlaceCmd) Help() string {
	return `Nodes do not carry bids, so send the link to the seller, who can ignore it. A bid locks no money. Your earlier
bids on the item stay open, and you pay at most one.`
}

func (c bidPlaceCmd) Run(ctx context.Context, a *app) error {
	return c.trade(ctx, a, true, func(t *trade) error {
		known, invalid, err := bidding.Bids(t.net, c.Raises)
		if len(invalid) > 0 {
			return badInput("--raises: %s", invalid[0])
		}

		if err == nil && c.From != "" {
			t.trader.Wallet, err = t.named(c.From)
		}

		if err != nil {
			return err
		}

		lot, amount, err := c.terms(t.net)
		if err != nil {
			return err
		}

		if err := t.checkPays(ctx, t.trader.Wallet, lot.Mint, c.From == ""); err != nil {
			return err
		}

		royalty := t.royaltyOf(ctx, lot)
		price := client.Price{Kind: client.BidPrice, Item: lot.Item, Mint: lot.Mint, Amount: amount}
		t.warnOfStanding(ctx, t.trader, price, known...)

		show := func(w io.Writer) {
			m, _ := t.net.MintOf(lot.Mint)
			fmt.Fprintf(w, "bid      %s, and a fee of %s\nfor      %s\n",
				formatAmount(amount, m), formatAmount(intent.Fee(amount, t.net.FeeBps), m), lot.Item)

			bidding.PrintRoyalty(w, m, royalty, amount)

			if lot.Ends != 0 {
				fmt.Fprintf(w, "ends     %s\n", formatMoment(lot.Ends))
			}

			t.showCard(ctx, w, lot.Item, lot.Seller)
		}

		return c.deal(ctx, t, show, func(ctx context.Context) error { return c.place(ctx, t, lot, amount, known) })
	})
}

// royaltyOf returns the rate to show for a lot, or for the terms of a direct bid. Placing the bid reports any error.
func (t *trade) royaltyOf(ctx context.Context, l *client.Lot) uint64 {
	if l.Ends != 0 {
		return l.Royalty
	}

	item, err := t.node.Item(ctx, l.Item, "")
	if err != nil {
		return 0
	}

	rate, _ := t.node.RoyaltyDue(ctx, l.Item, *cmp.Or(item.ConfirmedOwner, &item.Owner), l.Mint)

	return rate
}

// terms returns the lot and the price. For a direct bid, the lot has only the item and the mint.
func (c bidPlaceCmd) terms(n *intent.Network) (*client.Lot, uint64, error) {
	if _, _, isItem := intent.ItemIssuer(c.On); isItem {
		if c.Mint == "" {
			return nil, 0, badInput("a bid on an item needs the mint after the price")
		}

		mint, amount, err := draft.Price(n, c.Price, c.Mint)

		return &client.Lot{Item: c.On, Mint: mint}, amount, err
	}

	lot, err := bidding.One(n, c.On, client.ParseLot)
	if err != nil {
		return nil, 0, fmt.Errorf("reading the lot (an item is ISSUER/NAME): %w", err)
	}

	if c.Life != 0 {
		return nil, 0, badInput("a lot sets the lifetime of its bids; leave out --life")
	}

	mint, amount, err := draft.Price(n, c.Price, cmp.Or(c.Mint, lot.Mint.String()))
	if err == nil && mint != lot.Mint {
		err = badInput("the lot is in the mint %s", lot.Mint)
	}

	return lot, amount, err
}

func (c bidPlaceCmd) place(
	ctx context.Context, t *trade, l *client.Lot, price uint64, known []*client.Bid,
) (err error) {
	var b *client.Bid
	if l.Ends == 0 {
		b, err = t.trader.BidOnItem(ctx, l.Item, l.Mint, price, c.Life, known...)
	} else {
		b, err = t.trader.Bid(ctx, l, price, known...)
	}

	if err != nil {
		return err
	}

	if s, _ := t.trader.Status(ctx, b); s.State == client.BidUncovered { // The bid is made in any case.
		t.a.note("warning  %s; deposit before the seller closes\n", s.Detail)
	}

	return t.printLink(bidding.OfBid(t.net, b, t.page, nil))
}

type bidShowCmd struct {
	Bids       []string `arg:"" optional:"" help:"Links, or files of links; default: the bids that your key made here."`
	tradeFlags `embed:""`
}

func (c bidShowCmd) Run(ctx context.Context, a *app) error {
	own := len(c.Bids) == 0

	return c.trade(ctx, a, own, func(t *trade) error {
		bids, invalid, err := bidding.Bids(t.net, c.Bids)
		if own {
			bids, err = t.trader.Bids()
		} else if len(bids) == 0 && len(invalid) > 0 {
			err = badInput("%s", invalid[0])
		}

		if err != nil {
			return err
		}

		ctx, cancel := context.WithTimeout(ctx, c.Timeout)
		defer cancel()

		list := bidding.List{Bids: []bidding.View{}, Invalid: invalid}

		for _, b := range bids {
			s, err := t.trader.Status(ctx, b)
			if err != nil {
				return err
			}

			list.Bids = append(list.Bids, bidding.OfBid(t.net, b, t.page, &s))
		}

		return a.print(list, func(w io.Writer) { list.Print(w, t.net, own) })
	})
}

type bidWithdrawCmd struct {
	Bid       string `arg:"" help:"One of the bids, as a link or a file."`
	dealFlags `embed:""`
}

func (c bidWithdrawCmd) Run(ctx context.Context, a *app) error {
	return c.trade(ctx, a, true, func(t *trade) error {
		b, err := bidding.One(t.net, c.Bid, client.ParseBid)
		if err != nil {
			return err
		}

		show := func(w io.Writer) { fmt.Fprintf(w, "withdraw the bids on %s\n", b.Lot.Item) }
		if err := c.deal(ctx, t, show, func(ctx context.Context) error { return t.trader.Withdraw(ctx, b) }); err != nil {
			return err
		}

		v := bidding.OfBid(t.net, b, t.page, &client.BidStatus{State: client.BidOver, Detail: "it is withdrawn"})

		return a.print(v, func(w io.Writer) { fmt.Fprintln(w, "The bid is withdrawn.") })
	})
}

type bidAcceptCmd struct {
	Bid       string `arg:"" help:"The bid, as a link or a file."`
	dealFlags `embed:""`
}

func (bidAcceptCmd) Help() string {
	return `The bidder has chosen the item, the mint and the price, so read them before you agree.`
}

func (c bidAcceptCmd) Run(ctx context.Context, a *app) error {
	return c.trade(ctx, a, true, func(t *trade) error {
		b, err := bidding.One(t.net, c.Bid, client.ParseBid)
		if err != nil {
			return err
		}

		show := func(w io.Writer) {
			bidding.OfBid(t.net, b, "", nil).Print(w, t.net)
			t.showCard(ctx, w, b.Lot.Item, intent.Key{})
		}

		return c.deal(ctx, t, show, func(ctx context.Context) error {
			sale, err := t.trader.Accept(ctx, b)
			if err != nil {
				return err
			}

			o := bidding.OutcomeOf(t.net, client.Closed{Winner: b, Sale: sale}, t.page, nil, nil)

			return a.print(o, func(w io.Writer) { o.Print(w, t.net) })
		})
	})
}
