package cli

import (
	"context"
	"encoding/json"
	"fmt"
	"io"
	"maps"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/phantom-paradox/paradox/cli/internal/labels"
	client "github.com/phantom-paradox/paradox/clients/go"
	"github.com/phantom-paradox/paradox/clients/go/draft"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/internal/holdings"
	"github.com/phantom-paradox/paradox/internal/sanitize"
	"github.com/phantom-paradox/paradox/ledger"
	"github.com/phantom-paradox/paradox/node/config"
	"github.com/phantom-paradox/paradox/sheets/addressbook"
	"github.com/phantom-paradox/paradox/wire"
)

type asksCmd struct {
	Item        string `help:"Only this item: ISSUER/NAME." placeholder:"ITEM"`
	Issuer      string `help:"Only items of this issuer." placeholder:"KEY"`
	Seller      string `help:"Only asks of this seller." placeholder:"KEY"`
	Mint        string `help:"Only prices in this mint: its symbol or key." placeholder:"MINT"`
	Name        string `help:"Only items whose name contains this, in upper or lower case." placeholder:"TEXT"`
	Goods       string `enum:"all,items,tokens" default:"all" help:"The goods to list: all, items or tokens."`
	Order       string `enum:"id,price,price_desc" default:"id" help:"The order: id, price or price_desc."`
	Buyable     bool   `help:"Only asks that can be bought now."`
	recordFlags `embed:""`
}

func (asksCmd) Help() string {
	return `The list has all asks that can still sell. One that cannot be bought now, for example because its seller lacks
the goods, is marked, and has "buyable": false in JSON. With --seller, the list also has the offers that are being
moved to a new nonce. An order by price compares the prices per unit within each mint, and lists items before tokens.

If the node has catalogues, the line "origin" says "from the studio" or "resale", with the domain that lists the item.
Any other item, such as a copy of the same name, is "not listed here". If the output is not a terminal, the origins go
to standard error.

A terminal and --json also show each ask's shares, such as a royalty. They come out of the price.`
}

const (
	// maxAsks bounds how many asks that can be bought one command lists.
	maxAsks = 1000
	// maxAskPages bounds its requests. Anyone can sign asks without the goods, so those do not count towards maxAsks.
	maxAskPages = 500
)

// An openAsk is an ask as the command lists it.
type openAsk struct {
	ID       intent.ID `json:"id"`
	Item     string    `json:"item"`
	Quantity string    `json:"quantity,omitempty"`
	Price    string    `json:"price"` // base units
	Mint     string    `json:"mint"`
	Seller   string    `json:"seller"`
	Expires  int64     `json:"expires"`
	Buyable  bool      `json:"buyable"`
	// Shares come out of the price.
	Shares []listedShare `json:"shares,omitempty"`

	// origin tells a copy from an original. The table omits it if it is empty.
	origin string
}

func (c asksCmd) Run(ctx context.Context, a *app, loaded *config.Loaded) error {
	book, err := addressbook.Read(loaded.Home)
	if err != nil {
		return err
	}

	if c.Issuer != "" {
		issuer, err := book.Key(c.Issuer)
		if err != nil {
			return fmt.Errorf("--issuer: %w", err)
		}
		c.Issuer = issuer.String()
	}
	if c.Seller != "" {
		seller, err := book.Key(c.Seller)
		if err != nil {
			return fmt.Errorf("--seller: %w", err)
		}
		c.Seller = seller.String()
	}
	c.Item = book.Item(c.Item)

	node, err := c.connect(ctx, a)
	if err != nil {
		return err
	}
	defer node.Close()

	n, err := node.Network(ctx)
	if err != nil {
		return c.explainUnreachable(err)
	}

	filter := url.Values{"item": {c.Item}, "issuer": {c.Issuer}, "from": {c.Seller}, "show": {"all"},
		"limit": {strconv.Itoa(historyPage)}}
	if c.Mint != "" {
		m, err := draft.Mint(&intent.Network{Name: n.Name, Mints: n.Mints}, c.Mint)
		if err != nil {
			return fmt.Errorf("--mint: %w", err)
		}
		filter.Set("mint", m.Mint.String())
	}

	filter.Set("name", c.Name)
	filter.Set("order", c.Order)
	if c.Buyable {
		filter.Set("show", "buyable")
	}

	list := []openAsk{}
	for _, goods := range c.goods() {
		filter.Set("goods", goods)
		part, err := listAsks(ctx, a, node, filter)
		if err != nil {
			return c.explainUnreachable(err)
		}
		list = append(list, part...)
	}
	return a.print(list, func(w io.Writer) {
		showOrigins(ctx, a, node, list)
		asksTable(w, withSharesFor(a, list), n.Mints, book)
	})
}

// showOrigins adds the items' origins to a list for a terminal. Otherwise they go to standard error, because a script
// may rely on three lines per ask.
func showOrigins(ctx context.Context, a *app, node *client.Client, list []openAsk) {
	items := make([]string, len(list))
	for k := range list {
		items[k] = list[k].Item
	}

	found, isPartial := labels.Read(ctx, node, items)
	if isPartial {
		a.note("The origin of some items is not shown. Check their issuers, or narrow the list.\n")
	}

	for k := range list {
		origin := found[list[k].Item].Origin(list[k].Seller)
		if a.outTTY {
			list[k].origin = origin
		} else if origin != "" {
			a.note("%s: %s\n", sanitize.Line(list[k].Item), origin)
		}
	}
}

// withSharesFor returns a list for a table. Only a terminal gets the shares, because a script may rely on three lines
// per ask.
func withSharesFor(a *app, list []openAsk) []openAsk {
	list = slices.Clone(list)
	for k := range list {
		if !a.outTTY {
			list[k].Shares = nil
		}
	}

	return list
}

// goods returns the API's parameter for each list to read. A node sorts items and tokens by price separately.
func (c asksCmd) goods() []string {
	switch {
	case c.Goods != "all":
		return []string{c.Goods}
	case c.Order != "id":
		return []string{"items", "tokens"}
	}
	return []string{""}
}

// listAsks returns the asks that can still sell, and warns if it leaves any out.
func listAsks(ctx context.Context, a *app, node *client.Client, filter url.Values) ([]openAsk, error) {
	list := []openAsk{}
	after := ""
	for pages, buyable := 0, 0; pages < maxAskPages && buyable < maxAsks; pages++ {
		page, err := node.Asks(ctx, filter, after)
		if err != nil {
			return nil, err
		}

		for _, id := range page.Unreadable {
			fmt.Fprintf(a.err, "The ask %s is left out: %v.\n", id, client.ErrUnreadable)
		}
		for _, ask := range page.Asks {
			if ask.Unbuyable != wire.UnbuyableForGood {
				list = append(list, newOpenAsk(&ask))
			}
			if ask.Unbuyable == "" {
				buyable++
			}
		}

		if page.Next == "" || page.Next == after {
			return list, nil
		}
		after = page.Next
	}

	fmt.Fprintln(a.err, "There are more asks than these. Narrow the list with --seller, --item, --issuer or --mint.")
	return list, nil
}

func newOpenAsk(o *client.OpenAsk) openAsk {
	out := openAsk{ID: o.ID, Buyable: o.Unbuyable == ""}
	var f struct {
		Item, Quantity, Amount, Mint, From string
		Expires                            int64
		Shares                             []listedShare
	}
	if json.Unmarshal(o.Intent, &f) == nil { // without its fields, an ask still has its id
		out.Item = f.Item
		out.Quantity = f.Quantity
		out.Price = f.Amount
		out.Mint = f.Mint
		out.Seller = f.From
		out.Expires = f.Expires
		out.Shares = f.Shares
	}
	return out
}

func asksTable(w io.Writer, list []openAsk, mints []intent.Mint, book contacts) {
	if len(list) == 0 {
		fmt.Fprintln(w, "Nothing is offered. `paradox intent ask` offers an item.")
		return
	}

	units := inUnitsOf(mints)

	rows := make([]row, len(list))
	for i := range list {
		x := &list[i]
		item, price := x.Item, x.Price

		if goods, err := intent.ParseKey(x.Item); err == nil {
			item = units(&goods, x.Quantity)
		}
		if mint, err := intent.ParseKey(x.Mint); err == nil {
			price = units(&mint, x.Price)
		}

		if !x.Buyable {
			price += " (cannot be bought now)"
		}

		seller := sanitize.Line(x.Seller)
		if key, err := intent.ParseKey(x.Seller); err == nil {
			seller = book.Label(&key)
		}
		rows[i] = row{
			[]string{sanitize.Line(item), sanitize.Line(price), time.Unix(x.Expires, 0).UTC().Format("2006-01-02 15:04")},
			append([][2]string{{"seller", seller}, {"ask", x.ID.String()}, {"origin", x.origin}},
				shareDetails(x.Shares, x.Item, x.Mint, mints, book)...),
		}
	}
	printRows(w, []string{"item", "price", "until (UTC)"}, rows)
	fmt.Fprintln(w, "\nparadox intent buy ASK buys one.")
}

type itemsCmd struct {
	Of          string `arg:"" optional:"" help:"A wallet (default: your own), or an item as ISSUER/NAME."`
	recordFlags `embed:""`
	keyFlags    `embed:""`
}

func (c itemsCmd) Run(ctx context.Context, a *app, loaded *config.Loaded) error {
	node, err := c.connect(ctx, a)
	if err != nil {
		return err
	}
	defer node.Close()
	if strings.Contains(c.Of, "/") {
		return c.explainUnreachable(c.showItem(ctx, a, node, loaded.Home))
	}

	who, err := c.address(ctx, a, loaded, c.Of)
	if err != nil {
		return err
	}

	items, err := node.Items(ctx, who)
	if err != nil {
		return c.explainUnreachable(err)
	}

	confirmed, err := node.ConfirmedItems(ctx, who)
	if err != nil {
		return c.explainUnreachable(err)
	}

	names := tokenNames(ctx, node, who, items)
	answer := map[string]any{"wallet": who, "items": items, "confirmed_items": confirmed, "names": names}
	return a.print(answer, func(w io.Writer) {
		notes := holdings.Notes(items, confirmed)
		if len(notes) == 0 {
			fmt.Fprintf(w, "%s has no items\n", who)
		}
		for _, item := range slices.Sorted(maps.Keys(notes)) {
			fmt.Fprintf(w, "%s  %s", item, placeOf(item))
			if notes[item] != "" {
				fmt.Fprintf(w, "; %s", notes[item])
			}
			if names[item] != "" {
				fmt.Fprintf(w, "  %q", names[item])
			}
			fmt.Fprintln(w)
		}
	})
}

// tokenNames returns the names that a wallet's items in the vault have in their metadata. The list
// of items is complete without them, so a node that cannot reach the chain is not an error.
func tokenNames(ctx context.Context, node *client.Client, owner intent.Key, items []string) map[string]string {
	names := map[string]string{}
	if !slices.ContainsFunc(items, func(item string) bool { _, ok := ledger.DepositedMint(item); return ok }) {
		return names
	}

	tokens, _ := node.VaultItems(ctx, owner)
	for _, t := range tokens {
		if t.InVault && t.Name != "" {
			names[t.Item] = t.Name
		}
	}
	return names
}

// placeOf tells what remains of an item if the network stops.
func placeOf(item string) string {
	if _, deposited := ledger.DepositedMint(item); deposited {
		return "in the vault"
	}
	return "in the network only"
}

func (c itemsCmd) showItem(ctx context.Context, a *app, node *client.Client, home string) error {
	book, err := addressbook.Read(home)
	if err != nil {
		return err
	}

	item, err := node.Item(ctx, book.Item(c.Of), "")
	if err != nil {
		return err
	}
	n, err := node.Network(ctx)
	if err != nil {
		return err
	}

	return a.print(item, func(w io.Writer) {
		fmt.Fprintf(w, "item   %s\nexists %s\nowner  %s\n",
			sanitize.Line(item.Item), placeOf(item.Item), book.Label(&item.Owner))
		if item.Royalty != 0 {
			fmt.Fprintf(w, "resale pays the issuer a royalty of %s\n", draft.FormatPercentage(uint64(item.Royalty)))
		}
		if item.ConfirmedOwner != nil {
			fmt.Fprintf(w, "buyer  %s; the purchase is confirmed\n", book.Label(item.ConfirmedOwner))
		}
		fmt.Fprintln(w)

		rows := make([]row, len(item.History))
		for i := range item.History {
			o := &item.History[i]
			when, price := "-", "-"
			if o.Time > 0 {
				when = time.Unix(o.Time, 0).UTC().Format("2006-01-02 15:04:05")
			}
			switch {
			case o.Price != nil:
				price = formatAmount(*o.Price, mintOf(n.Mints, o.Mint))
			case o.ID != nil:
				price = "issued"
			}

			rows[i] = row{[]string{when, strconv.FormatUint(o.Height, 10), price},
				[][2]string{{"owner", book.Label(&o.Owner)}, {"from", book.Label(o.From)}}}
		}
		printRows(w, []string{"time (UTC)", "height", "price"}, rows)
		if item.Next != "" {
			fmt.Fprintln(w, "\nThere is more: the item's page at the node has it.")
		}
		if item.Notice != "" {
			fmt.Fprintf(w, "\n%s\n", sanitize.Line(item.Notice))
		}
	})
}
