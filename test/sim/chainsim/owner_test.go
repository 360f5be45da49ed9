package chainsim_test

import (
	"testing"

	"github.com/gagliardetto/solana-go"

	"github.com/phantom-paradox/paradox/chain"
	"github.com/phantom-paradox/paradox/chain/vault"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/ledger"
	"github.com/phantom-paradox/paradox/network"
	"github.com/phantom-paradox/paradox/test/sim/chainsim"
)

// TestASignerWithoutAnEd25519KeyWithdraws uses a cluster that does not look at signatures, because no machine verifies
// those of version 2 yet. In chain/svm, TestAProgramOwnsAnEntry withdraws for such an address from the real program.
func TestASignerWithoutAnEd25519KeyWithdraws(t *testing.T) {
	owner := intent.Key{2}
	if intent.OnCurve(owner) {
		t.Fatalf("got %s on the curve, want an address without a key", owner)
	}

	mint := intent.Key{5}
	file := &network.File{
		Version: network.Version, ProgramID: intent.Key{3}, WithdrawDelay: 40, DropTime: 5, Gap: network.LocalGap,
		FeeOwner: intent.Key{4}, Mints: []intent.Mint{{Mint: mint}}, Params: network.LocalParams(),
		Members: []network.Member{{Key: intent.Key(chainsim.Key("member").PublicKey()), Weight: 1}},
	}
	c := chainsim.NewCluster(file)

	for i, ix := range []solana.Instruction{
		c.Addr.CreateVault(c.Payer, chain.Founding(file)),
		c.Addr.AddPurse(c.Payer, mint),
		c.Addr.OpenEntry(c.Payer, mint, owner, 1),
		c.Addr.Deposit(c.Payer, c.Tokens, mint, 1, 70),
		c.Addr.Request(solana.PublicKey(owner), mint, 1, 70),
		c.Addr.Withdraw(solana.PublicKey(owner), c.Tokens, mint, 1),
	} {
		c.Clock = vault.Clock{Slot: c.Clock.Slot + 1000, Time: c.Clock.Time + 400}
		if err := c.Execute(ix); err != nil {
			t.Fatalf("instruction %d: got %v, want no error", i, err)
		}
	}

	if got := c.Events[len(c.Events)-1]; got.Tag != ledger.EventWithdraw || got.Amount != 70 {
		t.Errorf("got %+v, want a withdrawal of 70", got)
	}
}
