package cli

import (
	"context"
	"fmt"
	"io"

	"github.com/phantom-paradox/paradox/chain/vault"
	"github.com/phantom-paradox/paradox/intent"
)

type walletReceiveOnlyCmd struct {
	Mint       string  `arg:"" help:"The mint's symbol or key."`
	Entry      *uint32 `help:"The entry's number; default: the wallet's first." placeholder:"N"`
	Off        bool    `help:"Let the entry pay again, which ends the protection."`
	unwrapFlag `embed:""`
	ownerFlags `embed:""`
}

func (walletReceiveOnlyCmd) Help() string {
	return `Makes a standing request for more than the entry will ever hold. Once a height has been settled after it, the
vault refuses every debit of the entry, whatever the committee signs. The entry can still be paid, and paradox wallet
withdraw takes all that it holds and keeps it receive-only. It cannot pay, so refunds need another wallet.`
}

// receiveOnlyView is the answer of wallet receive-only.
type receiveOnlyView struct {
	transferView
	ReceiveOnly bool `json:"receive_only"`
}

func (c walletReceiveOnlyCmd) Run(ctx context.Context, a *app) error {
	return c.withOwner(ctx, a, firstStep{}, func(ctx context.Context, t *vaultClient) error {
		m, e, err := t.entry(ctx, c.Mint, c.Entry)
		if err != nil {
			return err
		}

		if isReceiveOnly := e.Requested == vault.ReceiveOnly; isReceiveOnly != c.Off { // There seems to be nothing to send.
			if e, err = t.wallet.EntryToRequest(ctx, m.Mint, e, e.Requested); err != nil {
				return err
			}
		}

		if c.Off {
			return c.end(ctx, t, m, e)
		}

		taken, err := t.request(ctx, c.holder(t, m), m, e, vault.ReceiveOnly, c.Yes, func(w io.Writer) {
			fmt.Fprintf(w, "make     entry %d of %s in the vault of %s receive-only: it can be paid, and cannot pay\n",
				e.Number, m.Symbol, t.net.Name)
		})
		if err != nil {
			return err
		}

		view := receiveOnlyView{t.transferView(m, 0, e.Number), true}
		view.Withdrawn = taken
		return a.print(view, func(w io.Writer) {
			printTaken(w, m, taken)
			fmt.Fprintf(w, "entry %d of %s is receive-only\n", e.Number, m.Symbol)
			t.printTransactions(w)
			fmt.Fprintln(w, "It is protected once a height has been settled after the request; paradox balance tells.")
		})
	})
}

// end lets a receive-only entry pay again. It leaves any other request alone.
func (c walletReceiveOnlyCmd) end(ctx context.Context, t *vaultClient, m intent.Mint, e *vault.Entry) error {
	if e.Requested == vault.ReceiveOnly {
		err := t.approve(ctx, c.Yes, t.wallet.Fees(ctx), func(w io.Writer) {
			fmt.Fprintf(w, "end      receive-only for entry %d: its %s can be spent, and is no longer protected\n",
				e.Number, formatAmount(e.Available, m))
		})
		if err != nil {
			return err
		}
		if err := t.wallet.CancelBy(ctx, t.payer, m.Mint, t.key, e.Number); err != nil {
			return withTransaction(err)
		}
	}

	return t.a.print(receiveOnlyView{transferView: t.transferView(m, 0, e.Number)}, func(w io.Writer) {
		fmt.Fprintf(w, "entry %d of %s is not receive-only\n", e.Number, m.Symbol)
		t.printTransactions(w)
	})
}
