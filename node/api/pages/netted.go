package pages

import (
	"math/big"
	"slices"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/wire"
)

// A saving compares what was owed in a mint with what had to move. Its amounts are rounded.
type saving struct {
	Mint          intent.Key
	Symbol        string
	Owed, Unmoved string
	Share         int64 // Share is Unmoved in percent of Owed, rounded down.
}

// NettedIn returns the savings of one height.
func (l *leaf) NettedIn(o wire.Outcome) []saving {
	var out []saving
	for _, m := range l.network.Mints {
		if s, ok := savingOf(m, o.Gross[m.Mint.String()], o.Net[m.Mint.String()]); ok {
			out = append(out, s)
		}
	}
	return out
}

// NettedSince returns the savings of all heights that the node has counted.
func (l *leaf) NettedSince(a *wire.Activity) []saving {
	var out []saving
	for _, m := range a.Mints {
		if s, ok := savingOf(l.mint(m.Mint), m.Gross.String(), m.Net.String()); ok {
			out = append(out, s)
		}
	}
	return out
}

// IsNothing reports whether all that was owed had to move.
func (s saving) IsNothing() bool { return s.Unmoved == "0" }

// HasSaved reports whether netting has saved anything in the heights that the node has counted.
func (l *leaf) HasSaved(a *wire.Activity) bool {
	return a != nil && slices.ContainsFunc(l.NettedSince(a), func(s saving) bool { return !s.IsNothing() })
}

// savingOf takes volumes in base units, and returns false if nothing was owed. The net includes the
// fees, so it exceeds the gross where nothing nets.
func savingOf(m intent.Mint, grossText, netText string) (saving, bool) {
	gross, hasGross := new(big.Int).SetString(grossText, 10)
	net, hasNet := new(big.Int).SetString(netText, 10)
	if !hasGross || !hasNet || gross.Sign() <= 0 {
		return saving{}, false
	}

	unmoved := new(big.Int)
	if gross.Cmp(net) > 0 {
		unmoved.Sub(gross, net)
	}
	share := new(big.Int).Mul(unmoved, big.NewInt(100))
	share.Quo(share, gross)
	return saving{m.Mint, m.Symbol, rounded(gross, m.Decimals), rounded(unmoved, m.Decimals), share.Int64()}, true
}

// rounded formats base units for a glance: millions and above by name, whole units from 1,000 on, two
// decimals from 1 on, and two significant digits below that, so that no amount reads as zero.
func rounded(n *big.Int, decimals uint8) string {
	digits, name := len(n.String()), ""
	if groups := min((digits-int(decimals)-1)/3, 4); groups >= 2 {
		decimals += uint8(3 * groups)
		name = []string{" million", " billion", " trillion"}[groups-2]
	}

	places := int(decimals)
	dropped := max(0, min(places, digits)-2)
	if digits-places > 3 {
		dropped = places
	}

	step := new(big.Int).Exp(big.NewInt(10), big.NewInt(int64(dropped)), nil)
	near := new(big.Int).Rsh(step, 1)
	near.Add(near, n).Quo(near, step).Mul(near, step)
	return inUnits(near.String(), decimals) + name
}
