package draft_test

import (
	"bytes"
	"context"
	"encoding/base64"
	"errors"
	"regexp"
	"strings"
	"testing"

	"github.com/gagliardetto/solana-go"
	"github.com/gagliardetto/solana-go/programs/system"

	"github.com/phantom-paradox/paradox/chain/rpctest"
	"github.com/phantom-paradox/paradox/chain/vault"
	"github.com/phantom-paradox/paradox/chain/wallet"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/internal/advice"
	"github.com/phantom-paradox/paradox/wire"
)

func TestMoneyGoesInAndOutByDrafts(t *testing.T) {
	c := newCounter(t)
	if d := c.do(newcomer, ask(newcomer, wire.MoveDeposit, 100)); d.Move != wire.MoveOpen {
		t.Fatalf("a first deposit: got the move %s, want %s", d.Move, wire.MoveOpen)
	}
	c.do(newcomer, ask(newcomer, wire.MoveDeposit, 100))
	c.has(newcomer, 100, 0)

	c.do(newcomer, ask(newcomer, wire.MoveRequest, 100))
	if d := c.do(newcomer, ask(newcomer, wire.MoveRequest, 30)); d.Requested == nil || *d.Requested != 100 {
		t.Errorf("a second request: got %+v, want a draft that names the request of 100 that it replaces", d)
	}
	if w := c.has(newcomer, 100, 0).Withdrawal; w == nil || w.Amount != 30 || w.Ready || w.Acknowledged {
		t.Errorf("got the withdrawal %+v, want one of 30 that is neither ready nor acknowledged", w)
	}

	c.endDelay()
	if w := c.has(newcomer, 100, 0).Withdrawal; w == nil || !w.Ready {
		t.Errorf("after the delay: got the withdrawal %+v, want it ready", w)
	}
	c.do(newcomer, ask(newcomer, wire.MoveWithdraw, 0))
	c.has(newcomer, 70, 30)
}

func TestAMoveThatCannotSucceedGetsNoDraft(t *testing.T) {
	c := newCounter(t)
	c.refuses(ask(alice, wire.MoveDeposit, 0), "needs an amount")
	c.refuses(ask(alice, wire.MoveRequest, 0), "needs an amount")
	c.refuses(ask(alice, wire.MoveDeposit, 41), "has 40 GEM outside the vault, and the deposit needs 41 GEM")
	c.refuses(ask(alice, wire.MoveRequest, 61), "holds 60 GEM for the wallet, and 61 GEM is requested")
	c.refuses(ask(alice, wire.MoveWithdraw, 0), vault.NoRequest.Error())
	c.refuses(ask(alice, wire.MoveCancel, 0), vault.NoRequest.Error())
	c.refuses(ask(newcomer, wire.MoveRequest, vault.Everything), "the wallet has no entry")

	m := ask(alice, wire.MoveDeposit, 1)
	m.Owner = new(address(pauper))
	c.refuses(m, "only open takes an owner")
	m.Owner, m.Mint = nil, address(bank)
	c.refuses(m, "is not a mint of this network")

	const poor = "and the wallet has 0 SOL; send it some"
	c.refuses(ask(pauper, wire.MoveDeposit, 1), poor)
	c.refuses(ask(pauper, wire.MoveRequest, 1), poor)

	c.do(alice, ask(alice, wire.MoveRequest, vault.ReceiveOnly))
	c.refuses(ask(alice, "burn", 0), `there is no move "burn"`)
	if e := c.has(alice, 60, 40).Entry; !e.ReceiveOnly {
		t.Errorf("got the entry %+v, want it receive-only", e)
	}
}

func TestAnEntryIsOpenedOnceAndForAWallet(t *testing.T) {
	c := newCounter(t)
	open := func(payer byte, owner intent.Key) wire.VaultMove {
		m := ask(payer, wire.MoveOpen, 0)
		m.Owner = &owner
		return m
	}
	tokenAccount := intent.Key(c.at.Associated(key(newcomer).PublicKey(), address(gem)))
	c.refuses(open(alice, tokenAccount), "its wallet is "+address(newcomer).String())
	c.refuses(open(pauper, address(newcomer)), "the wallet has 0 SOL")
	c.refuses(open(alice, address(pauper)), "has entry 2 for this mint already")

	c.do(alice, open(alice, address(newcomer)))
	if e := c.has(newcomer, 0, 100).Entry; e.Payer != address(alice) {
		t.Errorf("got the entry %+v, want one whose rent %s has paid", e, address(alice))
	}
	c.refuses(open(alice, address(newcomer)), "has entry 3 for this mint already") // The state does not have it yet.
}

func TestARefusalForLackOfSOLNamesEnough(t *testing.T) {
	c := newCounter(t)
	m := ask(pauper, wire.MoveRequest, 1)
	c.refuses(m, "costs up to 0.002 SOL")

	// This balance covers the fee, but not what must stay in the account afterwards.
	c.must(c.chain.Airdrop(t.Context(), advice.Reserve, key(pauper).PublicKey()))
	signed, err := wallet.Sign(c.draft(m).Transaction, key(pauper))
	c.must(err)

	_, err = c.RelayMove(t.Context(), signed)
	if want := "needs up to 0.006 SOL"; !errors.Is(err, wire.ErrRefused) || !strings.Contains(err.Error(), want) {
		t.Errorf("got %v, want a refusal with %q", err, want)
	}

	c.must(c.chain.Airdrop(t.Context(), 2_000_000-advice.Reserve, key(pauper).PublicKey()))
	c.do(pauper, m)
}

func TestAnEntryIsClosedOnlyWhenNothingCanBeInIt(t *testing.T) {
	c := newCounter(t)
	closing := ask(alice, wire.MoveClose, 0)
	c.refuses(ask(bank, wire.MoveClose, 0), vault.NotEmpty.Error())
	c.refuses(closing, "request 18446744073709551615 base units first")

	c.do(alice, ask(alice, wire.MoveRequest, vault.Everything))
	c.must(c.chain.Request(t.Context(), key(bank), address(gem),
		[]wallet.EntryAmount{{Owner: key(pauper), Entry: 2, Amount: vault.Everything}}))
	c.refuses(closing, "as soon as the network has settled a height")
	c.refuses(ask(alice, wire.MoveOpen, 0), "is closing its entry")

	c.endDelay()
	c.refuses(closing, "the entry holds 60 GEM; withdraw it first")
	if e := c.has(alice, 60, 40).Entry; !e.Closing || e.Ready {
		t.Errorf("got the entry %+v, want it closing, and not ready while it holds money", e)
	}
	c.must(c.chain.Withdraw(t.Context(), key(bank), address(gem), key(pauper), 2))
	c.refuses(ask(pauper, wire.MoveClose, 0), "the wallet has 0 SOL")

	c.do(alice, ask(alice, wire.MoveWithdraw, 0))
	entry, before := c.has(alice, 0, 100).Entry, c.lamports(bank)
	c.do(alice, closing)
	if got := c.lamports(bank) - before; !entry.Ready || got != entry.Rent {
		t.Errorf("got %d lamports back for the entry %+v, want it ready, and its rent back", got, entry)
	}
}

// Revision 1 refunds the rent also to an account that is gone, so the closing has to bring that to the rent minimum.
func TestTheCostOfAClosingIncludesItsTopUp(t *testing.T) {
	c := newCounterOn(t, vault.Revision1)
	c.open(alice, newcomer)
	drain := system.NewTransferInstruction(c.lamports(alice), key(alice).PublicKey(), key(bank).PublicKey()).Build()
	c.must(c.chain.SendSigned(t.Context(), key(bank), []solana.PrivateKey{key(alice)}, drain))

	c.do(newcomer, ask(newcomer, wire.MoveRequest, vault.Everything))
	c.endDelay()
	rent := c.has(newcomer, 0, 100).Entry.Rent
	c.do(newcomer, ask(newcomer, wire.MoveClose, 0))
	if got := c.lamports(alice); got <= rent {
		t.Errorf("the opener got %d lamports, want more than the rent of %d", got, rent)
	}
}

func TestADraftHasOnlyTheExtrasThatWereAskedFor(t *testing.T) {
	c := newCounter(t)
	m := ask(alice, wire.MoveDeposit, 5)
	strict := wallet.Move{
		Tag: vault.TagDeposit, Wallet: address(alice), Mint: address(gem), Entry: 1, Amount: 5, Extended: true,
	}
	unpriced := c.draft(m)
	c.must(wallet.CheckMove(c.at, strict, unpriced.Transaction))

	const most = 700
	m.MaxPriorityFee, m.Expired = new(uint64(most)), 1
	if d := c.do(alice, m); unpriced.PriorityFee != 0 || d.PriorityFee != most || d.Cost != unpriced.Cost+most {
		t.Errorf("got the drafts %+v and %+v, want a priority fee of %d in the second alone", unpriced, d, most)
	}

	m.MaxPriorityFee, m.Expired, m.Extended = nil, 0, false
	if err := wallet.CheckMove(c.at, strict, c.draft(m).Transaction); !errors.Is(err, wallet.ErrOtherMove) {
		t.Errorf("a plain draft: got %v, want it without the check of the owner", err)
	}
}

func TestSOLIsWrappedOnlyOnRequest(t *testing.T) {
	c := newCounter(t)
	m := ask(alice, wire.MoveOpen, 0)
	m.Mint = intent.Key(solana.WrappedSol)
	c.do(alice, m)

	m.Move, m.Amount = wire.MoveDeposit, 5e8
	c.refuses(m, "has 0 SOL outside the vault")
	m.Wrap = true
	for _, all := range []uint64{c.lamports(alice), vault.Everything} {
		m.Amount = wire.Decimal(all)
		c.refuses(m, "the transaction costs up to")
	}

	m.Amount = 5e8
	c.send(alice, c.draft(m))
	if e, err := c.chain.EntryAt(t.Context(), m.Mint, 1); err != nil || e.Available != 5e8 {
		t.Errorf("got the entry %+v, %v, want 0.5 SOL in it", e, err)
	}

	m.Mint = address(gem)
	c.refuses(m, "has 40 GEM outside the vault")
}

func TestTheCostOfAWithdrawalIncludesAMissingTokenAccount(t *testing.T) {
	c := newCounter(t)
	m := ask(alice, wire.MoveOpen, 0)
	m.Mint, m.Wrap = intent.Key(solana.WrappedSol), true
	c.do(alice, m)

	m.Amount = 1000
	for _, m.Move = range []string{wire.MoveDeposit, wire.MoveRequest} {
		c.send(alice, c.draft(m))
	}
	c.endDelay()

	m.Move = wire.MoveWithdraw
	c.do(alice, m) // Unwrapping closes the token account.

	m.Wrap, m.Move = false, wire.MoveRequest
	m.Amount = vault.ReceiveOnly
	fees := c.do(alice, m).Cost
	m.Move, m.Amount = wire.MoveWithdraw, 0
	if got := c.draft(m).Cost; got <= fees {
		t.Errorf("got a cost of %d lamports, want rent on top of the fees of %d", got, fees)
	}
}

// The endpoint shows the newcomer's key in alice's entry. The node's state gets the newcomer's own
// entry only after the drafter has read that.
func TestAPlainDepositRestsOnNoEndpointsWord(t *testing.T) {
	c := newCounter(t)
	own, thief, me := c.open(bank, newcomer), address(alice), address(newcomer)
	encoded := regexp.MustCompile(`[A-Za-z0-9+/]{200,}=*`)
	c.proxy.Set(rpctest.Faults{Rewrite: func(_ string, answer []byte) []byte {
		return encoded.ReplaceAllFunc(answer, func(text []byte) []byte {
			page, _ := base64.StdEncoding.DecodeString(string(text))
			if _, err := vault.DecodePage(page); err != nil {
				return text
			}
			return base64.StdEncoding.AppendEncode(nil, bytes.ReplaceAll(page, thief[:], me[:]))
		})
	}})

	// afterFirstRead has something happen between the drafter's first read of the state and its second.
	afterFirstRead := func(happen func()) {
		c.beforeStatus = func() { c.beforeStatus = happen }
	}
	m := ask(newcomer, wire.MoveDeposit, 5)
	m.Extended = false

	ctx, giveUp := context.WithCancel(t.Context())
	defer giveUp()
	afterFirstRead(giveUp)
	if d, err := c.DraftMove(ctx, &m); !errors.Is(err, wire.ErrNotReady) {
		t.Errorf("while the state lacks the entry: got %+v, %v, want %v", d, err, wire.ErrNotReady)
	}

	afterFirstRead(func() { c.learn(newcomer, own) })
	if got := *c.draft(m).Entry; got != own {
		t.Errorf("got a draft for entry %d, want the newcomer's own, %d", got, own)
	}
}

func TestAFailedTransactionIsNotCalledSent(t *testing.T) {
	c := newCounter(t)
	first, second := c.draft(ask(alice, wire.MoveDeposit, 40)), c.draft(ask(alice, wire.MoveDeposit, 39))
	late := c.sign(alice, c.draft(ask(alice, wire.MoveRequest, 1)))
	c.send(alice, first)
	if got, err := c.RelayMove(t.Context(), c.sign(alice, second)); !errors.Is(err, wire.ErrRefused) {
		t.Errorf("a deposit of tokens that are gone: got %+v, %v, want %v", got, err, wire.ErrRefused)
	}

	c.must(c.cluster.Advance(5100))
	if got, err := c.RelayMove(t.Context(), late); !errors.Is(err, wire.ErrRefused) {
		t.Errorf("an expired request: got %+v, %v, want %v", got, err, wire.ErrRefused)
	}

	signature := solana.SignatureFromBytes(late[1:][:solana.SignatureLength]).String()
	if got, err := c.MoveState(t.Context(), signature); err != nil || got.State != wire.MoveFailed || !got.Expired {
		t.Errorf("its state: got %+v, %v, want it failed and expired", got, err)
	}
}

func TestAnAnswerDoesNotNameTheOperatorsEndpoint(t *testing.T) {
	c := newCounter(t)
	c.proxy.Set(rpctest.Faults{Cut: 1})
	_, err := c.DraftMove(t.Context(), new(ask(alice, wire.MoveDeposit, 1)))
	if !errors.Is(err, wire.ErrNotReady) || strings.Contains(err.Error(), "127.0.0.1") {
		t.Errorf("got %v, want %v without an address", err, wire.ErrNotReady)
	}
}
