package settling

import (
	"errors"
	"testing"
	"time"

	"github.com/gagliardetto/solana-go"
	"github.com/gagliardetto/solana-go/rpc"

	"github.com/phantom-paradox/paradox/chain/routine"
)

// market is an endpoint that knows prices, and notes for which accounts it was asked.
type market struct {
	prices []uint64
	err    error
	hangs  bool
	asked  solana.PublicKeySlice
}

// firstPrice returns the first price of a machine that asks the market.
func (m *market) firstPrice(drafts []draft) (price uint64) {
	rules := &Machine{}
	rules.routines.Start(func(sc *routine.Scope) { price = rules.firstPrice(sc, drafts) })

	now := time.Unix(1_800_000_000, 0)
	out := rules.Step(routine.Input{Now: now})
	m.asked = out.Requests[0].What.(Prices).Written

	if m.hangs {
		rules.Step(routine.Input{Now: out.Wake})

		return price
	}

	var blocks []rpc.PriorizationFeeResult
	for _, p := range m.prices {
		blocks = append(blocks, rpc.PriorizationFeeResult{PrioritizationFee: p})
	}

	rules.Step(routine.Input{Now: now, Answers: []routine.Answer{{ID: out.Requests[0].ID, Value: blocks, Err: m.err}}})

	return price
}

// blocks are the prices of so many blocks each.
func blocks(counts map[uint64]int) (out []uint64) {
	for price, n := range counts {
		for range n {
			out = append(out, price)
		}
	}
	return out
}

// TestFirstPrice: a job begins with the price of half of the recent blocks, within the bounds.
func TestFirstPrice(t *testing.T) {
	for what, c := range map[string]struct {
		market
		want uint64
	}{
		"no one pays":                 {market{prices: blocks(map[uint64]int{0: 150})}, basePrice},
		"half of the blocks are dear": {market{prices: blocks(map[uint64]int{0: 75, 40_000: 75})}, 40_000},
		"fewer than half are":         {market{prices: blocks(map[uint64]int{0: 76, 40_000: 74})}, basePrice},
		"a quiet cluster has few":     {market{prices: blocks(map[uint64]int{40_000: 74})}, basePrice},

		"a price beyond what is paid":   {market{prices: blocks(map[uint64]int{1 << 63: 150})}, maxPrice},
		"an endpoint without an answer": {market{hangs: true}, basePrice},
		"an endpoint without a method":  {market{err: errors.New("method not found")}, basePrice},
	} {
		if got := c.firstPrice(nil); got != c.want {
			t.Errorf("%s: got %d, want %d", what, got, c.want)
		}
	}
}

// TestTheAccountsThatAreWritten: the price is asked for the accounts that the transactions write, each once, and at
// most 128.
func TestTheAccountsThatAreWritten(t *testing.T) {
	var drafts []draft
	for n := range byte(200) {
		metas := solana.AccountMetaSlice{solana.Meta(solana.PublicKey{1}).WRITE(), solana.Meta(solana.PublicKey{2}), solana.Meta(solana.PublicKey{3, n}).WRITE()}
		drafts = append(drafts, draft{ixs: []solana.Instruction{solana.NewInstruction(solana.MemoProgramID, metas, nil)}})
	}

	m := &market{}
	m.firstPrice(drafts)
	if len(m.asked) != priceAccounts || m.asked[0] != (solana.PublicKey{1}) || m.asked[1] != (solana.PublicKey{3}) || m.asked[2] != (solana.PublicKey{3, 1}) {
		t.Errorf("got %d accounts, the first %v, want the first %d that are written", len(m.asked), m.asked[:3], priceAccounts)
	}
}
