package liars

import (
	"context"
	"crypto/ed25519"
	"fmt"
	"path/filepath"
	"strings"
	"time"

	client "github.com/phantom-paradox/paradox/clients/go"
	"github.com/phantom-paradox/paradox/clients/go/draft"
	"github.com/phantom-paradox/paradox/intent"
)

// biddingTime leaves a busy machine time for two bids.
const biddingTime = 15 * time.Second

// bidders returns the keys that bid on the lot of a plot, the higher bidder first.
func (p plot) bidders() []ed25519.PrivateKey {
	return []ed25519.PrivateKey{keyOf("high", p.client, p.seed), keyOf("low", p.client, p.seed)}
}

func (s *story) item() string { return s.address.String() + "/cup" }

// openLot opens a lot and places its bids at an honest node, and returns their links.
func (s *story) openLot(home string) (link string, bids []string) {
	s.bring(s.t, client.Settled, s.sign(s.t, s.address, s.key, 2, func(b *draft.Builder) (*intent.Intent, error) {
		return b.Issue(s.net, "cup", "")
	}))

	node := s.members[0]
	terms := client.Lot{Item: s.item(), Mint: *s.order.Mint, Least: amountUnits}

	lot, err := node.Trader(s.file, filepath.Join(home, "lots"), s.key).OpenLot(s.t.Context(), terms, biddingTime)
	check(s.t, err)

	for rank, key := range s.bidders() {
		bid, err := node.Trader(s.file, s.t.TempDir(), key).Bid(s.t.Context(), lot, uint64(2-rank)*amountUnits)
		check(s.t, err)

		bids = append(bids, bid.Link(s.net, ""))
	}

	return lot.Link(s.net, ""), bids
}

func (s *story) closeWithGo(ctx context.Context, node *client.Client, c call) outcome {
	lot, err := client.ParseLot(s.net, c.Lot)
	check(s.t, err)

	bids := make([]*client.Bid, len(c.Bids))
	for k, link := range c.Bids {
		bids[k], err = client.ParseBid(s.net, link)
		check(s.t, err)
	}

	closed, err := node.Trader(s.file, filepath.Join(c.Home, "lots"), s.key).CloseLot(ctx, lot, bids)
	if err != nil || closed.Winner == nil {
		return outcome{End: failed, Text: fmt.Sprint(err, closed.Skipped)}
	}

	return outcome{End: paid}
}

// checkSale checks that the best bid has bought the item, and that the seller knows it.
func (s *story) checkSale(last outcome) {
	if last.End != paid {
		s.t.Fatalf("stopped: got %q from the last call, want a sale, since three members are honest", last.End)
	}

	owner := s.address

	until(s.t, "the sale has settled", func() bool {
		if item, err := s.members[0].Item(s.t.Context(), s.item(), ""); err == nil {
			owner = item.Owner
		}

		return owner != s.address
	})

	if owner != s.liar.bestBidder {
		s.t.Errorf("sold too cheaply: got the owner %s, want the best bidder %s", owner, s.liar.bestBidder)
	}
}

// slander changes an answer so that the best bid seems unable to buy.
func (l *liar) slander(target string, body object) {
	shown, _ := body["intent"].(object)
	namesBidder := strings.Contains(target, l.bestBidder.String())

	switch lie := l.lies.slander; {
	case lie == "no funds" && namesBidder && body["entries"] != nil:
		body["entries"] = []any{}
	case lie == "withdrawn" && namesBidder && body["floor"] != nil:
		with(body, object{"floor": fmt.Sprint(nonceWindow), "next": fmt.Sprint(nonceWindow + 1)})
	case lie == "uncovered" && shown["from"] == l.bestBidder.String():
		with(body, object{"state": "pending", "pending": reason("uncovered")})
	case lie == "sold" && body["owner"] != nil:
		body["owner"] = publicOf(l.bank).String()
	}
}
