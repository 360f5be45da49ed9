package cli

import (
	"context"
	"fmt"
	"io"
	"maps"
	"slices"
	"time"

	"github.com/phantom-paradox/paradox/cli/internal/paying"
	"github.com/phantom-paradox/paradox/intent"
)

type intentForgetCmd struct {
	Reference string `arg:"" help:"The reference, as you gave it or as an error has named it."`
	From      string `help:"The wallet, if several of this home have the reference." placeholder:"KEY"`

	nodeAddress `embed:""`

	Yes     bool          `short:"y" help:"Do not ask for confirmation."`
	Timeout time.Duration `default:"2m" help:"Time limit for waiting while another command has the outbox."`

	networkFlags `embed:""`
}

func (intentForgetCmd) Help() string {
	return `The reference then stops no equal command, and the next command with it signs anew. This withdraws nothing:
what was signed may have settled, or may still settle. So first read paradox history, or ask the payee.`
}

func (f intentForgetCmd) Run(ctx context.Context, a *app) error {
	flags := submitFlags{nodeAddress: f.nodeAddress, Timeout: f.Timeout}

	k, err := flags.open(ctx, a, false)
	if err != nil {
		return err
	}
	defer k.close()

	signed, err := f.find(k)
	if err != nil {
		return err
	}

	text, _ := signed.Text(k.net) // It was signed over its text.
	show := func(w io.Writer) {
		showText(w, text, &signed.Intent)
		fmt.Fprintln(w, "This may have settled, or may still settle. An equal command would count in addition to it.")
	}

	if err := a.confirm(ctx, f.Yes, show); err != nil {
		return err
	}

	if err := flags.payer(k, signed.Kind).Forget(ctx, signed.From, f.Reference); err != nil {
		return err
	}

	return a.print(map[string]string{"forgotten": f.Reference}, func(w io.Writer) {
		fmt.Fprintf(w, "%q is forgotten\n", f.Reference)
	})
}

// find returns what was last signed for the reference.
func (f intentForgetCmd) find(k *intentSubmitter) (*intent.Signed, error) {
	found, err := paying.Find(k.config.Home, k.net, f.Reference)
	if err != nil {
		return nil, err
	}

	if f.From != "" {
		from, err := k.named(f.From)
		if err != nil {
			return nil, fmt.Errorf("--from: %w", err)
		}

		maps.DeleteFunc(found, func(wallet intent.Key, _ *intent.Signed) bool { return wallet != from })
	}

	switch list := slices.Collect(maps.Values(found)); len(list) {
	case 0:
		return nil, badInput("this home has signed nothing for the reference %q", f.Reference)
	case 1:
		return list[0], nil
	default:
		return nil, badInput("%d wallets of this home have the reference %q; name one with --from", len(list), f.Reference)
	}
}
