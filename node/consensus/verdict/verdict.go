// Package verdict has the verdicts on a proposal that package batch and the rules of a height share. It is pure.
package verdict

import (
	"errors"
	"fmt"
	"time"

	"github.com/phantom-paradox/paradox/ledger"
)

// The reasons why a proposal is not made or not accepted.
var (
	// ErrNothing means that no intent can be accepted and no empty height is needed.
	ErrNothing = errors.New("nothing to propose")
	// ErrInvalid means that the proposal's leader is at fault.
	ErrInvalid = errors.New("the proposal is not valid")
	// ErrBehind means that the proposal can be checked only later.
	ErrBehind = errors.New("the proposal needs vault events that this node has not seen")
)

// ClockSkew is how far a fresh proposal's time may be from a member's clock (docs/spec/round.md).
const ClockSkew = 2 * time.Second

// OnTime compares the time of a fresh proposal with what this node's clock leads it to expect. A height
// that closes before its window ends leaves a time in the future, which the next may repeat.
func OnTime(proposed int64, expected time.Time, op *ledger.Opening) error {
	repeats := op.File().Params.Slice != 0 && proposed == op.MinTime()
	if d := expected.Sub(time.Unix(proposed, 0)); d > ClockSkew+time.Second || d < -ClockSkew && !repeats {
		return fmt.Errorf("its time was %s away from this node's clock when it came", d.Round(time.Millisecond))
	}
	return nil
}

// OnSliceTime compares a fresh slice that adds intents with this node's clock when it arrived. The first
// must make its height due one window later, and the others must come before the height is due.
func OnSliceTime(s *ledger.Slice, op *ledger.Opening, arrived time.Time) error {
	if s.Slice == 1 {
		window := time.Duration(op.File().Params.MaxWait) * time.Millisecond
		return OnTime(s.Time, arrived.Add(window), op)
	}
	if late := arrived.Sub(time.Unix(s.Time, 0)); late > ClockSkew+time.Second {
		return fmt.Errorf("it came %s after its height was due", late.Round(time.Millisecond))
	}
	return nil
}
