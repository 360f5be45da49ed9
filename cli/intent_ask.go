package cli

import (
	"context"
	"fmt"

	client "github.com/phantom-paradox/paradox/clients/go"
	"github.com/phantom-paradox/paradox/clients/go/draft"
	"github.com/phantom-paradox/paradox/intent"
)

type intentAskCmd struct {
	Item      string `arg:"" help:"What is offered: a name of your own, ISSUER/NAME of another's, or a mint's symbol with --quantity."`
	Price     string `arg:"" help:"For the whole, in the mint's own unit."`
	Mint      string `arg:"" help:"Of the price: its symbol, or its key."`
	Quantity  string `help:"How much of a mint is offered." placeholder:"AMOUNT"`
	To        string `help:"The only wallet that may buy." placeholder:"KEY|CONTACT"`
	Memo      string `help:"Up to 64 characters; public." placeholder:"TEXT"`
	signFlags `embed:""`
}

// Help returns the text that --help adds.
func (intentAskCmd) Help() string {
	return `An ask stays open until it is bought, expires, or is withdrawn with paradox intent cancel. A buyer needs its id.`
}

func (s intentAskCmd) Run(ctx context.Context, a *app) error {
	if s.Wait != "" {
		return fmt.Errorf("%w: an ask settles only when it is bought; paradox intent show ID shows its state", errInput)
	}
	return s.signAndSubmit(ctx, a, s.Memo, func(ctx context.Context, k *intentSubmitter) (*intent.Intent, error) {
		f, err := k.frameWithNonce(ctx)
		if err != nil {
			return nil, err
		}
		to, err := k.payee(s.To)
		if err != nil {
			return nil, err
		}

		book, err := readContacts(k.config.Home)
		if err != nil {
			return nil, err
		}
		return f.Ask(k.net, book.item(s.Item), s.Quantity, s.Price, s.Mint, to)
	})
}

type intentBuyCmd struct {
	Ask       string `arg:"" help:"The ask's id: bafkrei…"`
	Price     string `help:"What the ask wants, where no node is asked." placeholder:"AMOUNT"`
	Mint      string `help:"In which mint, where no node is asked." placeholder:"SYMBOL"`
	signFlags `embed:""`
}

// Help returns the text that --help adds.
func (intentBuyCmd) Help() string {
	return `The ask's price is read from the ask itself, which the node shows and this command checks against its id and signature.`
}

func (b intentBuyCmd) Run(ctx context.Context, a *app) error {
	id, err := intent.ParseID(b.Ask)
	if err != nil {
		return fmt.Errorf("%w: %w", errInput, err)
	}
	if b.Offline != (b.Price != "" && b.Mint != "") {
		return fmt.Errorf("%w: --price and --mint go with --offline; without it the ask says them", errInput)
	}

	return b.signAndSubmit(ctx, a, "", func(ctx context.Context, k *intentSubmitter) (*intent.Intent, error) {
		f, err := k.frameWithNonce(ctx)
		if err != nil {
			return nil, err
		}

		if b.Offline {
			mint, price, err := draft.Price(k.net, b.Price, b.Mint)
			if err != nil {
				return nil, err
			}

			return f.Buy(k.net, id, mint, price)
		}

		ask, err := k.fetchIntent(ctx, id)
		if err != nil {
			return nil, err
		}

		if err := checkBuyable(ask, id, f.From); err != nil {
			return nil, err
		}

		return f.Buy(k.net, id, *ask.Mint, ask.Amount)
	})
}

// checkBuyable rejects, before anything is signed, what every node would refuse.
func checkBuyable(ask *intent.Signed, id intent.ID, buyer intent.Key) error {
	switch {
	case ask.Kind != intent.Ask:
		return fmt.Errorf("%w: %s is a %s, and only an ask can be bought", errInput, id, ask.Kind)
	case ask.From == buyer:
		return fmt.Errorf("%w: %s is %s's own ask; paradox intent cancel withdraws it", errInput, id, buyer)
	case ask.To != nil && *ask.To != buyer:
		return fmt.Errorf("%w: %s is for %s alone", errInput, id, *ask.To)
	}
	return nil
}

// fetchIntent asks the node for an intent and verifies its id and signature.
func (k *intentSubmitter) fetchIntent(ctx context.Context, id intent.ID) (*intent.Signed, error) {
	s, err := k.node.Intent(ctx, id)
	if err != nil {
		return nil, err
	}
	return k.verifyIntent(s, id)
}

// verifyIntent returns the intent of a status after checking that it is the requested one.
func (k *intentSubmitter) verifyIntent(s *client.IntentStatus, id intent.ID) (*intent.Signed, error) {
	i, err := k.parseSigned(s.Intent)
	if err != nil {
		return nil, fmt.Errorf("intent %[2]s from %[1]s: %[3]w", k.node.Address(), id, err)
	}
	if got, err := i.ID(k.net); err != nil || got != id {
		return nil, fmt.Errorf("%w: %s answered with another intent than %s", errMismatch, k.node.Address(), id)
	}
	return i, nil
}

type intentCancelCmd struct {
	ID        string `arg:"" optional:"" help:"Of the intent; or --nonce."`
	signFlags `embed:""`
}

// Help returns the text that --help adds.
func (intentCancelCmd) Help() string {
	return `A cancel uses the nonce of the intent that it withdraws, and so replaces it until it is in a batch. It is signed by the same key.`
}

func (c intentCancelCmd) Run(ctx context.Context, a *app) error {
	if (c.ID == "") == (c.Nonce == 0) {
		return fmt.Errorf("%w: say the intent's id, or --nonce, and not both", errInput)
	}

	return c.signAndSubmit(ctx, a, "", func(ctx context.Context, k *intentSubmitter) (*intent.Intent, error) {
		nonce := c.Nonce
		if c.ID != "" {
			id, err := intent.ParseID(c.ID)
			if err != nil {
				return nil, fmt.Errorf("%w: %w", errInput, err)
			}

			s, err := k.node.Intent(ctx, id)
			if err != nil {
				return nil, err
			}

			old, err := k.verifyIntent(s, id)
			if err != nil {
				return nil, err
			}

			if err := k.checkCancellable(s, id); err != nil {
				return nil, err
			}
			if old.From != k.frame.From || old.SigningKey() != k.frame.Signer {
				return nil, wrongCanceller(id, old)
			}

			nonce = old.Nonce
		}

		return k.frame.Cancel(k.net, nonce)
	})
}

// wrongCanceller returns the error for a cancel by another key than the one that signed the intent.
func wrongCanceller(id intent.ID, old *intent.Signed) error {
	remedy := "cancel it with that key (--key, --from)"
	if old.Signer != nil {
		remedy += ", or end its session with the wallet's key: paradox session revoke " + old.Signer.String()
	}
	return fmt.Errorf("%w: %s was signed by %s for %s; %s", errInput, id, old.SigningKey(), old.From, remedy)
}

// checkCancellable rejects the cancellation of an intent that has ended. It warns if the intent is decided: only if the chain
// undoes that height does the intent become pending again, and only then does the cancel take effect.
func (k *intentSubmitter) checkCancellable(s *client.IntentStatus, id intent.ID) error {
	switch s.State {
	case client.Settled, client.Dropped:
		return fmt.Errorf("%w: %s is %s: there is nothing left to withdraw; see paradox intent show %s", errRefused, id, s.State, id)
	case client.Accepted:
		k.a.note("%s is accepted: the committee has decided it, and this cancel counts only if the chain undoes that height.\n\n", id)
	}
	return nil
}

type intentIssueCmd struct {
	Name      string `arg:"" help:"1 to 64 of a-z A-Z 0-9 - _ ., new among your items."`
	To        string `help:"The first owner; default: you." placeholder:"KEY|CONTACT"`
	signFlags `embed:""`
}

// Help returns the text that --help adds.
func (intentIssueCmd) Help() string {
	return `An item lives in the network, not on chain. It can be offered (paradox intent ask) from the next height on.`
}

func (i intentIssueCmd) Run(ctx context.Context, a *app) error {
	return i.signAndSubmit(ctx, a, "", func(ctx context.Context, k *intentSubmitter) (*intent.Intent, error) {
		f, err := k.frameWithNonce(ctx)
		if err != nil {
			return nil, err
		}
		to, err := k.payee(i.To)
		if err != nil {
			return nil, err
		}
		return f.Issue(k.net, i.Name, to)
	})
}
