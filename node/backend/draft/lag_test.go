package draft_test

import (
	"errors"
	"regexp"
	"sync/atomic"
	"testing"
	"time"

	"github.com/phantom-paradox/paradox/chain/localnet"
	"github.com/phantom-paradox/paradox/chain/rpctest"
	"github.com/phantom-paradox/paradox/chain/vault"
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
	c.must(c.chain.CancelBy(t.Context(), nil, address(gem), key(alice), 1))
	c.cluster.SetFaults(localnet.Faults{Stale: 100})

	if d := c.draft(ask(alice, wire.MoveRequest, 10)); *d.Requested != 0 {
		t.Errorf("got %d as requested, want 0", *d.Requested)
	}
}

// stayBehind makes the endpoint repeat its answers about accounts, and name a slot that all of them have reached.
func (c *counter) stayBehind() {
	slot := regexp.MustCompile(`"result":\d+`)

	c.proxy.Set(rpctest.Faults{AccountLag: time.Hour, Rewrite: func(method string, answer []byte) []byte {
		if method == "getSlot" {
			return slot.ReplaceAll(answer, []byte(`"result":1`))
		}

		return answer
	}})
}

func TestAnEndpointThatStaysBehindFailsOnlyTheWalletThatNeedsMore(t *testing.T) {
	c := newCounter(t)
	c.stayBehind()

	m := ask(newcomer, wire.MoveDeposit, 10)
	c.send(newcomer, c.draft(m))

	if d, err := c.DraftMove(t.Context(), &m); !errors.Is(err, wire.ErrNotReady) {
		t.Errorf("got %+v, %v, want %v", d, err, wire.ErrNotReady)
	}

	c.has(alice, 60, 40)
}

func TestNothingIsDraftedForAMultisigsSettings(t *testing.T) {
	c := newCounter(t)
	settings, treasury, accounts := rpctest.Squad()
	c.proxy.Set(rpctest.Faults{Accounts: accounts})

	open := ask(alice, wire.MoveOpen, 0)
	open.Owner = new(intent.Key(settings))
	own := ask(alice, wire.MoveDeposit, 5)
	own.Wallet = intent.Key(settings)
	sponsored := ask(alice, wire.MoveDeposit, 5)
	sponsored.FeePayer = intent.Key(settings)

	for _, m := range []wire.VaultMove{open, own, sponsored} {
		c.refuses(m, treasury.String())
	}

	_, err := c.chain.OpenEntriesBy(t.Context(), key(bank), address(gem), []intent.Key{intent.Key(settings)})
	c.must(err)
	c.refuses(open, treasury.String())

	w, err := c.VaultWallet(t.Context(), intent.Key(settings), nil)
	if err != nil || !w.OfMultisig || w.MultisigVault == nil || *w.MultisigVault != intent.Key(treasury) {
		t.Errorf("got %+v, %v, want an account of the multisig whose vault is %s", w, err, treasury)
	}
}

func TestAnEntryThatAnotherWalletHasOpenedIsNotDraftedAgain(t *testing.T) {
	c := newCounter(t)
	c.stayBehind()

	open := ask(alice, wire.MoveOpen, 0)
	open.Owner = new(address(newcomer))
	c.send(alice, c.draft(open))

	open.Wallet = address(bank)
	if d, err := c.DraftMove(t.Context(), &open); !errors.Is(err, wire.ErrNotReady) {
		t.Errorf("got %+v, %v, want %v", d, err, wire.ErrNotReady)
	}
}

func TestAnEntryThatTheStateLacksIsFoundBehindANewPage(t *testing.T) {
	c := newCounter(t)
	c.must(c.chain.Airdrop(t.Context(), 10e9, key(bank).PublicKey()))
	c.open(bank, newcomer)

	others := make([]intent.Key, vault.PageEntries)
	for i := range others {
		others[i] = intent.Key{1, byte(i), byte(i >> 8)}
	}

	_, err := c.chain.OpenEntriesBy(t.Context(), key(bank), address(gem), others)
	c.must(err)

	if d := c.draft(ask(newcomer, wire.MoveDeposit, 10)); d.Move != wire.MoveDeposit {
		t.Errorf("got a draft of %s, want %s", d.Move, wire.MoveDeposit)
	}
}

func TestASimulationThatLacksTheWalletsOpeningRefusesNoDeposit(t *testing.T) {
	c := newCounter(t)
	m := ask(newcomer, wire.MoveDeposit, 10)
	c.send(newcomer, c.draft(m))

	deposit := c.sign(newcomer, c.draft(m))
	result := regexp.MustCompile(`"result":"\w+"`)

	var sends atomic.Int32

	c.proxy.Set(rpctest.Faults{Forget: 1, Rewrite: func(method string, answer []byte) []byte {
		switch {
		case method != "sendTransaction":
			return answer
		case sends.Add(1) == 1:
			return result.ReplaceAll(answer, []byte(`"error":{"code":-32002,"message":"Transaction simulation failed"}`))
		default:
			return result.ReplaceAll(answer, []byte(`"error":{"code":-32016,"message":"Minimum context slot"}`))
		}
	}})

	if _, err := c.RelayMove(t.Context(), deposit); !errors.Is(err, wire.ErrNotReady) {
		t.Errorf("got %v, want %v", err, wire.ErrNotReady)
	}
}
