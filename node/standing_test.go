package node

import (
	"bytes"
	"crypto/ed25519"
	"errors"
	"fmt"
	"maps"
	"reflect"
	"slices"
	"testing"
	"time"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/internal/memnet"
	"github.com/phantom-paradox/paradox/network"
	"github.com/phantom-paradox/paradox/node/admission"
	"github.com/phantom-paradox/paradox/node/outcome"
	"github.com/phantom-paradox/paradox/node/statesync/move"
	"github.com/phantom-paradox/paradox/node/statesync/snapshot"
	"github.com/phantom-paradox/paradox/wire"
)

const (
	// budgetAmount is what the key pays at a time, and budgetCost that with its fee.
	budgetAmount = 1000
	budgetCost   = 1001
	// budgetPayments is how many of those fit into a period.
	budgetPayments = 10
)

// A budgetUser is an owner whose key has a standing session with a period of a minute and one payee.
type budgetUser struct {
	*cluster

	owner, payee *testWallet
	key          ed25519.PrivateKey
	nonce        uint64
	opening      *intent.Signed
}

func newBudgetUser(c *cluster) *budgetUser {
	u := &budgetUser{cluster: c, owner: c.wallet(0, 1_000_000), payee: c.wallet(1, 0), key: seedKey("session", 0)}
	c.seen()

	return u
}

// terms signs a limit of so many payments. Its periods count from some seconds ago, unless it replaces other terms.
func (u *budgetUser) terms(payments uint64, replaces uint64, age int64) *intent.Signed {
	u.owner.Nonce++
	created := time.Now().Unix() - age

	return u.signAs(u.owner.Key, intent.Intent{
		Kind: intent.Session, From: u.owner.Public, To: new(publicOf(u.key)), Mint: &u.file.Mints[0].Mint,
		MaxVolume: payments * budgetCost, Actions: []intent.Action{"pay"}, Nonce: u.owner.Nonce,
		Created: created, Expires: created + 600, Ends: created + intent.MaxStandingLife,
		Period: intent.Minute, Payees: []intent.Key{u.payee.Public}, Replaces: replaces,
	})
}

func (u *budgetUser) open(age int64) {
	u.opening = u.terms(budgetPayments, 0, age)
	u.settled(u.take(0, u.opening))
	u.seen()
}

func (u *budgetUser) payment(to intent.Key) *intent.Signed {
	u.nonce++
	now := time.Now().Unix()

	return u.signAs(u.key, intent.Intent{
		Kind: intent.Pay, From: u.owner.Public, Signer: new(publicOf(u.key)), To: &to, Mint: &u.file.Mints[0].Mint,
		Amount: budgetAmount, Fee: budgetCost - budgetAmount, Nonce: u.nonce, Created: now, Expires: now + 600,
	})
}

func (u *budgetUser) payments(count int) (list []*intent.Signed) {
	for range count {
		list = append(list, u.payment(u.payee.Public))
	}

	return list
}

// periodOf returns the period in which a payment has settled, by its header. ok is false if it has not.
func (u *budgetUser) periodOf(id intent.ID) (period int64, ok bool) {
	end, _, err := u.nodes[0].records.Outcome(id)
	if err != nil || end.State != outcome.Settled {
		return 0, false
	}

	header, err := u.nodes[0].records.HeaderFrom(end.Height)
	if err != nil {
		u.t.Fatal(err)
	}

	return (header.Time - u.opening.Created) / 60, true
}

// payWithoutPause keeps a few payments pending until so many periods are spent, and returns how many have settled in
// each period. It submits a refused signature again, as clients do.
func (u *budgetUser) payWithoutPause(periods int) map[int64]int {
	const inFlight = 4

	var pending []intent.ID

	counts := map[int64]int{}
	next := u.payment(u.payee.Public)

	u.longWait = time.Duration(periods+3) * time.Minute
	u.wait("the periods are spent", func() bool {
		pending = slices.DeleteFunc(pending, func(id intent.ID) bool {
			period, ok := u.periodOf(id)
			if ok {
				counts[period]++
			}

			return ok
		})

		if len(pending) < inFlight {
			switch v := u.submit(int(u.nonce)%len(u.nodes), next)[0]; {
			case v.Err == nil:
				pending = append(pending, *v.ID)
				next = u.payment(u.payee.Public)
			case v.Err.Code != intent.OverBudget:
				u.t.Fatalf("got %v, want no refusal but over_budget", v.Err)
			}
		}

		isShort := func(n int) bool { return n < budgetPayments }

		return len(slices.DeleteFunc(slices.Collect(maps.Values(counts)), isShort)) >= periods
	})

	return counts
}

func (u *budgetUser) shown(node int) *wire.Wallet {
	w, err := u.nodes[node].backend.Wallet(u.t.Context(), u.owner.Public, wire.Page{Limit: 1})
	if err != nil {
		u.t.Fatal(err)
	}

	return w
}

func (u *budgetUser) wantRefusal(s *intent.Signed, code intent.Code, field string) {
	u.t.Helper()

	if err := u.submit(0, s)[0].Err; err == nil || err.Code != code || err.Field != field {
		u.t.Fatalf("got %v, want %s for the field %s", err, code, field)
	}
}

// withVirtualBudget runs a test against the only member of a network in each mode, in virtual time.
func withVirtualBudget(t *testing.T, test func(*budgetUser)) {
	for _, mode := range sequenceModes {
		t.Run(mode, func(t *testing.T) {
			inBubble(t, func(t *testing.T) {
				c := newClusterWith(struct{ testing.TB }{t}, 1, paramsOf(mode, 1))
				c.memory = &memnet.Network{}
				c.start(0)

				test(newBudgetUser(c))
			})
		})
	}
}

func TestEachPeriodSettlesExactlyItsLimit(t *testing.T) {
	withVirtualBudget(t, func(u *budgetUser) {
		u.open(0)

		want := map[int64]int{0: 10, 1: 10, 2: 10}
		if got := u.payWithoutPause(3); !maps.Equal(got, want) {
			u.t.Errorf("payments by period: got %v, want %v", got, want)
		}
	})
}

func TestTheAPIShowsAStandingSessionWithItsTrueFigures(t *testing.T) {
	withVirtualBudget(t, func(u *budgetUser) {
		u.open(0)
		u.wantRefusal(u.payment(u.file.FeeOwner), intent.ActionNotAllowed, "to")
		u.settled(u.take(0, u.payments(budgetPayments)...))
		u.wantRefusal(u.payments(1)[0], intent.OverBudget, "amount")

		lowering := u.terms(2, u.opening.Nonce, 0)
		ids := u.take(0, lowering)
		terms := wire.StandingTerms{Nonce: lowering.Nonce, Period: intent.Minute, Payees: lowering.Payees}

		w := u.shown(0)
		if p := w.PendingStandingSessions; len(w.PendingSessions) != 0 || len(p) != 1 ||
			!reflect.DeepEqual(p[0].StandingTerms, terms) || p[0].Expires != lowering.Ends || p[0].Replaces != 1 {
			u.t.Fatalf("got %+v and %+v, want only the pending replacement", w.PendingSessions, p)
		}

		u.settled(ids)

		want := wire.StandingSession{
			Session: wire.Session{
				Key: publicOf(u.key), Mint: *lowering.Mint, Symbol: "USDC", MaxVolume: 2 * budgetCost,
				Used: budgetPayments * budgetCost, Expires: lowering.Ends, Actions: []intent.Action{"cancel", "pay"},
			},
			StandingTerms: terms, Start: u.opening.Created, Renews: u.opening.Created + 60,
		}
		u.wantShown(want, 0)

		u.wait("the period is over", func() bool { return time.Now().Unix() >= want.Renews })

		want.Used = 0
		want.Renews += 60
		u.wantShown(want, 2*budgetCost)
	})
}

func (u *budgetUser) wantShown(want wire.StandingSession, left uint64) {
	u.t.Helper()

	w := u.shown(0)
	if len(w.Sessions) != 0 || len(w.StandingSessions) != 1 || w.StandingSessions[0].Left() != left {
		u.t.Fatalf("got %+v and %+v, want only a standing session with %d left", w.Sessions, w.StandingSessions, left)
	}

	got := w.StandingSessions[0]
	got.ConfirmedUsed = nil // Left has read it.

	if !reflect.DeepEqual(got, want) {
		u.t.Errorf("got %+v, want %+v", got, want)
	}
}

func TestAPooledPaymentRestsUntilARenewalOrARaise(t *testing.T) {
	withVirtualBudget(t, func(u *budgetUser) {
		u.open(0)

		ids := u.take(0, u.payments(budgetPayments+2)...)
		u.settled(ids[:budgetPayments])
		u.settled(u.take(0, u.pay(u.owner, u.payee, 1))) // It holds up no payment of its owner.

		status, err := u.nodes[0].backend.Intent(u.t.Context(), ids[budgetPayments])
		if err != nil || status.Pending == nil || status.Pending.Code != intent.OverBudget || status.Pending.Stalled {
			u.t.Fatalf("got %+v, %v, want it to wait as over_budget", status, err)
		}

		u.take(0, u.terms(budgetPayments+1, u.opening.Nonce, 0))
		u.settled(ids) // Nothing is submitted after the raise, so the renewal alone wakes the last one.

		for k, want := range map[int]int64{budgetPayments: 0, budgetPayments + 1: 1} {
			if got, _ := u.periodOf(ids[k]); got != want {
				u.t.Errorf("payment %d has settled in period %d, want %d", k, got, want)
			}
		}
	})
}

func TestTheHistoryOfAKeyListsTheSessionsAndRevokesThatNameIt(t *testing.T) {
	withVirtualBudget(t, func(u *budgetUser) {
		u.open(0)

		key := publicOf(u.key)
		u.settled(u.take(0, u.terms(1, u.opening.Nonce, 0)))
		u.settled(u.take(0, u.payments(1)...))
		u.settled(u.take(0, u.sign(u.owner, intent.Intent{Kind: intent.Revoke, To: &key})))
		u.seen()

		page, err := u.nodes[0].backend.History(u.t.Context(), key, wire.HistoryFilter{}, wire.Page{Limit: 10})
		if err != nil {
			u.t.Fatal(err)
		}

		var got []string
		for _, x := range page.History {
			got = append(got, fmt.Sprint(x.Kind, " ", x.Direction, " ", x.Counterparty))
		}

		by := " none " + u.owner.Public.String()
		if want := []string{"revoke" + by, "session" + by, "session" + by}; !slices.Equal(got, want) {
			u.t.Errorf("got %q, want %q", got, want)
		}
	})
}

// wantNoStandingSessions checks that a node refuses one, and does not punish a peer that may have adopted them.
func (u *budgetUser) wantNoStandingSessions() {
	early := u.terms(1, 0, 0)
	u.wantRefusal(early, intent.BadEncoding, "ends")

	bundle := intent.EncodeList([]*intent.Signed{u.pay(u.owner, u.payee, 1), early})
	if _, err := u.nodes[0].admitter.CheckBundle(u.t.Context(), bundle); !errors.Is(err, admission.ErrIgnored) {
		u.t.Errorf("a gossiped bundle: got %v, want %v", err, admission.ErrIgnored)
	}
}

// wantSnapshotAgrees starts a node from a snapshot, and waits until it has the members' state and the session.
func (u *budgetUser) wantSnapshotAgrees() {
	home := u.config(0, false).Settings
	home.Admin.Listen = u.nodes[0].admin.Addr().String()
	u.writeKeys(0, home.KeyDir())

	var exported bytes.Buffer
	if err := move.Snapshot(u.t.Context(), home, u.file, &exported); err != nil {
		u.t.Fatal(err)
	}

	node := len(u.nodes)
	u.newcomer()

	info, err := snapshot.ImportDir(u.dataDir(node), u.file, &exported)
	if err != nil {
		u.t.Fatal(err)
	}

	u.start(node)
	u.settled(u.take(node, u.terms(1, u.opening.Nonce, 0)))
	u.agreed(info.Height + 1)
}

// This runs in real time, so its first period is nearly over. On a busy machine it may need further ones.
func TestFourMembersKeepTheLimitOfEachPeriod(t *testing.T) {
	for name, isAdopted := range map[string]bool{"a new network": false, "after an adoption": true} {
		t.Run(name, func(t *testing.T) {
			c := newClusterWith(t, 4, func(f *network.File) {
				if isAdopted {
					f.Version = network.CofactoredVersion
				} else {
					f.Params.SetWindow(time.Second, 4)
				}
			})
			for i := range 4 {
				c.start(i)
			}

			u := newBudgetUser(c)
			if isAdopted {
				u.wantNoStandingSessions()
				c.adopt(network.Amendment{Version: network.StandingVersion})
			}

			u.open(48)

			for period, count := range u.payWithoutPause(2) {
				if count > budgetPayments {
					t.Errorf("period %d has settled %d payments, want at most %d", period, count, budgetPayments)
				}
			}

			u.wantSnapshotAgrees()
			c.wantBothAudits(c.agreed(1))
		})
	}
}
