package client

import (
	"bytes"
	"crypto/ed25519"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"path"
	"testing"
	"testing/synctest"
	"time"

	"github.com/phantom-paradox/paradox/clients/go/draft"
	"github.com/phantom-paradox/paradox/intent"
)

// A liar stands in front of a payer's node. It gives one answer to each intent, and then offers a fresh nonce.
type liar struct {
	*payer

	says Result
	// httpStatus takes the place of says unless it is 0.
	httpStatus int
	// shows is the state of each intent that it has seen. If it is empty, the liar denies them.
	shows State
	// forwards makes it settle what it gets.
	forwards bool
	// shift moves the nonces that it offers.
	shift uint64

	seen map[intent.ID]*intent.Signed
	top  uint64
}

func lies() map[string]liar {
	all := map[string]liar{
		"HTTP 400":         {httpStatus: http.StatusBadRequest},
		"HTTP 429":         {httpStatus: http.StatusTooManyRequests},
		"HTTP 500":         {httpStatus: http.StatusInternalServerError},
		"no state":         {},
		"dropped":          {says: Result{State: Dropped}, shows: Dropped},
		"later dropped":    {says: Result{State: Pending}, shows: Dropped},
		"later unknown":    {says: Result{State: Pending}},
		"settled":          {says: Result{State: Settled}, shows: Settled},
		"settled, refused": {says: Result{State: Settled, Code: intent.NoEntry}},
	}

	for _, code := range []intent.Code{
		intent.PoolFull, intent.NonceUsed, intent.Equivocation, intent.Expired, intent.Pruned, intent.SessionVolume,
		intent.FeeRaised, intent.OverBudget,
	} {
		all[string(code)] = liar{says: Result{Code: code}}
	}

	return all
}

// inFrontOf makes the liar the first node of a payer, before some honest ones.
func (l *liar) inFrontOf(p *payer, honest ...string) {
	l.payer = p
	if l.seen == nil {
		l.seen = map[intent.ID]*intent.Signed{}
	}

	p.box.Close()

	c, _ := New("liar", honest...)
	p.box, _ = c.WithTransport(inMemory(l.serve)).OpenOutbox(p.dir)
}

func (l *liar) serve(w http.ResponseWriter, r *http.Request) {
	id, _ := intent.ParseID(path.Base(r.URL.Path))

	switch {
	case r.URL.Host != "liar":
		l.payer.serve(w, r)
	case r.Method == http.MethodPost:
		l.take(w, r)
	case r.URL.Path == "/api/user/nonce":
		json.NewEncoder(w).Encode(Nonce{Floor: l.top + l.shift, Next: l.top + l.shift + 1})
	case l.seen[id] != nil && l.shows != "":
		text, _ := l.seen[id].JSON(l.net)
		json.NewEncoder(w).Encode(IntentStatus{ID: id, State: l.shows, Intent: text})
	case l.seen[id] != nil:
		w.WriteHeader(http.StatusNotFound)
	default:
		l.payer.serve(w, r)
	}
}

func (l *liar) take(w http.ResponseWriter, r *http.Request) {
	body, _ := io.ReadAll(r.Body)
	list, _ := intent.DecodeList(body)

	var results []Result

	for _, s := range list {
		l.seen[idOf(l.net, &s.Intent)] = s
		l.top = max(l.top, s.Nonce)
		results = append(results, l.says)

		if l.forwards && l.admit(s).State == Pending {
			l.set(s, Settled)
		}
	}

	if l.httpStatus != 0 {
		w.WriteHeader(l.httpStatus)
		return
	}

	json.NewEncoder(w).Encode(map[string]any{"results": results})
}

// payAndWait reports whether a call, or the wait that follows it, calls the payment settled.
func (p *payer) payAndWait(reference string) bool {
	p.now = p.now.Add(time.Minute)

	sent := p.pay(reference)
	if sent.State != Pending {
		return sent.State == Settled
	}

	if p.states[*sent.ID] == Pending {
		p.set(sent.Signed, Settled)
	}

	s, err := p.box.node.AwaitProven(p.t.Context(), p.file, *sent.ID, Settled, nil)

	return err == nil && s.State == Settled
}

func TestNoLieMovesAWishToAnotherNonce(t *testing.T) {
	for name, lie := range lies() {
		for k, reference := range []string{"order 7", "order 7"} {
			l := lie
			l.forwards = k%2 == 0
			p := newPayer(t)

			for range 3 {
				if l.inFrontOf(p); p.payAndWait(reference) {
					t.Errorf("%s, case %d: got settled, want that only with a receipt", name, k)
				}
			}

			if p.restart(); !p.payAndWait(reference) || l.top != 1 || len(p.nonces) != 1 {
				t.Errorf("%s, case %d: got nonces up to %d at the liar and %v at an honest node, want 1, settled",
					name, k, l.top, p.nonces)
			}
		}
	}
}

func TestOneFaultyNodeOfFourStopsNoPayment(t *testing.T) {
	all := lies()
	all["pending for ever"] = liar{says: Result{State: Pending}, shows: Pending}
	all["a far nonce"] = liar{says: Result{State: Pending}, shift: 5000}

	for name, l := range all {
		synctest.Test(t, func(t *testing.T) {
			p := newPayer(t)
			p.nonces[1] = Settled // The liar offers it all the same.

			if l.inFrontOf(p, "b", "c", "d"); !p.payAndWait("order 7") || len(p.nonces) != 2 || p.nonces[2] != Settled {
				t.Errorf("%s: got the nonces %v, want one call to settle under 2", name, p.nonces)
			}
		})
	}
}

// signedElsewhere returns an intent with the nonce 1 that the outbox does not know.
func (p *payer) signedElsewhere(change func(*intent.Intent)) *intent.Signed {
	i, _ := p.wish("", "2").Draft(1)
	change(i)

	s, err := intent.Sign(p.key, p.net, *i)
	if err != nil {
		p.t.Fatal(err)
	}

	return s
}

func TestWhatFreesARefusedWish(t *testing.T) {
	payment := func(*intent.Intent) {}
	ask := func(created, expires int64) func(*intent.Intent) {
		return func(i *intent.Intent) {
			*i = intent.Intent{
				Network: i.Network, Kind: intent.Ask, From: i.From, Item: i.From.String() + "/cup", Mint: i.Mint, Amount: 1,
				Nonce: 1, Created: i.Created + created, Expires: i.Created + expires,
			}
		}
	}

	for name, c := range map[string]struct {
		other func(*intent.Intent)
		state State
		frees bool
	}{
		"a receipt":                    {payment, Settled, true},
		"a height that is not final":   {payment, Accepted, false},
		"a fresh ask":                  {ask(0, 600), Pending, false},
		"an old ask":                   {ask(-61, 600), Pending, false},
		"an expired ask":               {ask(-30, 0), Pending, false},
		"a pending payment":            {payment, Pending, false},
		"the receipt of another nonce": {func(i *intent.Intent) { i.Nonce = 7 }, Settled, false},
		"the receipt of another key":   {asSessionKey, Settled, false},
	} {
		synctest.Test(t, func(t *testing.T) {
			p := newPayer(t)
			other := p.signedElsewhere(c.other)
			l := liar{says: Result{Code: intent.PoolFull}}
			l.inFrontOf(p)
			p.pay("order 7")

			p.set(other, c.state)
			l.says = Result{Code: intent.Equivocation, Detail: fmt.Sprintf("%s has it", idOf(p.net, &other.Intent))}

			if got := p.pay("order 7"); (got.Lost || got.Signed.Nonce != 1) != c.frees {
				t.Errorf("%s: got %+v, want freed: %t", name, got, c.frees)
			}
		})
	}
}

func TestAReceiptFromAnEarlierLifeOfASessionKeyFreesNothing(t *testing.T) {
	p := newPayer(t)
	p.set(p.signedElsewhere(func(i *intent.Intent) {
		const year = 365 * 24 * 3600

		i.Signer = new(i.From)
		i.From = intent.Key{9}
		i.Created -= year
		i.Expires -= year
	}), Settled)

	l := liar{says: Result{Code: intent.Equivocation}}
	if l.inFrontOf(p); p.renewAs(asSessionKey).Lost {
		t.Error("got a lost wish, want it to keep its nonce")
	}
}

func TestACorrectionSharesTheNonceOfWhatItCorrects(t *testing.T) {
	p := newPayer(t)
	l := liar{says: Result{State: Dropped}, forwards: true}
	l.inFrontOf(p)
	p.pay("order 7")

	correction := p.wish("order 7", "2")
	correction.Corrects = true
	p.box.SubmitAll(t.Context(), p.net, []Wish{correction})
	p.restart()

	got := p.box.SubmitAll(t.Context(), p.net, []Wish{p.wish("order 7", "2")})[0]
	if !errors.Is(got.Err, ErrReferenceConflict) || len(l.seen) != 2 || l.top != 1 {
		t.Errorf("got %v after %d signatures up to nonce %d, want a conflict after 2 under 1", got.Err, len(l.seen), l.top)
	}
}

func TestTwoReferencesNeverShareAnIntent(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		p := newPayer(t)

		for _, reference := range []string{"a", "b"} { // Each expires unseen, and leaves its nonce free.
			p.lose = true
			p.pay(reference)
			pause(t.Context(), time.Hour)

			p.now = time.Now()
		}

		a := p.pay("a")
		if b := p.pay("b"); a.State != Pending || b.State == Pending {
			t.Errorf("got %+v and %+v, want only the first pending", a, b)
		}
	})
}

func TestOneNodeOfFourPassesNoReferenceToAnotherKey(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		p := newPayer(t)
		l := liar{says: Result{State: Pending}, shows: Dropped}

		l.inFrontOf(p)
		p.payWithKey(1)
		l.inFrontOf(p, "b", "c", "d")

		if got := p.payWithKey(2); !errors.Is(got.Err, ErrReferenceConflict) {
			t.Errorf("got %+v, want %v", got, ErrReferenceConflict)
		}
	})
}

func TestOnlyTheEndOfASessionPassesARefusedReferenceToAnotherKey(t *testing.T) {
	for code, wantPassed := range map[intent.Code]bool{
		intent.SessionVolume: true, intent.PoolFull: false, intent.ActionNotAllowed: false, "of_a_later_release": false,
	} {
		p := newPayer(t)
		p.refuse = code
		p.payWithKey(1)

		p.refuse = ""
		p.restart()

		got := p.payWithKey(2)
		if errors.Is(got.Err, ErrReferenceConflict) == wantPassed || (len(p.known) > 0) != wantPassed {
			t.Errorf("after %s: got %+v, want it paid by the second key: %t", code, got, wantPassed)
		}
	}
}

// payWithKey pays one reference with a session key.
func (p *payer) payWithKey(seed byte) Sent {
	p.key = ed25519.NewKeyFromSeed(bytes.Repeat([]byte{seed}, ed25519.SeedSize))
	w := p.wish("order 7", "1")
	w.Wallet = intent.Key{9}
	w.Draft = func(nonce uint64) (*intent.Intent, error) {
		b := draft.Builder{From: w.Wallet, Signer: w.Signer, Nonce: nonce, Now: p.now}
		return b.Pay(p.net, "1", p.net.Mints[0].Symbol, intent.Key{7}.String())
	}

	return p.box.SubmitAll(p.t.Context(), p.net, []Wish{w})[0]
}
