package cli

import (
	"cmp"
	"context"

	client "github.com/phantom-paradox/paradox/clients/go"
	"github.com/phantom-paradox/paradox/clients/go/draft"
	"github.com/phantom-paradox/paradox/intent"
)

type intentRepriceCmd struct {
	Ask       string `arg:"" help:"The id of your ask."`
	Price     string `arg:"" help:"The new total price, in the ask's mint."`
	signFlags `embed:""`
}

func (intentRepriceCmd) Help() string {
	return `It cancels the ask, waits for that, and offers the same at the new price. If the ask is sold first, it fails
and offers nothing. Repeating the command makes no further ask.

Each commission keeps its proportion of the price, and the new ask has the royalty that is due now.`
}

func (r intentRepriceCmd) Run(ctx context.Context, a *app) error {
	id, err := intent.ParseID(r.Ask)
	if err != nil {
		return errInput.Wrap(err)
	}

	if r.Wait != "" || r.Nonce != 0 || r.Offline {
		return badInput("reprice signs two intents and waits between them, so it takes no --wait, --nonce or --offline")
	}

	r.replaces = &id

	return r.signAndSubmit(ctx, a, "", func(ctx context.Context, k *intentSubmitter) (*intent.Intent, error) {
		status, err := k.node.AgreedIntent(ctx, k.file, id)
		if err != nil {
			return nil, err
		}

		old, err := k.verifyIntent(status, id)
		if err != nil {
			return nil, err
		}

		if old.Kind != intent.Ask || old.From != k.frame.Signer {
			return nil, badInput("%s is not an ask of %s", id, k.frame.Signer)
		}

		k.asks[id] = old
		ask := old.Intent

		_, ask.Amount, err = draft.Price(k.net, r.Price, old.Mint.String())
		if err != nil {
			return nil, err
		}

		ask.Shares = draft.CommissionsAt(&old.Intent, ask.Amount)
		ask.Created = k.frame.Now.Unix()
		ask.Expires = ask.Created + cmp.Or(int64(r.Life.Seconds()), old.Expires-old.Created)

		if err := ask.Check(k.net); err != nil {
			return nil, errInput.Wrap(err)
		}

		if status.State == client.Pending { // The old ask must not be cancelled for a new one that is then stopped.
			return &ask, k.checkCheaper(ctx, &ask)
		}

		return &ask, nil
	})
}
