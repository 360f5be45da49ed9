package cli

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/phantom-paradox/paradox/chain/wallet"
	"github.com/phantom-paradox/paradox/clients/go/draft"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/internal/usererr"
	"github.com/phantom-paradox/paradox/sheets/payout"
)

// offCurveFlag is the flag of commands that give something to an address.
type offCurveFlag struct {
	AllowOffCurve bool `help:"Allow an address without key, account or entry, if a program can sign for it."`
}

// recipientWait bounds the question to the cluster about an intent's recipient.
const recipientWait = 15 * time.Second

// allow returns what the flag leaves of an objection to an address.
func (f offCurveFlag) allow(unfit error) error {
	switch {
	case !errors.Is(unfit, wallet.ErrOffCurve):
		return unfit
	case f.AllowOffCurve:
		return nil
	}

	return payout.ExplainOffCurve(unfit)
}

// checkRecipient checks each wallet to which an intent gives money or an item. The seller has not chosen the wallet of
// a royalty, so that is left out.
func (f offCurveFlag) checkRecipient(ctx context.Context, k *intentSubmitter, i *intent.Intent) error {
	for _, s := range draft.Commissions(i) {
		if err := f.checkAddress(ctx, k, i.Kind, s.To); err != nil {
			return err
		}
	}

	if !i.Gives() {
		return nil
	}

	return f.checkAddress(ctx, k, i.Kind, *i.To)
}

// checkAddress checks one recipient. It asks the cluster only about the vault's program and an address that has no key.
func (f offCurveFlag) checkAddress(ctx context.Context, k *intentSubmitter, kind intent.Kind, to intent.Key) error {
	if wallet.HasKey(to) && to != k.file.ProgramID {
		return nil
	}

	if wallet.OwnAddresses(k.file)[to] {
		return usererr.Remedy(fmt.Errorf("%w: what %s gets is lost", wallet.ErrVaultAccount, to),
			"to add to your own balance, use paradox deposit")
	}

	if k.node != nil && len(k.config.Chain.RPC)+len(k.file.RPC) > 0 {
		unfit, err := askAboutPayee(ctx, k.a, to)
		if err == nil {
			return f.allow(unfit[to])
		}

		if !f.AllowOffCurve { // An entry is no proof, since anyone can open one for the settings of a multisig.
			return fmt.Errorf("%s has no key, and the cluster has not shown whether a program can sign for it, "+
				"so nothing was signed or sent; try again: %w", to, err)
		}
	}

	if kind == intent.Issue {
		return f.allow(fmt.Errorf("%w: %s is off the curve, and the cluster has not confirmed an account there",
			wallet.ErrOffCurve, to))
	}

	// Unlike an item, money reaches only an address with an entry, and that shows that the address is meant.
	if !f.AllowOffCurve {
		k.a.note("No key can sign for %s, and the cluster has not confirmed an account there. Unless it belongs to a "+
			"program, such as a multisig's vault, what it gets is lost.\n\n", to)
	}

	return nil
}

// askAboutPayee is [wallet.Client.CheckPayees] at the home's endpoints.
func askAboutPayee(ctx context.Context, a *app, payee intent.Key) (map[intent.Key]error, error) {
	ctx, cancel := context.WithTimeout(ctx, recipientWait)
	defer cancel()

	t, err := vaultFlags{}.open(ctx, a)
	if err != nil {
		return nil, err
	}
	defer t.pool.Close()

	return t.wallet.CheckPayees(ctx, []intent.Key{payee}, t.net.Mints)
}
