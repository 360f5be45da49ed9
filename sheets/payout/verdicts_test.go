package payout

import (
	"strings"
	"testing"

	client "github.com/phantom-paradox/paradox/clients/go"
	"github.com/phantom-paradox/paradox/sheets/paid"
)

const olderRound, newerRound = "clr-0123456789abcdef-1", "clr-fedcba9876543210-1"

func TestANewerRoundIsNotWhatASheetHasTakenOff(t *testing.T) {
	const sheet = "to,amount,ref,taken off,on top of\n@,8," + olderRound + " INV-7,5,"

	for marks, want := range map[string]State{"": Invalid, newerRound + "/5000000": Unpaid} {
		if r := compared(t, sheet+marks, newerRound+" INV-7", client.Settled, false)[0]; r.State != want {
			t.Errorf("on top of %q: got %s, %q, want %s", marks, r.State, r.Detail, want)
		}
	}
}

func TestASheetThatMayBeObsoleteIsQuestioned(t *testing.T) {
	for name, c := range map[string]struct {
		typed, flag paid.Answer
		want        State
		note        string
	}{
		"the same debt": {typed: paid.SameDebt, want: Invalid},
		"another debt":  {typed: paid.OtherDebt, want: Unpaid},
		"--paid":        {flag: paid.SameDebt, want: Invalid},
		"a script":      {want: Unpaid, note: "newest sheet"},
	} {
		s, err := read("to,amount,ref,invoice number\n@,8,"+olderRound+",F-1", "USD")
		if err != nil {
			t.Fatal(err)
		}

		r := s.Rows[0]
		newer := &paid.Payment{Transfer: r.debt().Transfer, Memo: newerRound, State: client.Settled}
		newer.Amount = 5e6

		p := &Payout{Sheet: s, Network: testNetwork(), Answers: paid.Answers{"f-1": c.flag}}
		if c.typed != paid.Unanswered {
			p.Ask = func(string) (paid.Answer, error) { return c.typed, nil }
		}

		err = p.apply(paid.NewHistory([]*paid.Payment{newer}, debtsOf(s.Rows)), s.Rows)
		if err != nil || r.State != c.want || !strings.Contains(r.Note, c.note) {
			t.Errorf("%s: got %s, %q, %v, want %s, %q", name, r.State, r.Note, err, c.want, c.note)
		}
	}
}
