package cli

import (
	"context"
	"errors"
	"fmt"
	"io"
	"time"

	"github.com/gagliardetto/solana-go"

	"github.com/phantom-paradox/paradox/chain/vault"
	"github.com/phantom-paradox/paradox/chain/wallet"
	"github.com/phantom-paradox/paradox/intent"
)

type walletWithdrawCmd struct {
	Mint             string  `arg:"" optional:"" help:"Its symbol, or its key."`
	Entry            *uint32 `help:"Another entry than the wallet's first." placeholder:"N"`
	Wait             bool    `help:"Wait until it can be taken, for up to --timeout."`
	itemFlag         `embed:""`
	transactionFlags `embed:""`
}

// Help returns the text that --help adds.
func (walletWithdrawCmd) Help() string {
	return `Pays what was requested, or what is there of it, to the wallet's associated token account. It needs an RPC endpoint and the network
file, and no node. An incomplete settlement that is in the way is taken back and dropped once its drop time has passed.`
}

// errNotYet means that a withdrawal must wait.
var errNotYet = errors.New("it cannot be taken yet")

// withdrawEvery is how often the vault is looked at while a withdrawal waits.
const withdrawEvery = time.Second

func (c walletWithdrawCmd) Run(ctx context.Context, a *app) error {
	if err := c.check("MINT", c.Mint); err != nil {
		return err
	}
	return c.withKeys(ctx, a, func(ctx context.Context, t *vaultClient) error {
		if c.Item != nil {
			return c.item(ctx, t)
		}

		m, e, err := t.entry(ctx, c.Mint, c.Entry)
		if err != nil {
			return err
		}

		r, now, err := t.ready(ctx, *e)
		if err != nil {
			return err
		}

		if err := t.checkWithdrawable(m, e, r, now, c.Wait); err != nil {
			return err
		}

		cost, err := t.wallet.WithdrawCost(ctx, solana.PublicKey(t.address()), m.Mint)
		if err != nil {
			return err
		}

		if err := t.canPay(ctx, cost); err != nil {
			return err
		}

		if err := a.confirm(ctx, c.Yes, func(w io.Writer) { t.showWithdraw(w, m, e, r, now, cost) }); err != nil {
			return err
		}

		paid, err := t.withdraw(ctx, m, e.Number, c.Wait)
		if err != nil {
			return err
		}

		return a.print(t.transferView(m, paid, e.Number), func(w io.Writer) {
			fmt.Fprintf(w, "withdrew %s to token account %s\n", formatAmount(paid, m), t.wallet.Associated(solana.PublicKey(t.address()), m.Mint))
			t.printTransactions(w)
		})
	})
}

func (t *vaultClient) ready(ctx context.Context, e vault.Entry) (wallet.WithdrawalStatus, vault.Clock, error) {
	v, now, err := t.wallet.Vault(ctx)
	if err != nil {
		return wallet.WithdrawalStatus{}, now, err
	}
	return wallet.NextStep(v, e, now), now, nil
}

// checkWithdrawable returns an error if a withdrawal first needs a request, money or time.
func (t *vaultClient) checkWithdrawable(m intent.Mint, e *vault.Entry, r wallet.WithdrawalStatus, now vault.Clock, wait bool) error {
	switch r.Step {
	case wallet.StepRequest:
		return fmt.Errorf("%w: nothing is requested; paradox wallet request AMOUNT %s does, and %s is there", errNotYet, m.Symbol, formatAmount(e.Available, m))
	case wallet.StepEmpty:
		return fmt.Errorf("%w: %s is requested, and nothing is there: it was spent before the network knew the request", errInsufficient, formatRequest(e.Requested, m))
	case wallet.StepUnlock, wallet.StepPending:
		if !wait {
			return fmt.Errorf("%w, but %s; --wait waits for it", errNotYet, waitText(r, now))
		}
	}
	return nil
}

func (t *vaultClient) showWithdraw(w io.Writer, m intent.Mint, e *vault.Entry, r wallet.WithdrawalStatus, now vault.Clock, cost uint64) {
	fmt.Fprintf(w, "withdraw %s from entry %d of the vault of %s\n", formatAmount(r.Amount, m), e.Number, t.net.Name)
	fmt.Fprintf(w, "to       %s, token account %s\n", t.address(), t.wallet.Associated(solana.PublicKey(t.address()), m.Mint))
	if r.Step != wallet.StepTake {
		fmt.Fprintf(w, "when     %s\n", waitText(r, now))
	}
	fmt.Fprintf(w, "costs    about %s, paid by %s; dropping a height that is in the way costs a fee for each of its chunks\n", formatSOL(cost), publicOf(t.payer))
}

// withdraw continues until the money is out. The vault may change between steps: then it starts over.
func (t *vaultClient) withdraw(ctx context.Context, m intent.Mint, entry uint32, wait bool) (uint64, error) {
	tick := time.NewTicker(withdrawEvery)
	defer tick.Stop()
	var race wallet.Race
	for {
		_, e, err := t.entry(ctx, m.Symbol, &entry)
		if err != nil {
			return 0, err
		}

		r, now, err := t.ready(ctx, *e)
		if err != nil {
			return 0, err
		}

		if err := t.checkWithdrawable(m, e, r, now, wait); err != nil {
			return 0, err
		}

		switch step, client := race.Next(t.wallet, r); step {
		case wallet.StepDrop:
			if err := t.wallet.DropPending(ctx, solana.PrivateKey(t.payer)); err != nil {
				return 0, err
			}

			continue
		case wallet.StepTake:
			paid, err := t.withdrawNow(ctx, client, m, entry)
			if !mustWaitAgain(err) {
				return paid, withTransaction(err)
			}
			race.Lost()
		}

		select {
		case <-tick.C:
		case <-ctx.Done():
			return 0, fmt.Errorf("%w, but %s: %w", errNotYet, waitText(r, now), ctx.Err())
		}
	}
}

// mustWaitAgain reports whether the vault changed before the withdrawal, so that it has to wait again.
func mustWaitAgain(err error) bool {
	var f *wallet.FailedError
	return errors.As(err, &f) && (f.Code == vault.Locked || f.Code == vault.HeightPending)
}

// withdrawNow withdraws and returns the amount that arrived: a settlement may have reduced the entry meanwhile.
func (t *vaultClient) withdrawNow(ctx context.Context, c *wallet.Client, m intent.Mint, entry uint32) (uint64, error) {
	before, err := t.wallet.TokenBalance(ctx, solana.PublicKey(t.address()), m.Mint)
	if err != nil {
		return 0, err
	}
	if err := c.Withdraw(ctx, solana.PrivateKey(t.payer), m.Mint, solana.PrivateKey(t.key), entry); err != nil {
		return 0, err
	}
	after, err := t.wallet.TokenBalance(ctx, solana.PublicKey(t.address()), m.Mint)
	return after - before, err
}
