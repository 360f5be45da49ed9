package cli

import (
	"context"
	"fmt"
	"io"
	"slices"
	"strconv"
	"strings"

	"github.com/phantom-paradox/paradox/cli/internal/proof"
	client "github.com/phantom-paradox/paradox/clients/go"
	"github.com/phantom-paradox/paradox/clients/go/draft"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/internal/sanitize"
	"github.com/phantom-paradox/paradox/internal/usererr"
	"github.com/phantom-paradox/paradox/network"
)

// sharesField is the field of a refusal that concerns the shares of an intent.
const sharesField = "shares"

// shareFlag is the flag of the commands that can divide a price.
type shareFlag struct {
	Share []string `sep:"none" help:"A wallet's part of the price, as 10% or an amount." placeholder:"WALLET=PART"`
}

// divide takes the shares of the flag out of the price of a payment or an ask.
func (f shareFlag) divide(k *intentSubmitter, i *intent.Intent) (*intent.Intent, error) {
	parts, err := f.parts(k)
	if err != nil {
		return nil, err
	}

	return draft.WithShares(k.net, i, parts...)
}

// checkOwnPart refuses an ask whose royalty would cut into a part that the flag gives the seller.
func (f shareFlag) checkOwnPart(ctx context.Context, k *intentSubmitter, ask *intent.Intent) error {
	parts, err := f.parts(k)
	if err != nil || !slices.ContainsFunc(parts, func(p draft.Part) bool { return p.To == ask.From }) {
		return err
	}

	if k.node != nil { // Offline, the ask has its royalty already.
		if ask, err = k.node.AddRoyalty(ctx, k.net, ask); err != nil {
			return err
		}
	}

	return draft.CheckOwnPart(k.net, ask, parts...)
}

func (f shareFlag) parts(k *intentSubmitter) ([]draft.Part, error) {
	parts := make([]draft.Part, len(f.Share))

	for n, text := range f.Share {
		wallet, size, _ := strings.CutLast(text, "=") // A contact's name can have that sign too.
		if wallet == "" || size == "" {
			return nil, badInput("--share %q is not WALLET=PART, as in platform=10%% or platform=0.25", text)
		}

		key, err := k.payee(wallet)
		if err != nil {
			return nil, fmt.Errorf("--share: %w", err)
		}

		parts[n].To, _ = intent.ParseKey(key) // It is the text of a key.
		parts[n].Size = size
	}

	return parts, nil
}

// withGivenRoyalty returns an ask with the royalty that the user has specified, because no node can be asked.
func withGivenRoyalty(n *intent.Network, ask *intent.Intent, percentage string) (*intent.Intent, error) {
	rate, err := draft.RoyaltyRate(percentage)
	if err != nil {
		return nil, err
	}

	if issuer, _, isItem := intent.ItemIssuer(ask.Item); !isItem || issuer == ask.From {
		return nil, badInput("--royalty is only for an item that another wallet has issued")
	}

	return draft.WithRoyaltyShare(n, ask, rate)
}

// completeSplit does what the outbox would for an intent that is signed without it: it adds an ask's royalty, and
// checks that the network takes shares. Offline, only the network file can say that.
func (k *intentSubmitter) completeSplit(ctx context.Context, i *intent.Intent) (*intent.Intent, error) {
	if k.node == nil && i.IsSplit() && !k.net.Splits {
		return nil, usererr.Advise(fmt.Errorf("%w, and the network file has an earlier one", client.ErrNoShares),
			usererr.Command("if the network has adopted it, update the file", "network", "update"),
			usererr.Command("otherwise its operators can adopt it", "network", "amend", "--network-version",
				strconv.Itoa(network.SplitVersion)))
	}

	if k.node == nil {
		return i, nil
	}

	i, err := k.node.AddRoyalty(ctx, k.net, i)
	if err != nil {
		return nil, err
	}

	return i, k.node.CheckSplit(ctx, k.net, i)
}

// concernsSharesOfAsk reports whether a buy is refused for the shares of its ask, which the buyer cannot change.
func concernsSharesOfAsk(r client.Result, i *intent.Intent) bool {
	return i.Kind == intent.Buy && r.Field == sharesField
}

// splitBehind returns the intent that has the shares which another one pays: the ask of a buy if the node shows it,
// and otherwise the intent itself.
func splitBehind(ctx context.Context, node *client.Client, n *intent.Network, i *intent.Intent) *intent.Intent {
	if i.Kind != intent.Buy {
		return i
	}

	ask, err := node.AskOf(ctx, n, i)
	if err != nil {
		return i
	}

	return &ask.Intent
}

// payeesOf returns who gets what of a payment or an ask with shares, and nil for any other intent.
func payeesOf(i *intent.Intent) []proof.Payee {
	if len(i.Shares) == 0 {
		return nil
	}

	payees := []proof.Payee{{Role: "seller", To: i.From, Amount: i.Proceeds()}}
	if i.Kind == intent.Pay {
		payees[0] = proof.Payee{Role: "payee", To: *i.To, Amount: i.Amount}
	}

	for _, s := range i.Shares {
		payees = append(payees, proof.Payee{Role: roleOfShare(i.Item, s.To), To: s.To, Amount: s.Amount})
	}

	return payees
}

func roleOfShare(item string, to intent.Key) string {
	if issuer, _, isItem := intent.ItemIssuer(item); isItem && to == issuer {
		return "royalty"
	}

	return "share"
}

// payeeFields returns a name and a value for each payee.
func payeeFields(n *intent.Network, mint *intent.Key, payees []proof.Payee) (fields [][2]string) {
	for _, p := range payees {
		amount := formatAmount(p.Amount, mintOf(n.Mints, mint))
		fields = append(fields, [2]string{p.Role, fmt.Sprintf("%s to %s", amount, p.To)})
	}

	return fields
}

// splitFields returns what the summary of an intent says to its signer about shares and royalties.
func splitFields(n *intent.Network, i *intent.Intent) [][2]string {
	if i.Royalty != 0 {
		return [][2]string{{"royalty", draft.FormatPercentage(i.Royalty) + " of each resale, which nobody can change"}}
	}

	fields := payeeFields(n, i.Mint, payeesOf(i))
	if fields != nil && i.Kind == intent.Ask {
		fields[0] = [2]string{"you get", formatAmount(i.Proceeds(), mintOf(n.Mints, i.Mint))}
	}

	return fields
}

// printPayees prints who gets what of an intent, if it has shares.
func printPayees(w io.Writer, n *intent.Network, i *intent.Intent) {
	printFields(w, payeeFields(n, i.Mint, payeesOf(i)))
}

func printFields(w io.Writer, fields [][2]string) {
	for _, field := range fields {
		fmt.Fprintf(w, "%-9s%s\n", field[0], field[1])
	}
}

// A listedShare is a share in a list of intents, as a node has given it. Its amount is in base units.
type listedShare struct {
	To     intent.Key `json:"to"`
	Amount string     `json:"amount"`
}

// shareDetails returns the lines of a table's row that show the shares of an intent. item is empty for a payment.
func shareDetails(shares []listedShare, item, mint string, mints []intent.Mint, book contacts) (details [][2]string) {
	key, _ := intent.ParseKey(mint) // Without a mint, the amounts are shown in base units.

	for _, s := range shares[:min(len(shares), intent.MaxShares)] {
		text := inUnitsOf(mints)(&key, s.Amount) + " to " + book.Label(&s.To)
		details = append(details, [2]string{roleOfShare(item, s.To), sanitize.Line(text)})
	}

	return details
}
