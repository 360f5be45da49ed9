package faucet

import (
	"context"
	"errors"
	"fmt"
	"net/http"

	"github.com/gagliardetto/solana-go"

	"github.com/phantom-paradox/paradox/chain/wallet"
	"github.com/phantom-paradox/paradox/intent"
)

// checkDeposit returns the mint of the token that a request wants deposited, or the zero key if it names none.
func (f *Faucet) checkDeposit(ctx context.Context, a *ask) (intent.Key, error) {
	if a.Deposit == "" {
		return intent.Key{}, nil
	}

	err := f.client(f.cfg.RPC, nil).CheckNewOwner(ctx, a.Wallet, nil, nil)
	if errors.Is(err, wallet.ErrNoWallet) || errors.Is(err, wallet.ErrOffCurve) {
		return intent.Key{}, &Refusal{Status: http.StatusBadRequest, Code: CodeBad, Detail: err.Error()}
	}

	for _, m := range f.stock.Load().file.Mints {
		if m.Symbol == a.Deposit && f.stock.Load().named[m.Symbol] != "" {
			return m.Mint, nil
		}
	}

	detail := fmt.Sprintf("deposit: the faucet gives no %.20q; name the symbol of one of its tokens", a.Deposit)

	return intent.Key{}, &Refusal{Status: http.StatusBadRequest, Code: CodeBad, Detail: detail}
}

// payIntoVault sends the tokens of a gift, and deposits those of one mint. The opening of the entry is not recorded,
// because the chain shows whether it is needed.
func (f *Faucet) payIntoVault(ctx context.Context, r *record, lamports uint64, mint intent.Key) error {
	entries, err := f.stock.Load().opener.OpenEntriesBy(ctx, f.cfg.Key, mint, []intent.Key{r.Wallet})
	if err != nil {
		return f.refuse(ctx, err)
	}

	return f.part(ctx, &r.Tokens, f.cfg.RPC, func(c *wallet.Client) error {
		tokens := f.stock.Load().tokens

		return c.GiveInto(ctx, f.cfg.Key, solana.PublicKey(r.Wallet), lamports, tokens, mint, entries[r.Wallet])
	})
}
