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

// checkFoundedWindow reports a window that differs from that of the testnet to be continued.
func (r *running) checkFoundedWindow() error {
	if r.o.Window == 0 {
		return nil
	}
	f, err := loadNetwork(r.home)
	if err != nil {
		return err
	}

	has := "without one"
	if p := f.Params; p.Slice > 0 && p.MaxWait == r.o.Window.Milliseconds() {
		return nil
	} else if p.Slice > 0 {
		has = fmt.Sprintf("with %s", time.Duration(p.MaxWait)*time.Millisecond)
	}
	return &OptionError{"--window", fmt.Sprintf("%s, but this testnet was founded %s", r.o.Window, has),
		"leave the flag out, or take another --home"}
}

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
