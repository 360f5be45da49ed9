package testnet

import (
	"fmt"
	"time"

	"github.com/phantom-paradox/paradox/network"
)

// checkWindow reports a window that the network file cannot have, before anything is founded.
func (o *Options) checkWindow() error {
	longest := time.Duration(maxAge().Default) * time.Second / network.WindowsPerDelay
	least := network.WindowsPerDelay * o.Window
	switch {
	case o.Window == 0:
		return nil
	case o.Window < time.Second || o.Window > longest:
		return &OptionError{"--window", fmt.Sprintf("%s is not 1s to %s", o.Window, longest), "try 5s"}
	case o.WithdrawDelay != 0 && o.WithdrawDelay < least, o.DropTime != 0 && o.DropTime < least:
		return &OptionError{"--window", fmt.Sprintf("%s needs a withdraw delay and a drop time of %s", o.Window, least),
			"raise --withdraw-delay and --drop-time, or omit them"}
	}
	return nil
}

// NoWindow explains what a public testnet lacks that is founded without a window.
const NoWindow = "without --window, payments by hand settle alone and net nothing, and x402 and prompt sessions do " +
	"not work. A testnet cannot get a window later: found it with --window 10s --prompt-sessions"

// setWindow gives a new testnet a window, unless that is 0, and delays that are long enough for it.
func setWindow(f *network.File, window time.Duration) {
	if window <= 0 {
		return
	}

	f.Params.SetWindow(window, len(f.Members))
	least := uint64((network.WindowsPerDelay*window + time.Second - 1) / time.Second)
	f.WithdrawDelay, f.DropTime = max(f.WithdrawDelay, least), max(f.DropTime, least)
	f.FitMaxAge()
}
