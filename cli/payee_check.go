package cli

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/phantom-paradox/paradox/chain/wallet"
	"github.com/phantom-paradox/paradox/intent"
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

// checkRecipient checks the wallet to which an intent gives money or an item. It asks the cluster only
// about the vault's program and an address that has no key.
func (f offCurveFlag) checkRecipient(ctx context.Context, k *intentSubmitter, i *intent.Intent) error {
	if !i.Gives() || (wallet.HasKey(*i.To) && *i.To != k.file.ProgramID) {
		return nil
	}

	if wallet.OwnAddresses(k.file)[*i.To] {
		return fmt.Errorf("%w: what %s gets is lost; paradox deposit adds to your own balance",
			wallet.ErrVaultAccount, i.To)
	}

	if k.node != nil && len(k.config.Chain.RPC)+len(k.file.RPC) > 0 {
		unfit, err := askAboutPayee(ctx, k.a, *i.To)
		if err == nil {
			return f.allow(unfit[*i.To])
		}

		if !f.AllowOffCurve { // An entry is no proof, since anyone can open one for the settings of a multisig.
			return fmt.Errorf("%s has no key, and the cluster has not shown whether a program can sign for it, "+
				"so nothing was signed or sent; try again: %w", i.To, err)
		}
	}

	if i.Kind == intent.Issue {
		return f.allow(fmt.Errorf("%w: %s is off the curve, and the cluster has not confirmed an account there",
			wallet.ErrOffCurve, i.To))
	}

	// Unlike an item, money reaches only an address with an entry, and that shows that the address is meant.
	if !f.AllowOffCurve {
		k.a.note("No key can sign for %s, and the cluster has not confirmed an account there. Unless it belongs to a "+
			"program, such as a multisig's vault, what it gets is lost.\n\n", i.To)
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
