package client

import (
	"encoding/json"
	"errors"
	"net/http"
	"path"
	"testing"
	"time"

	"github.com/phantom-paradox/paradox/clients/go/draft"
	"github.com/phantom-paradox/paradox/intent"
)

// A sessionPayer pays with a session key. Its node reports the first payment as stalled while that is pending.
type sessionPayer struct {
	*payer
	signed []*intent.Signed
}

func newStalledPayer(t *testing.T) (*sessionPayer, Sent) {
	t.Helper()

	p := &sessionPayer{payer: newPayer(t)}
	p.box.node.http.Transport = inMemory(p.serve)

	first := p.pay()
	if err := p.await(first); !errors.Is(err, ErrStalled) {
		t.Fatalf("got %v, want %v", err, ErrStalled)
	}

	return p, first
}

func (p *sessionPayer) serve(w http.ResponseWriter, r *http.Request) {
	for k, s := range p.signed {
		if id, _ := s.ID(p.net); id.String() == path.Base(r.URL.Path) {
			status := p.status(id)
			if k == 0 && status.State == Pending {
				status.Pending = &Reason{Code: intent.SessionExpired, Stalled: true}
			}

			json.NewEncoder(w).Encode(status)

			return
		}
	}

	p.payer.serve(w, r)
}

func (p *sessionPayer) pay() Sent {
	w := p.wish("", "1")
	w.Wallet = intent.Key{9}
	w.Draft = func(nonce uint64) (*intent.Intent, error) {
		b := draft.Builder{From: w.Wallet, Signer: w.Signer, Nonce: nonce, Now: p.now}
		return b.Pay(p.net, "1", p.net.Mints[0].Symbol, intent.Key{7}.String())
	}

	sent := p.box.SubmitAll(p.t.Context(), p.net, []Wish{w})[0]
	if sent.Err != nil {
		p.t.Fatal(sent.Err)
	}

	p.signed = append(p.signed, sent.Signed)

	return sent
}

func (p *sessionPayer) await(s Sent) error {
	_, err := p.box.node.Await(p.t.Context(), *s.ID, Settled)
	return err
}

func TestARetryGetsTheStalledPaymentUnlessAWaitHasShownItsEnd(t *testing.T) {
	for _, shown := range []bool{false, true} {
		p, first := newStalledPayer(t)
		p.set(first.Signed, Settled)

		if shown {
			p.await(first)
		}

		if got := p.pay().Resumed; got == shown {
			t.Errorf("shown %v: got resumed %v, want %v", shown, got, !shown)
		}
	}
}

func TestADroppedRetryIsContinuedIfTheStalledPaymentHasSettled(t *testing.T) {
	for end, want := range map[State]State{Settled: Settled, Dropped: Pending} {
		p, first := newStalledPayer(t)
		clear(p.nonces) // A later signature may take the nonce.

		retry := p.pay()
		p.set(retry.Signed, Dropped)
		p.set(first.Signed, end)
		p.await(retry)

		if end == Dropped { // Both have expired.
			p.now = p.now.Add(time.Hour)
			clear(p.nonces)
		}

		if got := p.pay().State; got != want || !retry.Renewed {
			t.Errorf("the first is %s: got %s after %+v, want %s after a new signature", end, got, retry, want)
		}
	}
}

func TestAWaitForAReplacedAttemptDoesNotSwallowTheNextPayment(t *testing.T) {
	p, first := newStalledPayer(t)
	clear(p.nonces)

	retry := p.pay()
	p.set(first.Signed, Dropped)
	p.set(retry.Signed, Settled)
	p.await(retry)
	p.await(first)

	if got := p.pay(); got.Resumed {
		t.Errorf("got the %s retry again, want a new payment", got.State)
	}
}

func TestAFailedWaitAfterARestartReopensOnlyTheAttemptThatWasReturned(t *testing.T) {
	for _, isFirstTaken := range []bool{true, false} {
		p, first := newStalledPayer(t)
		clear(p.nonces)

		retry := p.pay()
		if isFirstTaken {
			p.set(retry.Signed, Dropped)
			p.set(first.Signed, Accepted)
			p.await(retry)
			p.pay()
		}

		p.restart()
		p.box.node.http.Transport = inMemory(p.serve)
		p.set(first.Signed, Pending)
		p.await(first)

		if got := p.pay().Signed.Nonce == first.Signed.Nonce; got != isFirstTaken {
			t.Errorf("first taken %t: got the same nonce %t, want %t", isFirstTaken, got, isFirstTaken)
		}
	}
}

func TestAStalledAskForTokensKeepsItsNonce(t *testing.T) {
	p := &sessionPayer{payer: newPayer(t)}
	p.box.node.http.Transport = inMemory(p.serve)

	w := p.wish("", "1")
	w.Draft = func(nonce uint64) (*intent.Intent, error) {
		return &intent.Intent{
			Network: p.net.Hash, Kind: intent.Ask, From: w.Wallet, Item: p.net.Mints[1].Mint.String(), Quantity: 5,
			Mint: &p.net.Mints[0].Mint, Amount: 1, Nonce: nonce, Created: p.now.Unix(), Expires: p.now.Unix() + 600,
		}, nil
	}

	first := p.box.SubmitAll(t.Context(), p.net, []Wish{w})[0]
	p.signed = append(p.signed, first.Signed)
	p.await(first)

	if got := p.box.SubmitAll(t.Context(), p.net, []Wish{w})[0].Signed.Nonce; got != first.Signed.Nonce {
		t.Errorf("got the nonce %d, want %d", got, first.Signed.Nonce)
	}
}
