package cli

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/phantom-paradox/paradox/cli/internal/paying"
	client "github.com/phantom-paradox/paradox/clients/go"
	"github.com/phantom-paradox/paradox/clients/go/draft"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/internal/usererr"
	"github.com/phantom-paradox/paradox/sheets/addressbook"
)

type refundCmd struct {
	ID        string  `arg:"" help:"The payment's id: bafkrei…"`
	Amount    *string `arg:"" optional:"" help:"A part of it, in the mint's own unit; default: all. Requires --reference."`
	Reference string  `help:"A name for this part, such as a return's number: it is refunded once." placeholder:"TEXT"`

	submitFlags `embed:""`
	keyFlags    `embed:""`

	From string `help:"The wallet to sign for, if the key is a session key." placeholder:"KEY"`
}

func (refundCmd) Help() string {
	return `The money goes back to the payer of a settled payment, and the network's fee comes on top. paradox history
--json and --csv have the ids of payments.

You can repeat the command, also from another home: it reports an earlier refund with the same reference, or the one
without any, and makes no other. All refunds of a payment together are at most its amount. The command signs nothing if
the node lacks heights that may have an earlier refund. A refund that has expired unpaid is signed anew.

If the payment had shares, each payee refunds only its own part, with its own key or with --from. The command says what
the other payees still hold.`
}

func (r refundCmd) Run(ctx context.Context, a *app) error {
	id, err := intent.ParseID(r.ID)
	if err != nil {
		return errInput.Wrap(err)
	}

	if r.Amount != nil && strings.TrimSpace(r.Reference) == "" {
		return badInput("an amount needs --reference, since a repeat could not be told from a second refund; " +
			`name this one, as in --reference "return 7"`)
	}

	k, err := r.open(ctx, a, false)
	if err != nil {
		return err
	}
	defer k.close()

	s := signFlags{submitFlags: r.submitFlags, keyFlags: r.keyFlags, From: r.From, renew: true}
	if err := s.prepare(ctx, k, client.RefundPartMemo(id, r.Reference)); err != nil {
		return err
	}

	paid, err := fetchPayment(ctx, k, id, r.Timeout)
	if err != nil {
		return k.explainUnreachable(err)
	}

	i, err := r.draft(k, paid)
	if err != nil {
		return err
	}

	r.noteOtherPayees(ctx, k, id, &paid.Intent)

	if err := k.checkStays(i); err != nil {
		return err
	}

	order := paying.RefundOrder{Payment: id, Paid: &paid.Intent, Reference: r.Reference, Draft: *i}
	out := s.payer(k, i.Kind).Refund(ctx, order)

	switch {
	case errors.Is(out.Err, paying.ErrReadOnly):
		return usererr.Remedy(out.Err, "name a lasting directory with --home")
	case is[*client.IncompleteError](out.Err):
		return usererr.Remedy(out.Err, "ask another node with --node URL")
	}

	out.Err = explainUnproven(out.Err)

	return s.report(ctx, k, i, out)
}

// draft returns the refund of a payment, and tells the user what that payment was.
func (r refundCmd) draft(k *intentSubmitter, paid *intent.Signed) (_ *intent.Intent, err error) {
	m, _ := k.net.MintOf(*paid.Mint) // The payment has a text, so the network has its mint.

	base := paid.Amount
	if *paid.To != k.frame.From {
		base = paid.ShareOf(k.frame.From)
	}

	if r.Amount != nil {
		if base, err = draft.Amount(*r.Amount, m); err != nil {
			return nil, err
		}
	}

	book, err := addressbook.Read(k.config.Home)
	if err != nil {
		return nil, err
	}

	k.a.note("The payment was %s from %s, signed %s.\n\n",
		formatAmount(paid.Total(), m), book.Label(&paid.From), formatMoment(paid.Created))

	units := strings.TrimSuffix(formatAmount(base, m), " "+m.Symbol)

	return k.frame.Pay(k.net, units, m.Mint.String(), paid.From.String())
}

// noteOtherPayees says what each of the other payees of a payment with shares still holds of it.
func (r refundCmd) noteOtherPayees(ctx context.Context, k *intentSubmitter, id intent.ID, paid *intent.Intent) {
	ctx, cancel := context.WithTimeout(ctx, r.Timeout)
	defer cancel()

	book, _ := addressbook.Read(k.config.Home) // Without contacts, the keys are still shown.
	m := mintOf(k.net.Mints, paid.Mint)

	for _, p := range payeesOf(paid) {
		if p.To == k.frame.From {
			continue
		}

		who, part := book.Label(&p.To), formatAmount(p.Amount, m)

		switch held, err := k.node.Unrefunded(ctx, k.file, id, p.To); {
		case err != nil: // This wallet's refund does not depend on it.
			k.a.note("%s has received %s of it, which only that wallet can refund.\n\n", who, part)
		case held == 0:
			k.a.note("%s has refunded its part of %s.\n\n", who, part)
		default:
			k.a.note("%s still holds %s of it, which only that wallet can refund.\n\n", who, formatAmount(held, m))
		}
	}
}

// fetchPayment returns an intent if it is a payment with a part for the wallet that the command signs for.
func fetchPayment(ctx context.Context, k *intentSubmitter, id intent.ID, limit time.Duration) (*intent.Signed, error) {
	ctx, cancel := context.WithTimeout(ctx, limit)
	defer cancel()

	paid, err := k.fetchIntent(ctx, id)

	switch {
	case err != nil:
		return nil, fmt.Errorf("asking for the payment %s: %w", id, err)
	case paid.Kind != intent.Pay:
		return nil, badInput("%s is %s, and only a payment can be refunded", id, paid.Kind.WithArticle())
	case *paid.To != k.frame.From && paid.ShareOf(k.frame.From) == 0:
		return nil, badInput("%s was paid to %s, not to %s; use that wallet's key, or its session key with --from",
			id, paid.To, k.frame.From)
	}

	return paid, nil
}
