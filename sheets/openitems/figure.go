package openitems

import (
	"cmp"
	"math/big"
	"math/bits"
	"strings"

	"github.com/phantom-paradox/paradox/internal/userfile"
)

// A figure is an exact number with a sign, in units of the last decimal place that an amount can have.
// An amount needs 124 bits, so no sum of a file overflows. Unlike big.Int it needs no allocation per row.
type figure struct {
	top       int64
	high, low uint64
}

func figureOf(a userfile.Amount, negative bool) figure {
	scale := uint64(1)
	for range userfile.MaxPlaces - a.Places {
		scale *= 10
	}

	var f figure

	f.high, f.low = bits.Mul64(a.Digits, scale)
	if negative {
		return f.negated()
	}

	return f
}

func (f figure) plus(g figure) figure {
	low, carry := bits.Add64(f.low, g.low, 0)
	high, carry := bits.Add64(f.high, g.high, carry)

	return figure{top: f.top + g.top + int64(carry&1), high: high, low: low}
}

func (f figure) negated() figure {
	return figure{top: ^f.top, high: ^f.high, low: ^f.low}.plus(figure{low: 1})
}

func (f figure) minus(g figure) figure { return f.plus(g.negated()) }

func (f figure) isZero() bool { return f == figure{} }

func (f figure) abs() figure {
	if f.top < 0 {
		return f.negated()
	}

	return f
}

func (f figure) exceeds(g figure) bool {
	return cmp.Or(cmp.Compare(f.top, g.top), cmp.Compare(f.high, g.high), cmp.Compare(f.low, g.low)) > 0
}

// isNear reports whether two figures differ by no more than the rounding of taxes can cause: two cents.
func (f figure) isNear(g figure) bool {
	return !f.minus(g).abs().exceeds(figureOf(userfile.Amount{Digits: 2, Places: 2}, false))
}

// String returns the figure as a decimal number.
func (f figure) String() string {
	n := big.NewInt(f.top)
	for _, word := range []uint64{f.high, f.low} {
		n.Lsh(n, 64).Add(n, new(big.Int).SetUint64(word))
	}

	one := new(big.Int).SetUint64(figureOf(userfile.Amount{Digits: 1}, false).low)
	text := new(big.Rat).SetFrac(n, one).FloatString(userfile.MaxPlaces)

	return strings.TrimSuffix(strings.TrimRight(text, "0"), ".")
}
