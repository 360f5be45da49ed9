package pages

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/wire"
)

// What the page of an intent says beside its signed fields.

// A purchase is what the ask of a buy offers.
type purchase struct {
	Seller intent.Key
	// Label is nil for tokens, of which Tokens has the amount.
	Label  *label
	Tokens string

	ask *intent.Signed
}

// purchaseOf returns what an intent buys, or nil if it is not a buy or this node lacks its ask.
func (s *Site) purchaseOf(ctx context.Context, l *leaf) *purchase {
	buy, err := intent.ParseJSON(l.Intent.Intent, s.Network)
	if err != nil || buy.Kind != intent.Buy {
		return nil
	}

	status, err := s.Source.Intent(ctx, *buy.Ask)
	if err != nil {
		return nil
	}

	ask, err := intent.ParseJSON(status.Intent, s.Network)
	if err != nil || ask.Kind != intent.Ask {
		return nil
	}

	if token, ok := intent.ItemMint(ask.Item); ok {
		return &purchase{Seller: ask.From, Tokens: l.Amount(token, ask.Quantity) + " " + l.Symbol(&token), ask: ask}
	}

	return &purchase{Seller: ask.From, Label: l.Label(ask.Item), ask: ask}
}

// A grant is what a standing session allows. Its intent's field expires bounds only the signature.
type grant struct {
	Wallet, Key    intent.Key
	Payees         []intent.Key
	Period         intent.Period
	Limit, Renewal string
	Ends           int64
}

// grantOf returns what an intent allows, or nil if it is not a standing session.
func (s *Site) grantOf(l *leaf) *grant {
	i, err := intent.ParseJSON(l.Intent.Intent, s.Network)
	if err != nil || !i.IsStanding() {
		return nil
	}

	g := &grant{Wallet: i.From, Key: *i.To, Payees: i.Payees, Period: i.Period, Ends: i.Ends,
		Limit: l.Amount(i.Mint, i.MaxVolume) + " " + l.Symbol(i.Mint)}

	switch {
	case i.Replaces != 0:
		g.Renewal = "as under the terms that it replaces; what the key has spent still counts"
	case i.Period != "":
		g.Renewal = fmt.Sprintf("each %s, counted from %s; what is not spent lapses", i.Period, when(i.Created))
	}

	return g
}

// explain returns the colour of an intent's state, and the sentences that go with it.
func (l *leaf) explain(i *wire.IntentStatus) (wire.HealthState, string) {
	mood := wire.Degraded
	why := "it waits for a height"

	switch {
	case i.State == wire.Settled:
		mood = wire.Healthy
		why = "Solana has finalised its height"
	case i.State == wire.Accepted:
		why = "the committee has accepted it. It is settled once Solana has finalised its height"
	case i.Confirmed != nil:
		mood = wire.Healthy
		why = fmt.Sprintf("a quorum has confirmed it. It settles with height %d", i.Confirmed.Height)
	case i.Pending != nil && i.Progress != nil && i.Progress.Funds != nil && i.Voided == nil:
		f := i.Progress.Funds
		why = fmt.Sprintf("it waits for funds: it needs %s %s, and the wallet has %s",
			l.Amount(f.Mint, f.Needs), l.Symbol(&f.Mint), l.Amount(f.Mint, f.Has))
	case i.Pending != nil:
		why = reasonOf("it waits", i.Pending)
	case i.Dropped != nil:
		mood = wire.Unhealthy
		why = reasonOf("it will not settle", i.Dropped)
	}

	if v := i.Voided; v != nil && i.Pending == nil { // The reason of a pending one has it.
		why += fmt.Sprintf(". Its confirmation in height %d became void, because %s", v.Height, v.Cause.Explain())
	}

	return mood, sentence(why)
}

func reasonOf(outcome string, why *wire.Why) string {
	detail := cmp.Or(why.Detail, strings.ReplaceAll(string(why.Code), "_", " "))

	if why.Code == intent.Cancelled {
		return outcome + ", because it was cancelled"
	}

	return fmt.Sprintf("%s: %s (`%s`)", outcome, detail, why.Code)
}

// linkOf returns the page of a field's value, or "".
func linkOf(name, value string) string {
	if _, _, isItem := intent.ItemIssuer(value); isItem && name == "item" {
		return "/item/" + value
	}

	switch {
	case name == "ask":
		return "/intent/" + value
	case slices.Contains([]string{"from", "to", "signer", "payees"}, name):
		return "/wallet/" + value
	}

	return ""
}
