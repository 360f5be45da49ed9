package payout

import (
	"context"

	client "github.com/phantom-paradox/paradox/clients/go"
	"github.com/phantom-paradox/paradox/intent"
)

// A Payment is a settled or unsettled payment in a wallet's history.
type Payment struct {
	ID       intent.ID
	To, Mint intent.Key
	Amount   uint64 // Amount is in base units.
	Memo     string
	State    client.State
	Height   uint64 // Height is 0 until one has accepted the payment.
}

// Payments returns what a node lists of a wallet's payments, the settled ones first. incomplete is
// the reason why there may be more, or empty.
func Payments(ctx context.Context, node *client.Client, wallet intent.Key) (_ []Payment, incomplete string, _ error) {
	h := &history{node: node, wallet: wallet, listed: map[intent.ID]*payment{}}
	if _, err := h.update(ctx); err != nil {
		return nil, "", err
	}

	var list []Payment
	for _, e := range h.all() {
		list = append(list, Payment{e.id, e.to, e.mint, e.amount, e.memo, e.state, e.height})
	}
	return list, h.incomplete, nil
}
