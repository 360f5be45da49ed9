package paying

import (
	"context"

	client "github.com/phantom-paradox/paradox/clients/go"
	"github.com/phantom-paradox/paradox/clients/go/networks"
	"github.com/phantom-paradox/paradox/intent"
)

// A RefundOrder is a refund that a command wants sent.
type RefundOrder struct {
	Payment intent.ID
	// Paid is the intent of that payment.
	Paid *intent.Intent
	// Reference names one of several refunds of the payment, or is empty.
	Reference string
	// Draft is the refund apart from its nonce and times, which the outbox chooses.
	Draft intent.Intent
}

// Refund is [Payer.Send] for a refund, whose rules are those of [client.Outbox.RefundPart]. The outcome need not be
// closed: its record stays, so that the other refunds of the payment find it.
func (p *Payer) Refund(ctx context.Context, order RefundOrder) *Outcome {
	_ = networks.Keep(p.Home, p.File) // Without the file, a testnet that is founded anew counts as a successor.

	limited, limit, stop := withLimit(ctx, p.HeightTimeout)
	defer stop()

	upkeep := p.User.Upkeep(ctx)

	var shown uint64

	sign := func(i *intent.Intent) (*intent.Signed, error) {
		if i.Kind != intent.Pay {
			defer limit.pause()()
			return upkeep.Sign(i)
		}

		before := shown
		shown = i.Nonce

		if before == 0 {
			defer limit.pause()()
		}

		return p.User.Sign(ctx, i, before, "")
	}

	submit := func(bool) client.Sent {
		box, err := p.open(limited, order.Draft.From, p.HeightTimeout)
		if err != nil {
			return client.Sent{Err: err}
		}
		defer box.Close()

		return box.WithUpkeep(upkeep).RefundWith(
			limited, p.File, order.Draft.From, order.Draft.SigningKey(), sign, order.Payment, order.Draft.Amount,
			order.Reference)
	}

	stored := client.RefundReference(order.Paid, order.Draft.From, order.Draft.Memo)
	out := &Outcome{payer: p, order: Order{Intent: order.Draft, Reference: stored}}
	out.Sent = p.resend(limited, &order.Draft, submit)

	return out
}
