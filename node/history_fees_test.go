package node

import (
	"net/url"
	"testing"

	client "github.com/phantom-paradox/paradox/clients/go"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/network"
	"github.com/phantom-paradox/paradox/node/consensus/consensustest"
	"github.com/phantom-paradox/paradox/wire"
)

// feesAt names a row of the fee owner.
type feesAt struct {
	height uint64
	mint   intent.Key
}

// The fee owner also pays, is paid, gets a share and trades, so the change of its balance is not the sum of the fees.
func TestTheFeeOwnersHistoryHasEveryFee(t *testing.T) {
	for name, share := range map[string]int64{"no share": 0, "half": 5000, "everything": network.MaxFeeBps} {
		t.Run(name, func(t *testing.T) {
			owner := consensustest.NewWallet(9)
			gem := publicOf(seedKey("mint", 1))
			m := newMarketplace(newClusterWith(t, 1, func(f *network.File) {
				f.Mints = append(f.Mints, intent.Mint{Mint: gem, Symbol: "GEM"})
				f.FeeOwner, f.FeeBps, f.Params.SettlerBps = owner.Public, 1000, share
			}))

			want := m.tradeWithFeeOwner(owner, gem)
			m.wantFeeRows(owner.Public, want, share)
		})
	}
}

// tradeWithFeeOwner settles some heights, which the stranger lands, and returns the fees that they pay.
func (m *marketplace) tradeWithFeeOwner(owner *testWallet, gem intent.Key) map[feesAt]uint64 {
	usd := m.file.Mints[0].Mint

	m.start(0)
	m.vault.Deposit(usd, 0, marketFunds)

	for _, w := range []*testWallet{owner, m.buyer, m.shop, m.stranger} {
		m.vault.Deposit(gem, m.vault.Open(gem, w.Public), 1000)
	}

	m.vault.LandedBy(m.stranger.Public)
	m.seen()

	fees := map[feesAt]uint64{}
	settle := func(list ...*intent.Signed) {
		m.settle(list...)

		for _, s := range list {
			at := m.heightOf(s)
			fees[feesAt{at, *s.Mint}] += s.Fee
		}
	}
	gemsOf := func(seller *testWallet) *intent.Signed {
		return m.sign(seller, intent.Intent{Kind: intent.Ask, Mint: &usd, Amount: 700, Item: gem.String(), Quantity: 7})
	}

	settle(m.pay(m.buyer, m.shop, 1000))
	settle(m.pay(m.buyer, m.shop, 2000),
		m.sign(m.buyer, intent.Intent{Kind: intent.Pay, To: &m.shop.Public, Mint: &gem, Amount: 100, Fee: 10}))
	settle(m.pay(m.buyer, owner, 3000), m.split(owner, m.shop, 500, "", shareFor(m.studio, 100)))
	settle(m.split(m.buyer, m.shop, 900, "", shareFor(owner, 100)))
	settle(m.buy(owner, gemsOf(m.shop)))
	settle(m.buy(m.buyer, gemsOf(owner)))
	settle(m.pay(m.buyer, m.shop, 10_000), m.pay(owner, m.shop, 1000)) // Without a share, its balance stays the same.
	settle(m.pay(m.buyer, m.shop, 4000))

	return fees
}

// heightOf returns the height that has settled an intent.
func (m *marketplace) heightOf(s *intent.Signed) uint64 {
	id, err := s.ID(m.net)
	if err != nil {
		m.t.Fatal(err)
	}

	outcome, _, err := m.nodes[0].backend.Records.Outcome(id)
	if err != nil {
		m.t.Fatal(err)
	}

	return outcome.Height
}

func (m *marketplace) wantFeeRows(owner intent.Key, want map[feesAt]uint64, share int64) {
	cl := m.dial(0)
	rewards := map[feesAt]uint64{}

	for _, x := range m.historyInPages(cl, m.stranger.Public, url.Values{"kind": {wire.LandingEvent}}) {
		rewards[feesAt{x.Height, *x.Mint}] = *x.Amount
	}

	rows := m.historyInPages(cl, owner, url.Values{"kind": {wire.FeesEvent}})
	if len(rows) != len(want) || (len(rewards) == 0) != (share == 0) {
		m.t.Errorf("got %d rows of fees and %d of rewards, want %d, and rewards if there is a share",
			len(rows), len(rewards), len(want))
	}

	for _, x := range rows {
		at, passed := feesAt{x.Height, *x.Mint}, uint64(0)
		if x.Fee != nil {
			passed = *x.Fee
		}

		if *x.Amount != want[at] || passed != rewards[at] {
			m.t.Errorf("height %d: got fees of %d, of which %d went on; want %d and %d",
				x.Height, *x.Amount, passed, want[at], rewards[at])
		}

		if x.Type != "event" || x.ID != nil || x.Kind != "" || x.Counterparty != nil || x.Direction != client.Inward {
			m.t.Errorf("got %+v, want an inward event that has nothing of a payment", x)
		}
	}

	usd := m.file.Mints[0].Mint
	newest := m.historyInPages(cl, owner, nil)[0]

	entry, _, err := m.nodes[0].backend.Engine.Status().State.Account(owner, usd)
	if err != nil || newest.Event != wire.FeesEvent || *newest.Balance != entry.Balance {
		m.t.Errorf("got the newest row %+v, %v, want one of fees with the balance %d", newest, err, entry.Balance)
	}

	for _, x := range m.historyInPages(cl, owner, url.Values{"kind": {"pay"}}) {
		if x.ID == nil {
			m.t.Errorf("got %+v among the payments, want only intents", x)
		}
	}
}
