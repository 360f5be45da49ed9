package cli

import (
	"cmp"
	"context"
	"fmt"
	"io"

	"github.com/phantom-paradox/paradox/chain/vault"
	"github.com/phantom-paradox/paradox/chain/wallet"
)

type vaultRollbackCmd struct {
	transactionFlags `embed:""`
}

func (vaultRollbackCmd) Help() string {
	return `A height whose settlement has begun and was not completed holds up withdrawals. Once its drop time has passed,
any key with some SOL can roll it back. paradox withdraw does that itself, but the wallet page and a multisig cannot.
This command needs an RPC endpoint and the network file, and no node.`
}

// rollbackView is the answer of vault rollback.
type rollbackView struct {
	Height       uint64            `json:"height"` // Height is the last settled one.
	Transactions []transactionView `json:"transactions"`
}

func (c vaultRollbackCmd) Run(ctx context.Context, a *app) error {
	return c.withKeys(ctx, a, func(ctx context.Context, t *vaultClient) error {
		v, now, err := t.wallet.Vault(ctx)
		if err != nil {
			return err
		}

		if v.Pending != nil {
			if err := c.rollBack(ctx, t, v, now); err != nil {
				return withTransaction(err)
			}

			wallet.TryRead(ctx, func(ctx context.Context) error { // Others may have completed the height instead.
				after, _, err := t.wallet.Vault(ctx)
				v = cmp.Or(after, v)

				return err
			})
		}

		view := rollbackView{Height: v.Height, Transactions: append([]transactionView{}, t.landed...)}

		return a.print(view, func(w io.Writer) {
			fmt.Fprintf(w, "nothing is left to roll back; the vault is at height %d\n", v.Height)
			t.printTransactions(w)
		})
	})
}

func (c vaultRollbackCmd) rollBack(ctx context.Context, t *vaultClient, v *vault.Vault, now vault.Clock) error {
	// A pending height holds up every request that came after it.
	later := vault.Entry{Requested: 1, Request: v.Pending.Cut + 1}
	if s := wallet.NextStep(v, later, now); s.Step != wallet.StepDrop {
		return fmt.Errorf("height %d is being settled; if it is not completed, it can be rolled back from %s",
			v.Pending.Height, formatMoment(int64(s.Time)))
	}

	fee := t.wallet.Fees(ctx)

	err := t.approve(ctx, c.Yes, fee, func(w io.Writer) {
		fmt.Fprintf(w, "roll back  height %d of %s, which was not completed\n", v.Pending.Height, t.net.Name)
		fmt.Fprintf(w, "costs      about %s for each of its chunks, paid by %s\n", formatSOL(fee), signerAddress(t.payer))
	})
	if err != nil {
		return err
	}

	return t.holder().RollBack(ctx)
}
