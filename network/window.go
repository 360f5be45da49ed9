package network

import (
	"fmt"
	"time"
)

const (
	// MinSlice is the least slice_ms. At that pace a leader sends 30 of the 50 envelopes per second that
	// other nodes pass on.
	MinSlice = 100
	// MinWindow is the shortest window in milliseconds. The time of a height is in whole seconds.
	MinWindow = 1_000
	// WindowsPerDelay is how many windows the withdraw delay, the drop time and the life of an intent
	// must hold. A confirmation counts for two, and the vault cannot void it within two and a half.
	WindowsPerDelay = 5

	// largeCommittee is the number of members above which founding proposes largeSlice: the votes that
	// a member verifies per slice grow with the committee.
	largeCommittee = 10
	largeSlice     = 250

	// afterVoid is how many seconds a voided payment should have left: the lifetime of one without a window.
	afterVoid = 30 * 60
)

// SetWindow makes the network confirm intents at once and settle their net after at most window. It
// sets the parameters that founding proposes for so many members. Validate checks the result.
func (p *Params) SetWindow(window time.Duration, members int) {
	p.MaxWait, p.Tick, p.BundleAge, p.Slice = window.Milliseconds(), window.Milliseconds()/3, 0, MinSlice
	if members > largeCommittee {
		p.Slice = largeSlice
	}
}

// paymentLifetime returns the default lifetime of a payment in seconds, or 0 without a window. As far
// as max_age allows, it outlasts the delays after which the vault can void a confirmation.
func (f *File) paymentLifetime() int64 {
	if f.Params.Slice == 0 {
		return 0
	}
	return min(int64(max(f.DropTime, f.WithdrawDelay))+afterVoid, f.MaxAge.Default)
}

// FitMaxAge raises max_age.default of a network with a window until a payment can outlast a rollback by
// half an hour. It reports whether that was necessary.
func (f *File) FitMaxAge() bool {
	least := int64(f.DropTime) + afterVoid
	if f.Params.Slice == 0 || f.MaxAge.Default >= least {
		return false
	}
	f.MaxAge.Default = least
	return true
}

// validateWindow checks the parameters of a network with a window.
func (f *File) validateWindow() error {
	p := &f.Params
	if p.Slice == 0 {
		return nil
	}

	if p.MaxWait < MinWindow {
		return &Error{"params.max_wait_ms", fmt.Sprintf("is %d", p.MaxWait), "a window must last at least a second"}
	}
	if err := checkRange("params.slice_ms", p.Slice, MinSlice, p.MaxWait); err != nil {
		return err
	}

	shortest := min(int64(f.WithdrawDelay), int64(f.DropTime), f.MaxAge.Default, f.MaxAge.Ask, f.MaxAge.Session)
	if longest := shortest * 1000 / WindowsPerDelay; p.MaxWait > longest {
		return &Error{"params.max_wait_ms", fmt.Sprintf("is %d", p.MaxWait), fmt.Sprintf(
			"the window can last at most %v, a fifth of the shortest of withdraw_delay, drop_time and max_age",
			time.Duration(longest)*time.Millisecond)}
	}
	return nil
}
