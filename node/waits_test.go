package node

import (
	"strings"
	"testing"
	"time"

	client "github.com/phantom-paradox/paradox/clients/go"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/ledger"
	"github.com/phantom-paradox/paradox/network"
)

// TestAPaymentBehindAnotherNamesIt: a payment that the balance covers waits behind an earlier one that it does not cover. Its reasons name that one, and
// a cancel of that one lets it settle.
func TestAPaymentBehindAnotherNamesIt(t *testing.T) {
	c := newCluster(t, 1)
	c.start(0)
	a, b := c.wallet(0, 1000), c.wallet(1, 0)
	c.seen()
	cl := c.dial(0)

	large := c.pay(a, b, 5000)
	first := c.hand(cl, large)[0]
	answer, err := cl.Submit(t.Context(), []*intent.Signed{c.pay(a, b, 10), c.pay(a, b, 20)})
	names := func(why *client.Reason) bool {
		return why != nil && why.Code == intent.Uncovered && why.BlockedBy != nil && *why.BlockedBy == first && strings.Contains(why.Detail, first.String())
	}
	if err != nil || !names(answer[0].Pending) || !names(answer[1].Pending) {
		t.Fatalf("the answer to two more payments: got %+v, %v, want both to name %s", answer, err, first)
	}

	second := *answer[0].ID
	c.wait("a height has passed the second payment over", func() bool {
		s, err := cl.Intent(t.Context(), second)
		return err == nil && names(s.Pending) && strings.HasPrefix(s.Pending.Detail, "comes after ") && s.Progress.Funds.Needs > 5000
	})
	h, err := cl.History(t.Context(), a.Public, nil, 10, "")
	if err != nil || len(h.Unsettled) != 3 || h.Unsettled[0].Waits == nil || h.Unsettled[1].Waits == nil {
		t.Errorf("the history: got %+v, %v, want three pending payments with their reasons", h, err)
	}

	now := time.Now().Unix()
	c.hand(cl, c.signAs(a.Key, intent.Intent{Kind: intent.Cancel, From: a.Public, Nonce: large.Nonce, Created: now, Expires: now + 600}))
	c.settled([]intent.ID{second, *answer[1].ID})
}

// Each key has its own nonces, so the owner's cancel of the blocker's nonce would withdraw another intent.
func TestAPaymentBehindThatOfASessionKeyNamesTheKey(t *testing.T) {
	c, a, b := started(t, 1, 0)
	key, mint, now := seedKey("session", 0), c.file.Mints[0].Mint, time.Now().Unix()
	signer := publicOf(key)
	c.vault.Delegate(mint, 1, ledger.Delegation{Key: signer, Actions: 7, Volume: 1 << 40, End: uint64(now + 600)})
	c.seen()
	cl := c.dial(0)
	const large = 5_000_000
	c.hand(cl, c.signAs(key, intent.Intent{Kind: intent.Pay, From: a.Public, Signer: &signer, To: &b.Public,
		Mint: &mint, Amount: large, Fee: intent.Fee(large, c.file.FeeBps), Nonce: 1, Created: now, Expires: now + 600}))

	a.Nonce++
	answer, err := cl.Submit(t.Context(), []*intent.Signed{c.pay(a, b, 10)})
	want := "revoke the session key " + signer.String()
	if err != nil || answer[0].Pending == nil || !strings.Contains(answer[0].Pending.Detail, want) {
		t.Fatalf("got %+v, %v, want the advice to %s", answer, err, want)
	}

	c.hand(cl, c.sign(a, intent.Intent{Kind: intent.Revoke, To: &signer}))
	c.settled([]intent.ID{*answer[0].ID})
}

func TestAPaymentIsNotUncoveredOnceTheBalanceShowsItsDeposit(t *testing.T) {
	c := newClusterWith(t, 1, func(f *network.File) { f.Params.CutMargin = network.MaxCutMargin })
	c.start(0)

	payment := c.pay(c.wallet(0, 0), c.wallet(1, 0), 10)
	c.vault.Pass(network.MaxCutMargin)
	c.seen()

	cl := c.dial(0)
	id := c.hand(cl, payment)[0]
	c.wait("a selection has passed it over", func() bool {
		e, _ := c.nodes[0].pool.Get(id)
		return e.Code == intent.Uncovered
	})

	for _, want := range []intent.Code{intent.Uncovered, intent.Deferred} {
		c.vault.Deposit(*payment.Mint, 1, 5)
		c.seen()

		s, err := cl.Intent(t.Context(), id)
		if err != nil || s.Pending == nil || s.Pending.Code != want {
			t.Fatalf("got %+v, %v, want it %s", s, err, want)
		}
	}
}

func TestAPaymentDoesNotLackAnEntryThatTheNodeShows(t *testing.T) {
	c := newClusterWith(t, 1, func(f *network.File) { f.Params.CutMargin = network.MaxCutMargin })
	c.start(0)

	payer := c.wallet(0, 1000)
	c.vault.Pass(network.MaxCutMargin)

	payment := c.pay(payer, c.wallet(1, 0), 10)
	c.seen()

	cl := c.dial(0)
	id := c.hand(cl, payment)[0]
	c.wait("a selection has passed it over", func() bool {
		e, _ := c.nodes[0].pool.Get(id)
		return e.Code == intent.NoEntry
	})

	if s, err := cl.Intent(t.Context(), id); err != nil || s.Pending == nil || s.Pending.Code != intent.Deferred {
		t.Fatalf("got %+v, %v, want it %s", s, err, intent.Deferred)
	}
}
