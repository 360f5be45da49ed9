package paid

import (
	"fmt"
	"testing"

	client "github.com/phantom-paradox/paradox/clients/go"
	"github.com/phantom-paradox/paradox/intent"
)

const serial = "clr-0123456789abcdef-1"

func settled(amount uint64, memo string, r Record) Payment {
	return Payment{Transfer: Transfer{Amount: amount}, Memo: memo, State: client.Settled, Height: 5, Record: r}
}

// judged returns the kind of the verdict on a debt of a later round, and the amount that is left.
func judged(d Debt, payments ...Payment) string {
	d.Amount = d.Listed - d.Credited - d.Ahead
	d.Reference = "clr-fedcba9876543210-1"
	d.Memo = d.Reference

	var list []*Payment

	for k, p := range payments {
		p.ID = intent.ID{byte(k)}
		list = append(list, &p)
	}

	v := NewHistory(list, []Debt{d}).Judge(d)

	return fmt.Sprint(v.Kind, " ", d.Amount-v.Covered)
}

func TestOnlyProofLowersADebt(t *testing.T) {
	waiting := settled(100, serial+" A-1", Record{})
	waiting.State = client.Pending
	private := settled(100, "thanks", Record{})
	private.Reference = "A-1"
	gems := settled(100, serial+" A-1", Record{})
	gems.Mint = intent.Key{1}

	for want, payments := range map[string][]Payment{
		"paid 0": {
			settled(100, serial+" A-1", Record{}), settled(100, serial, Record{Number: "a 001"}), private,
		},
		"pending 0":     {waiting},
		"conflicting 0": {settled(100, serial+" A-1", Record{Number: "BILL/7"}), settled(120, serial+" A-1", Record{})},
		"similar 100": {
			settled(30, "a 01", Record{}), settled(100, serial, Record{}), gems,
		},
		"unknown 100": {settled(60, serial, Record{})},
		"new 100":     {settled(100, serial, Record{Number: "A-2"}), settled(100, "A-2", Record{})},
	} {
		for _, p := range payments {
			if got := judged(Debt{Number: "A-1", Listed: 100}, p); got != want {
				t.Errorf("after %+v: got %s, want %s", p, got, want)
			}
		}
	}
}

func TestTheFiguresShowWhatIsBooked(t *testing.T) {
	first := settled(60, serial, Record{Number: "A-1", Open: 100})
	second := settled(10, serial+"0", Record{Number: "A-1", Open: 40, OnTopOf: first.Mark()})
	bare := settled(20, serial+" A-1", Record{})
	credited := settled(20, serial, Record{Number: "A-1", Open: 100, Credited: 30})

	for name, c := range map[string]struct {
		debt     Debt
		payments []Payment
		want     string
	}{
		"not booked":             {debt: Debt{Listed: 100}, payments: []Payment{first}, want: "paid in part 40"},
		"booked":                 {debt: Debt{Listed: 40}, payments: []Payment{first}, want: "new 40"},
		"booked with more":       {debt: Debt{Listed: 35}, payments: []Payment{first}, want: "new 35"},
		"an unknown fall":        {debt: Debt{Listed: 70}, payments: []Payment{first}, want: "conflicting 10"},
		"open like the part":     {debt: Debt{Listed: 60}, payments: []Payment{first}, want: "conflicting 0"},
		"one of two booked":      {debt: Debt{Listed: 40}, payments: []Payment{first, second}, want: "paid in part 30"},
		"an old list":            {debt: Debt{Listed: 100}, payments: []Payment{first, second}, want: "paid in part 30"},
		"the first deleted":      {debt: Debt{Listed: 40, Total: 100}, payments: []Payment{second}, want: "paid in part 30"},
		"only credit booked":     {debt: Debt{Listed: 70}, payments: []Payment{credited}, want: "paid in part 50"},
		"a down payment by bank": {debt: Debt{Listed: 20, Total: 100}, payments: []Payment{bare}, want: "conflicting 0"},
		"a small down payment":   {debt: Debt{Listed: 20, Total: 30}, payments: []Payment{bare}, want: "paid 0"},
		"a booked half":          {debt: Debt{Listed: 20, Total: 40}, payments: []Payment{bare}, want: "new 20"},
		"the rest by bank":       {debt: Debt{Listed: 10}, payments: []Payment{first, second}, want: "conflicting 0"},
		"a later instalment":     {debt: Debt{Listed: 100, Ahead: 60}, payments: []Payment{first}, want: "new 40"},
	} {
		c.debt.Number = "A-1"
		if got := judged(c.debt, c.payments...); got != c.want {
			t.Errorf("%s: got %s, want %s", name, got, c.want)
		}
	}
}

func TestAPlansCheckCoversOnlyWhatItHasSeen(t *testing.T) {
	for _, c := range []struct {
		checked    uint64
		memo, want string
	}{
		{checked: 5, memo: serial, want: "new 25"},
		{checked: 5, memo: serial + " fee", want: "new 25"},
		{checked: 4, memo: serial, want: "similar 25"},
		{checked: 5, memo: "F-2", want: "paid 0"},
	} {
		d := Debt{Invoice: "fee", Number: "F-2", Listed: 25, Checked: c.checked}
		if got := judged(d, settled(25, c.memo, Record{})); got != c.want {
			t.Errorf("%+v: got %s, want %s", c, got, c.want)
		}
	}
}
