package mempool

import (
	"testing"

	"github.com/phantom-paradox/paradox/intent"
)

func TestConfirmedRevocationsLeaveRoomForThoseOfNewSessions(t *testing.T) {
	p := open(t, newDisk(), openGate{})
	nonce := uint64(0)

	fill := func() (ids []intent.ID) {
		for {
			nonce++

			c := revoke(t, 0, nonce)
			if code(add(t, p, c)[0]) == intent.PoolFull {
				return ids
			}

			ids = append(ids, c.ID)
		}
	}

	for round, want := range []int{MaxRevocationsPerWallet, MaxRevocationsPerWallet, 0} {
		ids := fill()
		if len(ids) != want {
			t.Fatalf("after %d slices: got room for %d revocations, want %d", round, len(ids), want)
		}

		p.Confirm(ids, 1, 1)
	}
}

func TestTheCopyOfASessionYieldsItsNonce(t *testing.T) {
	p := open(t, newDisk(), openGate{})
	session := pay(t, 0, 1, 5)
	session.Signed.Kind = intent.Session
	add(t, p, session)

	if got := code(add(t, p, pay(t, 0, 1, 6))[0]); got != intent.Equivocation {
		t.Fatalf("beside a session that can open: got %q, want %q", got, intent.Equivocation)
	}

	p.SetReasons(map[intent.ID]*intent.Error{session.ID: {Code: intent.SessionExists}})

	if err := add(t, p, pay(t, 0, 1, 6))[0]; err != nil || p.Known(session.ID) {
		t.Errorf("beside a copy: got %v and the copy pooled: %v, want it replaced", err, p.Known(session.ID))
	}
}

func TestAPaymentIsNotPassedOnWhileItsSessionIsOver(t *testing.T) {
	for reason, want := range map[intent.Code]int{
		intent.UnknownSession: 0, intent.SessionExpired: 0, intent.SessionVolume: 1, intent.Expired: 1, "": 1,
	} {
		p := open(t, newDisk(), openGate{})
		payment := pay(t, 0, 1, 5)
		payment.Signed.Signer = &intent.Key{9}
		payment.Ref = &Ref{Bundle: "x"}
		add(t, p, payment)

		p.SetReasons(map[intent.ID]*intent.Error{payment.ID: {Code: intent.UnknownSession}})
		p.SetReasons(map[intent.ID]*intent.Error{payment.ID: {Code: reason}})

		if got := len(p.Offered(10)); got != want {
			t.Errorf("bundles offered with the reason %q: got %d, want %d", reason, got, want)
		}

		if got := len(p.TakeRepeats(2_000_000, 10)); got != want {
			t.Errorf("intents repeated with the reason %q: got %d, want %d", reason, got, want)
		}
	}
}
