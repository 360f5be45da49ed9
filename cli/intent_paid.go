package cli

import (
	"cmp"
	"context"
	"fmt"

	"github.com/phantom-paradox/paradox/cli/internal/facts"
	"github.com/phantom-paradox/paradox/cli/internal/paid"
	client "github.com/phantom-paradox/paradox/clients/go"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/internal/invoicename"
)

// sources returns the places that know of a wallet's payments.
func (k *intentSubmitter) sources(wallet intent.Key, rounds *facts.Rounds) facts.Sources {
	return facts.Sources{
		Node: k.node, Network: k.net, Wallet: wallet, Dir: outboxDir(k.config.Home, k.net, wallet), Rounds: rounds,
		Now: k.a.now,
	}
}

// checkPaid returns an error if the invoice that a payment's reference names is on record as paid another way.
// A guess only sets the warning. The caller holds the outbox, which itself answers for the same reference.
func (s signFlags) checkPaid(ctx context.Context, k *intentSubmitter, i *intent.Intent) error {
	name := cmp.Or(s.reference, i.Memo)
	if i.Kind != intent.Pay || s.payAgain || !invoicename.IsNumber(name) {
		return nil
	}

	sources := k.sources(i.From, facts.NewRounds(k.config.Home, k.net))

	limit := s.Timeout / 4 // The rest of the time is for the payment.
	if s.reference != "" { // Strangers decide how long the reading takes, so it gets most of the time.
		sources.Patience = limit
		limit = s.Timeout - limit
	}

	ctx, cancel := context.WithTimeout(ctx, limit)
	defer cancel()

	known, err := sources.ReadPayee(ctx, *i.To)
	if known == nil {
		return err
	} else if err != nil {
		k.warning = fmt.Sprintf("%q was compared only with what this home knows: %v", name, err)
	} else if known.Incomplete != "" && s.reference != "" {
		k.warning = fmt.Sprintf("%q was compared with only a part of what other homes have paid: %s", name, known.Incomplete)
	}

	if signed, settled, _ := client.ReadOutbox(sources.Dir).Lookup(s.reference); signed != nil { // Sending reports errors.
		if settled || known.Listed(known.Add(signed, settled, s.reference).ID) != nil {
			return nil
		}
	}

	_, invoice := paid.Split(name)

	v, err := known.JudgeOne(ctx, paid.Debt{
		Transfer: paid.Transfer{To: *i.To, Mint: *i.Mint, Amount: i.Amount}, Reference: s.reference,
		Memo: i.Memo, Invoice: invoice,
	})
	if err != nil {
		return k.explainUnreachable(err)
	}

	switch d := paid.Decide(v, paid.Situation{Command: paid.SinglePayment}); {
	case d.Action == paid.Stop:
		return badInput("--reference %q: %s; to pay this in addition, pass --pay-again", name, v.Explain(k.net))
	case d.Reason == paid.OnTop:
		k.warning = fmt.Sprintf("%q: it comes on top of the payment of %s", name, d.Cause.Describe(k.net))
	case d.Reason == paid.Resembles:
		k.warning = fmt.Sprintf("%q: it resembles the payment of %s", name, d.Cause.Describe(k.net))
	case d.Reason != "":
		k.warning = fmt.Sprintf("%q: %s", name, v.Explain(k.net))
	}

	return nil
}
