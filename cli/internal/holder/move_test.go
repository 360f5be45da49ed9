package holder_test

import (
	"bytes"
	"context"
	"errors"
	"slices"
	"strings"
	"testing"

	"github.com/gagliardetto/solana-go/rpc"

	"github.com/phantom-paradox/paradox/chain"
	"github.com/phantom-paradox/paradox/chain/rpctest"
	"github.com/phantom-paradox/paradox/chain/vault"
	"github.com/phantom-paradox/paradox/chain/wallet"
	"github.com/phantom-paradox/paradox/cli/internal/holder"
	client "github.com/phantom-paradox/paradox/clients/go"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/internal/usererr"
	"github.com/phantom-paradox/paradox/ledger"
	"github.com/phantom-paradox/paradox/wire"
)

func (s *siege) plan(from, to *holder.Holder) *holder.Move {
	s.t.Helper()
	m, err := holder.PlanMove(s.t.Context(), from, to)
	must(s.t, err)
	return m
}

// run runs a move while a height settles after each transaction, so that no request has to wait.
func (s *siege) run(m *holder.Move) {
	s.t.Helper()
	s.afterSend = func() { s.settle(thief, thief, 2) }
	must(s.t, m.Run(s.t.Context(), s.t.Logf))
}

// wantStays checks what a move leaves behind, by a part of each description.
func wantStays(t *testing.T, m *holder.Move, want ...string) {
	t.Helper()

	same := func(r holder.Remainder, part string) bool { return strings.Contains(r.What+": "+r.Why, part) }
	if !slices.EqualFunc(m.Report.Stays, want, same) {
		t.Errorf("got %q left behind, want %q", m.Report.Stays, want)
	}
}

func TestAMoveTakesMoneyAndItemsForNoMoreThanItsCost(t *testing.T) {
	s, ctx := newSiege(t), t.Context()
	next, item := s.found("second"), s.depositItem()
	m := s.plan(s.Holder, next)
	cost, err := m.Cost(ctx)
	must(t, err)
	before, err := s.Vault.Lamports(ctx, s.Key.PublicKey())
	must(t, err)
	s.run(m)

	s.has(s.Holder, 0, 0, 0)
	s.has(next, 100, 0, 0)
	_, err = next.Item(ctx, item)
	must(t, err)
	if r := m.Report; len(r.Money) != 1 || r.Money[0].Amount != 100 || !slices.Equal(r.Items, []intent.Key{item}) {
		t.Errorf("got the report %+v, want 100 GEM and the item", r)
	}
	if after, err := s.Vault.Lamports(ctx, s.Key.PublicKey()); err != nil || after+cost < before+m.Rent {
		t.Errorf("the move took %d lamports (%v), want at most %d", before+m.Rent-after, err, cost)
	}
	if again := s.plan(s.Holder, next); len(again.Parts) != 0 {
		t.Errorf("a second move: got the parts %v, want none", again.Parts)
	}
}

func TestAMoveGoesIntoTheWalletsOwnEntry(t *testing.T) {
	s := newSiege(t)
	next := s.found("second")
	for _, h := range []*holder.Holder{as(next, 'x'), next} { // The number differs from that in the old vault.
		_, err := next.Vault.OpenEntriesBy(t.Context(), s.Payer, s.mint.Mint, []intent.Key{h.Address()})
		must(t, err)
	}

	s.protect(vault.ReceiveOnly)
	m := s.plan(s.Holder, next)
	wantStays(t, m, "receive-only for GEM")
	s.run(m)
	s.has(next, 100, 0, 0)
}

func TestAMoveLeavesAMintThatTheSuccessorDoesNotAccept(t *testing.T) {
	s := newSiege(t)
	next := s.found("second")
	next.Network.Mints = nil

	m := s.plan(s.Holder, next)
	wantStays(t, m, "100 GEM: second does not accept GEM")
	s.run(m)
	s.has(s.Holder, 100, 0, 0)
}

func TestNothingMovesIntoAnEntryThatIsClosing(t *testing.T) {
	s := newSiege(t)
	next := s.found("second")
	_, err := next.Vault.OpenEntriesBy(t.Context(), s.Payer, s.mint.Mint, []intent.Key{s.Address()})
	must(t, err)
	_, err = next.Request(t.Context(), s.mint.Mint, owner, vault.Everything)
	must(t, err)

	if _, err := holder.PlanMove(t.Context(), s.Holder, next); err == nil || !strings.Contains(err.Error(), "is closing") {
		t.Errorf("got %v, want the closing named", err)
	}
}

func TestTheEntryOfTheFeesIsEmptiedAndStaysOpen(t *testing.T) {
	s := newSiege(t)
	from, to := as(s.Holder, 'q'), as(s.found("second"), 'q')
	s.afterSend = func() { s.settle(owner, owner, 2) }
	must(t, s.plan(from, to).Run(t.Context(), t.Logf))

	s.has(to, 100, 0, 0)
	s.has(from, 0, 0, 0)
	if again := s.plan(from, to); len(again.Parts) != 0 {
		t.Errorf("a second move: got the parts %v, want none", again.Parts)
	}
}

func TestTheEntryOfTheFeesMovesWithoutNodes(t *testing.T) {
	s := newSiege(t)
	from, to := as(s.Holder, 'q'), as(s.found("second"), 'q')
	_, err := from.Request(t.Context(), s.mint.Mint, thief, 100)
	must(t, err)
	requested, err := s.member.EntryAt(t.Context(), s.mint.Mint, thief)
	must(t, err)
	s.endDelays()

	ctx, stop := context.WithCancel(t.Context())
	defer stop()

	s.afterSend = func() {
		if e, err := s.member.EntryAt(ctx, s.mint.Mint, thief); err == nil && e.Unlock > requested.Unlock {
			t.Error("got the delay begun anew, want the request to stand")
			stop()
		}
	}
	must(t, s.plan(from, to).Run(ctx, t.Logf))
	s.has(to, 100, 0, 0)
}

func TestOnlyNamedSessionsContinueWithWhatIsLeftOfThem(t *testing.T) {
	s := newSiege(t)
	next := s.found("second")
	session := func(seed byte, used uint64) client.Session {
		return client.Session{
			Key: intent.Key(key(seed).PublicKey()), Mint: s.mint.Mint, MaxVolume: 50, Used: used, Expires: 1 << 33,
			Actions: []intent.Action{intent.Action(intent.Pay)},
		}
	}
	phone, forged, overdrawn := session('h', 4), session('f', 0), session('d', 51)
	phone.ConfirmedUsed = new(uint64(10))
	unsettled := session('u', 0)
	unsettled.Confirmed = true
	has := &client.Wallet{
		Sessions: []client.Session{phone, forged, overdrawn, unsettled},
		Items:    []string{s.Address().String() + "/sword", ledger.DepositedItem(s.mint.Mint)},
	}

	// A budget stays also when it is spent, and also when it is named.
	budget := client.StandingSession{Renews: 1_900_000_000}
	budget.Session = wire.Session{Key: intent.Key{9}, Mint: phone.Mint, MaxVolume: 5, Used: 5, Expires: 2_000_000_000}
	budget.StandingTerms = wire.StandingTerms{Period: intent.Month, Payees: []intent.Key{{8}}}
	has.StandingSessions = append(has.StandingSessions, budget)

	for _, unknown := range []intent.Key{s.Address(), overdrawn.Key, unsettled.Key, budget.Key} {
		err := s.plan(s.Holder, next).PlanSessions(has, []intent.Key{phone.Key, unknown})
		wantError(t, err, usererr.Input, "lists no session of this key")
	}

	m := s.plan(s.Holder, next)
	must(t, m.PlanSessions(has, []intent.Key{phone.Key}))
	wantStays(t, m, "sword: it exists in first only", "session "+forged.Key.String(),
		"paradox session revoke "+unsettled.Key.String(), "--per month --to "+intent.Key{8}.String())
	s.run(m)
	must(t, s.cluster.Advance(4)) // The history has what is finalised.

	// The old network ends both the budget and the session.
	for h, want := range map[*holder.Holder][]uint64{s.Holder: {0, 0}, next: {40}} {
		events, err := h.Vault.History(t.Context(), chain.Founding(h.Network), h.Address())
		must(t, err)

		events = slices.DeleteFunc(events, func(e wallet.HistoryEvent) bool { return e.What != wallet.HistoryDelegate })
		hasAmount := func(e wallet.HistoryEvent, amount uint64) bool { return e.Amount == amount }

		if !slices.EqualFunc(events, want, hasAmount) {
			t.Errorf("%s has the delegations %+v, want the amounts %d", h.Network.Name, events, want)
		}
	}
}

func TestAMoveFindsAnItemThatWasJustDeposited(t *testing.T) {
	s := newSiege(t)
	next := s.found("second")
	mint := intent.Key(key('i').PublicKey())
	must(t, s.member.CreateItem(t.Context(), key('q'), key('i'), s.Key.PublicKey()))

	proxy, err := rpctest.Start(s.cluster.URL())
	must(t, err)

	through := rpc.New(proxy.URL())

	t.Cleanup(func() { must(t, errors.Join(through.Close(), proxy.Close())) })

	// The list from before the deposit is given once more.
	var lists [][]byte

	proxy.Set(rpctest.Faults{Rewrite: func(method string, answer []byte) []byte {
		if method != "getProgramAccounts" {
			return answer
		}

		if lists = append(lists, bytes.Clone(answer)); len(lists) == 2 {
			return lists[0]
		}

		return answer
	}})

	s.Vault = wallet.New(wallet.Config{RPC: through, Addresses: s.at})
	before := len(s.plan(s.Holder, next).Parts)

	item, err := s.Vault.Item(t.Context(), s.Address(), mint)
	must(t, err)
	must(t, s.Vault.DepositItemBy(t.Context(), s.Payer, s.Key, item))

	if got := s.plan(s.Holder, next).Parts; len(got) != before+1 {
		t.Errorf("got the parts %v, want the entry and item %s", got, mint)
	}
}
