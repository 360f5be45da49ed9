package testnet

import (
	"testing"
	"time"
)

// web3.js signs with a blockhash for up to 30 seconds after it asked for it, whatever the length of a slot.
func TestABlockhashLastsAMinuteAtEachPace(t *testing.T) {
	for _, p := range []Pace{Quick, Alpenglow, TowerBFT} {
		c := p.chainConfig("", "")
		if got := time.Duration(c.HashSlots) * c.SlotTime; got < time.Minute-c.SlotTime || got > time.Minute {
			t.Errorf("%s: got %s, want a minute", p, got)
		}
	}
}

func TestABlockhashLastsHalfAMinuteAtSolanasPace(t *testing.T) {
	c := Solana.chainConfig("", "")
	if got := time.Duration(c.HashSlots) * c.SlotTime; got != 30*time.Second || c.SlotTime != 200*time.Millisecond {
		t.Errorf("got %s in slots of %s, want 30s in slots of 200ms", got, c.SlotTime)
	}
}

// The chains in which this program sets the pace run at each of them.
func TestEachPaceOnModelAndVM(t *testing.T) {
	for _, on := range []Chain{Model, SVM} {
		for _, p := range []Pace{Quick, Solana, Alpenglow, TowerBFT} {
			if err := (&Options{Chain: on, Pace: p}).Validate(); err != nil {
				t.Errorf("%s at the pace %s: got %v, want no error", on, p, err)
			}
		}
	}
}

func TestTheTickFollowsThePace(t *testing.T) {
	for p, want := range map[Pace]time.Duration{Quick: 250 * time.Millisecond, Alpenglow: time.Second} {
		if got := p.tick(); got != want {
			t.Errorf("%s: got a tick of %s, want %s", p, got, want)
		}
	}
}
