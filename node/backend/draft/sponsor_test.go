package draft_test

import (
	"testing"

	"github.com/gagliardetto/solana-go"

	"github.com/phantom-paradox/paradox/chain/wallet"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/wire"
)

func TestASponsorNeedsTheSOLThatItsWalletLacks(t *testing.T) {
	c := newCounter(t)
	m := ask(pauper, wire.MoveDeposit, 5)
	c.refuses(m, "the wallet has 0 SOL")

	m.FeePayer = address('x')
	c.refuses(m, "the fee payer has 0 SOL")

	m.FeePayer = address(alice)
	raw, err := wallet.Sign(c.draft(m).Transaction, key(pauper))
	c.must(err)
	raw, err = wallet.Sign(raw, key(alice))
	c.must(err)
	_, err = c.RelayMove(t.Context(), raw)
	c.must(err)
	c.must(c.cluster.Advance(4))
	c.has(pauper, 65, 35)

	m.Mint = intent.Key(solana.WrappedSol)
	m.Wrap = true
	c.refuses(m, "the wallet has 0 SOL") // What it wraps is its own.
}
