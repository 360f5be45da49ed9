package cli

import (
	"context"
	"fmt"
	"io"
	"strings"

	"github.com/gagliardetto/solana-go"

	"github.com/phantom-paradox/paradox/chain/wallet"
	"github.com/phantom-paradox/paradox/cli/internal/holder"
	"github.com/phantom-paradox/paradox/clients/go/draft"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/internal/advice"
)

// parsePriorityFee returns the lamports of --max-priority-fee.
func parsePriorityFee(text string) (uint64, error) {
	if strings.HasPrefix(text, "0") && strings.Trim(text, "0.") == "" {
		return 0, nil
	}

	lamports, err := draft.Amount(text, intent.Mint{Symbol: "SOL", Decimals: 9})
	if err != nil || lamports > solana.LAMPORTS_PER_SOL {
		return 0, badInput("--max-priority-fee %s: give it in SOL, from 0 to 1, such as 0.0001", text)
	}
	return lamports, nil
}

// showPriorityFee prints the cap on what transactions cost besides their usual fees.
func (t *vaultClient) showPriorityFee(w io.Writer) {
	if most := t.wallet.MaxPriorityFee(); most > 0 {
		fmt.Fprintf(w, "While the cluster is busy, each transaction also pays up to %s for priority (--max-priority-fee).\n",
			formatSOL(most))
	}
}

// unwrapFlag is the flag of commands that pay tokens out.
type unwrapFlag struct {
	KeepWrapped bool `help:"Leave wrapped SOL in the token account."`
}

// holder returns the holder that takes tokens of a mint out as the flag says.
func (f unwrapFlag) holder(t *vaultClient, m intent.Mint) *holder.Holder {
	h := t.holder()
	h.Unwrap = wallet.IsWrappedSOL(m.Mint) && !f.KeepWrapped
	return h
}

// destination returns where a holder's withdrawal of a mint arrives.
func destination(h *holder.Holder, m intent.Mint) string {
	if h.Unwrap {
		return "the wallet as SOL, with all other wrapped SOL of its token account"
	}
	return "token account " + h.Vault.Associated(solana.PublicKey(h.Address()), m.Mint).String()
}

// wrapCost checks that the wallet has the SOL that a deposit of wrapped SOL wraps. It returns that
// amount, and the rent that the payer advances for the token account.
func (t *vaultClient) wrapCost(ctx context.Context, base, fees uint64) (wrapped, rent uint64, err error) {
	if wrapped, rent, err = t.wallet.WrapCost(ctx, t.address(), base); err != nil {
		return 0, 0, err
	}
	has, err := t.wallet.Lamports(ctx, solana.PublicKey(t.address()))
	if err != nil {
		return 0, 0, err
	}

	needs := wrapped
	enough := advice.EnoughSOL(wrapped)
	if signerAddress(t.payer) == t.address() {
		needs += rent + fees
		t.expectCost(needs, usualTransactions)
		enough = t.enough
	}
	if has < needs {
		return 0, 0, fmt.Errorf("%w: %s has %s, and the deposit needs %s with fees and rent%s",
			holder.ErrInsufficient, t.address(), formatSOL(has), formatSOL(enough), t.faucetHint())
	}
	return wrapped, rent, nil
}
