package cli

import (
	"testing"
	"time"

	"github.com/phantom-paradox/paradox/chain/vault"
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
