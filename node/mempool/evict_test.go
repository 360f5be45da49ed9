package mempool

import (
	"testing"

	"github.com/phantom-paradox/paradox/intent"
)

func askOfWallet(t testing.TB, w int, nonce uint64) Candidate {
	return candidate(t, w, intent.Intent{Kind: intent.Ask, From: keyOf("w", w), Mint: &testNet.Mints[0].Mint,
		Amount: 1, Item: keyOf("w", w).String() + "/sword", Nonce: nonce, Created: 1000, Expires: 2000})
}

func wantPooled(t *testing.T, p *Pool, list ...Candidate) {
	t.Helper()
	for i, err := range add(t, p, list...) {
		if err != nil {
			t.Fatalf("%s with nonce %d: got %v, want it pooled", list[i].Signed.Kind, list[i].Signed.Nonce, err)
		}
	}
}

// Two wallets fill three quarters of the pool with asks. Others get places for asks and unfunded payments
// until the shares are even, and what is covered stays.
func TestStuckIntentsMakeRoomForOtherWallets(t *testing.T) {
	p := open(t, newDisk(), openGate{})
	p.most = 80
	for n := range uint64(20) {
		wantPooled(t, p, askOfWallet(t, 0, n+1), askOfWallet(t, 1, n+1), pay(t, 2, n+1, 1))
	}

	for n := range uint64(10) {
		wantPooled(t, p, askOfWallet(t, 3, n+1), pay(t, 4, n+1, 1000))
	}
	if err := add(t, p, askOfWallet(t, 0, 21))[0]; code(err) != intent.PoolFull {
		t.Errorf("another ask of a wallet that has its share: got %v, want %s", err, intent.PoolFull)
	}
	if got := len(p.OfWallet(keyOf("w", 2))); got != 20 {
		t.Errorf("got %d covered payments, want all 20", got)
	}
	if gone, _ := p.Forget(nil); len(gone) != 19 || p.HasLeftovers() {
		t.Errorf("got %d records to delete, want 19: the first ask needs no eviction", len(gone))
	}
}

// The key's payments take all of the wallet's balance, and the pool is three quarters full.
func TestASessionKeyDoesNotCountAgainstItsOwner(t *testing.T) {
	p := open(t, newDisk(), openGate{})
	p.most = 80
	for n := range uint64(60) {
		wantPooled(t, p, bySession(t, 0, n+1))
	}
	wantPooled(t, p, pay(t, 0, 1, 100), askOfWallet(t, 0, 2), cancel(t, 0, 3), revoke(t, 0, 4))
}

func TestLapsedIntentsMakeRoomInTheirLane(t *testing.T) {
	p := open(t, newDisk(), openGate{poor: map[intent.Key]bool{keyOf("w", 0): true}})
	for n := range uint64(MaxPerWalletEmpty) {
		wantPooled(t, p, bySession(t, 0, n+1))
	}
	lapsed := bySession(t, 0, 7).ID
	p.SetReasons(map[intent.ID]*intent.Error{lapsed: {Code: intent.UnknownSession}})

	wantPooled(t, p, bySession(t, 0, 100))
	if p.Known(lapsed) {
		t.Error("got the intent without a session pooled, want it evicted")
	}
}
