// Package draft builds intents from what people type: amounts in a mint's own unit, mints by their symbols, items by their
// names.
//
// It has no network and no clock, and it neither signs nor sends. It checks an intent's form; whether the network accepts the
// intent also depends on the state.
package draft

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/internal/timetext"
	"github.com/phantom-paradox/paradox/internal/usererr"
)

// ErrDraft means that the input does not describe an intent.
var ErrDraft = usererr.Input.Errorf("not an intent")

func invalid(format string, args ...any) error {
	return usererr.Mark(ErrDraft, fmt.Errorf(format, args...))
}

// Mint finds a mint of the network by its symbol or its key.
func Mint(n *intent.Network, text string) (intent.Mint, error) {
	var symbols []string
	for _, m := range n.Mints {
		if m.Symbol == text || m.Mint.String() == text {
			return m, nil
		}
		symbols = append(symbols, m.Symbol)
	}

	return intent.Mint{}, usererr.Advise(
		invalid("%q is not a mint of %s; it has %s", text, n.Name, strings.Join(symbols, ", ")),
		usererr.Command("if the network has added it, update the file", "network", "update"))
}

// Amount converts an amount in a mint's own unit, such as 1.5, to base units. It never rounds.
func Amount(text string, m intent.Mint) (uint64, error) {
	whole, fraction, point := strings.Cut(text, ".")
	if whole == "" || point && fraction == "" || strings.Trim(whole+fraction, "0123456789") != "" {
		return 0, invalid("%q is not an amount; give it in %s with digits and at most one point, such as 1.5", text, m.Symbol)
	}
	fraction = strings.TrimRight(fraction, "0")
	if len(fraction) > int(m.Decimals) {
		return 0, invalid("%q has more than the %d decimals of %s", text, m.Decimals, m.Symbol)
	}

	digits := strings.TrimLeft(whole+fraction+strings.Repeat("0", int(m.Decimals)-len(fraction)), "0")
	base, err := strconv.ParseUint(digits, 10, 63)
	switch {
	case digits == "":
		return 0, invalid("an amount of zero moves nothing")
	case err != nil:
		return 0, invalid("%q %s is more than an intent can hold, %s", text, m.Symbol, intent.FormatAmount(intent.MaxInt, m))
	}
	return base, nil
}

// A Builder builds intents. Its fields are what every intent needs besides its own content.
type Builder struct {
	From     intent.Key
	Signer   intent.Key // the signing key: From itself, or a session key
	Nonce    uint64
	Now      time.Time
	Lifetime time.Duration // zero: the default of the kind
	Memo     string
}

// Default lifetimes. Where the network's max_age is shorter, that applies. A window lengthens shortLife.
const (
	shortLife   = 30 * time.Minute
	askLife     = 24 * time.Hour
	sessionLife = 7 * 24 * time.Hour
)

// lifetime returns the default and the longest lifetime of a kind.
func lifetime(n *intent.Network, kind intent.Kind) (usual, longest time.Duration) {
	usual, limit := max(shortLife, time.Duration(n.Lifetime)*time.Second), n.MaxAge.Default
	switch kind {
	case intent.Ask:
		usual, limit = askLife, n.MaxAge.Ask
	case intent.Session:
		usual, limit = sessionLife, n.MaxAge.Session
	}
	longest = time.Duration(limit) * time.Second
	return min(usual, longest), longest
}

// finish fills in network, times, keys and the nonce, and checks the whole.
func (f *Builder) finish(n *intent.Network, i intent.Intent) (*intent.Intent, error) {
	usual, longest := lifetime(n, i.Kind)
	if f.Lifetime != 0 {
		usual = f.Lifetime
	}
	if usual < time.Second || usual > longest {
		return nil, invalid("it would live %s; %s of %s lives 1s to %s",
			timetext.Duration(usual), i.Kind.WithArticle(), n.Name, timetext.Duration(longest))
	}
	if f.Nonce == 0 && i.Nonce == 0 {
		return nil, invalid("no nonce; 1 is a key's first")
	}

	i.Network, i.From, i.Memo = n.Hash, f.From, f.Memo
	if i.Nonce == 0 {
		i.Nonce = f.Nonce
	}
	if f.Signer != f.From {
		signer := f.Signer
		i.Signer = &signer
	}
	i.Created = f.Now.Unix()
	i.Expires = i.Created + int64(usual/time.Second)
	if err := i.Check(n); err != nil {
		return nil, usererr.Mark(ErrDraft, err)
	}

	return &i, nil
}

// Pay is a payment.
func (f *Builder) Pay(n *intent.Network, amount, mint, to string) (*intent.Intent, error) {
	m, base, err := priced(n, amount, mint)
	if err != nil {
		return nil, err
	}
	payee, err := intent.ParseKey(to)
	if err != nil {
		return nil, invalid("the payee: %v", err)
	}
	return f.finish(n, intent.Intent{Kind: intent.Pay, To: &payee, Mint: &m.Mint, Amount: base, Fee: intent.Fee(base, n.FeeBps)})
}

func priced(n *intent.Network, amount, mint string) (intent.Mint, uint64, error) {
	m, err := Mint(n, mint)
	if err != nil {
		return m, 0, err
	}
	base, err := Amount(amount, m)
	return m, base, err
}

// Ask offers an item (name, or issuer/name) or, with a quantity, goods of a mint, for a whole price. To, if any, is the only one
// who may buy.
func (f *Builder) Ask(n *intent.Network, item, quantity, price, mint, to string) (*intent.Intent, error) {
	m, base, err := priced(n, price, mint)
	if err != nil {
		return nil, err
	}
	i := intent.Intent{Kind: intent.Ask, Mint: &m.Mint, Amount: base}
	if to != "" {
		buyer, err := intent.ParseKey(to)
		if err != nil {
			return nil, invalid("the buyer: %v", err)
		}
		i.To = &buyer
	}

	goods, notGoods := Mint(n, item)
	switch {
	case quantity == "" && notGoods == nil:
		return nil, invalid("%s is a mint: give the quantity that is offered with --quantity", item)
	case quantity != "" && notGoods != nil:
		return nil, invalid("only goods of a mint have a quantity: %v", notGoods)
	case quantity != "":
		i.Item = goods.Mint.String()
		if i.Quantity, err = Amount(quantity, goods); err != nil {
			return nil, err
		}
	default:
		i.Item = ItemName(f.From, item)
	}
	return f.finish(n, i)
}

// ItemName returns an item's full name. A name without an issuer belongs to the given one.
func ItemName(issuer intent.Key, name string) string {
	if strings.Contains(name, "/") {
		return name
	}
	return issuer.String() + "/" + name
}

// Buy builds a buy of an ask at its price.
func (f *Builder) Buy(n *intent.Network, ask intent.ID, mint intent.Key, price uint64) (*intent.Intent, error) {
	return f.finish(n, intent.Intent{Kind: intent.Buy, Ask: &ask, Mint: &mint, Amount: price, Fee: intent.Fee(price, n.FeeBps)})
}

// Price reads the price of an ask.
func Price(n *intent.Network, price, mint string) (intent.Key, uint64, error) {
	m, base, err := priced(n, price, mint)
	return m.Mint, base, err
}

// Cancel builds a cancel of the intent with a nonce.
func (f *Builder) Cancel(n *intent.Network, nonce uint64) (*intent.Intent, error) {
	return f.finish(n, intent.Intent{Kind: intent.Cancel, Nonce: nonce})
}

// Issue builds an issue of an item in the wallet's own namespace. to is its first owner; "" is the wallet.
func (f *Builder) Issue(n *intent.Network, name, to string) (*intent.Intent, error) {
	owner := f.From
	if to != "" {
		var err error
		if owner, err = intent.ParseKey(to); err != nil {
			return nil, invalid("the first owner: %v", err)
		}
	}
	return f.finish(n, intent.Intent{Kind: intent.Issue, To: &owner, Item: ItemName(f.From, name)})
}

// Session builds a session, which permits a key to spend up to a volume of a mint. The key can also cancel.
func (f *Builder) Session(n *intent.Network, key, volume, mint string, actions []string) (*intent.Intent, error) {
	m, base, err := priced(n, volume, mint)
	if err != nil {
		return nil, err
	}
	k, err := intent.ParseKey(key)
	if err != nil {
		return nil, invalid("the session key: %v", err)
	}
	i := intent.Intent{Kind: intent.Session, To: &k, Mint: &m.Mint, MaxVolume: base}
	for _, a := range actions {
		i.Actions = append(i.Actions, intent.Action(a))
	}
	i.Actions = WithCancel(i.Actions)
	return f.finish(n, i)
}

// WithCancel returns the actions of an ordinary session in their order, with cancel unless there are none. A key can
// cancel only its own intents, and without that action one of them could hold its nonce until it expires.
func WithCancel(actions []intent.Action) []intent.Action {
	if len(actions) == 0 {
		return nil
	}

	return slices.Compact(slices.Sorted(slices.Values(append(slices.Clone(actions), "cancel"))))
}

// Revoke builds a revoke of all sessions of a key.
func (f *Builder) Revoke(n *intent.Network, key string) (*intent.Intent, error) {
	k, err := intent.ParseKey(key)
	if err != nil {
		return nil, invalid("the session key: %v", err)
	}
	return f.finish(n, intent.Intent{Kind: intent.Revoke, To: &k})
}
