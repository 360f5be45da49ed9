package client

import (
	"context"
	"encoding/json"
	"errors"
	"net/http"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/ledger"
	"github.com/phantom-paradox/paradox/wire"
)

func (p *payer) budget() Budget {
	return Budget{
		Wallet: intent.Key(p.key[32:]), Key: intent.Key{7}, Mint: p.net.Mints[0].Mint, Limit: 10, Period: intent.Month,
		Payees: []intent.Key{{9}, {8}},
	}
}

// list makes the node show a wallet.
func (p *payer) list(wallet *Wallet) *Owner {
	p.box.node = clientOf(p.t, func(w http.ResponseWriter, r *http.Request) {
		if r.URL.Path == "/api/wallets/"+intent.Key(p.key[32:]).String() {
			json.NewEncoder(w).Encode(wallet)
		} else {
			p.serve(w, r)
		}
	})

	return p.box.Owner(p.file, p.wish("", "").Sign)
}

// spentBudget returns a session that has nothing left in its period.
func (p *payer) spentBudget(key, mint intent.Key) StandingSession {
	return StandingSession{
		Session:       wire.Session{Key: key, Mint: mint, MaxVolume: 5, Used: 5, Expires: p.now.Unix() + 9000},
		StandingTerms: wire.StandingTerms{Nonce: 40, Period: intent.Month}, Start: p.now.Unix() - 9000,
	}
}

func TestABudgetEndsWithAWholePeriod(t *testing.T) {
	p := newPayer(t)
	date := func(year int, month time.Month, day int) int64 {
		return time.Date(year, month, day, 12, 0, 0, 0, time.UTC).Unix()
	}
	now := date(2027, 1, 31)

	for name, c := range map[string]struct {
		period   intent.Period
		life     time.Duration
		replaced *StandingSession
		want     int64
	}{
		"months":            {period: intent.Month, want: date(2028, 1, 31)},
		"weeks":             {period: intent.Week, want: date(2028, 1, 30)},
		"a total":           {want: date(2028, 2, 1)},
		"a given life":      {period: intent.Month, life: 48 * time.Hour, want: date(2027, 2, 2)},
		"a very short life": {life: time.Minute, want: now + 60},
		"a replacement": {
			period: intent.Month, replaced: &StandingSession{Start: date(2026, 5, 9)}, want: date(2028, 1, 9),
		},
		"a start that is lied": {period: intent.Month, replaced: &StandingSession{Start: 1 << 60}, want: date(2028, 1, 31)},
	} {
		b := p.budget()
		b.Period = c.period
		b.Life = c.life

		got, err := b.Draft(p.file, time.Unix(now, 0), c.replaced)
		if err != nil || got.Ends != c.want || got.Expires != min(now+600, c.want) {
			t.Errorf("%s: got %+v, %v, want the end %d and a signature of ten minutes", name, got, err, c.want)
		}
	}
}

func TestAChangeOfABudgetKeepsItsEnd(t *testing.T) {
	p := newPayer(t)
	now := p.now.Unix()
	soon, longest := now+9000, intent.Month.Begin(now-9000, now+intent.MaxStandingLife)

	for name, c := range map[string]struct {
		change func(*Budget, *StandingSession)
		want   int64
	}{
		"the same terms":      {func(*Budget, *StandingSession) {}, longest},
		"another limit":       {func(b *Budget, _ *StandingSession) { b.Limit-- }, soon},
		"other payees":        {func(b *Budget, _ *StandingSession) { b.Payees = b.Payees[:1] }, soon},
		"other actions":       {func(_ *Budget, s *StandingSession) { s.Actions = []intent.Action{"buy", "pay"} }, soon},
		"a given life":        {func(b *Budget, _ *StandingSession) { b.Limit, b.Life = 1, 24*time.Hour }, now + 86_400},
		"an end that is lied": {func(b *Budget, s *StandingSession) { b.Limit, s.Expires = 1, 1<<60 }, longest},
	} {
		b := p.budget()
		old := p.spentBudget(b.Key, b.Mint)
		old.MaxVolume, old.Payees, old.Actions = b.Limit, intent.SortPayees(b.Payees), []intent.Action{"cancel", "pay"}
		c.change(&b, &old)

		if got, err := b.Draft(p.file, p.now, &old); err != nil || got.Ends != c.want {
			t.Errorf("%s: got %+v, %v, want the end %d", name, got, err, c.want)
		}
	}
}

func TestOnlyTheRepeatOfAFailedChangeKeepsTheEnd(t *testing.T) {
	for _, failure := range []string{"none", "a lost answer", "an aborted wait"} {
		synctest.Test(t, func(t *testing.T) {
			p := newPayer(t)
			b := p.budget()
			wallet := &Wallet{StandingSessions: []StandingSession{p.spentBudget(b.Key, b.Mint)}}
			listed := &wallet.StandingSessions[0]
			owner := p.list(wallet)

			p.lose = failure == "a lost answer"
			first := owner.SetBudget(t.Context(), b)

			if failure == "an aborted wait" {
				ctx, cancel := context.WithCancel(t.Context())
				cancel()

				if _, err := owner.Node.AwaitSession(ctx, p.file, *first.ID, nil); err == nil {
					t.Fatal("the aborted wait: got no error, want one")
				}
			}

			p.set(first.Signed, Settled)
			listed.Nonce, listed.MaxVolume = first.Signed.Nonce, b.Limit
			listed.Payees, listed.Actions = b.Payees, first.Signed.Actions

			pause(t.Context(), time.Minute)

			again := owner.SetBudget(t.Context(), b)
			if failure != "none" {
				if again.Err != nil || again.Signed.Sig != first.Signed.Sig || again.Signed.Ends != listed.Expires {
					t.Fatalf("after %s: got %+v, want the first change, which ends at %d", failure, again, listed.Expires)
				}

				again = owner.SetBudget(t.Context(), b)
			}

			if again.Err != nil || again.Signed.Ends <= listed.Expires {
				t.Errorf("after the failure %q and a success: got %+v, want an extension", failure, again)
			}
		})
	}
}

func TestABudgetNamesItsPayeesOrAnyone(t *testing.T) {
	p := newPayer(t)

	for name, change := range map[string]func(*Budget){
		"neither": func(b *Budget) { b.Payees = nil },
		"both":    func(b *Budget) { b.AnyPayee = true },
	} {
		b := p.budget()
		change(&b)

		if got := p.list(new(Wallet)).SetBudget(t.Context(), b); got.Err == nil || got.Signed != nil {
			t.Errorf("%s: got %+v, want an error and no signature", name, got)
		}
	}
}

func TestAReplacementTakesNoPayeesOrActionsFromTheNode(t *testing.T) {
	p := newPayer(t)
	b := p.budget()
	old := p.spentBudget(b.Key, b.Mint)
	old.Actions = []intent.Action{"buy", "cancel", "pay"}

	got := p.list(&Wallet{StandingSessions: []StandingSession{old}}).SetBudget(t.Context(), b)
	if got.Err != nil || got.State != Pending {
		t.Fatalf("got %+v, want it pending", got)
	}

	s := got.Signed
	if s.Replaces != 40 || s.MaxVolume != 10 || !slices.Equal(s.Payees, []intent.Key{{8}, {9}}) ||
		!slices.Equal(s.Actions, []intent.Action{"pay"}) {
		t.Errorf("got %+v, want the caller's terms in place of those with nonce 40", s.Intent)
	}
}

func TestARefusedBudgetKeepsItsNonce(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		p := newPayer(t)
		owner := p.list(new(Wallet))

		p.lose = true
		first := owner.SetBudget(t.Context(), p.budget())

		pause(t.Context(), time.Minute)

		again := owner.SetBudget(t.Context(), p.budget())
		if !errors.Is(first.Err, ErrUncertain) || again.Err != nil || again.Signed.Nonce != first.Signed.Nonce {
			t.Errorf("got %+v and then %+v, want both under one nonce", first, again)
		}
	})
}

func TestNoOpeningRevokesOrReplacesABudget(t *testing.T) {
	for name, keep := range map[string]func(p *payer, w *Wallet, key intent.Key){
		"a spent budget": func(p *payer, w *Wallet, key intent.Key) {
			w.StandingSessions = append(w.StandingSessions, p.spentBudget(key, p.net.Mints[0].Mint))
		},
		"a budget beside a spent session": func(p *payer, w *Wallet, key intent.Key) {
			w.StandingSessions = append(w.StandingSessions, p.spentBudget(key, intent.Key{1}))
			w.Sessions = append(w.Sessions, Session{Key: key, Expires: p.now.Unix() + 9000})
		},
		"a pending budget beside a spent session": func(p *payer, w *Wallet, key intent.Key) {
			w.PendingStandingSessions = append(w.PendingStandingSessions,
				PendingStandingSession{PendingSession: PendingSession{Key: key}})
			w.Sessions = append(w.Sessions, Session{Key: key, Expires: p.now.Unix() + 9000})
		},
	} {
		synctest.Test(t, func(t *testing.T) {
			p := newPayer(t)
			wallet := new(Wallet)

			for k := range ledger.MaxSessions {
				keep(p, wallet, intent.Key{1, byte(k)})
			}

			p.refuse = intent.TooManySessions

			got := p.list(wallet).Send(t.Context(), p.approval(intent.Key{7}))
			if got.Err != nil || got.Signed.Kind != intent.Session {
				t.Errorf("%s: got %+v, want the refusal of the opening, and no revoke", name, got)
			}
		})
	}

	p := newPayer(t)
	wallet := &Wallet{StandingSessions: []StandingSession{p.spentBudget(intent.Key{7}, p.net.Mints[0].Mint)}}

	refused := p.list(wallet).Send(t.Context(), p.approval(intent.Key{7}))
	if refused.Code != intent.SessionExists || len(p.known) > 0 {
		t.Errorf("for the budget's own key: got %+v, want a refusal without a submission", refused)
	}
}

func TestAnOpeningGetsCancelAndContinuesOneWithout(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		p := newPayer(t)
		owner := p.list(new(Wallet))

		p.lose = true
		first := owner.Submit(t.Context(), "", p.approval(intent.Key{7}))

		again := owner.Send(t.Context(), p.approval(intent.Key{7}))
		if again.Err != nil || again.Signed.Nonce != first.Signed.Nonce || !slices.Contains(again.Signed.Actions, "cancel") {
			t.Errorf("got %+v, want it with cancel under the nonce %d", again, first.Signed.Nonce)
		}
	})
}

func TestAPaymentAboveTheBudgetGoesToNoOtherKey(t *testing.T) {
	p := newPayer(t)
	p.refuse = intent.OverBudget
	refused := p.payWithKey(1)

	p.refuse = ""
	p.restart()

	if got := p.payWithKey(2); !errors.Is(got.Err, ErrReferenceConflict) || len(p.known) > 0 {
		t.Errorf("another key: got %+v, want %v", got, ErrReferenceConflict)
	}

	if got := p.payWithKey(1); got.State != Pending || got.Signed.Sig != refused.Signed.Sig {
		t.Errorf("after the renewal: got %+v, want the first signature pending", got)
	}
}

func TestABidCountsWhatABudgetHasLeftAtTheSale(t *testing.T) {
	p := newPayer(t)
	now := p.now.Unix()
	bid := &Bid{Signer: intent.Key{7}, Placed: now, Lot: Lot{Ends: now + 600}}

	for renews, isCovered := range map[int64]bool{0: false, now + 601: false, now + 600: true} {
		s := p.spentBudget(bid.Signer, bid.Lot.Mint)
		s.Actions = []intent.Action{"buy"}
		s.Used = 6 // The limit was lowered.
		s.Renews = renews

		err := (&Trader{File: p.file}).checkSession(&Wallet{StandingSessions: []StandingSession{s}}, bid, 5)
		if (err == nil) != isCovered || (err != nil && !strings.Contains(err.Error(), "has left")) {
			t.Errorf("with the renewal %d: got %v, want it covered: %t", renews, err, isCovered)
		}
	}
}
