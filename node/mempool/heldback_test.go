package mempool

import (
	"testing"

	"github.com/phantom-paradox/paradox/intent"
)

// emptyWallets is a gate at which no wallet has a balance.
type emptyWallets struct{ openGate }

func (emptyWallets) Funded(intent.Key) bool { return false }

func TestAHeightHoldsBackAWalletNearALimit(t *testing.T) {
	payment := func(nonce uint64) Candidate { return pay(t, 0, nonce, 1) }
	for name, c := range map[string]struct {
		gate Gate
		most int
		// The nth intent is the first with which the wallet is held back.
		n    uint64
		next func(nonce uint64) Candidate
	}{
		"session keys":        {openGate{}, MaxIntents, 896, func(n uint64) Candidate { return bySession(t, 0, n) }},
		"cancels":             {openGate{}, MaxIntents, 56, func(n uint64) Candidate { return cancel(t, 0, n) }},
		"revocations":         {openGate{}, MaxIntents, 14, func(n uint64) Candidate { return revoke(t, 0, n) }},
		"a wallet paid since": {emptyWallets{}, MaxIntents, 56, payment},
		"a pool that fills":   {openGate{}, 8, 6, payment},
		"a nonce window":      {openGate{}, MaxIntents, 3, func(n uint64) Candidate { return payment(1 + (n-1)*448) }},
	} {
		p := open(t, newDisk(), c.gate)

		p.most = c.most
		for n := uint64(1); n <= c.n; n++ {
			next := c.next(n)
			if err := add(t, p, next)[0]; err != nil {
				t.Fatalf("%s: intent %d: %v", name, n, err)
			}
			if n == 1 {
				p.Confirm([]intent.ID{next.ID}, 7, 0)
			}
			if got, want := p.HoldsBack(7), n == c.n; got != want {
				t.Fatalf("%s: with %d intents: got %t, want %t", name, n, got, want)
			}
		}

		p.Release(7)
		if p.HoldsBack(7) {
			t.Errorf("%s: a height that holds nothing: got true, want false", name)
		}
	}
}

func TestASliceHasOnlyItsOwnWalletsExamined(t *testing.T) {
	p := open(t, newDisk(), openGate{})

	for n := range 20 {
		c := pay(t, n, 1, 1)
		if err := add(t, p, c)[0]; err != nil {
			t.Fatal(err)
		}

		p.Confirm([]intent.ID{c.ID}, 7, 0)

		if got := len(p.indexes.unexamined); got != 1 || p.HoldsBack(7) {
			t.Fatalf("slice %d: got %d wallets to examine, want 1 that is not held back", n+1, got)
		}
	}
}
