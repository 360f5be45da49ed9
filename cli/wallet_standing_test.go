package cli

import (
	"encoding/json"
	"net/http"
	"net/http/httptest"
	"testing"
	"time"

	"github.com/gagliardetto/solana-go"
	"github.com/gagliardetto/solana-go/rpc"

	"github.com/phantom-paradox/paradox/chain"
	"github.com/phantom-paradox/paradox/chain/vault"
	"github.com/phantom-paradox/paradox/chain/wallet"
	"github.com/phantom-paradox/paradox/cli/internal/budgets"
	client "github.com/phantom-paradox/paradox/clients/go"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/wire"
)

func TestOnlyALiveBudgetAtASyncedNodeKeepsTheLastEntryOpen(t *testing.T) {
	t.Parallel()

	c := newCounter(t)
	c.found()

	owner, mint, now := seeded('o'), c.file.Mints[0].Mint, time.Unix(1000, 0)
	entries, err := c.client.OpenEntriesBy(t.Context(), c.payer, mint, []intent.Key{signerAddress(owner)})
	c.good(err)

	other, closed := wire.Entry{Mint: mint, Number: entries[signerAddress(owner)]}, wire.Entry{Mint: intent.Key{1}}
	at := &vaultClient{wallet: c.client, key: owner, net: c.file.Intents()}
	check := func(name string, wantsRefusal bool, change func(*nodeAnswer)) {
		has := &nodeAnswer{isSynced: true, Wallet: &client.Wallet{
			Entries: []wire.Entry{closed}, StandingSessions: []client.StandingSession{{Expires: 1001}},
		}}
		change(has)

		err := at.checkClosing(t.Context(), has, budgets.Live(has.Wallet, now), func(e wire.Entry) bool {
			return e.Mint == closed.Mint
		})
		if (err != nil) != wantsRefusal {
			t.Errorf("%s: got the error %v, want a refusal: %t", name, err, wantsRefusal)
		}
	}
	withOther := func(a *nodeAnswer) { a.Entries = append(a.Entries, other) }

	check("a live budget", true, func(*nodeAnswer) {})
	check("a node that is not synced", false, func(a *nodeAnswer) { a.isSynced = false })
	check("an expired budget", false, func(a *nodeAnswer) { a.StandingSessions[0].Expires = 1000 })
	check("a confirmed revoke", false, func(a *nodeAnswer) { a.StandingSessions[0].Revoke = wire.RevokeConfirmed })
	check("a pending budget", true, func(a *nodeAnswer) {
		a.StandingSessions, a.PendingStandingSessions = nil, make([]client.PendingStandingSession, 1)
	})
	check("another entry", false, withOther)

	c.good(c.client.RequestBy(t.Context(), c.payer, mint, owner, other.Number, vault.Everything))
	check("another entry whose closing the node has not seen", true, withOther)
}

// budgetNode starts a node that lists some budgets for every wallet, and returns the flag that names it.
func (c *counter) budgetNode(isSynced bool, listed ...client.StandingSession) string {
	node := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		var answer any = client.Wallet{Wallet: c.me, StandingSessions: listed}

		switch r.URL.Path {
		case "/api/network":
			answer = client.Network{Name: c.file.Name, Hash: c.file.Hash()}
		case "/api/status":
			answer = client.Status{Synced: isSynced}
		}

		if err := json.NewEncoder(w).Encode(answer); err != nil {
			c.t.Error(err)
		}
	}))
	c.t.Cleanup(node.Close)

	return "--node=" + node.URL
}

// silentNode returns the flag that names a node which is down.
func silentNode() string {
	node := httptest.NewServer(http.NotFoundHandler())
	node.Close()

	return "--node=" + node.URL
}

// newDepositor returns a counter whose wallet has an entry, and a live budget that a node can list for it.
func newDepositor(t *testing.T) (*counter, client.StandingSession) {
	t.Helper()

	c := newCounter(t)
	c.found()
	c.tokens(1_000_000)
	c.lamports()
	c.wallet(0, "deposited", "deposit", "1", "TUSD", "-y")

	return c, client.StandingSession{Key: signerAddress(seeded('b')), Mint: c.file.Mints[0].Mint, Expires: 1 << 40}
}

func TestADelegationNeedsASyncedNodeThatListsNoBudget(t *testing.T) {
	t.Parallel()

	c, budget := newDepositor(t)
	key, down := budget.Key.String(), silentNode()

	for _, form := range []string{"-y", "--for=" + c.me.String()} {
		c.wallet(3, "cannot check whether", "delegate", key, "1", "TUSD", form, down)
		c.wallet(1, "the node is not synced", "delegate", key, "1", "TUSD", form, c.budgetNode(false))
		c.wallet(1, "would let it pay anyone", "delegate", key, "1", "TUSD", form, c.budgetNode(true, budget))
		c.wallet(0, "may spend up to 1 TUSD", "delegate", key, "1", "TUSD", form, c.budgetNode(true))
		c.wallet(0, "key    "+key, "delegate", key, "0", "TUSD", form, down)
	}

	multisig, _, err := solana.FindProgramAddress([][]byte{[]byte("vault")}, seeded('q').PublicKey())
	c.good(err)

	_, err = c.client.OpenEntriesBy(t.Context(), c.payer, budget.Mint, []intent.Key{intent.Key(multisig)})
	c.good(err)
	c.wallet(0, "nothing was sent", "delegate", key, "1", "TUSD", "--for", multisig.String(), down)
}

func TestClosingSaysWhenItCannotProtectABudget(t *testing.T) {
	t.Parallel()

	c, budget := newDepositor(t)
	own := "--for=" + c.me.String()

	c.wallet(1, "if the network has stopped", "close", "TUSD", "-y", c.budgetNode(true, budget))
	c.wallet(0, "budgets were not checked", "close", "TUSD", own, silentNode())
	c.wallet(0, "budgets were not checked", "close", "TUSD", own, c.budgetNode(false, budget))
}

func TestAMoveLeavesNoBudgetThatCannotBeRevoked(t *testing.T) {
	t.Parallel()

	c, settled := newDepositor(t)
	next := *c.file
	next.Name = "counter-2"

	there := wallet.New(wallet.Config{RPC: rpc.New(c.net.URL()), Addresses: chain.Addresses(&next)})
	c.good(there.CreateVaultBy(t.Context(), c.payer, chain.Founding(&next)))
	c.good(there.AddPurseBy(t.Context(), c.payer, settled.Mint))

	to, unsettled := "--to="+c.write("next.json", string(next.JSON()), 0o600), settled
	unsettled.Confirmed = true

	c.wallet(1, "could not revoke", "move", to, "-y", c.budgetNode(true, unsettled))
	c.wallet(0, "ended the budget of "+settled.Key.String(), "move", to, "-y", c.budgetNode(true, settled))
}
