package totals

import (
	"math/big"
	"strings"
)

// Units returns base units as an exact decimal number of a mint's own unit, such as -1.5.
func Units(base *big.Int, decimals uint8) string {
	if decimals == 0 {
		return base.String()
	}

	unit := new(big.Int).Exp(big.NewInt(10), big.NewInt(int64(decimals)), nil)
	text := new(big.Rat).SetFrac(base, unit).FloatString(int(decimals))

	return strings.TrimSuffix(strings.TrimRight(text, "0"), ".")
}
