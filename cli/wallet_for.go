package cli

import (
	"context"
	"errors"
	"fmt"
	"io"
	"slices"

	"github.com/gagliardetto/solana-go/base58"

	"github.com/phantom-paradox/paradox/chain/vault"
	"github.com/phantom-paradox/paradox/chain/wallet"
	"github.com/phantom-paradox/paradox/intent"
)

// ownerFlags are the flags of commands whose transactions a key signs, or a multisig imports.
type ownerFlags struct {
	transactionFlags `embed:""`

	For *string `help:"Send nothing, and print the next transaction for this multisig's vault." placeholder:"ADDRESS"`
}

// A messageView is the answer of a command with --for.
type messageView struct {
	Wallet  intent.Key `json:"wallet"`
	Message string     `json:"message"` // Message is in base58.
	// Next is set if the message is only a first step, and explains how to continue once it has run.
	Next string `json:"next,omitempty"`
}

// A firstStep describes the first message of a command that can take two. It is zero for other commands.
type firstStep struct {
	tag  vault.Tag // tag is the vault's instruction that marks the message as the first.
	next string    // next tells the user how to get the second.
}

// checkKeyless refuses an address of --for whose account shows that nothing can sign for it.
func (t *vaultClient) checkKeyless(ctx context.Context, owner intent.Key) error {
	unfit, err := t.wallet.CheckSigners(ctx, []intent.Key{owner})
	if errors.Is(unfit[owner], wallet.ErrNoWallet) {
		return unfit[owner]
	}

	return err
}

// fundingAdvice returns a remedy that sends something to the wallet, unless no key has proved the wallet's address.
func (t *vaultClient) fundingAdvice(format string, args ...any) string {
	if wallet.IsKeyless(t.key) {
		return "check that --for names the account that holds the multisig's funds, which Squads calls the vault"
	}

	return fmt.Sprintf(format, args...)
}

// withOwner calls fn as withKeys does. With --for it loads no key, and fn ends at its first transaction, which is
// printed instead of sent.
func (o ownerFlags) withOwner(
	ctx context.Context, a *app, first firstStep, fn func(ctx context.Context, t *vaultClient) error,
) error {
	if o.For == nil {
		return o.withKeys(ctx, a, fn)
	}

	if *o.For == "" {
		return badInput("--for is empty; give the multisig's vault, or leave the flag out to sign with a key")
	}

	if o.Payer != "" {
		return badInput("--payer cannot be used with --for, whose address is the message's only signer and pays any rent")
	}

	return o.withVault(ctx, a, func(ctx context.Context, t *vaultClient) error {
		owner, err := lookUpAddress(t.config.Home, *o.For)
		if err == nil {
			err = t.checkKeyless(ctx, owner)
		}

		if err != nil {
			return fmt.Errorf("--for: %w", err)
		}

		t.key = wallet.Keyless(owner)
		t.payer = t.key

		if ctx, err = t.wallet.Current(ctx); err != nil {
			return err
		}

		err = fn(ctx, t)

		unsent, ok := errors.AsType[*wallet.UnsentError](err)
		if !ok {
			return err
		}

		view := messageView{Wallet: owner, Message: base58.Encode(unsent.Message)}
		a.note("Nothing was sent. Import the message into the tools of %s, and execute it once.\n", owner)

		if first.next != "" && slices.Contains(unsent.Tags, first.tag) {
			view.Next = first.next
			a.note("%s\n", view.Next)
		}

		return a.print(view, func(w io.Writer) { fmt.Fprintln(w, view.Message) })
	})
}
