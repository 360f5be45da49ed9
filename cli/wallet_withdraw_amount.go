package cli

import (
	"context"
	"fmt"
	"io"
	"time"

	"github.com/gagliardetto/solana-go"

	"github.com/phantom-paradox/paradox/chain/vault"
	"github.com/phantom-paradox/paradox/cli/internal/holder"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/internal/usererr"
)

// progressPause is the time between two lines about a withdrawal that waits for the same step.
const progressPause = 10 * time.Second

// requestAndWithdraw requests an amount, waits until the vault releases it, and withdraws it.
func (c walletWithdrawCmd) requestAndWithdraw(
	ctx context.Context, t *vaultClient, m intent.Mint, e *vault.Entry,
) error {
	e, base, err := t.toRequest(ctx, c.Amount, m, e)
	if err != nil {
		return err
	}

	h := c.holder(t, m)
	if err := c.approveAmount(ctx, t, h, m, e, base); err != nil {
		return err
	}

	h.Waiting = t.a.withdrawalProgress()

	taken, err := h.Request(ctx, m.Mint, e.Number, base)
	if err != nil {
		return withTransaction(err)
	}

	if taken > 0 {
		t.a.note("withdrew the %s of the earlier request\n", formatAmount(taken, m))
	}

	t.a.note("requested %s\n", formatAmount(base-taken, m))

	paid, err := h.Withdraw(ctx, m, e.Number, true)
	if err != nil {
		err = withTransaction(err)
		if taken > 0 {
			err = usererr.Remedy(err, "%s is already withdrawn, so do not repeat this command", formatAmount(taken, m))
		}

		return usererr.Advise(err, usererr.Command("take what is still requested", "withdraw", m.Symbol, "--wait"))
	}

	return t.printWithdrawn(h, m, taken, paid, e.Number)
}

// approveAmount asks once for both the request and the withdrawal.
func (c walletWithdrawCmd) approveAmount(
	ctx context.Context, t *vaultClient, h *holder.Holder, m intent.Mint, e *vault.Entry, base uint64,
) error {
	old, s, err := h.Earlier(ctx, m.Mint, *e, base)
	if err != nil {
		return err
	}

	cost, err := t.wallet.WithdrawCost(ctx, solana.PublicKey(t.address()), m.Mint)
	if err != nil {
		return err
	}

	cost += t.wallet.Fees(ctx)

	return t.approve(ctx, c.Yes, cost, func(w io.Writer) {
		fmt.Fprintf(w, "withdraw %s of the %s in the vault of %s\n",
			formatAmount(base, m), formatAmount(e.Available, m), t.net.Name)
		fmt.Fprintf(w, "to       %s, %s\n", t.address(), destination(h, m))
		showReplacement(w, h, m, &old, holder.Replace(old, s, base))
		fmt.Fprintf(w, "when     once the network knows the request, and after %s whatever the nodes do\n",
			formatDelay(t.file.WithdrawDelay))
		fmt.Fprintf(w, "costs    about %s, paid by %s\n", formatSOL(cost), signerAddress(t.payer))
	})
}

// withdrawalProgress returns a function that reports what a withdrawal waits for, at most once in progressPause.
func (a *app) withdrawalProgress() func(holder.Status) {
	var next time.Time

	return func(s holder.Status) {
		if now := a.now(); !now.Before(next) {
			next = now.Add(progressPause)
			a.note("waiting: it can be taken %s\n", s.When())
		}
	}
}
