package netting

import (
	"fmt"
	"math/big"
)

// Netted is what netting did to the transfers of one mint, in base units. docs/glossary.md defines its terms, and every
// figure of savings comes from its methods.
type Netted struct {
	// Owed is the sum of all transfers: payments, prices, fees, and tokens that were sold.
	Owed Int128 `json:"owed"`
	// Moved is the sum of the balances' increases. It is at most Owed, since each increase comes from a transfer.
	Moved Int128 `json:"moved"`
}

// Add returns the sums of two settlements that were netted apart.
func (n Netted) Add(other Netted) Netted {
	return Netted{Owed: n.Owed.Add(other.Owed), Moved: n.Moved.Add(other.Moved)}
}

// Saved returns what was owed and did not have to move.
func (n Netted) Saved() Int128 { return n.Owed.Sub(n.Moved) }

// Percent returns Saved in percent of Owed, such as "72.7". It rounds down, and is "0" only if nothing was saved.
func (n Netted) Percent() string {
	switch tenths := n.savedOf(1000); {
	case tenths == 0 && n.Saved().Sign() > 0:
		return "<0.1"
	case tenths%10 == 0:
		return fmt.Sprint(tenths / 10)
	default:
		return fmt.Sprintf("%d.%d", tenths/10, tenths%10)
	}
}

// savedOf returns how many of some equal parts of Owed were saved, rounded down.
func (n Netted) savedOf(parts int64) int64 {
	if n.Owed.Sign() == 0 {
		return 0
	}

	saved := n.Saved().Big()

	return saved.Mul(saved, big.NewInt(parts)).Quo(saved, n.Owed.Big()).Int64()
}
