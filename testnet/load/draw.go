package load

import (
	"math/rand/v2"
	"slices"

	"github.com/phantom-paradox/paradox/node/mempool"
)

// maxRedraws bounds the search for a payer with room. A run with too few wallets has none, and the
// nodes then refuse some of its intents.
const maxRedraws = 1000

// A draw chooses payers, payees and amounts. Equal configurations give equal draws.
type draw struct {
	random *rand.Rand
	// sums has, for each wallet, its weight plus those of the wallets before it.
	sums []float64
	// signed counts the intents of each wallet that are due in the current second.
	signed []int
	second int
}

func newDraw(wallets int, zipf bool) *draw {
	random := rand.New(rand.NewPCG(1, 2)) //nolint:gosec // A load has to be repeatable, not secret.
	d, sum := &draw{random: random, signed: make([]int, wallets)}, 0.0
	for rank := 1; rank <= wallets; rank++ {
		if zipf {
			sum += 1 / float64(rank)
		} else {
			sum++
		}
		d.sums = append(d.sums, sum)
	}
	return d
}

// other returns a wallet by the weights, except for one; -1 excludes none.
func (d *draw) other(except int) int {
	for {
		if wallet, _ := slices.BinarySearch(d.sums, d.random.Float64()*d.sums[len(d.sums)-1]); wallet != except {
			return wallet
		}
	}
}

// signer returns a wallet, as other does, for an intent that is due in a second of the run. It passes
// over wallets that have as many intents due in that second as a node lets them have pending.
func (d *draw) signer(second, except int) int {
	if second != d.second {
		d.second = second
		clear(d.signed)
	}

	wallet := d.other(except)
	for tries := 0; d.signed[wallet] >= mempool.MaxPerWalletFunded && tries < maxRedraws; tries++ {
		wallet = d.other(except)
	}
	d.signed[wallet]++
	return wallet
}

// amount returns 1 to 1,000 base units, so that payments rarely cancel each other exactly.
func (d *draw) amount() uint64 { return 1 + d.random.Uint64N(1000) }
