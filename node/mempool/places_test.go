package mempool

import (
	"context"
	"slices"
	"testing"

	"github.com/phantom-paradox/paradox/intent"
)

// bySession is a payment of wallet w that a session key signs.
func bySession(t testing.TB, w int, nonce uint64) Candidate {
	t.Helper()
	signer := keyOf("session", w)
	s, err := intent.Sign(private("session", w), testNet, intent.Intent{Kind: intent.Pay, From: keyOf("w", w), Signer: &signer,
		To: ptr(keyOf("w", w+1)), Mint: &testNet.Mints[0].Mint, Amount: 1, Nonce: nonce, Created: 1000, Expires: 2000})
	if err != nil {
		t.Fatal(err)
	}
	id, err := s.ID(testNet)
	if err != nil {
		t.Fatal(err)
	}
	return Candidate{ID: id, Signed: s, Wire: s.Encode()}
}

func revoke(t testing.TB, w int, nonce uint64) Candidate {
	return candidate(t, w, intent.Intent{Kind: intent.Revoke, From: keyOf("w", w), To: ptr(keyOf("session", w)), Nonce: nonce, Created: 1000, Expires: 2000})
}

// A stolen session key fills its places; its owner revokes it, cancels and pays all the same.
func TestASessionKeyCannotLockItsOwnerOut(t *testing.T) {
	p := open(t, newDisk(), openGate{})
	for n := range uint64(MaxPerWalletFunded) {
		if err := add(t, p, bySession(t, 0, n+1))[0]; err != nil {
			t.Fatalf("intent %d of the session key: %v", n, err)
		}
	}
	if err := add(t, p, bySession(t, 0, MaxPerWalletFunded+1))[0]; code(err) != intent.PoolFull {
		t.Fatalf("one more than its most: got %v, want pool_full", err)
	}

	owner := []Candidate{pay(t, 0, 1, 1), cancel(t, 0, 2), revoke(t, 0, 3)}
	for i, err := range add(t, p, owner...) {
		if err != nil {
			t.Errorf("the owner's %s: %v", owner[i].Signed.Kind, err)
		}
	}

	ids := []intent.ID{owner[0].ID, owner[1].ID, owner[2].ID, bySession(t, 0, 1).ID}
	if err := p.SetBundle("x", ids, 1); err != nil {
		t.Fatal(err)
	}
	got := candidateIDs(p.Proposable(1))
	if want := []intent.ID{ids[2], ids[1], ids[0], ids[3]}; !slices.Equal(got, want) {
		t.Errorf("proposed in the order %v, want revocation, cancel, payment, the session key's: %v", got, want)
	}
}

// Cancels of nothing cost nothing to make. A wallet has few places for them, and a pool that fills takes one of each wallet.
func TestFreeIntentsTakeNoRoomFromWhatIsCovered(t *testing.T) {
	p := open(t, newDisk(), openGate{})
	for n := range uint64(MaxCancelsPerWallet) {
		if err := add(t, p, cancel(t, 0, n+1))[0]; err != nil {
			t.Fatal(err)
		}
	}
	if err := add(t, p, cancel(t, 0, MaxCancelsPerWallet+1))[0]; code(err) != intent.PoolFull {
		t.Fatalf("one cancel more than a wallet may have: got %v, want pool_full", err)
	}

	p.most = (MaxCancelsPerWallet + 2) * 4 / 3
	if errs := add(t, p, cancel(t, 1, 1), cancel(t, 1, 2), cancel(t, 1, 3), pay(t, 1, 4, 1)); errs[0] != nil || errs[1] != nil || code(errs[2]) != intent.PoolFull || errs[3] != nil {
		t.Fatalf("in a pool that is three quarters full: got %v, want the third cancel refused", errs)
	}
}

// A few wallets that pay for all that they pool, one base unit each time, keep no other wallet out: of the pool's last eighth a wallet gets one
// place.
func TestCoveredIntentsOfFewWalletsLeaveRoom(t *testing.T) {
	const attackers, most = 8, 160
	p := open(t, newDisk(), openGate{})
	p.most = most
	taken := 0

	for n := range uint64(most / attackers * 2) {
		for w := range attackers {
			switch err := add(t, p, pay(t, w, n+1, 1))[0]; code(err) {
			case "":
				taken++
			case intent.PoolFull:
			default:
				t.Fatal(err)
			}
		}
	}
	if want := most * sharedFrom / 8; taken != want {
		t.Errorf("%d wallets fill %d places of %d, want %d", attackers, taken, most, want)
	}

	for w := range most - taken {
		if err := add(t, p, pay(t, attackers+w, 1, 1))[0]; err != nil {
			t.Fatalf("the first payment of wallet %d: got %v, want it taken", w, err)
		}
	}
	if err := add(t, p, pay(t, most, 1, 1))[0]; code(err) != intent.PoolFull {
		t.Errorf("one more than the pool's most: got %v, want %v", err, intent.PoolFull)
	}
}

// A pool that is full keeps no stolen key alive.
func TestAFullPoolTakesARevocation(t *testing.T) {
	p := open(t, newDisk(), openGate{})
	p.most = revocationReserve
	for w := range revocationReserve {
		if err := add(t, p, pay(t, w, 1, 1))[0]; err != nil {
			t.Fatal(err)
		}
	}
	if errs := add(t, p, pay(t, revocationReserve, 1, 1), revoke(t, 1, 2), revoke(t, 2, 2)); code(errs[0]) != intent.PoolFull || errs[1] != nil || code(errs[2]) != intent.PoolFull {
		t.Fatalf("got %v, want the payment refused, one revocation taken, and the reserve full", errs)
	}
}

// The wallet goes first that has waited the longest; what a height takes sends its wallet to the end of the line, unless the
// height is undone.
func TestWalletsTakeTurns(t *testing.T) {
	p := open(t, newDisk(), openGate{})
	list := []Candidate{pay(t, 0, 1, 1), pay(t, 0, 2, 1), pay(t, 1, 1, 1), pay(t, 2, 1, 1)}
	ids := make([]intent.ID, len(list))
	for i, c := range list {
		if err := p.Add(context.Background(), []Candidate{c}, int64(10+i))[0]; err != nil {
			t.Fatal(err)
		}
		ids[i] = c.ID
	}
	if err := p.SetBundle("x", ids, 20); err != nil {
		t.Fatal(err)
	}

	want := func(when string, order ...intent.ID) {
		t.Helper()
		if got := candidateIDs(p.Proposable(20)); !slices.Equal(got, order) {
			t.Errorf("%s: got %v, want %v", when, got, order)
		}
	}
	want("at first", ids...)
	p.Reserve(ids[:1], 1, 30)
	want("after a height took one of the first wallet's", ids[2], ids[3], ids[1])
	p.Release(1)
	want("after that height was undone", ids...)
}
