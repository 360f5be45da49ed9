package node

import (
	"bytes"
	"errors"
	"os"
	"testing"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/network"
	"github.com/phantom-paradox/paradox/node/committee/membership"
)

func TestTheApprovalOfAnAmendmentMovesWithItsNode(t *testing.T) {
	inBothScopes(t, func(t *testing.T, withHistory bool) {
		c, _, _ := started(t, 2, 0)
		c.halt(1) // No peer can bring it back.
		c.approve(0, 0, membership.Change{Amend: &network.Amendment{MaxItems: 2048}})
		c.moveHome(0, false, withHistory)

		if got := c.nodes[0].approvals.All(0); len(got) != 1 {
			t.Errorf("got %d approvals, want 1", len(got))
		}
	})
}

// The only member moves while its adoption is decided and unsettled, and again after it. The payer has deposited the
// mint before it was added.
func TestAMemberMovesAcrossAnAdoptionAndKeepsItsNetworkFile(t *testing.T) {
	inBothScopes(t, func(t *testing.T, withHistory bool) {
		c, payer, payee := started(t, 1, 0)
		mint := euro().Mint

		c.vault.Open(mint, c.file.FeeOwner)
		c.vault.Deposit(mint, c.vault.Open(mint, payer.Public), 50_000)
		c.vault.Open(mint, payee.Public)
		c.seen()
		c.moves(0, payer, payee)

		c.vault.Refuse(true)
		c.approve(0, 0, membership.Change{Amend: &network.Amendment{Mint: euro()}})
		c.wait("the adoption is decided", func() bool { return c.nodes[0].status.Status().Provisional })
		c.moveHome(0, false, withHistory)

		home := c.nodes[0].cfg.Settings
		if err := os.WriteFile(home.NetworkFile(), c.file.JSON(), 0o600); err != nil {
			t.Fatal(err)
		}

		urls := c.urls()

		c.vault.Resume()
		c.net = c.amendedAt(urls, 1).Intents()
		c.epoch(1)
		c.halt(0)

		// moveHome expects a node in the cluster's own directory.
		cfg := c.config(0, false)
		if err := errors.Join(os.RemoveAll(cfg.Settings.Home), os.Rename(home.Home, cfg.Settings.Home)); err != nil {
			t.Fatal(err)
		}

		if got, err := os.ReadFile(cfg.Settings.NetworkFile()); err != nil || !bytes.Equal(got, c.file.JSON()) {
			t.Errorf("got the home's file %s, %v, want the founders'", got, err)
		}

		if err := os.RemoveAll(cfg.Settings.KeyDir()); err != nil {
			t.Fatal(err)
		}

		c.startAndAdopt(0, cfg, 1)
		c.moveHome(0, true, withHistory)
		c.epoch(1)
		c.settled(c.take(0, c.sign(payer, intent.Intent{
			Kind: intent.Pay, To: &payee.Public, Mint: &mint, Amount: 20_000, Fee: 20,
		})))

		got, _, err := c.nodes[0].status.Status().State.Account(payer.Public, mint)
		if want := uint64(50_000 - 20_020); err != nil || got.Balance != want {
			t.Errorf("got the balance %d, %v, want %d", got.Balance, err, want)
		}
	})
}
