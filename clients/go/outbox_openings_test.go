package client

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"testing"
	"testing/synctest"
	"time"

	"github.com/phantom-paradox/paradox/intent"
)

// sendAndWait sends a draft without a reference a minute after the last, and waits for it for a while.
func (p *payer) sendAndWait(draft func() intent.Intent) {
	time.Sleep(time.Minute) // The time is virtual.

	p.now = time.Now()

	if sent := p.send(p.unnamed(draft())); sent.State == Pending && p.states[*sent.ID] != Pending {
		ctx, cancel := context.WithTimeout(p.t.Context(), time.Second)
		defer cancel()

		p.box.node.AwaitProven(ctx, p.file, *sent.ID, Settled, nil)
	}
}

func TestNoLieMovesAnOpeningABuyOrAnIssueToAnotherNonce(t *testing.T) {
	for name, lie := range lies() {
		for _, kind := range []intent.Kind{intent.Session, intent.Buy, intent.Issue} {
			t.Run(fmt.Sprint(name, "/", kind), func(t *testing.T) {
				synctest.Test(t, func(t *testing.T) {
					p := newPayer(t)
					l := lie

					for range 3 {
						l.inFrontOf(p)
						p.sendAndWait(func() intent.Intent { return p.draftOf(kind) })
					}

					if len(l.seen) == 0 || l.top != 1 {
						t.Errorf("got %d intents with nonces up to %d, want some with the nonce 1", len(l.seen), l.top)
					}
				})
			})
		}
	}
}

func (p *payer) draftOf(kind intent.Kind) intent.Intent {
	i := p.approval(intent.Key{7})
	base := intent.Intent{Network: i.Network, Kind: kind, From: i.From, Created: i.Created, Expires: i.Expires}

	switch kind {
	case intent.Buy:
		base.Ask = &intent.ID{1}
		base.Mint = i.Mint
		base.Amount = 1
	case intent.Issue:
		base.To = &i.From
		base.Item = i.From.String() + "/cup"
	case intent.Revoke:
		base.To = i.To
	default:
		return i
	}

	return base
}

func TestAnEqualOpeningIsANewOneOnlyAfterASuccess(t *testing.T) {
	open := func(p *payer) Sent { return p.send(p.unnamed(p.draftOf(intent.Session))) }
	refused := func(p *payer) Sent {
		p.refuse = intent.PoolFull
		defer func() { p.refuse = "" }()

		return open(p)
	}
	cancelledWait := func(p *payer) Sent {
		sent := open(p)
		ctx, cancel := context.WithCancel(t.Context())
		cancel()

		if _, err := p.box.node.AwaitSession(ctx, p.file, *sent.ID, nil); !errors.Is(err, context.Canceled) {
			t.Errorf("got %v, want %v", err, context.Canceled)
		}

		return sent
	}

	for name, c := range map[string]struct {
		first   func(*payer) Sent
		wantNew bool
	}{
		"taken":   {first: open, wantNew: true},
		"refused": {first: refused},
		"dropped during the wait": {first: func(p *payer) Sent {
			sent := open(p)
			p.set(sent.Signed, Dropped)
			p.box.node.AwaitSession(t.Context(), p.file, *sent.ID, nil)

			return sent
		}},
		"stalled during the wait": {first: func(p *payer) Sent {
			sent := open(p)
			p.box.node = p.box.node.WithTransport(inMemory(func(w http.ResponseWriter, _ *http.Request) {
				fmt.Fprintf(w, `{"id": %q, "state": "pending", "pending": {"code": "superseded", "stalled": true}}`, sent.ID)
			}))

			if _, err := p.box.node.AwaitSession(t.Context(), p.file, *sent.ID, nil); !errors.Is(err, ErrStalled) {
				t.Errorf("got %v, want %v", err, ErrStalled)
			}

			return sent
		}},
		"its wait is cancelled": {first: cancelledWait},
		"its wait is cancelled, and the next one succeeds": {wantNew: true, first: func(p *payer) Sent {
			sent := cancelledWait(p)
			p.set(sent.Signed, Settled)

			if _, err := p.box.node.AwaitSession(t.Context(), p.file, *sent.ID, nil); err != nil {
				t.Errorf("got %v, want the session", err)
			}

			return sent
		}},
		"refused, and so is its revoke": {first: func(p *payer) Sent {
			sent := refused(p)
			p.refuse = intent.PoolFull
			p.send(p.unnamed(p.draftOf(intent.Revoke)))
			p.refuse = ""

			return sent
		}},
		"refused, and its revoke has no answer": {first: func(p *payer) Sent {
			sent := refused(p)
			p.lose = true
			p.send(p.unnamed(p.draftOf(intent.Revoke)))
			p.lose = false

			return sent
		}},
		"refused, and its repeat has no answer": {first: func(p *payer) Sent {
			refused(p)
			p.lose = true
			defer func() { p.lose = false }()

			return open(p)
		}},
		"refused, and then revoked": {wantNew: true, first: func(p *payer) Sent {
			sent := refused(p)
			p.send(p.unnamed(p.draftOf(intent.Revoke)))

			return sent
		}},
	} {
		p := newPayer(t)
		first := c.first(p)
		p.set(first.Signed, Settled) // The node has kept it, and the session is spent.
		p.restart()

		got := open(p)
		isNew := got.Signed.Nonce != first.Signed.Nonce

		if isNew != c.wantNew || got.Resumed == isNew || got.Err != nil {
			t.Errorf("%s: got %+v, want a new opening: %t", name, got, c.wantNew)
		}

		if got := open(p); got.Resumed || got.State != Pending {
			t.Errorf("%s, and then a success: got %+v, want a new opening", name, got)
		}
	}
}

func TestARefusedOpeningTakesAnotherNonceOnceAReceiptShowsThatItsOwnIsUsed(t *testing.T) {
	p := newPayer(t)
	p.refuse = intent.PoolFull
	p.send(p.unnamed(p.draftOf(intent.Session)))

	p.refuse = ""
	p.set(p.signedElsewhere(func(*intent.Intent) {}), Settled)

	if got := p.send(p.unnamed(p.draftOf(intent.Session))); got.State != Pending || got.Signed.Nonce != 2 {
		t.Errorf("got %+v, want it pending with the nonce 2", got)
	}
}

func TestAnOpeningThatANodeCallsForeignKeepsItsNonce(t *testing.T) {
	p := newPayer(t)
	l := liar{says: Result{State: Pending, Foreign: true}}

	for range 2 {
		l.inFrontOf(p)
		p.send(p.unnamed(p.draftOf(intent.Session)))
	}

	if l.top != 1 {
		t.Errorf("got nonces up to %d, want 1", l.top)
	}
}

func TestAnOpeningThatIsDroppedAfterARestartKeepsItsNonce(t *testing.T) {
	for name, goOn := range map[string]func(*payer, Sent){
		"Resume": func(p *payer, _ Sent) { p.box.Resume(t.Context()) },
		"an owner": func(p *payer, first Sent) {
			p.set(first.Signed, Pending)
			p.box.node = clientOf(t, func(w http.ResponseWriter, r *http.Request) {
				if r.URL.Path != "/api/wallets/"+first.Signed.From.String() {
					p.serve(w, r)
					return
				}

				fmt.Fprintf(w, `{"pending_sessions": [{"id": %q, "key": %q}]}`, idOf(p.net, &first.Signed.Intent), first.Signed.To)
			})

			if got := p.box.Owner(p.file, p.wish("", "").Sign).Send(t.Context(), first.Signed.Intent); !got.Resumed {
				t.Fatalf("got %+v, want the pending opening", got)
			}
		},
	} {
		p := newPayer(t)
		p.lose = true
		first := p.send(p.unnamed(p.draftOf(intent.Session)))

		p.restart()
		goOn(p, first)

		p.set(first.Signed, Dropped)
		p.box.node.AwaitSession(t.Context(), p.file, idOf(p.net, &first.Signed.Intent), nil)
		p.set(first.Signed, Settled) // The node has kept it, and the session is spent.

		if got := p.send(p.unnamed(p.draftOf(intent.Session))); got.Signed.Nonce != first.Signed.Nonce {
			t.Errorf("continued by %s: got the nonce %d, want %d", name, got.Signed.Nonce, first.Signed.Nonce)
		}
	}
}
