package inspect

import (
	"context"
	"errors"
	"fmt"

	"github.com/gagliardetto/solana-go"
	"github.com/gagliardetto/solana-go/rpc"

	"github.com/phantom-paradox/paradox/chain"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/network"
)

// CheckMints compares the mints of a network file with the cluster. Its error has a line for each difference, and for each extension of
// Token-2022 that the file does not accept. It asks several endpoints as [chain.Agreed] does.
func CheckMints(ctx context.Context, c chain.Client, mints []intent.Mint) error {
	keys := make([]solana.PublicKey, len(mints))
	for i := range mints {
		keys[i] = solana.PublicKey(mints[i].Mint)
	}

	verdicts := map[string]error{}
	agreed, err := chain.AgreedOr(c, func(at chain.Client) (string, error) {
		accounts, err := chain.ReadAccounts(ctx, at, keys, rpc.CommitmentConfirmed)
		var errs []error
		for i, a := range accounts {
			errs = append(errs, CheckMint(&mints[i], a))
		}

		verdict := errors.Join(errs...)
		verdicts[fmt.Sprint(verdict)] = verdict
		return fmt.Sprint(verdict), err
	}, func(string) bool { return ctx.Err() == nil })
	if err != nil {
		return fmt.Errorf("reading the mints: %w", err)
	}
	return verdicts[agreed]
}

// CheckMint compares a mint of a network file with its account, which is nil if there is none.
func CheckMint(m *intent.Mint, a *rpc.Account) error {
	if a == nil || a.Data == nil {
		return fmt.Errorf("mint %s: there is no account %s on the cluster; correct its address", m.Symbol, m.Mint)
	}
	if a.Owner != solana.TokenProgramID && a.Owner != solana.Token2022ProgramID {
		return fmt.Errorf("mint %s: the account %s is not of a token program, but of %s; correct its address", m.Symbol, m.Mint, a.Owner)
	}
	return network.CheckMint(m, a.Owner == solana.Token2022ProgramID, a.Data.GetBinary())
}
