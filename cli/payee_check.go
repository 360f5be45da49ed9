package cli

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/gagliardetto/solana-go"

	"github.com/phantom-paradox/paradox/chain"
	"github.com/phantom-paradox/paradox/chain/wallet"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/network"
)

// offCurveFlag is the flag of commands that give something to an address.
type offCurveFlag struct {
	AllowOffCurve bool `help:"Allow an address without key, account or entry, as of a new multisig."`
}

// recipientWait bounds the question to the cluster about an intent's recipient.
const recipientWait = 15 * time.Second

// check returns an error if an address may have no signer, and has no entry.
func (f offCurveFlag) check(ctx context.Context, t *vaultClient, address intent.Key) error {
	if f.AllowOffCurve {
		return nil
	}

	unfit, err := t.wallet.CheckPayees(ctx, []intent.Key{address}, t.net.Mints)
	if errors.Is(unfit[address], wallet.ErrOffCurve) {
		return fmt.Errorf("%w; if it belongs to a program, such as a multisig, pass --allow-off-curve", unfit[address])
	}
	return errors.Join(unfit[address], err)
}

// checkRecipient checks the wallet to which an intent gives money or an item. It asks the cluster only
// about the vault's program and an address that has no key. Signing needs no cluster, so without one it warns.
func (f offCurveFlag) checkRecipient(ctx context.Context, k *intentSubmitter, i *intent.Intent) error {
	gives := i.Kind == intent.Pay || i.Kind == intent.Issue
	if !gives || i.To == nil || (wallet.HasKey(*i.To) && *i.To != k.file.ProgramID) {
		return nil
	}

	if k.node != nil && !f.AllowOffCurve {
		ctx, cancel := context.WithTimeout(ctx, recipientWait)
		defer cancel()
		if t, err := (vaultFlags{}).open(ctx, k.a); err == nil {
			defer t.pool.Close()
			err := f.check(ctx, t, *i.To)
			if err == nil || errors.Is(err, wallet.ErrOffCurve) || errors.Is(err, wallet.ErrNoWallet) {
				return err
			}
		}
	}

	switch {
	case isOfVault(k.file, *i.To):
		k.a.note("No key can sign for %s, which belongs to the vault itself. What it gets is lost.\n\n", i.To)
	case !f.AllowOffCurve:
		k.a.note("No key can sign for %s, and the cluster has not confirmed an account there. Unless it belongs to a "+
			"program, such as a multisig, what it gets is lost.\n\n", i.To)
	}
	return nil
}

// isOfVault reports whether an address is one of those of the vault that follow from the network file alone.
func isOfVault(f *network.File, address intent.Key) bool {
	at := chain.Addresses(f)
	own := []solana.PublicKey{at.Program, at.Vault}
	for _, m := range f.Mints {
		purse, _ := at.Purse(m.Mint)
		tokens, _ := at.Tokens(purse)
		own = append(own, purse, tokens)
	}
	return slices.Contains(own, solana.PublicKey(address))
}
