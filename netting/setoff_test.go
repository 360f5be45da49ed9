package netting

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"
)

// A smallDebt is one of a list that is small enough to try every way of paying it.
type smallDebt struct{ from, to, amount int }

// mostByTrying returns the most that can be paid of some debts. balances has the funds and the payments so far.
func mostByTrying(debts []smallDebt, balances []int) int {
	const impossible = -1 << 20

	if len(debts) == 0 {
		if slices.Min(balances) < 0 {
			return impossible
		}

		return 0
	}

	most := impossible

	for paid := range debts[0].amount + 1 {
		after := slices.Clone(balances)
		after[debts[0].from] -= paid
		after[debts[0].to] += paid
		most = max(most, paid+mostByTrying(debts[1:], after))
	}

	return most
}

func TestSetOffIsTheOptimumInAnyOrder(t *testing.T) {
	random := rand.New(rand.NewPCG(5, 9))

	for range 300 {
		funds := make([]int, 2+random.IntN(4))
		debts := make([]smallDebt, 1+random.IntN(7))
		amounts := map[string]Int128{}

		for k := range funds {
			funds[k] = random.IntN(2) * random.IntN(4)
			amounts[fmt.Sprint(k)] = FromUint64(uint64(funds[k]))
		}

		for k := range debts {
			debts[k] = smallDebt{random.IntN(len(funds)), random.IntN(len(funds)), 1 + random.IntN(3)}
		}

		paid := checkedSetOff(t, debts, amounts)
		if want := mostByTrying(debts, funds); paid.Gross != FromUint64(uint64(want)) {
			t.Fatalf("%v with %v: got %s, want %d", debts, funds, paid.Gross, want)
		}

		slices.Reverse(debts)

		if again := checkedSetOff(t, debts, amounts); fmt.Sprint(again) != fmt.Sprint(paid) {
			t.Fatalf("%v with %v: got %v and, in the other order, %v", debts, funds, again, paid)
		}
	}
}

// checkedSetOff returns a set-off that stays within the debts and the funds.
func checkedSetOff(t *testing.T, debts []smallDebt, funds map[string]Int128) *Flows {
	t.Helper()

	owed := NewFlows("", true)
	for _, d := range debts {
		owed.Add(fmt.Sprint(d.from), fmt.Sprint(d.to), uint64(d.amount))
	}

	paid, err := owed.SetOff(funds)
	if err != nil {
		t.Fatal(err)
	}

	for _, p := range paid.Positions() {
		if p.Net().Add(funds[p.Wallet]).Sign() < 0 {
			t.Fatalf("%v: got %s from %s, want at most its funds, %s", debts, p.Net().Neg(), p.Wallet, funds[p.Wallet])
		}

		for _, to := range paid.names {
			most := owed.Between(p.Wallet, to)
			if got := paid.Between(p.Wallet, to); got.Cmp(most) > 0 {
				t.Fatalf("%v: got %s from %s to %s, want at most %s", debts, got, p.Wallet, to, most)
			}
		}
	}

	return paid
}
