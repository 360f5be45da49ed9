package node

import (
	"bytes"
	"io"
	"maps"
	"net/http"
	"slices"
	"testing"

	"github.com/phantom-paradox/paradox/clients/go/peers"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/network"
)

func TestAHistoryShowsWhatHasEachNonce(t *testing.T) {
	c, seller, buyer := started(t, 1, 0)
	node := c.dial(0)
	mint := c.file.Mints[0].Mint
	item := seller.Public.String() + "/sword"

	want := map[*testWallet]map[intent.ID]uint64{seller: {}, buyer: {}}
	submit := func(w *testWallet, i intent.Intent) intent.ID {
		id := c.hand(node, c.sign(w, i))[0]
		want[w][id] = w.Nonce

		return id
	}
	settle := func(ids ...intent.ID) {
		c.settled(ids)
		c.seen()
	}

	settle(
		submit(seller, intent.Intent{Kind: intent.Issue, Item: item, To: &seller.Public}),
		submit(seller, intent.Intent{Kind: intent.Pay, Mint: &mint, Amount: 5, To: &buyer.Public}),
		submit(seller, intent.Intent{Kind: intent.Cancel}),
	)

	ask := intent.Intent{Kind: intent.Ask, Mint: &mint, Amount: 5, Item: item}
	sold := submit(seller, ask)
	settle(submit(buyer, intent.Intent{Kind: intent.Buy, Mint: &mint, Amount: 5, Ask: &sold}))
	submit(buyer, ask) // This one stays pending.

	for w, want := range want {
		page, err := node.History(t.Context(), w.Public, nil, 100, "")
		if err != nil {
			t.Fatal(err)
		}

		got := map[intent.ID]uint64{}

		for _, row := range slices.Concat(page.History, page.Unsettled) {
			if row.Nonce != 0 {
				got[*row.ID] = row.Nonce
			}
		}

		if !maps.Equal(got, want) {
			t.Errorf("got the nonces %v, want %v", got, want)
		}
	}
}

func TestPeersServeTheNetworkFileAndBatches(t *testing.T) {
	check := func(err error) {
		t.Helper()

		if err != nil {
			t.Fatal(err)
		}
	}

	c := newCluster(t, 1)
	config := c.config(0, true)
	config.Settings.P2P.Wallets = true
	check(c.startConfig(0, config))

	payment := c.pay(c.wallet(0, 1000), c.wallet(1, 0), 10)
	c.seen()

	overHTTP := c.dial(0)
	ids := c.hand(overHTTP, payment)
	c.settled(ids)

	status, err := overHTTP.Intent(t.Context(), ids[0])
	check(err)

	file := *c.file
	file.Bootstrap = c.addresses()
	p, err := peers.Connect(t.Context(), &file)
	check(err)

	defer p.Close()

	answer, err := (&http.Client{Transport: p}).Get(p.Client().Address() + "/network.json")
	check(err)

	defer answer.Body.Close()

	text, _ := io.ReadAll(answer.Body)
	if got, err := network.Parse(text); err != nil || got.Hash() != file.Hash() {
		t.Errorf("got %s, %v, want the network file", text, err)
	}

	car, err := p.Client().Batch(t.Context(), status.Accepted.Batch, true)
	check(err)

	defer car.Close()

	if got, err := io.ReadAll(car); err != nil || !bytes.Contains(got, payment.Encode()) {
		t.Errorf("got %d bytes, %v, want a batch with the payment", len(got), err)
	}
}
