package cli

import (
	"context"
	"fmt"
	"io"
	"strconv"
	"time"

	"github.com/gagliardetto/solana-go"

	"github.com/phantom-paradox/paradox/chain/vault"
	"github.com/phantom-paradox/paradox/chain/wallet"
	"github.com/phantom-paradox/paradox/intent"
)

type walletCloseCmd struct {
	Mint             string  `arg:"" help:"Its symbol, or its key."`
	Entry            *uint32 `help:"Another entry than the wallet's first." placeholder:"N"`
	Wait             bool    `help:"Wait until it can be closed, for up to --timeout."`
	transactionFlags `embed:""`
}

// Help returns the text that --help adds.
func (walletCloseCmd) Help() string {
	return `Asks for everything in the entry, and closes it as soon as a withdrawal would be paid: what is in it goes to the wallet's token account, and
the entry's rent to the wallet that paid it. From the request on, the entry can neither pay nor be paid; paradox wallet cancel takes it back.`
}

// closeView is the answer of wallet close.
type closeView struct {
	transferView
	Closed bool       `json:"closed"` // false: it is requested, and Time tells from when it can be closed at the latest
	Payer  intent.Key `json:"payer"`  // who gets the rent
	Rent   string     `json:"rent"`   // lamports
}

func (c walletCloseCmd) Run(ctx context.Context, a *app) error {
	return c.withKeys(ctx, a, func(ctx context.Context, t *vaultClient) error {
		m, e, err := t.entry(ctx, c.Mint, c.Entry)
		if err != nil {
			return err
		}
		if e.Number == 0 {
			return fmt.Errorf("entry 0 of %s: %w", m.Symbol, vault.NotEmpty)
		}

		cost, err := t.wallet.WithdrawCost(ctx, solana.PublicKey(t.address()), m.Mint)
		if err != nil {
			return err
		}
		topUp, err := t.wallet.TopUp(ctx, e)
		if err != nil {
			return err
		}
		cost += t.wallet.Fees(ctx) + topUp
		if err := t.canPay(ctx, cost); err != nil {
			return err
		}

		err = a.confirm(ctx, c.Yes, func(w io.Writer) {
			fmt.Fprintf(w, "close    entry %d of the vault of %s, which holds %s\n", e.Number, t.net.Name, formatAmount(e.Available, m))
			fmt.Fprintf(w, "rent     %s, back to %s\ncosts    at most %s, paid by %s\n", formatSOL(e.Rent), e.Payer, formatSOL(cost), publicOf(t.payer))
		})
		if err != nil {
			return err
		}
		if e.Requested != vault.Everything {
			all := []wallet.EntryAmount{{Owner: solana.PrivateKey(t.key), Entry: e.Number, Amount: vault.Everything}}
			if err := t.wallet.Request(ctx, solana.PrivateKey(t.payer), m.Mint, all); err != nil {
				return withTransaction(err)
			}
		}
		return c.finish(ctx, t, m, e)
	})
}

// finish closes an entry whose owner has asked for everything, or tells from when it can be closed.
func (c walletCloseCmd) finish(ctx context.Context, t *vaultClient, m intent.Mint, e *vault.Entry) error {
	tick := time.NewTicker(withdrawEvery)
	defer tick.Stop()
	for {
		now, r, err := t.closing(ctx, m, e.Number)
		if err != nil {
			return err
		}

		closed := false
		switch r.Step {
		case wallet.StepDrop:
			if err := t.wallet.DropPending(ctx, solana.PrivateKey(t.payer)); err != nil {
				return err
			}
			continue
		case wallet.StepTake:
			err := t.wallet.Close(ctx, solana.PrivateKey(t.payer), m.Mint, solana.PrivateKey(t.key), e.Number)
			if err != nil && !mustWaitAgain(err) {
				return withTransaction(err)
			}
			closed = err == nil
		}

		if closed || !c.Wait {
			return c.answer(t, m, e, closed, r, now)
		}

		select {
		case <-tick.C:
		case <-ctx.Done():
			return fmt.Errorf("%w, but %s: %w", errNotYet, waitText(r, now), ctx.Err())
		}
	}
}

// closing returns how far the closing of an entry is.
func (t *vaultClient) closing(ctx context.Context, m intent.Mint, number uint32) (vault.Clock, wallet.WithdrawalStatus, error) {
	e, err := t.wallet.EntryAt(ctx, m.Mint, number)
	if err != nil {
		return vault.Clock{}, wallet.WithdrawalStatus{}, err
	}
	v, now, err := t.wallet.Vault(ctx)
	if err != nil {
		return now, wallet.WithdrawalStatus{}, err
	}
	return now, wallet.NextClosingStep(v, *e, now), nil
}

func (c walletCloseCmd) answer(t *vaultClient, m intent.Mint, e *vault.Entry, closed bool, r wallet.WithdrawalStatus, now vault.Clock) error {
	view := closeView{transferView: t.transferView(m, r.Amount, e.Number), Closed: closed, Payer: e.Payer, Rent: strconv.FormatUint(e.Rent, 10)}
	if !closed {
		view.Time = r.Time
	}
	return t.a.print(view, func(w io.Writer) {
		if closed {
			fmt.Fprintf(w, "closed entry %d of %s; its rent of %s went to %s\n", e.Number, m.Symbol, formatSOL(e.Rent), e.Payer)
		} else {
			fmt.Fprintf(w, "requested everything in entry %d of %s\nIt can be closed %s\nNext: paradox wallet close %s --wait\n", e.Number, m.Symbol, waitText(r, now), m.Symbol)
		}
		t.printTransactions(w)
	})
}
