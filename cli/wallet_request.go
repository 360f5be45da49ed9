package cli

import (
	"context"
	"fmt"
	"io"

	"github.com/gagliardetto/solana-go"

	"github.com/phantom-paradox/paradox/chain/vault"
	"github.com/phantom-paradox/paradox/chain/wallet"
	"github.com/phantom-paradox/paradox/cli/internal/holder"
	"github.com/phantom-paradox/paradox/clients/go/draft"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/internal/usererr"
)

type walletRequestCmd struct {
	Amount     string  `arg:"" optional:"" help:"In the mint's own unit, or all. It replaces an earlier request."`
	Mint       string  `arg:"" optional:"" help:"The mint's symbol or key."`
	Entry      *uint32 `help:"The entry's number; default: the wallet's first." placeholder:"N"`
	unwrapFlag `embed:""`
	itemFlag   `embed:""`
	ownerFlags `embed:""`
}

func (walletRequestCmd) Help() string {
	return `What is requested can no longer be spent once the network knows it. It can be taken as soon as the network has settled a height
that knows the request, which takes seconds while it runs; and after the network's withdraw delay at the latest, whatever the
nodes do. This command needs an RPC endpoint and the network file, and no node.

An entry has one request, and a new one protects nothing until the network knows it. So if an earlier request for less
is known already, the same transaction withdraws that one, and requests the rest.`
}

func (r walletRequestCmd) Run(ctx context.Context, a *app) error {
	if err := r.check("AMOUNT MINT", r.Amount, r.Mint); err != nil {
		return err
	}
	return r.withOwner(ctx, a, firstStep{}, func(ctx context.Context, t *vaultClient) error {
		if r.Item != nil {
			return r.item(ctx, t)
		}

		m, e, err := t.entry(ctx, r.Mint, r.Entry)
		if err != nil {
			return err
		}

		e, base, err := t.toRequest(ctx, r.Amount, m, e)
		if err != nil {
			return err
		}

		taken, err := t.request(ctx, r.holder(t, m), m, e, base, r.Yes, func(w io.Writer) {
			fmt.Fprintf(w, "request  %s of the %s in entry %d of the vault of %s\n",
				formatAmount(base, m), formatAmount(e.Available, m), e.Number, t.net.Name)
		})
		if err != nil {
			return err
		}
		return r.printRequest(ctx, t, m, e, base, taken)
	})
}

// toRequest is requestable, with the entry as it is once an equal request has been rechecked.
func (t *vaultClient) toRequest(
	ctx context.Context, amount string, m intent.Mint, e *vault.Entry,
) (*vault.Entry, uint64, error) {
	base, err := requestable(amount, m, e)
	if err != nil {
		return nil, 0, err
	}

	if e, err = t.wallet.EntryToRequest(ctx, m.Mint, e, base); err != nil {
		return nil, 0, err
	}

	base, err = requestable(amount, m, e)

	return e, base, err
}

// requestable returns an amount, or all, in base units if it can be requested of an entry.
func requestable(amount string, m intent.Mint, e *vault.Entry) (base uint64, err error) {
	if e.Requested == vault.ReceiveOnly {
		return 0, usererr.Advise(fmt.Errorf("entry %d is receive-only, so all of it is requested", e.Number),
			usererr.Command("take it", "withdraw", m.Symbol),
			usererr.Command("or end receive-only, and with it the protection", "wallet", "receive-only", m.Symbol, "--off"))
	}

	base = e.Available
	if amount != "all" {
		if base, err = draft.Amount(amount, m); err != nil {
			return 0, err
		}
	}

	if base == 0 || base > e.Available {
		return 0, usererr.Remedy(fmt.Errorf("%w: entry %d holds %s",
			holder.ErrInsufficient, e.Number, formatAmount(e.Available, m)), "request at most that, or all")
	}
	return base, nil
}

// request asks for an amount of an entry, after the user has seen what becomes of an earlier request.
// It returns what it has withdrawn of that one.
func (t *vaultClient) request(
	ctx context.Context, h *holder.Holder, m intent.Mint, e *vault.Entry, base uint64, yes bool, show func(io.Writer),
) (uint64, error) {
	old, s, err := h.Earlier(ctx, m.Mint, *e, base)
	if err != nil || base == old.Requested {
		return 0, err
	}

	r, cost := holder.Replace(old, s, base), t.wallet.Fees(ctx)
	if r.Take > 0 {
		if cost, err = t.wallet.WithdrawCost(ctx, solana.PublicKey(t.address()), m.Mint); err != nil {
			return 0, err
		}
	}

	err = t.approve(ctx, yes, cost, func(w io.Writer) {
		show(w)
		showReplacement(w, h, m, &old, r)
		fmt.Fprintf(w, "costs    at most %s, paid by %s\n", formatSOL(cost), signerAddress(t.payer))
	})
	if err != nil {
		return 0, err
	}

	taken, err := h.Request(ctx, m.Mint, e.Number, base)
	return taken, withTransaction(err)
}

// showReplacement prints what a request does about the earlier request of an entry.
func showReplacement(w io.Writer, h *holder.Holder, m intent.Mint, e *vault.Entry, r holder.Replacement) {
	switch {
	case r.Take > 0:
		fmt.Fprintf(w, "first    withdraw the %s that an earlier request protects, to %s\n",
			formatAmount(r.Take, m), destination(h, m))
	case r.Request > 0 && e.Requested > 0:
		fmt.Fprintf(w, "instead  of %s requested before; the delay starts again\n", holder.FormatRequest(e.Requested, m))
	}
	if r.Exposes {
		fmt.Fprintln(w, "warning  the earlier request's protection ends, and the new one's begins with the next height")
	}
}

// printTaken prints what a command has withdrawn of an earlier request.
func printTaken(w io.Writer, m intent.Mint, taken uint64) {
	if taken > 0 {
		fmt.Fprintf(w, "withdrew the %s of the earlier request\n", formatAmount(taken, m))
	}
}

// printRequest prints what is requested of an entry and, if a read shows it, from when the money can be taken.
func (walletRequestCmd) printRequest(
	ctx context.Context, t *vaultClient, m intent.Mint, e *vault.Entry, base, taken uint64,
) error {
	var s holder.Status

	requested, unlock := base-taken, uint64(0)
	wallet.TryRead(ctx, func(ctx context.Context) error {
		now, err := t.wallet.EntryAt(ctx, m.Mint, e.Number)
		if err != nil {
			return err
		}
		if now.Requested == 0 || (len(t.landed) > 0 && now.Request == e.Request) {
			return wallet.ErrStale
		}

		requested, unlock = now.Requested, now.Unlock
		s, err = t.holder().Status(ctx, *now)

		return err
	})

	view := t.transferView(m, requested, e.Number)
	view.Time, view.Expected, view.Withdrawn = unlock, s.Expected, taken
	return t.a.print(view, func(w io.Writer) {
		printTaken(w, m, taken)
		fmt.Fprintf(w, "requested %s\n", holder.FormatRequest(requested, m))
		t.printTransactions(w)
		fmt.Fprintf(w, "It can be taken %s\nNext: paradox withdraw %s --wait\n", s.When(), m.Symbol)
	})
}

type walletCancelCmd struct {
	Mint       string  `arg:"" optional:"" help:"The mint's symbol or key."`
	Entry      *uint32 `help:"The entry's number; default: the wallet's first." placeholder:"N"`
	itemFlag   `embed:""`
	ownerFlags `embed:""`
}

func (c walletCancelCmd) Run(ctx context.Context, a *app) error {
	if err := c.check("MINT", c.Mint); err != nil {
		return err
	}
	return c.withOwner(ctx, a, firstStep{}, func(ctx context.Context, t *vaultClient) error {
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

		if err := t.wallet.CancelBy(ctx, t.payer, m.Mint, t.key, e.Number); err != nil {
			return withTransaction(err)
		}

		return a.print(t.transferView(m, e.Requested, e.Number), func(w io.Writer) {
			fmt.Fprintf(w, "cancelled the request of %s\n", holder.FormatRequest(e.Requested, m))
			t.printTransactions(w)
		})
	})
}
