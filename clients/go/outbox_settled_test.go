package client

import (
	"encoding/binary"
	"testing"
	"time"

	"github.com/phantom-paradox/paradox/ledger"
)

func TestOnlyAReferencesOwnIntentIsMarkedAsSettled(t *testing.T) {
	p := newPayer(t)
	first := p.pay("first").Signed
	p.pay("second")

	for _, reference := range []string{"second", "unknown", "first", "first"} {
		want := reference == "first"
		err := p.box.MarkSettled(reference, first)
		p.restart()

		if _, got, _ := p.box.Lookup(reference, nil); got != want || (err == nil) != want {
			t.Errorf("%s: got settled %t and %v, want settled %t", reference, got, err, want)
		}
	}

	if got := p.pay("first"); got.State != Settled || got.Signed.Sig != first.Sig {
		t.Errorf("a repetition: got %+v, want the first intent as settled", got)
	}

	if got := p.pay("third"); got.Err != nil || got.Signed.Nonce == first.Nonce {
		t.Errorf("the next payment: got %+v, want a nonce of its own", got)
	}
}

func TestASettledNonceIsHeldAfterARestart(t *testing.T) {
	p := newPayer(t)
	for _, reference := range []string{"first", "second"} {
		if err := p.box.MarkSettled(reference, p.pay(reference).Signed); err != nil {
			t.Fatal(err)
		}
	}

	p.restart()
	clear(p.nonces) // The node is behind.

	if got := p.pay("third"); got.Err != nil || got.Signed.Nonce != 3 {
		t.Errorf("got %+v, want the nonce 3", got)
	}

	onlyTheFirst := &Nonce{Wallet: p.file.Members[0].Key, Signer: p.file.Members[0].Key, Next: 1, Taken: "0"}
	for len(onlyTheFirst.Taken) < ledger.NonceWindow {
		onlyTheFirst.Taken += "1"
	}

	if got, err := p.box.freeNonce(onlyTheFirst); got != 1 {
		t.Errorf("without another free nonce: got %d and %v, want 1", got, err)
	}
}

func TestASettledHoldCoversLowerNoncesOfItsSlotUntilItEnds(t *testing.T) {
	const stored = 2 * ledger.NonceWindow

	for _, left := range []time.Duration{time.Hour, -time.Hour} {
		holds := settledHolds(binary.BigEndian.AppendUint64(nil, stored))
		holds = binary.BigEndian.AppendUint64(holds, uint64(time.Now().Add(left).Unix()))

		for nonce, isCovered := range map[uint64]bool{
			stored: true, stored - ledger.NonceWindow: true, stored + ledger.NonceWindow: false, stored - 1: false,
		} {
			want := isCovered && left > 0
			if got := holds.has(nonce); got != want {
				t.Errorf("nonce %d with %s left: got held %t, want %t", nonce, left, got, want)
			}
		}
	}
}
