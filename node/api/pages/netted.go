package pages

import (
	"fmt"
	"math/big"
	"slices"
	"strconv"
	"strings"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/wire"
)

// A saving has the figures of a mint in its own unit.
type saving struct {
	Mint                        intent.Key
	Symbol                      string
	Owed, Moved, Saved, Percent string
}

// savings formats figures with a function that takes base units and a mint's decimals.
func (l *leaf) savings(list []wire.Netted, format func(string, uint8) string) []saving {
	out := make([]saving, len(list))

	for i, n := range list {
		m := l.mint(n.Mint)
		out[i] = saving{Mint: n.Mint, Symbol: m.Symbol, Owed: format(n.Owed, m.Decimals),
			Moved: format(n.Moved, m.Decimals), Saved: format(n.Saved, m.Decimals), Percent: n.Percent}
	}

	return out
}

// NettedIn returns the exact figures of one height.
func (l *leaf) NettedIn(o wire.Outcome) []saving { return l.savings(o.Netted, inUnits) }

// Totals returns the rounded figures of all heights that the node has counted.
func (l *leaf) Totals() []saving {
	if l.Activity == nil || l.Activity.Savings == nil {
		return nil
	}

	return l.savings(l.Activity.Savings.Mints, rounded)
}

// IsNothing reports whether all that was owed had to move.
func (s saving) IsNothing() bool { return s.Saved == "0" }

// HasSaved reports whether netting has saved anything in the heights that the node has counted.
func (l *leaf) HasSaved() bool {
	return slices.ContainsFunc(l.Totals(), func(s saving) bool { return !s.IsNothing() })
}

// CountsAllHeights reports whether the totals leave out no height of the network.
func (l *leaf) CountsAllHeights() bool {
	a := l.Activity

	return a == nil || a.Height == 0 || (a.Savings != nil && a.Savings.Heights == a.Height)
}

// Trend returns the points of a line in a box of 240 by 40: the percentage saved of a mint in the last heights.
// It is empty if there are too few.
func (l *leaf) Trend(mint intent.Key) string {
	var points []string

	for i, height := range l.Activity.Heights {
		for _, n := range height.Netted {
			if percent, err := strconv.ParseFloat(strings.TrimPrefix(n.Percent, "<"), 64); err == nil && n.Mint == mint {
				points = append(points, fmt.Sprintf("%d,%.1f", 240*i/max(1, len(l.Activity.Heights)-1), 38-0.36*percent))
			}
		}
	}

	if len(points) < 2 {
		return ""
	}

	return strings.Join(points, " ")
}

// A speed is a time that a visitor gets even when nothing nets, and what it measures.
type speed struct{ Time, What string }

// Speed returns how soon a payment is confirmed or else decided, or nil if the node has not seen one.
func (l *leaf) Speed() *speed {
	if l.Activity == nil {
		return nil
	}

	if ms := l.Activity.Confirmed; ms > 0 {
		return &speed{Time: duration(ms), What: "to confirm a payment (median)"}
	}

	for _, p := range slices.Backward(l.Activity.Heights) {
		if p.Decided > 0 {
			return &speed{Time: duration(p.Decided), What: fmt.Sprint("for the members to decide height ", p.Height)}
		}
	}

	return nil
}

func duration(ms int64) string {
	if ms < 950 {
		return fmt.Sprint(ms, " ms")
	}

	return seconds(ms)
}

// rounded formats base units for a glance: millions and above by name, whole units from 1,000 on, two
// decimals from 1 on, and two significant digits below that, so that no amount reads as zero.
func rounded(text string, decimals uint8) string {
	n, ok := new(big.Int).SetString(text, 10)
	if !ok {
		return text
	}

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
