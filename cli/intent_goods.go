package cli

import (
	"context"
	"fmt"
	"io"

	"github.com/phantom-paradox/paradox/cli/internal/labels"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/ledger"
	"github.com/phantom-paradox/paradox/sheets/addressbook"
)

// hasReader reports whether a person reads what a command shows before it signs or sends.
func (a *app) hasReader(yes bool) bool { return a.tty || (!yes && a.readSecret != nil) }

// readAsks fetches the asks of the buys in a list. The submission reports one that the node does not have.
func (k *intentSubmitter) readAsks(ctx context.Context, list []*intent.Signed) {
	for _, i := range list {
		if i.Kind != intent.Buy {
			continue
		}

		if ask, err := k.fetchIntent(ctx, *i.Ask); err == nil {
			k.asks[*i.Ask] = ask
		}
	}
}

// askBehind returns the ask that an intent buys or cancels, or nil if the command has not read one.
func (k *intentSubmitter) askBehind(i *intent.Intent) *intent.Signed {
	for id, ask := range k.asks {
		buys := i.Kind == intent.Buy && *i.Ask == id
		cancels := i.Kind == intent.Cancel && i.SigningKey() == ask.From && i.Nonce == ask.Nonce

		if ask.Kind == intent.Ask && (buys || cancels) {
			return ask
		}
	}

	return nil
}

// showGoods names the goods of a buy or a cancel, whose own text has only an id or a nonce.
func (k *intentSubmitter) showGoods(w io.Writer, i *intent.Intent) {
	ask := k.askBehind(i)
	if ask == nil {
		if i.Kind == intent.Buy {
			fmt.Fprintf(w, "The goods are not known here; see paradox intent show %s\n\n", i.Ask)
		}

		return
	}

	book, _ := addressbook.Read(k.config.Home) // Without contacts, the keys are still shown.

	for _, field := range goodsFields(k.net, &ask.Intent, book) {
		fmt.Fprintf(w, "%-9s%s\n", field[0], field[1])
	}

	fmt.Fprintf(w, "%-9s%s\n", "seller", book.Label(&ask.From))

	printPayees(w, k.net, &ask.Intent)

	if ask.Memo != "" {
		fmt.Fprintf(w, "The seller says: %q\n", ask.Memo)
	}

	fmt.Fprintln(w)
}

// showCardOf shows the card of the item that an intent buys, offers or issues.
func (k *intentSubmitter) showCardOf(ctx context.Context, w io.Writer, i *intent.Intent) {
	if ask := k.askBehind(i); ask != nil && i.Kind == intent.Buy {
		k.showCard(ctx, w, ask.Item, ask.From)
	} else {
		k.showCard(ctx, w, i.Item, intent.Key{})
	}
}

// showCard shows an item's domain and terms, if the node has its card. seller is zero if it is unknown or the user.
func (k *intentSubmitter) showCard(ctx context.Context, w io.Writer, item string, seller intent.Key) {
	if k.node == nil {
		return
	}

	switch found, isPartial := labels.Read(ctx, k.node, []string{item}); {
	case isPartial:
		fmt.Fprintln(w, "warning  The node did not say whether this item has terms.")
	case seller == intent.Key{}:
		found[item].Print(w, "")
	default:
		found[item].Print(w, seller.String())
	}
}

// goodsFields returns what an ask offers, and the key that tells it from a copy.
func goodsFields(n *intent.Network, ask *intent.Intent, book contacts) [][2]string {
	if mint, ok := intent.ItemMint(ask.Item); ok {
		return [][2]string{{"goods", formatAmount(ask.Quantity, mintOf(n.Mints, &mint))}, {"mint", mint.String()}}
	}

	if mint, ok := ledger.DepositedMint(ask.Item); ok {
		return [][2]string{{"item", "a token in the vault"}, {"mint", mint.String()}}
	}

	issuer, name, _ := intent.ItemIssuer(ask.Item) // The ask was verified.

	return [][2]string{{"item", name}, {"issuer", book.Label(&issuer)}}
}
