package node

import (
	"cmp"
	"crypto/ed25519"
	"testing"
	"time"

	client "github.com/phantom-paradox/paradox/clients/go"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/internal/memnet"
	"github.com/phantom-paradox/paradox/internal/needs"
	"github.com/phantom-paradox/paradox/network"
)

func TestALotAfterABuyBackWaitsForALongWindow(t *testing.T) {
	needs.Time(t)

	inBubble(t, func(t *testing.T) {
		c := newClusterWith(struct{ testing.TB }{t}, 1, func(f *network.File) {
			f.WithdrawDelay = 600
			f.DropTime = 300
			f.Params.SetWindow(45*time.Second, 1)
		})
		c.memory = &memnet.Network{}
		s := sequenceOn(t, c, newGoDevice)

		s.buy(1, s.offer())
		s.buy(0, s.offer())
		s.closeLot(s.lotWith(&bid{bidder: loner, price: 20})...)
	})
}

func TestABidIsDatedAfterASaleThatTheBiddersClockHasNotReached(t *testing.T) {
	inBothClients(t, func(s *sequence) {
		lot, err := client.ParseLot(s.net, s.must(s.call(0, order{Do: "lot", Amount: 1, Lifetime: 600})).Link)
		s.check(err)
		s.buy(1, s.offer())
		s.buy(0, s.offer())

		item, err := s.readers[0].Item(s.context(), s.item, "")
		s.check(err)

		// By the seller's clock, the sale's window has ended.
		lot.Opened = cmp.Or(item.ConfirmedParted, item.Parted, item.History[0].Time) + 1
		lot.Sig = intent.Signature(ed25519.Sign(walletKey(0), []byte(lot.Text(s.net))))

		b := &bid{bidder: loner, price: 20, lot: lot.Link(s.net, "")}
		s.place(b)

		if got := s.parsed(b).Placed; got < lot.Opened {
			s.t.Fatalf("the date of the bid: got %d, want at least %d", got, lot.Opened)
		}
	})
}

func TestANewPriceNamesAnAskThatCanSellLater(t *testing.T) {
	inBothClients(t, func(s *sequence) {
		// The loner is still to receive the item.
		s.spread(s.take(1, s.rawAsk(loner, 2, 0))[0])

		got := s.must(s.call(loner, order{Do: "standing", Link: string(intent.Ask), Amount: 10})).Link
		if want := "ask 2;"; got != want {
			s.t.Fatalf("got %q, want %q", got, want)
		}
	})
}
