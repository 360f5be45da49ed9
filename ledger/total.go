package ledger

import (
	"encoding/binary"
	"math/bits"

	"github.com/phantom-paradox/paradox/intent"
)

// A total is the sum of a mint's balances. It can exceed 64 bits on revision 1 of the vault, where
// an issuer that takes tokens out of a purse can deposit them again without a bound.
type total struct{ low, high uint64 }

// replace exchanges one balance of the sum for another.
func (t *total) replace(old, now uint64) {
	low, borrow := bits.Sub64(t.low, old, 0)
	low, carry := bits.Add64(low, now, 0)
	t.low, t.high = low, t.high-borrow+carry
}

// encode returns 8 bytes, or 16 for a sum that needs them.
func (t *total) encode() []byte {
	b := binary.LittleEndian.AppendUint64(nil, t.low)
	if t.high != 0 {
		b = binary.LittleEndian.AppendUint64(b, t.high)
	}
	return b
}

func readTotal(s Store, mint intent.Key) (total, error) {
	v, err := s.Get(mintKey(mint))
	switch {
	case err != nil || v == nil:
		return total{}, err
	case len(v) == 8:
		return total{low: binary.LittleEndian.Uint64(v)}, nil
	case len(v) == 16:
		return total{binary.LittleEndian.Uint64(v), binary.LittleEndian.Uint64(v[8:])}, nil
	}
	return total{}, corruptError("a total", v)
}

// Inflated reports whether the balances of a mint sum to more than 2^64 - 1. No height moves such a
// mint, because a credit could overflow. Withdrawals go on, and can end it.
func (v *StateReader) Inflated(mint intent.Key) (bool, error) {
	sum, err := readTotal(v.table, mint)
	return sum.high != 0, err
}

// isInflated is Inflated of the opening, read once for each mint.
func (c *checker) isInflated(mint intent.Key) bool {
	is, seen := c.inflated[mint]
	if !seen {
		var err error
		is, err = c.o.Inflated(mint)
		c.fail(err)
		c.inflated[mint] = is
	}
	return is
}
