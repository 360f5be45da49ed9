package node

import (
	"fmt"
	"slices"
	"testing"

	"github.com/gagliardetto/solana-go"

	"github.com/phantom-paradox/paradox/ledger"
	"github.com/phantom-paradox/paradox/network"
	"github.com/phantom-paradox/paradox/wire"
)

// The figures must match the vault's balance and Solana's to the unit, although the fee payer also gets a top-up.
func TestAMemberEarnsWithoutAStepOfItsOperator(t *testing.T) {
	w := onLocalnet(t, 1, true, func(f *network.File) { f.FeeBps, f.Params.SettlerBps = 1000, 5000 })
	payer := publicOf(w.keys[0].FeePayer)
	entry := func() (e ledger.Entry, ok bool) {
		if s := w.nodes[0].status.Status(); s.Opening != nil {
			e, ok, _ = s.Opening.Account(payer, w.mint)
		}

		return e, ok
	}
	lamports := func() uint64 {
		n, err := w.client.Lamports(t.Context(), solana.PublicKey(payer))
		w.must(err)

		return n
	}

	w.start(0)
	w.wait("the fee payer has an entry, and no warning", func() bool {
		_, ok := entry()
		health, err := w.nodes[0].backend.Health(t.Context())

		return ok && err == nil && !slices.ContainsFunc(health.Checks, func(c wire.Check) bool { return c.Name == "rewards" })
	})

	const topUp = solana.LAMPORTS_PER_SOL

	before := lamports() + topUp
	w.must(w.client.Airdrop(t.Context(), topUp, solana.PublicKey(payer)))

	const heights = 3

	for height := range uint64(heights) {
		w.submit(0, w.pay(w.people[0], w.people[1], 100))
		w.agreed(height + 1)
	}

	e, _ := entry()
	earned := []wire.Earning{{
		Mint: w.mint, Symbol: w.file.Mints[0].Symbol, Decimals: w.file.Mints[0].Decimals, Amount: fmt.Sprint(e.Balance),
	}}

	w.halt(0)
	w.start(0)

	var got *wire.StatusSettling

	w.wait("the node has counted", func() bool {
		status, err := w.nodes[0].backend.Status(t.Context())
		if err == nil {
			got = status.Settling
		}

		return got != nil && got.Spent > 0 && got.Heights == heights
	})

	spent := before - lamports()
	if got.Spent != spent || got.Recent.Spent != spent ||
		!slices.Equal(got.Earned, earned) || !slices.Equal(got.Recent.Earned, earned) {
		t.Errorf("got %+v and recently %+v, want %d lamports spent and %+v earned", got, got.Recent, spent, earned)
	}
}
