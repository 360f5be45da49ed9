package ledger

import (
	"errors"
	"testing"

	"github.com/phantom-paradox/paradox/intent"
)

// entryOf returns the number of a wallet's entry.
func (w *world) entryOf(wallet intent.Key, mint int) (intent.Key, uint32) {
	w.t.Helper()
	e, ok, err := w.opening().Account(wallet, w.file.Mints[mint].Mint)
	w.must(err)
	if !ok {
		w.t.Fatalf("%s has no entry of mint %d, want one", wallet, mint)
	}
	return e.Mint, e.Number
}

// wantSessions fails the test if a wallet has another number of sessions.
func (w *world) wantSessions(wallet intent.Key, want int) []Session {
	w.t.Helper()
	list, err := w.opening().Sessions(wallet)
	w.must(err)
	if len(list) != want {
		w.t.Fatalf("%s has the sessions %+v, want %d", wallet, list, want)
	}
	return list
}

func TestADelegatedKeySigns(t *testing.T) {
	w := funded(t)
	mint, n := w.entryOf(alice, 0)
	w.admits(intent.UnknownSession, w.payBy(alice, phone, bob, 5))
	w.nonces[[2]intent.Key{alice, phone}] = 0

	w.delegate(mint, n, Delegation{Key: phone, Actions: ActionBits([]intent.Action{"pay"}), Volume: 1000, End: uint64(startTime) + 10_000})
	w.run(w.payBy(alice, phone, bob, 900)) // in the height that counts the event
	w.refuses(intent.SessionVolume, w.payBy(alice, phone, bob, 101))
	if s := w.wantSessions(alice, 1); s[0].Used != 900 || s[0].Max != 1000 {
		t.Fatalf("the session is %+v, want 900 of 1,000 used", s[0])
	}
	if got := recompute(t, w.store); got != w.state.Digest() {
		t.Fatalf("the state's digest is %s, that of its elements %s", w.state.Digest(), got)
	}

	w.delegate(mint, n, Delegation{Key: phone, Actions: 4, Volume: 50, End: uint64(startTime) + 20_000}) // the owner's last word
	if s := w.wantSessions(alice, 1); s[0].Used != 0 || s[0].Max != 50 {
		t.Fatalf("the session is %+v, want a new one with 0 of 50 used", s[0])
	}
	w.refuses(intent.NonceUsed, w.intent(intent.Intent{Kind: intent.Pay, From: alice, Signer: &phone, To: &bob, Mint: &mint, Amount: 1, Nonce: 1}))

	w.delegate(mint, n, Delegation{Key: phone})
	w.wantSessions(alice, 0)
	w.refuses(intent.UnknownSession, w.payBy(alice, phone, bob, 1))
	w.delegate(mint, n, Delegation{Key: phone, Actions: 4, Volume: 50, End: uint64(startTime) + 20_000})
	w.refuses(intent.NonceUsed, w.intent(intent.Intent{Kind: intent.Pay, From: alice, Signer: &phone, To: &bob, Mint: &mint, Amount: 1, Nonce: 1}))
}

func TestDelegationsThatOpenNothing(t *testing.T) {
	end := uint64(startTime) + 10_000
	for name, d := range map[string]Delegation{
		"no action":         {Key: phone, Volume: 5, End: end},
		"an unknown action": {Key: phone, Actions: 8, Volume: 5, End: end},
		"an end long ago":   {Key: phone, Actions: 7, Volume: 5, End: 1},
		"the owner's key":   {Key: alice, Actions: 7, Volume: 5, End: end},
	} {
		w := funded(t)
		mint, n := w.entryOf(alice, 0)
		w.delegate(mint, n, d)

		if list, err := w.opening().Sessions(alice); err != nil || len(list) != 0 {
			t.Errorf("%s: the sessions are %+v, %v, want none", name, list, err)
		}
		if own, err := w.opening().NonceWindow(alice, alice); err != nil || own.ForgetAt != 0 {
			t.Errorf("%s: the owner's nonce window lasts until %d, %v, want for ever", name, own.ForgetAt, err)
		}
		w.run(w.pay(alice, bob, 5))
	}
}

func TestDelegationsHaveTheRoomOfSessions(t *testing.T) {
	w := funded(t)
	mint, n := w.entryOf(alice, 0)
	for k := range MaxSessions + 1 {
		w.delegate(mint, n, Delegation{Key: keyOf("session", 100+k), Actions: 4, Volume: 5, End: 1 << 63})
	}
	if s := w.wantSessions(alice, MaxSessions); s[0].Expires != latestEnd {
		t.Errorf("a session without an end expires at %d, want %d", s[0].Expires, latestEnd)
	}

	for k := range MaxWindows + 1 { // a revoked key keeps its window, so that nothing it signed counts twice
		w.delegate(mint, n, Delegation{Key: keyOf("session", 100+k)})
		w.delegate(mint, n, Delegation{Key: keyOf("session", 101+k), Actions: 4, Volume: 5, End: 1 << 63})
	}
	keys, err := w.opening().windowKeys(alice, startTime)
	if err != nil || len(keys) != MaxWindows {
		t.Errorf("the wallet has windows of %d session keys, %v, want %d", len(keys), err, MaxWindows)
	}
	w.run(w.pay(alice, bob, 5))
}

func TestADelegationOfNoEntry(t *testing.T) {
	w := funded(t)
	w.delegate(w.file.Mints[0].Mint, 1<<20, Delegation{Key: phone, Actions: 4, Volume: 5, End: 1 << 40})
	if _, err := w.state.Open(w.events); !errors.Is(err, ErrConflict) {
		t.Errorf("got %v, want %v", err, ErrConflict)
	}
}

// A key has one window of nonces for all mints, so a short delegation in one must not end it for another.
func TestAShorterDelegationInAnotherMintKeepsTheWindow(t *testing.T) {
	const day = 86400

	w := funded(t)
	w.fund(alice, 1, 10)

	for k, end := range []uint64{startTime + 365*day, startTime + 100} {
		mint, n := w.entryOf(alice, k)
		w.delegate(mint, n, Delegation{Key: phone, Actions: ActionBits([]intent.Action{"pay"}), Volume: 1000, End: end})
	}

	w.run(w.pay(alice, bob, 1))
	w.idle = 30 * day // A window that ended with the short delegation would now last for less than 100 s more.
	w.run(w.intent(intent.Intent{Kind: intent.Cancel, From: alice, Created: w.state.Time() + w.idle}))

	w.idle = 0
	payment := w.payBy(alice, phone, bob, 5)
	w.run(payment)

	w.idle = 200
	w.run(w.pay(alice, bob, 1))
	w.refuses(intent.NonceUsed, payment)
}
