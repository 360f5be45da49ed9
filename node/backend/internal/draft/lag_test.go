package draft_test

import (
	"errors"
	"testing"
	"time"

	"github.com/phantom-paradox/paradox/chain/localnet"
	"github.com/phantom-paradox/paradox/chain/rpctest"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/wire"
)

func TestADraftShowsTheWalletsLastTransaction(t *testing.T) {
	c := newCounter(t)
	c.cluster.SetFaults(localnet.Faults{StaleAccounts: 50})

	for _, want := range []string{wire.MoveOpen, wire.MoveDeposit} {
		d := c.draft(ask(newcomer, wire.MoveDeposit, 10))
		if d.Move != want {
			t.Fatalf("got a draft of %s, want %s", d.Move, want)
		}

		c.send(newcomer, d)
	}

	c.has(newcomer, 10, 90)
}

func TestADraftDoesNotShowARequestThatIsGone(t *testing.T) {
	c := newCounter(t)
	c.do(alice, ask(alice, wire.MoveRequest, 10))
	c.must(c.cluster.Advance(100))
	c.must(c.chain.Cancel(t.Context(), nil, address(gem), key(alice), 1))
	c.cluster.SetFaults(localnet.Faults{Stale: 100})

	if d := c.draft(ask(alice, wire.MoveRequest, 10)); *d.Requested != 0 {
		t.Errorf("got %d as requested, want 0", *d.Requested)
	}
}

func TestAnEndpointThatStaysBehindFailsOnlyTheWalletThatNeedsMore(t *testing.T) {
	c := newCounter(t)
	c.proxy.Set(rpctest.Faults{AccountLag: time.Hour})

	m := ask(newcomer, wire.MoveDeposit, 10)
	c.send(newcomer, c.draft(m))

	if d, err := c.DraftMove(t.Context(), &m); !errors.Is(err, wire.ErrNotReady) {
		t.Errorf("got %+v, %v, want %v", d, err, wire.ErrNotReady)
	}

	c.has(alice, 60, 40)
}

func TestNothingIsDraftedForAMultisigsSettings(t *testing.T) {
	c := newCounter(t)
	settings, vault, accounts := rpctest.Squad()
	c.proxy.Set(rpctest.Faults{Accounts: accounts})

	open := ask(alice, wire.MoveOpen, 0)
	open.Owner = new(intent.Key(settings))
	own := ask(alice, wire.MoveDeposit, 5)
	own.Wallet = intent.Key(settings)
	sponsored := ask(alice, wire.MoveDeposit, 5)
	sponsored.FeePayer = intent.Key(settings)

	for _, m := range []wire.VaultMove{open, own, sponsored} {
		c.refuses(m, vault.String())
	}

	_, err := c.chain.OpenEntries(t.Context(), key(bank), address(gem), []intent.Key{intent.Key(settings)})
	c.must(err)
	c.refuses(open, vault.String())

	w, err := c.VaultWallet(t.Context(), intent.Key(settings))
	if err != nil || !w.OfMultisig || w.MultisigVault == nil || *w.MultisigVault != intent.Key(vault) {
		t.Errorf("got %+v, %v, want an account of the multisig whose vault is %s", w, err, vault)
	}
}
