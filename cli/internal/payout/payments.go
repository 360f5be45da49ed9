package payout

import (
	"context"

	client "github.com/phantom-paradox/paradox/clients/go"
	"github.com/phantom-paradox/paradox/intent"
)

// A Payment is a settled or unsettled payment in a wallet's history.
type Payment struct {
	ID     intent.ID    `json:"id"`
	To     intent.Key   `json:"to"`
	Mint   intent.Key   `json:"mint"`
	Amount uint64       `json:"amount,string"` // Amount is in base units.
	Memo   string       `json:"memo,omitempty"`
	State  client.State `json:"state"`
	Height uint64       `json:"height"` // Height is 0 until one has accepted the payment.
	Time   int64        `json:"time"`   // Time is in Unix seconds.
}

func (e *payment) exported() Payment {
	return Payment{e.id, e.to, e.mint, e.amount, e.memo, e.state, e.height, e.time}
}

func (x Payment) payment() *payment {
	return &payment{
		id: x.ID, transfer: transfer{x.To, x.Mint, x.Amount}, memo: x.Memo, state: x.State, time: x.Time, height: x.Height,
	}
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
		list = append(list, e.exported())
	}
	return list, h.incomplete, nil
}
