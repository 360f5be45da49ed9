package netting

import (
	"encoding/binary"
	"errors"
	"fmt"
)

// These names keep programs compiling that were written against commit f02a454 (docs/upgrade.md).

// Line is another name for [StatementLine].
//
// Deprecated: Use [StatementLine].
type Line = StatementLine

// Mark is another name for [NonceMark].
//
// Deprecated: Use [NonceMark].
type Mark = NonceMark

// Why is another name for [Explanation].
//
// Deprecated: Use [Explanation].
type Why = Explanation

// Taken is another name for [Accepted].
//
// Deprecated: Use [Accepted].
const Taken = Accepted

// Units is another name for [FromUint64].
//
// Deprecated: Use [FromUint64].
func Units(u uint64) Int128 { return FromUint64(u) }

// View is another name for [KeyString].
//
// Deprecated: Use [KeyString].
func View(key *Key) string { return KeyString(key) }

// AddUnits is another name for [Int128.AddUint64].
//
// Deprecated: Use [Int128.AddUint64].
func (a Int128) AddUnits(u uint64) Int128 { return a.AddUint64(u) }

// SubUnits is another name for [Int128.SubUint64].
//
// Deprecated: Use [Int128.SubUint64].
func (a Int128) SubUnits(u uint64) Int128 { return a.SubUint64(u) }

// Taken is another name for [Case.AcceptedMoves].
//
// Deprecated: Use [Case.AcceptedMoves].
func (c *Case) Taken(o *Outcome) []Move { return c.AcceptedMoves(o) }

// Int128FromLE16 undoes [Int128.LE16].
//
// Deprecated: Use the fields of [Int128].
func Int128FromLE16(b [16]byte) Int128 {
	return Int128{Lo: binary.LittleEndian.Uint64(b[:8]), Hi: int64(binary.LittleEndian.Uint64(b[8:]))}
}

// Selector chooses the moves that a leader takes from its pool.
//
// Deprecated: Use [Net].
type Selector interface {
	Select(pool *Case) *Outcome
}

// Netted is the Selector that nets the pool.
//
// Deprecated: Use [Net].
type Netted struct{}

// Select nets the pool.
func (Netted) Select(pool *Case) *Outcome { return Net(pool) }

// ErrNotNetted means that netting rejects a move of a batch.
//
// Deprecated: Use the rejections of [Net].
var ErrNotNetted = errors.New("netting does not accept the whole batch")

// Verify nets a batch, and returns ErrNotNetted if a move is rejected.
//
// Deprecated: Use the rejections of [Net].
func Verify(batch *Case) (*Outcome, error) {
	o := Net(batch)
	if len(o.Rejected) == 0 {
		return o, nil
	}

	r := &o.Rejected[0]
	return nil, fmt.Errorf("%w: %d of %d moves, first %q: %s (%s)",
		ErrNotNetted, len(o.Rejected), len(batch.Moves), r.ID, r.Reason, r.Explanation.Text(r.Reason))
}
