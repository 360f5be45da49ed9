package testnet

import (
	"testing"
	"time"

	"github.com/phantom-paradox/paradox/network"
)

func TestAWindowGetsDelaysOfFiveTimesItsLength(t *testing.T) {
	f := &network.File{WithdrawDelay: network.LocalWithdrawDelay, DropTime: network.LocalDropTime}
	setWindow(f, 20*time.Second)
	if f.WithdrawDelay != network.LocalWithdrawDelay || f.DropTime != 100 {
		t.Errorf("got delays of %d and %d s, want %d and 100", f.WithdrawDelay, f.DropTime, network.LocalWithdrawDelay)
	}

	for _, o := range []Options{
		{Window: time.Millisecond}, {Window: time.Hour}, {Window: 5 * time.Second, DropTime: 24 * time.Second},
	} {
		if err := o.Validate(); err == nil {
			t.Errorf("window %s with a drop time of %s: got no error, want one", o.Window, o.DropTime)
		}
	}
}
