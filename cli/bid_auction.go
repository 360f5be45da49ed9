package cli

import (
	"context"
	"fmt"
	"io"
	"time"

	"github.com/phantom-paradox/paradox/cli/internal/bidding"
	client "github.com/phantom-paradox/paradox/clients/go"
	"github.com/phantom-paradox/paradox/clients/go/draft"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/internal/timetext"
)

type auctionCmd struct {
	Open  auctionOpenCmd  `cmd:"" help:"Sign a lot, and print its link for the bidders."`
	Show  auctionShowCmd  `cmd:"" help:"Show a lot, or your own."`
	Close auctionCloseCmd `cmd:"" help:"Sell a lot to the best bid that is covered."`
}

type auctionOpenCmd struct {
	Item  string `arg:"" help:"The item: ISSUER/NAME, or the name of one that you own."`
	Price string `arg:"" help:"The least price."`
	Mint  string `arg:"" help:"The price's mint."`

	For       time.Duration `default:"1h" help:"How long bidding lasts."`
	Step      string        `help:"The step between prices; default: one base unit." placeholder:"AMOUNT"`
	Tries     uint64        `default:"3" help:"How many bids a closing can submit. Bidders sign once for each."`
	dealFlags `embed:""`
}

func (auctionOpenCmd) Help() string {
	return `Nodes do not carry lots or bids. Pass the link on, collect the bids, and close the lot between its end and its
expiry, usually an hour later. A lot that you do not close sells nothing.`
}

func (c auctionOpenCmd) Run(ctx context.Context, a *app) error {
	return c.trade(ctx, a, true, func(t *trade) error {
		item, err := t.itemNamed(ctx, t.trader.Key, c.Item)
		if err != nil {
			return err
		}

		l := client.Lot{Item: draft.ItemName(t.trader.Key, item), Tries: c.Tries}

		l.Mint, l.Least, err = draft.Price(t.net, c.Price, c.Mint)
		if err == nil && c.Step != "" {
			_, l.Step, err = draft.Price(t.net, c.Step, c.Mint)
		}

		if err != nil {
			return err
		}

		if l.Royalty, err = t.node.RoyaltyDue(ctx, l.Item, t.trader.Key, l.Mint); err != nil {
			return err
		}

		t.warnOfStanding(ctx, t.trader, client.Price{Kind: client.LotPrice, Item: l.Item, Mint: l.Mint, Amount: l.Least})

		show := func(w io.Writer) {
			m, _ := t.net.MintOf(l.Mint)
			fmt.Fprintf(w, "auction  %s\nfrom     %s, for %s\n", l.Item, formatAmount(l.Least, m), timetext.Duration(c.For))
			bidding.PrintRoyalty(w, m, l.Royalty, l.Least)
			t.showCard(ctx, w, l.Item, intent.Key{})
		}

		return c.deal(ctx, t, show, func(ctx context.Context) error {
			lot, err := t.trader.OpenLot(ctx, l, c.For)
			if err != nil {
				return err
			}

			a.note("ends     %s\n", formatMoment(lot.Ends))

			return t.printLink(bidding.OfLot(t.net, lot, t.page))
		})
	})
}

type auctionShowCmd struct {
	Lot        string `arg:"" optional:"" help:"A link or a file; default: the lots that your key opened here."`
	tradeFlags `embed:""`
}

func (c auctionShowCmd) Run(ctx context.Context, a *app) error {
	own := c.Lot == ""

	return c.trade(ctx, a, own, func(t *trade) (err error) {
		lots := make([]*client.Lot, 1)
		if own {
			lots, err = t.trader.Lots()
		} else {
			lots[0], err = bidding.One(t.net, c.Lot, client.ParseLot)
		}

		if err != nil {
			return err
		}

		list := bidding.List{Lots: []bidding.View{}}
		for _, l := range lots {
			list.Lots = append(list.Lots, bidding.OfLot(t.net, l, t.page))
		}

		return a.print(list, func(w io.Writer) { list.Print(w, t.net, own) })
	})
}

type auctionCloseCmd struct {
	Lot       string   `arg:"" help:"The lot, as a link or a file."`
	Bids      []string `arg:"" help:"Links, or files with links in any text. Of equal bids, the first wins."`
	dealFlags `embed:""`
}

func (auctionCloseCmd) Help() string {
	return `It shows the best covered bid and any damaged link before it signs. If that bid fails, it goes on to the
next. After an interruption, repeat it with the same bids.`
}

func (c auctionCloseCmd) Run(ctx context.Context, a *app) error {
	return c.trade(ctx, a, true, func(t *trade) error {
		lot, err := bidding.One(t.net, c.Lot, client.ParseLot)
		if err != nil {
			return err
		}

		bids, invalid, err := bidding.Bids(t.net, c.Bids)
		if err != nil {
			return err
		}

		preview, err := bidding.PreviewClosing(ctx, t.trader, lot, bids, invalid)
		if err != nil {
			return err
		}

		show := func(w io.Writer) {
			bidding.OfLot(t.net, lot, "").Print(w, t.net)
			t.showCard(ctx, w, lot.Item, intent.Key{})
			fmt.Fprintf(w, "sell     to the best of %s\n%s", count(len(bids), "valid bid"), preview)
		}

		return c.deal(ctx, t, show, func(ctx context.Context) error {
			closed, err := t.trader.CloseLot(ctx, lot, bids)
			if err != nil {
				return err
			}

			o := bidding.OutcomeOf(t.net, closed, t.page, bids, invalid)

			return a.print(o, func(w io.Writer) { o.Print(w, t.net) })
		})
	})
}
