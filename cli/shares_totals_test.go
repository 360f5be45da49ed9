package cli

import (
	"encoding/json"
	"testing"

	"github.com/phantom-paradox/paradox/intent"
)

// A totalsState is a wallet's balance of TUSD with its totals of that mint, in base units.
type totalsState struct {
	Net            int64 `json:"net,string"`
	SharesReceived int64 `json:"shares_received,string"`
	SharesPaid     int64 `json:"shares_paid,string"`

	balance int64
}

func (m *marketplace) totalsOf(wallet intent.Key) totalsState {
	m.t.Helper()
	m.awaitQuiet(wallet)

	var answer struct{ Mints []totalsState }

	out, said := m.outputs("history", wallet.String(), "--totals=counterparty", "--mint=TUSD", "--json")
	if err := json.Unmarshal([]byte(out), &answer); err != nil {
		m.t.Fatalf("got %s%s, want totals", out, said)
	}

	state := append(answer.Mints, totalsState{})[0]
	state.balance = int64(m.balance(wallet))

	return state
}

// totalsCheck returns a test that each wallet's net has changed as its balance has since this call.
func (m *marketplace) totalsCheck() func(*testing.T) {
	wallets := map[string]intent.Key{
		"studio": m.treasury, "buyer": m.buyer.address, "seller": m.seller.address, "platform": m.platform.address,
	}

	before := map[string]totalsState{}
	for name, wallet := range wallets {
		before[name] = m.totalsOf(wallet)
	}

	return func(t *testing.T) {
		for name, wallet := range wallets {
			now := m.totalsOf(wallet)
			if got, want := now.Net-before[name].Net, now.balance-before[name].balance; got != want {
				t.Errorf("the %s's net has changed by %d, want %d", name, got, want)
			}

			receives, pays := name == "studio" || name == "platform", name == "buyer"
			if (receives && now.SharesReceived == 0) || (pays && now.SharesPaid == 0) {
				t.Errorf("the %s: got %+v, want its shares", name, now)
			}
		}

		m.says(t, 0, []string{"shares received"}, "history", m.platform.address.String(), "--totals=signer")
	}
}
