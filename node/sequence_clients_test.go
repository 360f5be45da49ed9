package node

import (
	"strings"
	"testing"
	"time"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/ledger"
	"github.com/phantom-paradox/paradox/node/consensus/consensustest"
)

// These fixed sequences show what the clients do themselves, which the leaders' selection hides from the drawn ones.

// loner is the user with one device.
const loner = 2

func inBothClients(t *testing.T, test func(*sequence)) {
	t.Helper()
	t.Parallel()

	t.Run("go", func(t *testing.T) { test(newSequence(t, "prompt", newGoDevice)) })
	t.Run("js", func(t *testing.T) { test(newSequence(t, "prompt", newJSDevice)) })
}

func (s *sequence) wantCode(r reply, want intent.Code) {
	s.t.Helper()

	if r.Code != want {
		s.t.Fatalf("got %v, want %s", r, want)
	}
}

func (s *sequence) settles(user int, o order) {
	s.t.Helper()
	s.must(s.await(s.call(user, o), "settled"))
}

// together sends orders of the loner while no slice can be decided.
func (s *sequence) together(orders ...order) (sent []reply) {
	s.halt(0)

	for _, o := range orders {
		sent = append(sent, s.must(s.call(loner, o)))
	}

	s.startNode(0)

	return sent
}

// compete sends two payments of which the session covers one, and returns the index of the one that is confirmed.
// That can be the second, since the restarted node fetches their bundles in any order.
func (s *sequence) compete(first, second order) (sent []reply, winner int) {
	s.t.Helper()

	sent = s.together(first, second)
	if !s.await(sent[0], "confirmed").ok() {
		winner = 1

		s.must(s.await(sent[1], "confirmed"))
	}

	return sent, winner
}

func TestClientsCancelWhatAnOlderLeaderCouldTake(t *testing.T) {
	inBothClients(t, func(s *sequence) {
		open := order{Do: "open", Amount: sessionLimit, Lifetime: 3600}

		sent := s.together(open, open, order{Do: "open", Amount: 1}, order{Do: "revoke"})
		if sent[1].ID != sent[0].ID {
			s.t.Errorf("the repeated opening: got %s, want %s", sent[1].ID, sent[0].ID)
		}

		// The leader may have taken one session before its cancel. Otherwise nothing is left to revoke.
		if ends := s.await(sent[0], "settled").Code + s.await(sent[2], "settled").Code; ends == intent.Cancelled {
			s.must(s.await(sent[3], "settled"))
		} else {
			s.wantCode(reply{Code: ends}, intent.Cancelled+intent.Cancelled)
			s.wantCode(s.await(sent[3], "settled"), intent.UnknownSession)
		}

		old := s.offer()
		s.buy(loner, s.offer())
		s.buy(0, s.offer())
		s.wantCode(s.await(reply{ID: old.id, device: s.devices[0][0]}, "settled"), intent.Cancelled)
	})
}

func TestARevokeAfterALostOneEndsAPendingSession(t *testing.T) {
	t.Parallel()

	for language, newDevice := range map[string]deviceMaker{"go": newGoDevice, "js": newJSDevice} {
		t.Run(language, func(t *testing.T) {
			s := newSequence(t, "window", newDevice)

			s.losing.Store(true)
			s.revoke(loner)
			s.must(s.approve(loner, 1, sessionLimit)[0])
			s.must(s.await(s.call(loner, order{Do: "revoke"}), "settled"))
			s.settle()
			s.pay(loner, 1)
		})
	}
}

func TestAReferenceOutlastsItsSession(t *testing.T) {
	inBothClients(t, func(s *sequence) {
		other := seedKey("other session", 0)
		match := func(name string) order { return order{Do: "pay", Amount: 150, Reference: name} }

		s.settles(loner, order{Do: "open", Amount: sessionLimit})
		s.settles(loner, order{Do: "open", Amount: 900, Key: other})

		names := []string{"first", "second"}
		sent, winner := s.compete(match(names[0]), match(names[1]))
		paid := names[winner]
		stalled := names[1-winner]
		signed := time.Now().Unix()

		s.wantCode(s.call(loner, match("refused")), intent.SessionVolume)
		s.wantCode(s.await(sent[1-winner], "confirmed"), intent.SessionVolume)
		s.settles(loner, order{Do: "pay", Amount: 150, Reference: "refused", Key: other})

		advice := map[string]string{paid: "another reference would pay in addition", stalled: "a new session for"}

		for _, name := range []string{paid, stalled} {
			r := s.devices[loner][0](order{Do: "pay", Amount: 150, Reference: name, Key: other})
			if !strings.Contains(r.Error, "belongs to another intent") || !strings.Contains(r.Error, advice[name]) {
				s.t.Fatalf("the %s reference with another key: got %v, want a conflict with %q", name, r, advice[name])
			}
		}

		s.losing.Store(true)
		s.wantCode(s.call(loner, order{Do: "pay", Amount: 99}), intent.SessionVolume)

		s.settles(loner, order{Do: "revoke"})
		s.settles(loner, order{Do: "open", Amount: 900})
		s.must(s.call(loner, order{Do: "restart"}))
		s.wantCode(s.await(sent[1-winner], "settled"), intent.SessionExpired)
		s.wait("a later second has begun", func() bool { return time.Now().Unix() > signed })
		s.settles(loner, match(stalled))
		s.settles(loner, match(stalled))

		shop, _, err := s.agreed(1).State.Account(consensustest.NewWallet(sequenceUsers).Public, s.file.Mints[0].Mint)
		if err != nil || shop.Balance != 3*150 {
			s.t.Errorf("the shop: got %d, %v, want 450", shop.Balance, err)
		}
	})
}

func TestASpentKeyGivesUpItsPlace(t *testing.T) {
	inBothClients(t, func(s *sequence) {
		open := func(n int) order { return order{Do: "open", Amount: sessionLimit, Key: seedKey("game", n)} }

		var sent []reply
		for n := range ledger.MaxSessions {
			sent = append(sent, s.call(loner, open(n)))
		}

		for _, r := range sent {
			s.must(s.await(r, "settled"))
		}

		s.wantCode(s.call(loner, open(ledger.MaxSessions)), intent.TooManySessions)
		s.settles(loner, order{Do: "pay", Amount: sessionLimit, Key: seedKey("game", 7)})
		s.settles(loner, open(ledger.MaxSessions))
	})
}
