package client

import (
	"crypto/rand"
	"errors"
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/phantom-paradox/paradox/intent"
)

// storeUnnamed stores a payment without a reference as 0.10.0 does, with some notes, and restarts.
func (p *payer) storeUnnamed(suffix string, notes ...string) *intent.Signed {
	s := p.signedElsewhere(func(i *intent.Intent) {
		equal, _ := p.wish("", "1").Draft(1)
		*i = *equal
	})

	path := filepath.Join(p.dir, rand.Text())
	os.WriteFile(path+suffix, s.Encode(), 0o600)

	for _, note := range notes {
		os.WriteFile(path+note, nil, 0o600)
	}

	p.now = p.now.Add(time.Second)
	p.restart()

	return s
}

// wantUnfinished checks that an equal payment is refused, and returns the reference of the earlier one.
func (p *payer) wantUnfinished(when string) string {
	p.t.Helper()

	got := p.pay("order 7")

	e, ok := errors.AsType[*UnfinishedError](got.Err)
	if !ok || got.Signed != nil {
		p.t.Fatalf("%s: got %+v, want an UnfinishedError and no signature", when, got)
	}

	return e.Reference
}

func TestAnUnnamedPaymentThatMayCountStopsAnEqualOne(t *testing.T) {
	for name, notes := range map[string][]string{"uncertain": nil, "stalled": {refusedSuffix}} {
		p := newPayer(t)
		old := p.storeUnnamed(openSuffix, notes...)
		reference := p.wantUnfinished(name)

		if got := p.send(p.wish("another amount", "2")); got.State != Pending {
			t.Errorf("%s, another amount: got %+v, want it pending", name, got)
		}

		p.refuse = intent.PoolFull
		p.pay(reference)
		p.wantUnfinished(name + " and refused")
		p.restart()
		p.wantUnfinished(name + " after a restart")
		p.refuse = ""

		for range 2 {
			if got := p.pay(reference); got.State != Pending || got.Signed.Sig != old.Sig {
				t.Errorf("%s, continued: got %+v, want the stored payment", name, got)
			}

			p.restart()
		}

		if got := p.pay("order 7"); got.State != Pending || got.Resumed {
			t.Errorf("%s, afterwards: got %+v, want a payment of its own", name, got)
		}
	}
}

func TestAJobThatComesBackAfterARestartIsNotPaidTwice(t *testing.T) {
	p := newPayer(t)
	old := p.storeUnnamed(openSuffix)

	if got, err := p.box.Resume(t.Context()); err != nil || len(got) != 1 || got[0].State != Pending {
		t.Fatalf("got %+v, %v, want it pending", got, err)
	}

	p.set(old, Settled)

	files, _ := filepath.Glob(filepath.Join(filepath.Dir(p.dir), "*", "*"+openSuffix))
	os.Chtimes(files[0], time.Time{}, time.Now().AddDate(-1, 0, 0))
	p.restart()

	if got := p.pay(p.wantUnfinished("a year later")); got.State != Settled || len(p.known) != 1 {
		t.Errorf("got %+v and %d payments, want the one that has settled", got, len(p.known))
	}
}

func TestAForgottenUnnamedPaymentStopsNothing(t *testing.T) {
	p := newPayer(t)
	p.storeUnnamed(openSuffix)

	reference := p.wantUnfinished("at first")
	if err := p.box.Forget(reference); err != nil {
		t.Fatal(err)
	}

	if got := p.pay(reference); got.Err == nil || got.Signed != nil {
		t.Errorf("its reference: got %+v, want an error and no signature", got)
	}

	if got := p.pay("order 7"); got.State != Pending {
		t.Errorf("got %+v, want it pending", got)
	}
}

// Beside a refused payment, 0.10.0 also writes the note that elsewhere means foreign.
func TestAnEqualPaymentTakesTheNonceOfARefusedUnnamedOne(t *testing.T) {
	p := newPayer(t)
	old := p.storeUnnamed(openSuffix, failedSuffix, foreignSuffix)

	if got, err := p.box.Resume(t.Context()); err != nil || len(got) > 0 {
		t.Errorf("a restart: got %+v, %v, want nothing sent", got, err)
	}

	p.set(old, Settled) // The refusal was a lie.
	p.wantUnfinished("while its nonce is in use")
	clear(p.states)
	clear(p.nonces)

	if got := p.pay("order 7"); got.State != Pending || got.Signed.Nonce != old.Nonce || got.Signed.Sig == old.Sig {
		t.Errorf("got %+v, want another payment under the nonce %d", got, old.Nonce)
	}

	if got := p.pay("order 8"); got.State != Pending {
		t.Errorf("the next one: got %+v, want it pending", got)
	}
}

func TestARefusedUnnamedPaymentThatWinsItsNonceBackPaysTheEqualOne(t *testing.T) {
	p := newPayer(t)
	old := p.storeUnnamed(openSuffix, failedSuffix, foreignSuffix)

	p.set(p.pay("order 7").Signed, Dropped)
	p.set(old, Settled) // The refusal was a lie.

	renewal := p.wish("order 7", "1")
	renewal.RenewUnpaid = true

	if got := p.send(renewal); got.State != Settled || got.Signed.Sig != old.Sig {
		t.Errorf("got %+v, want the earlier payment, settled", got)
	}
}

func TestAnUnnamedPaymentThatANodeHasTakenOnlyHoldsItsNonce(t *testing.T) {
	p := newPayer(t)
	old := p.storeUnnamed(sentSuffix)

	if got := p.pay("order 7"); got.State != Pending || got.Signed.Nonce == old.Nonce {
		t.Errorf("got %+v, want it pending under another nonce", got)
	}
}

func TestAKillBeforeAnUnnamedRecordIsRemovedStopsNothingForGood(t *testing.T) {
	p := newPayer(t)
	old := p.storeUnnamed(openSuffix)
	reference := p.wantUnfinished("at first")

	p.pay(reference)
	os.WriteFile(filepath.Join(p.dir, namesOf(reference)[1]+openSuffix), old.Encode(), 0o600)
	p.restart()
	p.pay(p.wantUnfinished("after the kill"))

	if got := p.pay("order 7"); got.State != Pending || len(p.known) != 2 {
		t.Errorf("got %+v and %d payments, want it pending beside the continued one", got, len(p.known))
	}
}
