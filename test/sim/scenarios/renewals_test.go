package scenarios

import (
	"testing"
	"time"

	client "github.com/phantom-paradox/paradox/clients/go"
)

func TestANodeThatHoldsAnEarlierSignatureGetsNoSecondPayment(t *testing.T) {
	inShop(t, func(s *shop) {
		behind := s.nodes[0]
		first := s.payWage()

		s.meanwhile(func() { behind.become(stuck) })
		s.meanwhile(s.waitForHours)
		s.meanwhile(s.fund)

		for _, m := range []mood{full, mute} { // The first call signs the renewal, and the second delivers it.
			s.meanwhile(func() { s.archive.become(m) })
			s.payWage()
		}

		s.reconnect(s.call.Transport, behind.address)

		if got := s.payWage(); got.State == client.Settled || got.Signed.Nonce != first.Signed.Nonce {
			t.Errorf("at the node that is behind: got %+v, want it open under its nonce", got)
		}

		s.meanwhile(func() {
			s.archive.become(well)
			s.pass(time.Minute)
		})
		s.reconnect(s.call.Transport, s.archive.address)

		if got := s.payWage(); got.State != client.Settled {
			t.Errorf("got %+v, want it settled", got)
		}

		s.expect(1)
	})
}
