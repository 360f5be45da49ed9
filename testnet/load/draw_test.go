package load

import (
	"crypto/ed25519"
	"math"
	"slices"
	"testing"

	"github.com/phantom-paradox/paradox/node/mempool"
)

// drawn returns how often each of a configuration's wallets pays and is paid in a plan.
func drawn(t *testing.T, c Config, wallets, count int) (pays, gets []int, pairs map[[2]int]bool) {
	t.Helper()
	c.Wallets, c.List = make([]ed25519.PrivateKey, wallets), 1
	pays, gets, pairs = make([]int, wallets), make([]int, wallets), map[[2]int]bool{}
	for _, p := range (&run{Config: c}).plan(make([]uint64, wallets), count) {
		if p.wallet == p.payee {
			t.Fatalf("wallet %d pays itself, want another payee", p.wallet)
		}
		pays[p.wallet]++
		gets[p.payee]++
		pairs[[2]int{p.wallet, p.payee}] = true
	}
	return pays, gets, pairs
}

func TestPayersAndPayeesAreDrawnByTheirWeights(t *testing.T) {
	const wallets, count, harmonic = 100, 100_000, 5.187
	for zipf, weight := range map[bool]func(rank float64) float64{
		false: func(float64) float64 { return 1.0 / wallets },
		true:  func(rank float64) float64 { return 1 / rank / harmonic },
	} {
		pays, gets, pairs := drawn(t, Config{Rate: 100, Zipf: zipf}, wallets, count)
		for _, rank := range []int{1, 2, 10, 50} {
			want := count * weight(float64(rank))
			if paid, got := float64(pays[rank-1]), float64(gets[rank-1]); max(math.Abs(paid-want), math.Abs(got-want)) > want/5 {
				t.Errorf("zipf %t: wallet %d pays %.0f times and is paid %.0f times, want about %.0f", zipf, rank, paid, got, want)
			}
		}

		if len(pairs) < wallets*wallets/2 {
			t.Errorf("zipf %t: got %d pairs of payer and payee, want most of %d", zipf, len(pairs), wallets*wallets)
		}
	}
}

func TestNoWalletHasMoreDueAtOnceThanANodeTakes(t *testing.T) {
	for _, wallets := range []int{20, 10_000} {
		pays, _, _ := drawn(t, Config{Rate: 200_000, Zipf: true}, wallets, 20_000)
		if got := slices.Max(pays); got != mempool.MaxPerWalletFunded {
			t.Errorf("%d wallets: the busiest pays %d times, want %d", wallets, got, mempool.MaxPerWalletFunded)
		}
	}
}
