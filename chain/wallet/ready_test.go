package wallet_test

import (
	"testing"

	"github.com/phantom-paradox/paradox/chain/vault"
	"github.com/phantom-paradox/paradox/chain/wallet"
	"github.com/phantom-paradox/paradox/network"
)

func TestAWithdrawalIsExpectedInSecondsAndNoLaterThanItsUnlock(t *testing.T) {
	const requested = 1_800_000_000
	for delay, want := range map[uint64]uint64{3600: 50, 8: 8} {
		f := &network.File{WithdrawDelay: delay, Gap: 32, Params: network.DefaultParams()}
		if got := wallet.ExpectedRelease(f, vault.Entry{Unlock: requested + delay}) - requested; got != want {
			t.Errorf("with a delay of %d s: got a wait of %d s, want %d", delay, got, want)
		}
	}
}
