package cli

import (
	"context"
	"errors"
	"fmt"
	"slices"

	client "github.com/phantom-paradox/paradox/clients/go"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/internal/usererr"
)

// checkCheaper returns an error if a buyer of a new ask for a unique item could take a cheaper one of the same wallet
// instead. It ignores the ask that the command replaces, and those whose nonces the intents beside it use.
func (k *intentSubmitter) checkCheaper(ctx context.Context, ask *intent.Intent, beside ...*intent.Signed) error {
	if ask.Kind != intent.Ask || ask.Quantity != 0 {
		return nil
	}

	seller := &client.Trader{Node: k.node, File: k.file, Wallet: ask.From}
	price := client.Price{Kind: client.AskPrice, Item: ask.Item, Mint: *ask.Mint, Amount: ask.Amount}

	standing, err := seller.StandingPrices(ctx, price)
	if err != nil && !errors.Is(err, client.ErrUnknown) {
		return fmt.Errorf("looking for your cheaper asks: %w", err)
	}

	for _, s := range standing {
		old, err := k.fetchOpenAsk(ctx, s.ID)
		if err != nil {
			return fmt.Errorf("reading your cheaper ask %s: %w", s.ID, err)
		}

		hasItsNonce := func(i *intent.Signed) bool {
			return i.From == old.From && i.SigningKey() == old.SigningKey() && i.Nonce == old.Nonce
		}
		if old == nil || k.withdraws(old) || slices.ContainsFunc(beside, hasItsNonce) {
			continue
		}

		if old.To == nil || (ask.To != nil && *ask.To == *old.To) {
			return usererr.Remedy(badInput("%s, so a buyer could take that", s.Warning),
				"change its price with paradox intent reprice %s PRICE, or cancel it first", s.ID)
		}
	}

	return nil
}

// checkCheaperOfList is checkCheaper for the asks of a list that the node does not have yet.
func (k *intentSubmitter) checkCheaperOfList(ctx context.Context, list []*intent.Signed) error {
	for _, s := range list {
		err := k.checkCheaper(ctx, &s.Intent, list...)
		if err == nil {
			continue
		}

		id, _ := s.ID(k.net) // It was signed over its text.
		if _, unknown := k.node.Intent(ctx, id); unknown != nil {
			return err
		}
	}

	return nil
}

// fetchOpenAsk returns an ask, or nil if it has ended, has sold, or is superseded by a sale.
func (k *intentSubmitter) fetchOpenAsk(ctx context.Context, id intent.ID) (*intent.Signed, error) {
	s, err := k.node.AgreedIntent(ctx, k.file, id)

	switch {
	case errors.Is(err, client.ErrUnknown):
		return nil, nil
	case err != nil:
		return nil, err
	case s.State != client.Pending || len(s.Confirmed) > 0 || s.Stalled():
		return nil, nil
	}

	return k.verifyIntent(s, id)
}

// withdraws reports whether the command cancels an ask.
func (k *intentSubmitter) withdraws(ask *intent.Signed) bool {
	for _, own := range k.asks {
		if own.Sig == ask.Sig {
			return true
		}
	}

	return false
}
