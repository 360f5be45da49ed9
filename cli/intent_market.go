package cli

import (
	"context"
	"net"
	"net/url"
	"slices"
	"strings"

	client "github.com/phantom-paradox/paradox/clients/go"
	"github.com/phantom-paradox/paradox/clients/go/draft"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/internal/sanitize"
	"github.com/phantom-paradox/paradox/sheets/addressbook"
)

// itemNamed resolves what a seller has typed for its goods. A bare name means the wallet's own issue. If there is no
// such issue, it means the one item of that name which the wallet owns.
func (k *intentSubmitter) itemNamed(ctx context.Context, wallet intent.Key, text string) (string, error) {
	book, err := addressbook.Read(k.config.Home)
	if err != nil {
		return "", err
	}

	if _, err := draft.Mint(k.net, text); err == nil || k.node == nil || strings.Contains(text, "/") {
		return book.Item(text), nil
	}

	owned := k.itemsCalled(ctx, wallet, text)
	if len(owned) == 0 {
		return text, nil
	}

	if _, err := k.node.Item(ctx, draft.ItemName(wallet, text), ""); err == nil {
		return text, nil
	}

	if len(owned) > 1 {
		return "", badInput("you own several items named %s; give one of %s", text, strings.Join(owned, ", "))
	}

	k.a.note("%s is your item %s.\n\n", text, sanitize.Line(owned[0]))

	return owned[0], nil
}

// itemsCalled returns a wallet's items with a name, including confirmed purchases. It ignores a node that does not
// answer, which the submission reports.
func (k *intentSubmitter) itemsCalled(ctx context.Context, wallet intent.Key, name string) []string {
	items, _ := k.node.Items(ctx, wallet)
	if w, err := k.node.Wallet(ctx, wallet); err == nil {
		items = append(items, w.ConfirmedItems...)
	}

	items = slices.DeleteFunc(items, func(item string) bool { return !strings.HasSuffix(item, "/"+name) })
	slices.Sort(items)

	return slices.Compact(items)
}

// warnOfStanding prints the standing prices that conflict with a new one, each with its remedy.
func (k *intentSubmitter) warnOfStanding(ctx context.Context, t *client.Trader, p client.Price, known ...*client.Bid) {
	standing, _ := t.StandingPrices(ctx, p, known...) // The submission reports a node that does not answer.

	for _, s := range standing {
		if p.Kind != client.AskPrice || s.Kind != client.AskPrice { // checkCheaper stops at those that matter.
			k.a.note("Warning: %s.%s\n\n", s.Warning, remedyForStanding(p.Kind, s.Kind))
		}
	}
}

func remedyForStanding(next, standing client.PriceKind) string {
	switch {
	case standing == client.LotPrice:
		return ""
	case standing == client.BidPrice:
		return " Run paradox bid withdraw first to replace it."
	case next == client.BidPrice:
		return " paradox intent buy buys it."
	}

	return " paradox intent cancel ends it."
}

// walletPage returns the page that links lead to, or "". Other people cannot open a local address, so a node that is
// reached by one is asked for its public page.
func (k *intentSubmitter) walletPage(ctx context.Context) string {
	own := k.linkedNode()
	if own != "" {
		own += "/wallet"
	}

	address, err := url.Parse(k.node.Address())
	if err != nil || k.flags.Node == viaPeers {
		return own
	}

	ip := net.ParseIP(address.Hostname())
	if address.Hostname() != "localhost" && !ip.IsLoopback() && !ip.IsPrivate() && !ip.IsUnspecified() {
		return own
	}

	status, err := k.node.Status(ctx)
	if err != nil || status.Join == nil || status.Join.Wallet == "" {
		return own
	}

	page, _, _ := strings.Cut(status.Join.Wallet, "#")

	return sanitize.Line(page)
}
