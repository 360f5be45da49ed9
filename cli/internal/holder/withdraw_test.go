package holder_test

import (
	"context"
	"errors"
	"strings"
	"testing"

	"github.com/phantom-paradox/paradox/chain/vault"
	"github.com/phantom-paradox/paradox/cli/internal/holder"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/internal/usererr"
)

// wantError checks the kind of an error, and a part of its text.
func wantError(t *testing.T, err, kind error, text string) {
	t.Helper()
	if !errors.Is(err, kind) || !strings.Contains(err.Error(), text) {
		t.Errorf("got %v, want %q with %q", err, kind, text)
	}
}

// endDelays moves the cluster's clock past the withdraw delay and the drop time. A slot is 0.4 s.
func (s *siege) endDelays() { must(s.t, s.cluster.Advance(3*s.Network.WithdrawDelay)) }

// as returns another wallet in the same vault.
func as(h *holder.Holder, seed byte) *holder.Holder {
	return &holder.Holder{Vault: h.Vault, Network: h.Network, Key: key(seed), Payer: key(seed)}
}

// depositItem gives the holder an item in the vault.
func (s *siege) depositItem() intent.Key {
	ctx, mint := s.t.Context(), intent.Key(key('i').PublicKey())
	must(s.t, s.member.CreateItem(ctx, key('q'), key('i'), s.Key.PublicKey()))
	item, err := s.Vault.Item(ctx, s.Address(), mint)
	must(s.t, err)
	must(s.t, s.Vault.DepositItemBy(ctx, s.Payer, s.Key, item))
	return mint
}

func TestAWithdrawalThatCannotSucceedSendsNothing(t *testing.T) {
	s := newSiege(t)
	refused := func(h *holder.Holder, entry uint32, kind error, text string) {
		t.Helper()

		before := len(s.sent)
		_, err := h.Withdraw(t.Context(), s.mint, entry, false)
		wantError(t, err, kind, text)
		if got := len(s.sent) - before; got != 0 {
			t.Errorf("%s: got %d transactions, want none", text, got)
		}
	}
	refused(as(s.Holder, 'x'), owner, holder.ErrInsufficient, "has no entry of GEM")
	refused(s.Holder, thief, usererr.Input, "entry 0 of GEM is not")
	refused(s.Holder, owner, holder.ErrNotYet, "nothing is requested")

	_, err := s.Request(t.Context(), s.mint.Mint, owner, 90)
	must(t, err)
	refused(s.Holder, owner, holder.ErrNotYet, "--wait waits for it")

	s.settle(owner, thief, 100)
	refused(s.Holder, owner, holder.ErrInsufficient, "it was spent before the network knew the request")
	s.protect(vault.ReceiveOnly)
	refused(s.Holder, owner, holder.ErrInsufficient, "is receive-only, and holds nothing")
}

func TestAWithdrawalReportsWhatArrived(t *testing.T) {
	s := newSiege(t)
	for _, step := range []struct{ requested, spent, want uint64 }{{20, 2, 20}, {78, 30, 48}} {
		_, err := s.Request(t.Context(), s.mint.Mint, owner, step.requested)
		must(t, err)
		s.settle(owner, thief, step.spent)

		if got, err := s.Withdraw(t.Context(), s.mint, owner, false); err != nil || got != step.want {
			t.Errorf("a request of %d: got %d, %v, want %d", step.requested, got, err, step.want)
		}
	}
	s.has(s.Holder, 0, 68, 0)
}

func TestAWithdrawalDropsAHeightThatNobodyCompletes(t *testing.T) {
	s := newSiege(t)
	_, err := s.Request(t.Context(), s.mint.Mint, owner, 100)
	must(t, err)
	_, err = s.begin(owner, thief, 100)
	must(t, err)
	_, err = s.Withdraw(t.Context(), s.mint, owner, false)
	wantError(t, err, holder.ErrNotYet, "once height 1 is settled")

	s.endDelays()
	if got, err := s.Withdraw(t.Context(), s.mint, owner, false); err != nil || got != 100 {
		t.Errorf("got %d, %v, want all 100", got, err)
	}
	s.has(s.Holder, 0, 100, 0)
}

func TestAnEntryIsCalledClosedOnlyWhenItIs(t *testing.T) {
	s := newSiege(t)
	if r, err := s.Close(t.Context(), s.mint.Mint, owner, false); err != nil || r.Closed {
		t.Errorf("without waiting: got %+v, %v, want it open", r, err)
	}
	s.has(s.Holder, 100, 0, vault.Everything)

	// The wait is interrupted at the second look at the vault. The first is that of the request.
	ctx, interrupt := context.WithCancel(t.Context())
	defer interrupt()

	s.beforePoll = func() { s.beforePoll = interrupt }
	_, err := s.Close(ctx, s.mint.Mint, owner, true)
	wantError(t, err, context.Canceled, holder.ErrNotYet.Error())

	s.endDelays()
	if r, err := s.Close(t.Context(), s.mint.Mint, owner, false); err != nil || !r.Closed || r.Amount != 100 {
		t.Errorf("after the delay: got %+v, %v, want it closed with 100", r, err)
	}
	s.has(s.Holder, 0, 100, 0)
}

func TestOnlyItsOwnerTakesAnItemAndOnlyOnce(t *testing.T) {
	s, ctx := newSiege(t), t.Context()
	mint := s.depositItem()
	wantError(t, s.WithdrawItem(ctx, mint, false), holder.ErrNotYet, "nothing is requested")

	must(t, s.Vault.RequestItemBy(ctx, s.Payer, s.Key, mint))
	wantError(t, s.WithdrawItem(ctx, mint, false), holder.ErrNotYet, "--wait waits for it")

	s.endDelays()
	wantError(t, as(s.Holder, 'q').WithdrawItem(ctx, mint, false), vault.NotOwner, "is "+s.Address().String()+"'s")
	must(t, s.WithdrawItem(ctx, mint, false))
	if item, err := s.Vault.Item(ctx, s.Address(), mint); err != nil || item.Tokens != 1 {
		t.Errorf("got %+v, %v, want the item in the wallet", item, err)
	}
	wantError(t, s.WithdrawItem(ctx, mint, false), holder.ErrInsufficient, "is not in the vault")
}
