package wallet

import (
	"github.com/phantom-paradox/paradox/chain/vault"
	"github.com/phantom-paradox/paradox/network"
)

// A WithdrawalStep is the next step of a withdrawal.
type WithdrawalStep uint8

// The steps.
const (
	StepRequest WithdrawalStep = iota + 1 // request it: nothing is requested yet
	StepEmpty                             // something is requested, but the entry is empty
	StepUnlock                            // wait: for the unlock time, or for the network to settle a height that knows the request
	StepPending                           // wait: a height that does not know the request is being settled; it settles, or can be dropped
	StepDrop                              // that height is not completed: drop it
	StepTake                              // withdraw it now
)

// A WithdrawalStatus is the progress of a withdrawal. It follows from the vault program's rules and the vault's accounts alone.
type WithdrawalStatus struct {
	Step         WithdrawalStep
	Amount       uint64 // what would be paid now
	Time         uint64 // unix seconds from which it continues even if the network does nothing; for StepUnlock and StepPending
	Acknowledged bool   // the network has acknowledged the request, so no header can spend the amount any more
	Height       uint64 // the pending height; for StepPending and StepDrop
}

// ExpectedRelease returns the time by which a running network has normally settled a height that
// knows an entry's request, in unix seconds. It is never after the entry's unlock time.
//
// The request has to be finalised, which takes about the gap, and older than the cut margin. The
// round then starts within max_wait_ms, and is decided and settled within about a view.
func ExpectedRelease(f *network.File, e vault.Entry) uint64 {
	const slotMillis = 400 // the longest on Solana's clusters

	p := f.Params
	millis := (f.Gap+p.CutMargin)*slotMillis + uint64(max(p.MaxWait+p.ViewTimeout, 0))
	requested := e.Unlock - min(e.Unlock, f.WithdrawDelay)
	return min(requested+(millis+999)/1000, e.Unlock)
}

// NextClosingStep returns the progress of closing an entry, which goes as a withdrawal of everything does. The entry may be empty.
func NextClosingStep(v *vault.Vault, e vault.Entry, clock vault.Clock) WithdrawalStatus {
	if e.Requested != vault.Everything {
		return WithdrawalStatus{Step: StepRequest}
	}
	has := e.Available
	e.Available = max(has, 1)
	r := NextStep(v, e, clock)
	r.Amount = has
	return r
}

// NextStep returns the progress of a withdrawal from an entry at a moment of the cluster.
func NextStep(v *vault.Vault, e vault.Entry, clock vault.Clock) WithdrawalStatus {
	now := uint64(max(clock.Time, 0))
	known, begun := v.Floor, false
	if p := v.Pending; p != nil {
		known, begun = p.Cut, p.CreditsBegun
	}

	r := WithdrawalStatus{Amount: min(e.Requested, e.Available), Acknowledged: e.Request <= known}
	switch {
	case e.Requested == 0:
		return WithdrawalStatus{Step: StepRequest}
	case r.Amount == 0 && (v.Pending == nil || r.Acknowledged): // else the pending height may hold the money
		r.Step = StepEmpty
	case r.Acknowledged && !begun:
		r.Step = StepTake
	case v.Pending != nil:
		r.Height, r.Time = v.Pending.Height, v.Pending.Since+v.DropTime+1

		if r.Step = StepPending; v.Pending.Reversing || now >= r.Time {
			r.Step = StepDrop
		}
	case now < e.Unlock:
		r.Step, r.Time = StepUnlock, e.Unlock
	default:
		r.Step = StepTake
	}

	return r
}
