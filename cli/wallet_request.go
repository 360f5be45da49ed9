package cli

import (
	"context"
	"fmt"
	"io"

	"github.com/gagliardetto/solana-go"

	"github.com/phantom-paradox/paradox/chain/vault"
	"github.com/phantom-paradox/paradox/clients/go/draft"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/internal/holder"
)

type walletRequestCmd struct {
	Amount           string  `arg:"" optional:"" help:"The amount, or all. It replaces an earlier request."`
	Mint             string  `arg:"" optional:"" help:"The mint's symbol or key."`
	Entry            *uint32 `help:"The entry's number; default: the wallet's first." placeholder:"N"`
	itemFlag         `embed:""`
	transactionFlags `embed:""`
}

func (walletRequestCmd) Help() string {
	return `What is requested can no longer be spent once the network knows it. It can be taken as soon as the network has settled a height
that knows the request, which takes seconds while it runs; and after the network's withdraw delay at the latest, whatever the
nodes do. This command needs an RPC endpoint and the network file, and no node.`
}

func (r walletRequestCmd) Run(ctx context.Context, a *app) error {
	if err := r.check("AMOUNT MINT", r.Amount, r.Mint); err != nil {
		return err
	}
	return r.withKeys(ctx, a, func(ctx context.Context, t *vaultClient) error {
		if r.Item != nil {
			return r.item(ctx, t)
		}

		m, e, err := t.entry(ctx, r.Mint, r.Entry)
		if err != nil {
			return err
		}

		base := e.Available
		if r.Amount != "all" {
			if base, err = draft.Amount(r.Amount, m); err != nil {
				return err
			}
		}

		if base == 0 || base > e.Available {
			return fmt.Errorf("%w: entry %d holds %s; request at most that, or all",
				holder.ErrInsufficient, e.Number, formatAmount(e.Available, m))
		}

		cost := t.wallet.Fees(ctx)
		if err := t.approve(ctx, r.Yes, cost, func(w io.Writer) { t.showRequest(w, m, base, e, cost) }); err != nil {
			return err
		}

		if err := t.holder().Request(ctx, m.Mint, e.Number, base); err != nil {
			return withTransaction(err)
		}

		return r.answer(ctx, t, m, e.Number)
	})
}

func (t *vaultClient) showRequest(w io.Writer, m intent.Mint, base uint64, e *vault.Entry, cost uint64) {
	fmt.Fprintf(w, "request  %s of the %s in entry %d of the vault of %s\n", formatAmount(base, m), formatAmount(e.Available, m), e.Number, t.net.Name)
	if e.Requested > 0 {
		fmt.Fprintf(w, "instead  of %s requested before; the delay starts again\n", holder.FormatRequest(e.Requested, m))
	}
	fmt.Fprintf(w, "costs    at most %s, paid by %s\n", formatSOL(cost), publicOf(t.payer))
}

// answer prints from when the money can be taken.
func (r walletRequestCmd) answer(ctx context.Context, t *vaultClient, m intent.Mint, entry uint32) error {
	_, e, err := t.entry(ctx, r.Mint, &entry)
	if err != nil {
		return err
	}

	s, err := t.holder().Status(ctx, *e)
	if err != nil {
		return err
	}

	view := t.transferView(m, e.Requested, entry)
	view.Time, view.Expected = e.Unlock, s.Expected
	return t.a.print(view, func(w io.Writer) {
		fmt.Fprintf(w, "requested %s\n", holder.FormatRequest(e.Requested, m))
		t.printTransactions(w)
		fmt.Fprintf(w, "It can be taken %s\nNext: paradox wallet withdraw %s --wait\n", s.When(), m.Symbol)
	})
}

type walletCancelCmd struct {
	Mint             string  `arg:"" optional:"" help:"The mint's symbol or key."`
	Entry            *uint32 `help:"The entry's number; default: the wallet's first." placeholder:"N"`
	itemFlag         `embed:""`
	transactionFlags `embed:""`
}

func (c walletCancelCmd) Run(ctx context.Context, a *app) error {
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
		if e.Requested == 0 {
			return fmt.Errorf("entry %d of %s: %w, so there is nothing to cancel", e.Number, m.Symbol, vault.NoRequest)
		}

		show := func(w io.Writer) {
			fmt.Fprintf(w, "cancel   the request of %s\n", holder.FormatRequest(e.Requested, m))
		}
		if err := t.approve(ctx, c.Yes, t.wallet.Fees(ctx), show); err != nil {
			return err
		}

		if err := t.wallet.Cancel(ctx, solana.PrivateKey(t.payer), m.Mint, solana.PrivateKey(t.key), e.Number); err != nil {
			return withTransaction(err)
		}

		return a.print(t.transferView(m, e.Requested, e.Number), func(w io.Writer) {
			fmt.Fprintf(w, "cancelled the request of %s\n", holder.FormatRequest(e.Requested, m))
			t.printTransactions(w)
		})
	})
}
