package paying

import (
	"encoding/json"
	"errors"
	"net/http"
	"slices"
	"testing"

	client "github.com/phantom-paradox/paradox/clients/go"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/wire"
)

func TestAReferenceIsComparedWithEveryPartOfAnEarlierPayment(t *testing.T) {
	seller, platform := intent.Key{7}, intent.Key{8}
	commission := []intent.Share{{To: platform, Amount: 1}}
	split := intent.Intent{To: &seller, Amount: 9, Shares: commission, Memo: "order 7"}

	for name, c := range map[string]struct {
		earlier, next intent.Intent
		isDoubted     bool
	}{
		"the price after a split": {split, intent.Intent{To: &seller, Amount: 10, Memo: "order 7"}, true},
		"the payee of a share":    {split, intent.Intent{To: &platform, Amount: 5, Memo: "order 7"}, true},
		"a split after the price": {intent.Intent{To: &seller, Amount: 10, Memo: "order 7"}, split, true},
		"another memo":            {split, intent.Intent{To: &seller, Amount: 10, Memo: "order 8"}, false},
		"another payee":           {split, intent.Intent{To: &intent.Key{9}, Amount: 10, Memo: "order 7"}, false},
		"the same split without a memo": {
			intent.Intent{To: &seller, Amount: 9, Shares: commission},
			intent.Intent{To: &seller, Amount: 9, Shares: commission}, true,
		},
	} {
		var s *sending

		s = sendingAt(t, func(w http.ResponseWriter, r *http.Request) {
			c.earlier.Mint = s.intent.Mint
			json.NewEncoder(w).Encode(client.History{History: rowsOf(&c.earlier, r.FormValue("with"))})
		})
		c.next.Kind, c.next.Mint = intent.Pay, s.intent.Mint
		s.intent = c.next

		err := s.checkPaid(t.Context())
		if _, got := errors.AsType[*DoubtError](s.doubt); err != nil || got != c.isDoubted {
			t.Errorf("%s: got %v and the doubt %v, want a doubt: %t", name, err, s.doubt, c.isDoubted)
		}
	}
}

// rowsOf returns the rows of a settled payment in its payer's history, or only that of one payee.
func rowsOf(i *intent.Intent, with string) []client.Happening {
	x := client.Happening{
		ID: &intent.ID{1}, State: client.Settled, Height: 1, Time: 1, Counterparty: i.To, Mint: i.Mint,
		Amount: &i.Amount, Memo: i.Memo,
	}
	rows := []client.Happening{x}

	for _, s := range i.Shares {
		x.Leg, x.Counterparty, x.Amount = wire.ShareLeg, &s.To, &s.Amount
		rows = append(rows, x)
	}

	return slices.DeleteFunc(rows, func(row client.Happening) bool {
		return with != "" && with != row.Counterparty.String()
	})
}
