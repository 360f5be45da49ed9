package netting

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
)

const sixDebts = "Anna,Ben,100\nBen,Cleo,90\nCleo,Dan,80\nDan,Anna,70\nAnna,Cleo,20\nBen,Dan,30\n"

// setOffOf returns a list and its set-off.
func setOffOf(t testing.TB, list, funds string) (*Debts, *Flows) {
	t.Helper()

	d, err := ReadDebts(strings.NewReader(list), true, nil)
	if err != nil {
		t.Fatal(err)
	}

	amounts, err := d.ReadFunds(strings.NewReader("party,amount\n"+funds), ListOptions{})
	if err != nil {
		t.Fatal(err)
	}

	paid, err := d.Flows.SetOff(amounts)
	if err != nil {
		t.Fatal(err)
	}

	return d, paid
}

func TestSetOffDischargesWhatTheFundsAllow(t *testing.T) {
	const most = "18446744073709551615"

	for _, c := range []struct{ list, funds, want string }{
		{sixDebts, "", "280"},
		{sixDebts, "Anna,20", "330"},
		{sixDebts, "Anna,0.5", "281.5"},
		{sixDebts, "Anna,50\nBen,20", "390"},
		{"A,B,5\nA,A,2", "B,9", "2"},
		{"A,B," + most + "\nA,B," + most + "\nB,A," + most, "A,7", "36893488147419103237"},
	} {
		if d, paid := setOffOf(t, c.list, c.funds); d.Format(paid.Gross) != c.want {
			t.Errorf("%q with %q: got %s, want %s", c.list, c.funds, d.Format(paid.Gross), c.want)
		}
	}
}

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

func FuzzFunds(f *testing.F) {
	f.Add("party;amount;mint\nAnna;20,5;EUR\nTotal;20,5")
	f.Fuzz(func(t *testing.T, text string) {
		d, _ := setOffOf(t, sixDebts, "")

		funds, err := d.ReadFunds(strings.NewReader(text), ListOptions{})
		if err != nil {
			return
		}

		if paid, err := d.Flows.SetOff(funds); err != nil || paid.Gross.Cmp(d.Flows.Gross) > 0 {
			t.Fatalf("got %v, %v, want at most the gross", paid, err)
		}
	})
}

// BenchmarkSetOff reads and sets off 100,000 debts among 30,000 parties, of which a tenth have funds.
func BenchmarkSetOff(b *testing.B) {
	const (
		debts   = 100_000
		parties = 30_000
	)

	random := rand.New(rand.NewPCG(1, 2))
	skewed := func() int { return random.IntN(1 + random.IntN(1+random.IntN(parties))) }

	shapes := map[string]func(debtor int) int{
		"even":  func(int) int { return random.IntN(parties) },
		"hubs":  func(int) int { return skewed() },
		"chain": func(debtor int) int { return (debtor + 1 + random.IntN(20)) % parties },
	}

	for _, shape := range slices.Sorted(maps.Keys(shapes)) {
		creditorOf := shapes[shape]

		var list, funds []byte

		for k := range debts {
			list = fmt.Appendf(list, "P%d,P%d,%d\n", k%parties, creditorOf(k%parties), 1+random.Int64N(1e12))
		}

		for k := range parties / 10 {
			funds = fmt.Appendf(funds, "P%d,%d\n", k*10, random.Int64N(1e11))
		}

		b.Run(shape, func(b *testing.B) {
			b.ReportAllocs()

			for b.Loop() {
				setOffOf(b, string(list), string(funds))
			}
		})
	}
}
