package obligations

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"github.com/phantom-paradox/paradox/netting"
)

const sixDebts = "Anna,Ben,100\nBen,Cleo,90\nCleo,Dan,80\nDan,Anna,70\nAnna,Cleo,20\nBen,Dan,30\n"

// setOffOf returns a list and its set-off.
func setOffOf(t testing.TB, list, funds string) (*Debts, *netting.Flows) {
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
