package node

import (
	"testing"
	"time"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/network"
	"github.com/phantom-paradox/paradox/wire"
)

func TestTheBuyOfAConfirmedAskWaitsAsAskTaken(t *testing.T) {
	c := newClusterWith(t, 1, func(f *network.File) {
		f.WithdrawDelay = 36_000
		f.DropTime = 36_000
		f.Params.SetWindow(5*time.Minute, 1)
		f.Params.Tick = 1000 // an issue closes its height after this time
	})
	c.start(0)

	seller := c.wallet(0, 1_000_000)
	winner := c.wallet(1, 1_000_000)
	loser := c.wallet(2, 1_000_000)
	c.seen()

	item := c.issue(seller, "sword")[0]
	mint := &c.file.Mints[0].Mint
	ask := c.take(0, c.sign(seller, intent.Intent{Kind: intent.Ask, Item: item, Mint: mint, Amount: 5000}))[0]
	buy := intent.Intent{Kind: intent.Buy, Ask: &ask, Mint: mint, Amount: 5000, Fee: intent.Fee(5000, c.file.FeeBps)}

	reasonOf := func(id intent.ID) *wire.Why {
		status, err := c.nodes[0].backend.Intent(t.Context(), id)
		if err != nil {
			t.Fatal(err)
		}

		return status.Pending
	}

	first := c.take(0, c.sign(winner, buy))[0]
	c.confirmedAt(0, first)

	second := c.take(0, c.sign(loser, buy))[0]
	c.wait("the second buy has a reason", func() bool { return reasonOf(second) != nil })

	if got := reasonOf(second); got.Code != intent.AskTaken || got.Stalled {
		t.Errorf("the second buy: got %+v, want ask_taken and not stalled", got)
	}

	if got := reasonOf(first); got != nil {
		t.Errorf("the first buy: got %+v, want no reason", got)
	}
}
