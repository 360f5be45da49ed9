package ledger

import (
	"errors"
	"maps"
	"slices"
	"testing"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/network"
)

// A keeper is a leader that keeps a pool and cutoffs, in a world where Ann owns an axe.
type keeper struct {
	*world
	ann, ben, cat, key intent.Key
	axe                string

	pool    []BatchIntent
	cutoffs map[Subject]Cutoff
}

func newKeeper(t *testing.T, change ...func(*network.Params)) *keeper {
	t.Helper()

	k := &keeper{cutoffs: map[Subject]Cutoff{}, key: keyOf("session", 0)}
	k.world, k.ann, k.ben, k.cat = windowWorld(t, change...)

	for _, wallet := range []intent.Key{k.ann, k.ben, k.cat} {
		k.fund(wallet, 0, 1000)
	}

	issue := k.issue(k.ann, k.ann, "axe")
	k.axe = issue.Signed.Item
	k.settles(issue)

	return k
}

func (k *keeper) Cutoff(s Subject) (Cutoff, error) { return k.cutoffs[s], nil }

func (k *keeper) FindAsk(id intent.ID) (*intent.Signed, bool) {
	if at := slices.IndexFunc(k.pool, func(b BatchIntent) bool { return b.ID == id }); at >= 0 {
		return k.pool[at].Signed, true
	}

	return nil, false
}

func (k *keeper) Waiting(wallet intent.Key) []BatchIntent {
	return slices.DeleteFunc(slices.Clone(k.pool), func(b BatchIntent) bool { return b.Signed.From != wallet })
}

// pools adds intents to the pool, and returns the first.
func (k *keeper) pools(list ...BatchIntent) BatchIntent {
	for _, b := range list {
		if !slices.Contains(k.pool, b) {
			k.pool = append(k.pool, b)
		}
	}

	return list[0]
}

// sale returns an ask with its buy.
func (k *keeper) sale(ask BatchIntent, buyer intent.Key) []BatchIntent {
	return []BatchIntent{ask, k.buy(buyer, ask)}
}

// settles settles a height with exactly these intents, as any leader could.
func (k *keeper) settles(list ...BatchIntent) {
	k.t.Helper()
	k.pools(list...)

	in := k.input(list...)
	r, err := k.opening().Execute(in)
	k.must(err)

	changed, err := r.Cutoffs(k, k)
	k.must(err)
	maps.Copy(k.cutoffs, changed)

	k.settle(r, in)
	k.pool = slices.DeleteFunc(k.pool, func(b BatchIntent) bool { return slices.Contains(list, b) })
}

// selects pools intents, and fails the test unless a selection takes just them from the pool and drops nothing.
func (k *keeper) selects(o *Opening, want ...BatchIntent) {
	k.t.Helper()

	for _, b := range want {
		k.pools(b)
	}

	s, err := o.Select(candidates(k.pool), SelectParams{Time: o.MinTime() + 1 + k.idle, Cutoffs: k})
	k.must(err)

	for _, b := range k.pool {
		if got := slices.Contains(s.Intents, b); got != slices.Contains(want, b) {
			k.t.Fatalf("the %s with nonce %d is taken: got %v, want %v", b.Signed.Kind, b.Signed.Nonce, got, !got)
		}
	}

	if slices.ContainsFunc(s.Pending, func(p Skipped) bool { return p.Permanent }) {
		k.t.Fatalf("got %+v, want no permanent reason", s.Pending)
	}
}

func (k *keeper) wantCode(err error, want intent.Code) {
	k.t.Helper()

	if e, ok := errors.AsType[*intent.Error](err); (err != nil || want != "") && (!ok || e.Code != want) {
		k.t.Fatalf("got %v, want the code %q", err, want)
	}
}

func (k *keeper) wantStalled(u *Union, b BatchIntent, want intent.Code) {
	k.t.Helper()
	k.wantCode(k.opening().Outlook(u, k, k).Stalled(b.ID, &b.Signed.Intent, k.state.Time()), want)
}

func (k *keeper) wantBuyable(u *Union, ask BatchIntent, want bool) {
	k.t.Helper()

	got, err := k.opening().Outlook(u, k, k).Buyable(&ask.Signed.Intent, k.state.Time())
	if err != nil || got != want {
		k.t.Fatalf("the ask for %d can be bought: got %v, %v, want %v", ask.Signed.Amount, got, err, want)
	}
}

func (k *keeper) top(g *growth) *Opening {
	top, err := g.union.Top(k.opening(), 0)
	k.must(err)

	return top
}

func TestNoAskOutlivesTheSaleOfItsItem(t *testing.T) {
	k := newKeeper(t)
	earlier := k.pools(k.ask(k.ann, k.axe, 1))
	sold := k.pools(k.ask(k.ann, k.axe, 5))
	withheld := k.ask(k.ann, k.axe, 2)

	k.wantBuyable(nil, earlier, true)
	k.wantBuyable(nil, k.ask(k.cat, k.axe, 3), false)

	k.settles(k.sale(sold, k.ben)...)
	k.wantStalled(nil, withheld, intent.AskTaken)
	k.settles(k.sale(k.ask(k.ben, k.axe, 15), k.ann)...)

	for _, old := range []BatchIntent{earlier, withheld} {
		buy := k.pools(k.buy(k.ben, old), old)
		k.wantBuyable(nil, old, false)
		k.wantStalled(nil, buy, intent.AskTaken)
		k.wantCode(k.opening().Outlook(nil, k, k).AdmitBuy(&buy.Signed.Intent), intent.AskTaken)
		k.selects(k.opening())
	}

	k.selects(k.opening(), k.sale(k.ask(k.ann, k.axe, 20), k.cat)...)
}

func TestAConfirmedSaleSupersedesAsksUntilItIsVoid(t *testing.T) {
	k := newKeeper(t)
	sold := k.ask(k.ann, k.axe, 5)
	old := k.sale(k.ask(k.ann, k.axe, 1), k.cat)
	k.pools(old...)

	g := k.grow()
	g.takes(k.sale(sold, k.ben)...)
	g.takes(k.sale(k.ask(k.ben, k.axe, 15), k.ann)...)

	k.wantStalled(g.union, sold, "")
	k.wantBuyable(g.union, old[0], false)
	k.selects(k.top(g))
	k.selects(k.opening(), old...)
	k.selects(k.top(g), k.sale(k.ask(k.ann, k.axe, 20), k.ben)...)
}

func TestAnItemIsBoughtBackAndSoldOnInOneSelection(t *testing.T) {
	k := newKeeper(t)
	k.settles(k.sale(k.ask(k.ann, k.axe, 5), k.ben)...)

	back := k.sale(k.ask(k.ben, k.axe, 15), k.ann)
	on := k.sale(k.ask(k.ann, k.axe, 20), k.cat)

	k.pools(on...)
	k.wantCode(k.opening().Outlook(nil, k, k).AdmitBuy(&on[1].Signed.Intent), "")
	k.selects(k.opening(), slices.Concat(back, on)...)
	k.wantStalled(nil, on[1], "")
}

func TestOneSelectionTakesOneOldAskOfASeller(t *testing.T) {
	k := newKeeper(t)
	k.pools(k.sale(k.ask(k.ann, k.axe, 1), k.cat)...)

	there := k.sale(k.ask(k.ann, k.axe, 5), k.ben)
	k.selects(k.opening(), slices.Concat(there, k.sale(k.ask(k.ben, k.axe, 15), k.ann))...)
}

func TestNoAskOutlivesTheWithdrawalOfItsItem(t *testing.T) {
	k := newKeeper(t)
	token := keyOf("token", 0)

	k.depositItem(token, k.ann)
	k.pools(k.sale(k.ask(k.ann, DepositedItem(token), 1), k.ben)...)
	k.requestItem(token)
	k.settles(k.pay(k.cat, k.ben, 1))
	k.withdrawItem(token)
	k.depositItem(token, k.ann)

	k.selects(k.opening())
	k.settles(k.pay(k.cat, k.ben, 1))
	k.selects(k.opening())
	k.selects(k.opening(), k.sale(k.ask(k.ann, DepositedItem(token), 9), k.cat)...)
}

func TestNothingOlderUndoesARevoke(t *testing.T) {
	k := newKeeper(t)
	first := k.session(k.ann, k.key, 10, "pay")
	second := k.session(k.ann, k.key, 10, "pay")
	k.settles(first)

	revoke := k.revoke(k.ann, k.key)
	payment := k.pools(k.payBy(k.ann, k.key, k.ben, 1), second)
	k.selects(k.opening(), revoke)

	k.settles(revoke)
	k.selects(k.opening())
	k.wantStalled(nil, second, intent.SessionExpired)

	renewal := k.session(k.ann, k.key, 10, "pay")
	k.selects(k.opening(), renewal)
	k.settles(renewal)
	k.selects(k.opening(), k.payBy(k.ann, k.key, k.ben, 2))
	k.wantStalled(nil, payment, intent.SessionExpired)

	k.pools(k.cancel(k.ann, second.Signed.Nonce))
	k.wantStalled(nil, second, "")
}

func TestACopyDoesNotRefillASessionThatIsUsedUp(t *testing.T) {
	for _, name := range []string{"pooled", "withheld", "within one height"} {
		t.Run(name, func(t *testing.T) {
			k := newKeeper(t, prompt)
			batch := []BatchIntent{k.session(k.ann, k.key, 10, "pay")}
			second := k.session(k.ann, k.key, 10, "pay")

			if name != "withheld" {
				k.pools(second)
			}

			if name != "within one height" {
				k.settles(batch...)
				batch = nil
			}

			k.settles(append(batch, k.payBy(k.ann, k.key, k.ben, 10))...)
			k.wantStalled(nil, k.pools(second), intent.SessionExists)
			k.selects(k.opening())
			k.selects(k.opening(), k.session(k.ann, k.key, 10, "pay"))
		})
	}
}

func TestASessionThatFollowsAWaitingRevokeOpens(t *testing.T) {
	k := newKeeper(t, prompt)
	first := k.session(k.ann, k.key, 10, "pay")
	revoke := k.pools(k.revoke(k.ann, k.key))
	next := k.pools(k.session(k.ann, k.key, 10, "pay"))

	k.settles(first, k.payBy(k.ann, k.key, k.ben, 1))
	k.wantStalled(nil, next, "")
	k.selects(k.opening(), revoke, next)
}

func TestAPaymentBeyondTheConfirmedVolumeStaysOut(t *testing.T) {
	k := newKeeper(t)
	k.settles(k.session(k.ann, k.key, 20, "pay"))

	first := k.payBy(k.ann, k.key, k.ben, 15)
	over := k.pools(k.payBy(k.ann, k.key, k.ben, 15))
	rest := k.payBy(k.ann, k.key, k.ben, 5)

	g := k.grow()
	k.wantStalled(g.union, over, "")
	g.takes(first)

	for b, want := range map[BatchIntent]intent.Code{first: "", over: intent.SessionVolume, rest: ""} {
		k.wantCode(g.union.AdmitVolume(k.opening(), &b.Signed.Intent, k.state.Time()), want)
		k.wantStalled(g.union, b, want)
	}

	late := k.payBy(k.ann, k.key, k.ben, 1)
	k.settles(first, rest)
	k.pools(late)
	k.settles(k.session(k.ann, k.key, 20, "pay"))
	k.selects(k.opening())
}

func TestAnAskOfAFastClockDoesNotOutliveTheSale(t *testing.T) {
	k := newKeeper(t)
	sold := k.ask(k.ann, k.axe, 5)
	ahead := k.pools(k.intent(intent.Intent{
		Kind: intent.Ask, From: k.ann, Mint: sold.Signed.Mint, Item: k.axe, Amount: 1, Created: k.state.Time() + 2,
	}))

	k.settles(k.sale(sold, k.ben)...)
	k.settles(k.pay(k.cat, k.ben, 1))
	k.settles(k.sale(k.ask(k.ben, k.axe, 15), k.ann)...)

	k.pools(k.buy(k.ben, ahead))
	k.selects(k.opening())
	k.selects(k.opening(), k.sale(k.ask(k.ann, k.axe, 20), k.cat)...)
}

// opensBriefly settles a session of Ann's key that has expired by the next height.
func (k *keeper) opensBriefly() {
	k.t.Helper()

	session := k.session(k.ann, k.key, 10, "pay").Signed.Intent
	session.Expires = session.Created + 2
	k.settles(k.intent(session))
}

func TestAPaymentDoesNotOutliveTheExpiryOfItsSession(t *testing.T) {
	for _, name := range []string{"renewed at once", "renewed later"} {
		t.Run(name, func(t *testing.T) {
			k := newKeeper(t)
			k.opensBriefly()
			late := k.pools(k.payBy(k.ann, k.key, k.ben, 1))

			if name == "renewed later" {
				k.settles(k.pay(k.cat, k.ben, 1))
				k.wantStalled(nil, late, intent.UnknownSession)
			}

			k.settles(k.session(k.ann, k.key, 10, "pay"))
			k.selects(k.opening(), k.payBy(k.ann, k.key, k.ben, 2))
			k.wantStalled(nil, late, intent.SessionExpired)
		})
	}
}

func TestAnExpiredSessionStallsAPaymentWithoutAFurtherHeight(t *testing.T) {
	k := newKeeper(t)
	k.opensBriefly()
	late := k.pools(k.payBy(k.ann, k.key, k.ben, 1))

	for passed, want := range map[int64]intent.Code{2: "", 60: intent.SessionExpired} {
		k.wantCode(k.opening().Outlook(nil, k, k).Stalled(late.ID, &late.Signed.Intent, k.state.Time()+passed), want)
	}
}

func TestNothingOlderUndoesARevokeAtTheVault(t *testing.T) {
	k := newKeeper(t)
	first := k.session(k.ann, k.key, 10, "pay")
	withheld := k.session(k.ann, k.key, 10, "pay")
	k.settles(first)
	k.pools(k.payBy(k.ann, k.key, k.ben, 1))

	mint, entry := k.entryOf(k.ann, 0)
	k.delegate(mint, entry, Delegation{Key: k.key})
	k.pools(withheld)
	k.selects(k.opening())
	k.settles(k.pay(k.cat, k.ben, 1))

	renewal := k.session(k.ann, k.key, 10, "pay")
	k.selects(k.opening(), renewal)
	k.settles(renewal)
	k.selects(k.opening(), k.payBy(k.ann, k.key, k.ben, 2))
}

func TestTheCancelOfARevokedKeyProlongsNoWait(t *testing.T) {
	k := newKeeper(t)
	k.settles(k.session(k.ann, k.key, 10, "cancel", "pay"))

	over := k.pools(k.payBy(k.ann, k.key, k.ben, 11))
	cancel := k.pools(k.intent(intent.Intent{
		Kind: intent.Cancel, From: k.ann, Signer: &k.key, Nonce: over.Signed.Nonce,
	}))
	k.wantStalled(nil, over, "")
	k.wantStalled(nil, cancel, "")

	k.settles(k.revoke(k.ann, k.key))
	k.wantStalled(nil, over, intent.UnknownSession)
	k.wantStalled(nil, cancel, intent.UnknownSession)
}

// A revoke that waits for the next height must stay in each selection, because it keeps its key's payments out.
func TestASessionRestsUntilTheNextHeightAndARevokeDoesNot(t *testing.T) {
	k := newKeeper(t)
	k.settles(k.session(k.ann, k.key, 10, "pay"))

	g := k.grow()
	g.takes(k.session(k.ann, k.ben, 10, "pay"), k.payBy(k.ann, k.key, k.ben, 1))

	top := k.top(g)
	pool := []BatchIntent{k.session(k.ann, k.cat, 10, "pay"), k.revoke(k.ann, k.key)}
	s, err := top.Select(candidates(pool), SelectParams{Time: top.MinTime()})
	k.must(err)

	for n, want := range []bool{true, false} {
		if p := s.Pending[n]; !p.NextHeight || (p.RestsFrom != 0) != want {
			t.Errorf("the %s: got %+v, want it to wait for the next height and to rest: %t", pool[n].Signed.Kind, p, want)
		}
	}
}
