package node

import (
	"strings"
	"testing"

	"github.com/phantom-paradox/paradox/intent"
)

// secondDevice returns another device of the loner, in the language of the test.
func (s *sequence) secondDevice() device {
	t, _ := s.t.(*testing.T)
	cfg := deviceConfig{
		File: s.file, Node: s.line(1), Shop: s.shop, Item: s.item, Wallet: walletKey(loner), Key: seedKey("session", loner),
	}

	if strings.HasSuffix(t.Name(), "/js") {
		return s.withSeveralPrices(newJSDevice(t, cfg))
	}

	return s.withSeveralPrices(newGoDevice(t, cfg))
}

func TestAnotherDeviceEndsAnAskThatIsMoved(t *testing.T) {
	inBothClients(t, func(s *sequence) {
		d := s.lonerOwns()
		other := s.secondDevice()

		var asks []intent.ID
		for _, price := range []uint64{10, 20, 30, 40, 50} {
			asks = append(asks, s.must(s.call(loner, order{Do: "ask", Amount: price})).ID)
		}

		// One cancel meets that of the upkeep in the pool, and one comes after it has settled.
		early := make(chan reply, 1)

		s.crashInUpkeep(func() {
			sent := make(chan struct{})

			s.meddle.Store(new(func(*intent.Signed) {
				s.meddle.Store(nil)
				close(sent)
			}))

			go func() { early <- other(order{Do: "end offer", ID: asks[0]}) }()

			<-sent
		})
		s.must(<-early)
		s.must(other(order{Do: "end offer", ID: asks[1]}))
		s.must(d(order{Do: "spend", Amount: 1}))
		s.wantAsks(30, 40, 50)

		s.must(other(order{Do: "end offer", ID: asks[2]}))

		for range 2 {
			s.must(other(order{Do: "reprice", ID: asks[3], Amount: 45}))
			s.wantAsks(45, 50)
		}
	})
}

func TestAPaymentLeavesASuccessorItsNonce(t *testing.T) {
	inBothClients(t, func(s *sequence) {
		d := s.lonerOwns()
		ask := s.must(s.call(loner, order{Do: "ask", Amount: 50})).ID

		s.crashInUpkeep(func() {})

		got := s.must(d(order{Do: "spend", Amount: 1})).Displaced
		s.wantAsks(50)

		// The sale of the successor is that of the offer.
		s.spread(*got[0].Successor)
		s.buy(0, s.model.offered(*got[0].Successor, loner, 50))
		s.wantCode(s.secondDevice()(order{Do: "reprice", ID: ask, Amount: 60}), intent.AskTaken)
	})
}
