package node

import (
	"slices"

	client "github.com/phantom-paradox/paradox/clients/go"
	"github.com/phantom-paradox/paradox/intent"
)

// Clients choose the nonces of lots and bids at random, so two devices can choose the same one. That ends a bid, as
// docs/spec/bids.md says. No seed determines it, so the sequences avoid it.

// A keyNonce is one nonce of a key.
type keyNonce struct {
	key   intent.Key
	nonce uint64
}

// claimNonces notes the seller's nonces in new terms, and reports whether no earlier lot or bid has one of them.
func (s *sequence) claimNonces(l *client.Lot) bool {
	areNew := true

	for try := range l.Tries {
		at := keyNonce{key: l.Seller, nonce: l.Nonce + try}
		areNew = areNew && !s.claimed[at]
		s.claimed[at] = true
	}

	return areNew
}

// clashesByChance reports whether an intent has the nonce of an open bid whose device could not know of it.
func (s *sequence) clashesByChance(i *intent.Intent) bool {
	return slices.ContainsFunc(s.model.bids, func(b *bid) bool {
		isKnown := func(earlier *bid) bool {
			isBuy := func(buy *intent.Signed) bool { return i.Ask != nil && *buy.Ask == *i.Ask }
			return (earlier.device == b.device || earlier.open) && slices.ContainsFunc(earlier.signed.Buys, isBuy)
		}

		sharesNonce := b.signed.Signer == i.SigningKey() && b.signed.Nonce == i.Nonce

		return b.open && sharesNonce && !slices.ContainsFunc(s.model.bids, isKnown)
	})
}
