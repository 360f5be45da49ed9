package cli

import (
	"context"
	"encoding/base64"
	"errors"
	"fmt"
	"io"
	"time"

	"github.com/gagliardetto/solana-go"
	"github.com/gagliardetto/solana-go/base58"

	"github.com/phantom-paradox/paradox/chain"
	"github.com/phantom-paradox/paradox/chain/wallet"
	"github.com/phantom-paradox/paradox/cli/internal/holder"
	"github.com/phantom-paradox/paradox/clients/go/draft"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/internal/advice"
	"github.com/phantom-paradox/paradox/internal/usererr"
	"github.com/phantom-paradox/paradox/ledger"
	"github.com/phantom-paradox/paradox/network"
)

type walletDelegateCmd struct {
	Whose            string          `arg:"" name:"session-key" help:"The address of the key that may spend."`
	Volume           string          `arg:"" help:"The spending limit in the mint's unit, fees included; 0 revokes."`
	Mint             string          `arg:"" help:"The mint's symbol or key."`
	Action           []intent.Action `enum:"pay,buy,cancel" default:"pay" help:"What it may do: pay or buy, once for each. It can always cancel." placeholder:"ACTION"` //nolint:lll // A tag cannot be split.
	Life             time.Duration   `default:"720h" help:"How long the permission lasts."`
	For              string          `help:"An address of a program, such as a multisig: print the instruction for that program's own tools, and send nothing." placeholder:"ADDRESS"`
	Node             string          `help:"A node to ask whether the key has a budget." placeholder:"URL"`
	transactionFlags `embed:""`
}

func (walletDelegateCmd) Help() string {
	return `It does what paradox session open does, by a transaction with the vault instead of a signed text. So a wallet that is an address of a program
and cannot sign a text (a multisig, a passkey wallet, a treasury) can let a key pay for it. The key signs for the wallet as with a session:
paradox pay … --from WALLET --key FILE. It replaces what the key was permitted before in this mint.

A delegation has no payees, so the command refuses a key that has a budget in this mint. It needs a synced node to
check that, except for a program's address, which cannot set a budget. The limit 0 needs no node, and ends a budget.`
}

func (d walletDelegateCmd) Run(ctx context.Context, a *app) error {
	if d.For != "" {
		return d.withVault(ctx, a, d.printInstruction)
	}
	return d.withKeys(ctx, a, func(ctx context.Context, t *vaultClient) error {
		m, entry, err := t.entry(ctx, d.Mint, nil)
		if err != nil {
			return err
		}
		x, err := d.delegation(ctx, t, t.address(), m)
		if err != nil {
			return err
		}

		cost := t.wallet.Fees(ctx)
		err = t.approve(ctx, d.Yes, cost, func(w io.Writer) {
			fmt.Fprintf(w, "%s\ncosts  at most %s, paid by %s\n",
				describeDelegation(t.file, x, m), formatSOL(cost), signerAddress(t.payer))
		})
		if err != nil {
			return err
		}
		if err := t.wallet.DelegateBy(ctx, t.payer, m.Mint, t.key, entry.Number, x); err != nil {
			return withTransaction(err)
		}

		return a.print(t.transferView(m, x.Volume, entry.Number), func(w io.Writer) {
			fmt.Fprintf(w, "%s\nThe network counts it some seconds later.\n", describeDelegation(t.file, x, m))
			t.printTransactions(w)
		})
	})
}

// delegation reads what was typed, and refuses it if it would widen a budget.
func (d walletDelegateCmd) delegation(ctx context.Context, t *vaultClient, owner intent.Key, m intent.Mint) (ledger.Delegation, error) {
	key, err := d.address(ctx, t.a, t.config, d.Whose)
	if err == nil && key == owner { // the network would ignore it
		err = usererr.Remedy(badInput("%s is the wallet's own key, and a session needs another", key),
			"create one with paradox wallet new --key FILE")
	}
	if err != nil || d.Volume == "0" {
		return ledger.Delegation{Key: key}, err
	}

	if d.Life <= 0 {
		return ledger.Delegation{}, badInput("--life is %s; give the time for which the key may act, such as 24h, or the "+
			"volume 0 to end it", d.Life)
	}

	volume, err := draft.Amount(d.Volume, m)
	if err != nil {
		return ledger.Delegation{}, err
	}

	actions := ledger.ActionBits(draft.WithCancel(d.Action))
	x := ledger.Delegation{Key: key, Actions: actions, Volume: volume, End: uint64(t.a.now().Add(d.Life).Unix())}

	return x, t.checkDelegation(ctx, nodeAddress{Home: d.Home, Node: d.Node}, owner, key, m)
}

func describeDelegation(f *network.File, d ledger.Delegation, m intent.Mint) string {
	if d.Actions == 0 && f.Params.PromptSessions != 0 {
		return fmt.Sprintf("key    %s loses its settled session in %s\n"+
			"       a session that is only confirmed keeps spending; paradox session revoke %[1]s ends that too",
			d.Key, m.Symbol)
	}
	if d.Actions == 0 {
		return fmt.Sprintf("key    %s may do nothing more in %s", d.Key, m.Symbol)
	}
	return fmt.Sprintf("key    %s may spend up to %s until %s", d.Key, formatAmount(d.Volume, m), formatMoment(int64(d.End)))
}

// An instructionView is an instruction for another program's tools.
type instructionView struct {
	Program  string            `json:"program"`
	Accounts []instructionMeta `json:"accounts"`
	Data     string            `json:"data"`    // base64
	Message  string            `json:"message"` // Message has the instruction as a transaction, in base58.
}

type instructionMeta struct {
	Address  string `json:"address"`
	Signer   bool   `json:"signer"`
	Writable bool   `json:"writable"`
}

// printInstruction prints the instruction for an owner that is an address of a program.
func (d walletDelegateCmd) printInstruction(ctx context.Context, t *vaultClient) error {
	owner, err := d.address(ctx, t.a, t.config, d.For)
	if err != nil {
		return err
	}
	if err := t.checkKeyless(ctx, owner); err != nil {
		return fmt.Errorf("--for: %w", err)
	}
	if ctx, err = t.wallet.Current(ctx); err != nil {
		return err
	}

	m, err := draft.Mint(t.net, d.Mint)
	if err != nil {
		return err
	}

	if err := t.checkAdded(ctx, m); err != nil {
		return err
	}

	acc, err := t.wallet.Account(ctx, owner, m.Mint)
	if err != nil {
		return err
	}
	if !acc.Open {
		return usererr.Advise(
			fmt.Errorf("%w: %s has no entry of %s in the vault of %s", holder.ErrInsufficient, owner, m.Symbol,
				t.net.Name),
			usererr.Prose("paradox wallet open %s %s opens one", owner, m.Symbol),
			usererr.Prose("%s", advice.StaysInVault))
	}
	x, err := d.delegation(ctx, t, owner, m)
	if err != nil {
		return err
	}

	ix := chain.Addresses(t.file).Delegate(solana.PublicKey(owner), m.Mint, acc.Number, x)
	data, err := ix.Data()
	if err != nil {
		return err
	}
	view := instructionView{Program: ix.ProgramID().String(), Data: base64.StdEncoding.EncodeToString(data)}
	for _, k := range ix.Accounts() {
		view.Accounts = append(view.Accounts, instructionMeta{k.PublicKey.String(), k.IsSigner, k.IsWritable})
	}

	err = t.wallet.DelegateBy(ctx, nil, m.Mint, wallet.Keyless(owner), acc.Number, x)
	unsent, ok := errors.AsType[*wallet.UnsentError](err)
	if !ok {
		return err
	}
	view.Message = base58.Encode(unsent.Message)

	return t.a.print(view, func(w io.Writer) {
		fmt.Fprintf(w, "%s\n\nHave the program that owns %s call this instruction; nothing was sent.\nprogram  %s\n",
			describeDelegation(t.file, x, m), owner, view.Program)
		for _, k := range view.Accounts {
			fmt.Fprintf(w, "account  %s%s%s\n", k.Address, map[bool]string{true: "  signs"}[k.Signer], map[bool]string{true: "  writable"}[k.Writable])
		}
		fmt.Fprintf(w, "data     %s (base64)\n%s\n", view.Data, view.Message)
	})
}
