package cli

import (
	"fmt"
	"strconv"
	"time"

	"github.com/phantom-paradox/paradox/network"
)

// testnetSlot is the slot in which the flags of a testnet count.
const testnetSlot = 40 * time.Millisecond

// A delayFlag is a length of time with its unit, or a bare number of slots.
type delayFlag struct {
	time  time.Duration
	slots uint64
}

// UnmarshalText implements encoding.TextUnmarshaler.
func (d *delayFlag) UnmarshalText(text []byte) error {
	if length, err := time.ParseDuration(string(text)); err == nil {
		*d = delayFlag{time: length}
		return nil
	}

	slots, err := strconv.ParseUint(string(text), 10, 64)
	switch {
	case err != nil:
		return fmt.Errorf("%q is no length of time; write a number with its unit, such as 90s, 30m or 24h", text)
	case slots < network.MinSlots || slots > network.MaxSlots:
		return fmt.Errorf("a number without a unit is %d to %d slots; for seconds, write %ds",
			network.MinSlots, network.MaxSlots, slots)
	}
	*d = delayFlag{slots: slots}
	return nil
}

// duration returns the delay for slots of that length. It prints what a number of slots comes to,
// because its author may have meant seconds.
func (d delayFlag) duration(a *app, flag string, slot time.Duration) time.Duration {
	if d.slots == 0 {
		return d.time
	}
	seconds := network.SlotSeconds(d.slots, slot)
	a.note("%s: %d slots of %s are %s\n", flag, d.slots, slot, formatDelay(seconds))
	return time.Duration(seconds) * time.Second
}
