// Package labels tells the user of a command what a node's catalogues say about items: who stands behind them, and on
// which terms they are sold. The node's pages use the same words.
package labels

import (
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"
	"time"

	client "github.com/phantom-paradox/paradox/clients/go"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/internal/sanitize"
	"github.com/phantom-paradox/paradox/wire"
)

const (
	// timeout bounds one request. The node has just answered another, and has its cards in memory.
	timeout = time.Second
	// perRequest is the most items that a node describes in one answer.
	perRequest = 50
	// maxItems bounds the requests of one command. It covers twice the buyable asks of the longest list.
	maxItems = 2000
)

// A Label describes an item. The zero value says nothing.
type Label struct {
	wire.ItemCard

	// IsUnlisted is set if the node has catalogues, and none describes the item.
	IsUnlisted bool
}

// Read returns the labels of the items among some goods. No command fails for lack of a label, so it only reports
// whether it has left out any that the node may have.
func Read(ctx context.Context, node *client.Client, goods []string) (_ map[string]Label, isPartial bool) {
	items := slices.DeleteFunc(slices.Clone(goods), func(item string) bool {
		_, _, isItem := intent.ItemIssuer(item)

		return !isItem
	})
	labels := map[string]Label{}

	for part := range slices.Chunk(items[:min(len(items), maxItems)], perRequest) {
		answer, err := request(ctx, node, part)
		if err != nil {
			return labels, errors.Is(err, context.DeadlineExceeded) || client.IsTemporary(err)
		}

		for _, entry := range answer.Cards {
			labels[entry.Item] = Label{ItemCard: entry, IsUnlisted: answer.HasCatalogues && entry.Card == nil}
		}

		if !answer.HasCatalogues {
			return labels, false
		}
	}

	return labels, len(items) > maxItems
}

func request(ctx context.Context, node *client.Client, items []string) (*wire.Cards, error) {
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()

	return node.Cards(ctx, items)
}

// Origin returns who stands behind the item and, unless seller is empty, whether its sale is a resale. It contains no
// text of the card, which could imitate a domain.
func (l Label) Origin(seller string) string {
	switch {
	case l.IsUnlisted:
		return "not listed here"
	case l.Card == nil:
		return ""
	}

	source := sanitize.Line(l.Card.Domain)
	if source == "" {
		source = "a folder on the node"
	}

	switch {
	case l.Card.OfMint:
		return "picture from " + source
	case seller == "":
		return "listed by " + source
	case strings.HasPrefix(l.Item, seller+"/"):
		return "from the studio, listed by " + source
	}

	return "resale, listed by " + source
}

// Print writes what someone must see before signing for the item. seller can be empty.
func (l Label) Print(w io.Writer, seller string) {
	line := func(name, text string) {
		if text != "" {
			fmt.Fprintf(w, "%-9s%s\n", name, sanitize.Line(text))
		}
	}
	change := func(part string, at int64) {
		if at != 0 {
			day := time.Unix(at, 0).UTC().Format(time.DateOnly)
			line("warning", fmt.Sprintf("The issuer changed this item's %s on %s.", part, day))
		}
	}

	if l.Card != nil {
		line("card", l.Card.Name)
		line("origin", l.Origin(seller))
		line("terms", l.Card.Terms)
	}
	if l.SimilarKey != "" {
		line("warning", "The card "+l.SimilarKey+" does not describe this item, because names are case-sensitive.")
	}

	change("terms", l.TermsChanged)
	change("picture or description", l.AppearanceChanged)
}
