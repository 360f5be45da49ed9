package node

import (
	"testing"

	"github.com/phantom-paradox/paradox/intent"
)

// signedAs returns the submitted intent of a reply.
func (s *sequence) signedAs(r reply) *intent.Signed {
	s.t.Helper()

	for key := range s.submitted.Range {
		signed, _ := key.(*intent.Signed)
		if id, _ := signed.ID(s.net); id == r.ID {
			return signed
		}
	}

	s.t.Fatalf("got no submission of %s, want one", r.ID)

	return nil
}

// Only a shared nonce binds a leader that knows no cutoffs.
func TestTheRetryOfAStalledPaymentKeepsItsNonce(t *testing.T) {
	inBothClients(t, func(s *sequence) {
		orders := []order{{Do: "pay", Amount: 150, Reference: "a"}, {Do: "pay", Amount: 150, Reference: "b"}}

		s.settles(loner, order{Do: "open", Amount: sessionLimit})

		sent, winner := s.compete(orders[0], orders[1])
		pay := orders[1-winner]
		stalled := sent[1-winner]
		want := s.signedAs(stalled).Nonce

		s.wantCode(s.await(stalled, "confirmed"), intent.SessionVolume)
		s.wantCode(s.await(s.call(loner, pay), "confirmed"), intent.SessionVolume)

		s.settles(loner, order{Do: "revoke"})
		s.settles(loner, order{Do: "open", Amount: 900})
		s.must(s.call(loner, order{Do: "restart"}))

		for _, isRetry := range []bool{true, false} {
			paid := s.must(s.await(s.call(loner, pay), "confirmed"))
			if got := s.signedAs(paid).Nonce; (got == want) != isRetry {
				s.t.Errorf("got the nonce %d after the stalled %d, want them equal: %v", got, want, isRetry)
			}

			pay.Reference = "c"
		}
	})
}

func TestASlowClockDoesNotStallANewAsk(t *testing.T) {
	inBothClients(t, func(s *sequence) {
		s.buy(loner, s.offer())
		s.buy(0, s.offer())
		s.settle()

		ask := s.must(s.call(0, order{Do: "ask", Amount: 5, Behind: 15}))
		s.settles(loner, order{Do: "buy", ID: ask.ID, Amount: 5})
	})
}
