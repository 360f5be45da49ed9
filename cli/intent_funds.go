package cli

import (
	"context"
	"errors"
	"fmt"
	"strings"

	"github.com/phantom-paradox/paradox/chain/vault"
	client "github.com/phantom-paradox/paradox/clients/go"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/internal/advice"
	"github.com/phantom-paradox/paradox/internal/usererr"
)

// debitedMint returns the mint whose entry an intent debits. A sale of an item debits none.
func debitedMint(i *intent.Intent) (intent.Key, bool) {
	switch {
	case i.Kind == intent.Pay, i.Kind == intent.Buy:
		return *i.Mint, true
	case i.Kind == intent.Ask && i.Quantity != 0:
		goods, err := intent.ParseKey(i.Item)
		return goods, err == nil
	}

	return intent.Key{}, false
}

// entryOf returns a wallet's entry as the node counts it, and asks only once for each wallet. The entry is zero offline
// and if the node does not answer, which the submission reports.
func (k *intentSubmitter) entryOf(ctx context.Context, wallet, mint intent.Key) client.Account {
	entries, isKnown := k.funds[wallet]
	if !isKnown && k.node != nil {
		ctx, cancel := context.WithTimeout(ctx, entryWait)
		defer cancel()

		if w, err := k.node.Wallet(ctx, wallet); err == nil {
			entries = w.Entries
		}

		k.funds[wallet] = entries
	}

	for _, e := range entries {
		if e.Mint == mint {
			return e
		}
	}

	return client.Account{}
}

// checkDebit returns an error if an intent would debit a receive-only entry.
func (k *intentSubmitter) checkDebit(ctx context.Context, i *intent.Intent) error {
	mint, debits := debitedMint(i)
	if !debits {
		return nil
	}

	return k.checkPays(ctx, i.From, mint, k.isOwner(i))
}

// checkNewDebit is checkDebit for a signed intent. One that the node knows is not new.
func (k *intentSubmitter) checkNewDebit(ctx context.Context, s *intent.Signed) error {
	return k.unlessKnown(ctx, s, k.checkDebit(ctx, &s.Intent))
}

// unlessKnown returns the refusal of a signed intent, or nil if the node knows the intent already.
func (k *intentSubmitter) unlessKnown(ctx context.Context, s *intent.Signed, refusal error) error {
	if refusal == nil {
		return nil
	}

	id, _ := s.ID(k.net) // It was signed over its text.

	_, err := k.node.Intent(ctx, id)
	if errors.Is(err, client.ErrUnknown) {
		return refusal
	}

	return k.explainUnreachable(err)
}

// checkPays returns an error if a wallet's entry is receive-only. isOwner reports whether the command has its key.
func (k *intentSubmitter) checkPays(ctx context.Context, wallet, mint intent.Key, isOwner bool) error {
	if k.entryOf(ctx, wallet, mint).Requested != vault.ReceiveOnly {
		return nil
	}

	m, _ := k.net.MintOf(mint)

	return usererr.Advise(fmt.Errorf("%w: %s", errRefused, advice.ReceiveOnly(m.Symbol)),
		usererr.Prose("use another wallet"),
		ownersStep(isOwner, "or end receive-only, and with it the protection, and repeat the command some seconds later",
			"wallet", "receive-only", m.Symbol, "--off"))
}

// isOwner reports whether the command has the key of an intent's wallet, and not a session key or none.
func (k *intentSubmitter) isOwner(i *intent.Intent) bool {
	return k.key != nil && k.key.Address() == i.From
}

// ownersStep returns a hint for a step that needs the wallet's own key. With another key, the command would act for
// another wallet, so it is prose then.
func ownersStep(isOwner bool, text string, args ...string) usererr.Hint {
	if isOwner {
		return usererr.Command(text, args...)
	}

	return usererr.Prose("%s: paradox %s, with the wallet's own key", text, strings.Join(args, " "))
}

// nameRequest adds to a result that waits for funds how much of the balance is requested for withdrawal.
func (k *intentSubmitter) nameRequest(ctx context.Context, h *submitResult) {
	if h.Code != intent.Uncovered || h.signed == nil {
		return
	}

	mint, debits := debitedMint(h.signed)
	if !debits {
		return
	}

	m, _ := k.net.MintOf(mint)

	switch e := k.entryOf(ctx, h.signed.From, mint); {
	case e.Requested == vault.ReceiveOnly:
		h.Detail = advice.ReceiveOnly(m.Symbol) + "; " + h.Detail
	case min(e.Requested, e.Balance) > 0:
		h.Detail = advice.Requested(formatAmount(min(e.Requested, e.Balance), m)) + "; " + h.Detail
	}
}
