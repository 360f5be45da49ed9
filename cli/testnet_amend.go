package cli

import (
	"context"
	"fmt"
	"io"

	"github.com/phantom-paradox/paradox/cli/internal/hosting"
	"github.com/phantom-paradox/paradox/node/committee/rulechange"
	"github.com/phantom-paradox/paradox/testnet"
)

type testnetAmendCmd struct {
	TestMint string `help:"Create a mint of play money with this symbol, and add it." placeholder:"SYMBOL"`

	amendmentFlags `embed:""`
	hostFlags      `embed:""`
}

func (testnetAmendCmd) Help() string {
	return `All members that the testnet runs approve, as with paradox network amend. The command waits for the adoption,
and updates the testnet's own network file. The faucet then gives a new test mint too. Friends run paradox network
update. If the command is interrupted, run it again.`
}

func (t testnetAmendCmd) Run(ctx context.Context, a *app) error {
	amendment, err := t.amendment()
	if err != nil {
		return err
	}

	if t.TestMint != "" && amendment.Mint != nil {
		return badInput("an amendment adds one mint; give --mint or --test-mint")
	}

	if shell := t.onAkash(a); shell != nil {
		words := append([]string{"amend", "--test-mint=" + t.TestMint}, t.words(amendment)...)

		return shell.runTestnet(ctx, a, words...)
	}

	return t.withHost(ctx, a, func(ctx context.Context, h *hosting.Host) error {
		if t.TestMint != "" {
			m, err := testnet.TestMint(t.Home, t.TestMint)
			if err != nil {
				return err
			}

			amendment.Mint = &m
		}

		f, err := h.Amend(ctx, amendment, a.version, t.Without)
		if err != nil {
			return err
		}

		warnOfAmendedCapacity(a, f, amendment)

		steps := rulechange.History(f)

		return a.print(map[string]any{"amendments": steps}, func(w io.Writer) {
			printSteps(w, steps)
			fmt.Fprintln(w, "The testnet's network file is updated. Other homes run: paradox network update")
		})
	})
}
