// Package bidding reads the lots and bids that a command is given, and describes them.
package bidding

import (
	"fmt"
	"io"
	"os"
	"slices"
	"strings"

	client "github.com/phantom-paradox/paradox/clients/go"
	"github.com/phantom-paradox/paradox/clients/go/draft"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/internal/sanitize"
	"github.com/phantom-paradox/paradox/internal/timetext"
	"github.com/phantom-paradox/paradox/internal/usererr"
	"github.com/phantom-paradox/paradox/internal/userfile"
)

// links returns the links in an argument, or else those in the file of that name.
func links(arg string) ([]string, error) {
	if strings.Contains(arg, "lot:") || strings.Contains(arg, "bid:") || len(client.FindLinks(arg)) > 0 {
		return linksIn(arg), nil
	}

	f, err := os.Open(arg)
	if err != nil {
		return nil, usererr.Input.Errorf("give a link in quotes, or a file of links: %w", err)
	}
	defer f.Close()

	text, err := io.ReadAll(userfile.Limit(f, 2*client.MaxBids*client.MaxBidLink))
	if err != nil {
		return nil, usererr.Input.Errorf("%s: %w", arg, err)
	}

	return linksIn(string(userfile.Decode(text))), nil
}

// linksIn returns the links in a text. In a plain list, which has one word per line, every line counts as a link. So
// does a whole text without any, so that it is reported.
func linksIn(text string) (links []string) {
	parts := strings.Fields(text)

	for line := range strings.Lines(text) {
		if len(strings.Fields(line)) > 1 {
			parts = []string{text}
		}
	}

	for _, part := range parts {
		found := client.FindLinks(part)
		if len(found) == 0 {
			found = []string{part}
		}

		links = append(links, found...)
	}

	return links
}

// One reads an argument that stands for one lot or bid.
func One[T any](n *intent.Network, arg string, parse func(*intent.Network, string) (*T, error)) (*T, error) {
	list, err := links(arg)
	if err != nil {
		return nil, err
	}

	// A message can repeat a link, or quote the lot beside a bid.
	kind := "#bid:"
	if _, isLot := any(new(T)).(*client.Lot); isLot {
		kind = "#lot:"
	}

	isOther := func(link string) bool { return !strings.HasPrefix(link, kind) }
	if len(list) > 1 {
		list = slices.Compact(slices.DeleteFunc(list, isOther))
	}

	if len(list) != 1 {
		return nil, usererr.Input.Errorf("%s must have one link with %s, and has %d", arg, kind, len(list))
	}

	return parse(n, list[0])
}

// Bids reads the bids of some arguments. A bidder must not be able to stop a closing, so invalid has the reason for
// each link that is not a bid.
func Bids(n *intent.Network, args []string) (bids []*client.Bid, invalid []string, err error) {
	for _, arg := range args {
		list, err := links(arg)
		if err != nil {
			return nil, nil, err
		}

		if len(bids)+len(invalid)+len(list) > client.MaxBids {
			return nil, nil, usererr.Input.Errorf("at most %d bids can be read at once", client.MaxBids)
		}

		for _, link := range list {
			if b, err := client.ParseBid(n, link); err == nil {
				bids = append(bids, b)
			} else {
				invalid = append(invalid, fmt.Sprintf("link %d: %v", len(bids)+len(invalid)+1, err))
			}
		}
	}

	return bids, invalid, nil
}

// A View is a lot or a bid in a command's answer. The amount of a lot is its least price.
type View struct {
	Link    string      `json:"link"`
	Item    string      `json:"item"`
	Seller  intent.Key  `json:"seller"`
	Bidder  *intent.Key `json:"bidder,omitempty"`
	Mint    intent.Key  `json:"mint"`
	Amount  uint64      `json:"amount,string"`
	Step    uint64      `json:"step,string,omitempty"`
	Royalty uint64      `json:"royalty,omitempty"` // hundredths of a percent
	Ends    int64       `json:"ends"`
	Expires int64       `json:"expires"`
	*client.BidStatus
}

// OfLot returns the view of a lot.
func OfLot(n *intent.Network, l *client.Lot, page string) View {
	return View{
		Link: l.Link(n, page), Item: l.Item, Seller: l.Seller, Mint: l.Mint, Amount: l.Least, Step: l.Step,
		Royalty: l.Royalty, Ends: l.Ends, Expires: l.Expires,
	}
}

// OfBid returns the view of a bid. status may be nil.
func OfBid(n *intent.Network, b *client.Bid, page string, status *client.BidStatus) View {
	l := &b.Lot

	return View{
		Link: b.Link(n, page), Item: l.Item, Seller: l.Seller, Bidder: &b.Bidder, Mint: l.Mint, Amount: b.Amount,
		Royalty: l.Royalty, Ends: l.Ends, Expires: l.Expires, BidStatus: status,
	}
}

// Print describes the view, without its link.
func (v View) Print(w io.Writer, n *intent.Network) {
	m, _ := n.MintOf(v.Mint)
	price := intent.FormatUnits(v.Amount, m)

	fmt.Fprintf(w, "item     %s\nseller   %s\n", v.Item, v.Seller)

	if v.Bidder == nil {
		fmt.Fprintf(w, "price    from %s, in steps of %s\n", price, intent.FormatUnits(v.Step, m))
		fmt.Fprintf(w, "ends     %s\n", timetext.Moment(v.Ends))
	} else {
		fmt.Fprintf(w, "bidder   %s\nprice    %s\n", v.Bidder, price)
	}

	PrintRoyalty(w, m, v.Royalty, v.Amount)
	fmt.Fprintf(w, "expires  %s\n", timetext.Moment(v.Expires))

	if v.BidStatus != nil {
		fmt.Fprintf(w, "state    %s: %s\n", v.State, sanitize.Line(v.Detail))
	}
}

// PrintRoyalty says what the issuer and the seller get of a price, if the rate is not 0.
func PrintRoyalty(w io.Writer, m intent.Mint, rate, price uint64) {
	if rate == 0 {
		return
	}

	due := intent.RoyaltyDue(price, rate)

	fmt.Fprintf(w, "royalty  %s: of %s, the issuer gets %s and the seller %s\n", draft.FormatPercentage(rate),
		intent.FormatUnits(price, m), intent.FormatUnits(due, m), intent.FormatUnits(price-due, m))
}

// A List is the answer of a command that shows lots or bids.
type List struct {
	Lots    []View   `json:"lots,omitzero"`
	Bids    []View   `json:"bids,omitzero"`
	Invalid []string `json:"invalid,omitempty"`
}

// Print describes the list.
func (l List) Print(w io.Writer, n *intent.Network, withLinks bool) {
	for _, v := range slices.Concat(l.Lots, l.Bids) {
		v.Print(w, n)

		if withLinks {
			fmt.Fprintf(w, "link     %s\n", v.Link)
		}

		fmt.Fprintln(w)
	}

	for _, reason := range l.Invalid {
		fmt.Fprintf(w, "skipped  %s\n", reason)
	}

	if len(l.Lots)+len(l.Bids)+len(l.Invalid) == 0 {
		fmt.Fprintln(w, "There are none.")
	}
}

// An Outcome is the answer of a command that sells. Sold is nil if no bid was taken.
type Outcome struct {
	Sold    *View    `json:"sold"`
	Skipped []string `json:"skipped,omitempty"`
}

// OutcomeOf returns the answer for the end of a closing with some bids.
func OutcomeOf(n *intent.Network, c client.Closed, page string, bids []*client.Bid, invalid []string) Outcome {
	o := Outcome{Skipped: invalid}

	for _, b := range bids {
		if why, ok := c.Skipped[b]; ok {
			m, _ := n.MintOf(b.Lot.Mint)
			o.Skipped = append(o.Skipped, fmt.Sprintf("%s of %s: %s", intent.FormatUnits(b.Amount, m), b.Bidder, why))
		}
	}

	if c.Winner != nil {
		won := client.BidStatus{State: client.BidWon, Detail: "it has bought the item", Sale: &c.Sale}
		o.Sold = new(OfBid(n, c.Winner, page, &won))
	}

	return o
}

// Print describes the outcome.
func (o Outcome) Print(w io.Writer, n *intent.Network) {
	for _, reason := range o.Skipped {
		fmt.Fprintf(w, "skipped  %s\n", sanitize.Line(reason))
	}

	if v := o.Sold; v != nil {
		m, _ := n.MintOf(v.Mint)
		fmt.Fprintf(w, "sold     to %s for %s\nid       %s\n", v.Bidder, intent.FormatUnits(v.Amount, m), v.Sale)
		PrintRoyalty(w, m, v.Royalty, v.Amount)
	} else {
		fmt.Fprintln(w, "Nothing was sold.")
	}
}
