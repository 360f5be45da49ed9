package paying

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"time"

	client "github.com/phantom-paradox/paradox/clients/go"
	"github.com/phantom-paradox/paradox/clients/go/networks"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/internal/backoff"
)

const (
	// ResendPause is the time after which a refused intent is submitted again.
	ResendPause = time.Second
	// recheckWait is how long a node may take to deny a settled reference. A user who renews it doubts that it is paid,
	// so a slow node then gets renewalRecheckWait.
	recheckWait        = time.Second
	renewalRecheckWait = 5 * time.Second
)

// ErrRetryUnanswered is the error of a refused intent whose next sending had no answer before the time was over.
var ErrRetryUnanswered = fmt.Errorf("%w", client.ErrUncertain)

// A limit ends a context after a time, which begins anew after each question to the user.
type limit struct {
	timer   *time.Timer
	timeout time.Duration
}

func withLimit(ctx context.Context, timeout time.Duration) (context.Context, limit, func()) {
	ctx, cancel := context.WithCancel(ctx)
	l := limit{timer: time.AfterFunc(timeout, cancel), timeout: timeout}

	return ctx, l, func() {
		l.timer.Stop()
		cancel()
	}
}

// pause stops the limit until the returned function starts it anew.
func (l limit) pause() (restart func()) {
	l.timer.Stop()
	return func() { l.timer.Reset(l.timeout) }
}

// Send submits an order, together with the intents that make way for it. The caller must close the outcome.
func (p *Payer) Send(ctx context.Context, order Order) *Outcome {
	out := &Outcome{payer: p, order: order}

	out.Err = out.checkOthers()
	if out.Err != nil || out.PaidIn != nil {
		return out
	}

	_ = networks.Keep(p.Home, p.File) // Without the file, a testnet that is founded anew counts as a successor.

	out.Err = out.name(ctx)
	if out.Err != nil {
		return out
	}

	limited, limit, stop := withLimit(ctx, p.HeightTimeout)
	defer stop()

	owner := out.owner(ctx, limit)

	if order.Replaces != nil {
		out.Sent = owner.ChangePrice(limited, *order.Replaces, order.Intent)
	} else {
		out.Sent = owner.SendAs(limited, out.order.Reference, order.Intent)
	}

	if e, ok := errors.AsType[*client.UnfinishedError](out.Err); ok {
		out.Err = &UnfinishedError{Reference: e.Reference, Earlier: e.Earlier}
	}

	return out
}

// owner returns the owner that sends the order. Each of its submissions has a time limit of its own.
func (out *Outcome) owner(ctx context.Context, limit limit) *client.Owner {
	p := out.payer
	main := out.order.Intent

	owner := &client.Owner{Node: p.Node, File: p.File, Warn: p.User.WarnOfPrice}
	owner.Lookup = out.reader().Lookup
	owner.Unanswered = out.unanswered
	owner.EndOffer = func(wallet intent.Key, nonce uint64) (*intent.Signed, error) {
		return EndOffer(p.Home, p.File.Intents(), wallet, nonce)
	}
	owner.Sign = func(side *intent.Intent) (*intent.Signed, error) {
		defer limit.pause()()

		if side.Kind == intent.Cancel {
			return p.User.SignCancel(ctx, side)
		}

		return p.User.Sign(ctx, side, 0, "")
	}
	owner.Submit = func(_ context.Context, reference string, next intent.Intent) client.Sent {
		defer limit.pause()()

		if next.Kind != main.Kind {
			p.User.Note("The wallet has all of its sessions, so a key that has spent its volume is revoked first.\n\n")
		}

		s := &sending{Outcome: out, intent: next, reference: reference}
		if next.Kind == intent.Session {
			s.reference = out.order.Reference
		}

		return s.run(ctx)
	}

	return owner
}

// A sending is the submission of one intent for an order.
type sending struct {
	*Outcome

	intent    intent.Intent
	reference string
	limit     limit
	// doubt keeps the intent from being signed, unless it is nil.
	doubt error
	// shown is the nonce under which the user has last seen the intent, or 0.
	shown uint64
	// shownFee is the fee with which the user has seen it.
	shownFee uint64
}

// run sends the intent, and does so again while the user wants a refusal retried. Other commands can have the outbox in
// between.
func (s *sending) run(ctx context.Context) client.Sent {
	limited, limit, stop := withLimit(ctx, s.payer.HeightTimeout) // An upkeep can be waiting for its cancels.
	defer stop()

	s.limit = limit
	wish := s.wish(ctx)
	upkeep := s.upkeep(ctx)

	return s.payer.resend(limited, &s.intent, func(isFirst bool) client.Sent {
		return s.submit(limited, upkeep, wish, isFirst)
	})
}

// resend calls submit, and does so again while the user wants a refusal retried.
func (p *Payer) resend(ctx context.Context, i *intent.Intent, submit func(isFirst bool) client.Sent) client.Sent {
	for last := (client.Sent{}); ; {
		sent := submit(last.Code == "")
		if last.Code != "" && !last.Resumed { // The earlier call was this command's.
			sent.Resumed = false
			sent.Result.Resumed = false
		}

		if sent.Err != nil && ctx.Err() != nil && last.Code != "" { // The refusal says more than the end of the time.
			if errors.Is(sent.Err, client.ErrUncertain) {
				last.Signed = sent.Signed
				last.Err = ErrRetryUnanswered
			}

			return last
		}

		isRetried := sent.Retryable() && p.User.Retries(ctx, i, sent.Result, last.Result)
		if !isRetried || backoff.Sleep(ctx, ResendPause) != nil {
			return sent
		}

		last = sent
	}
}

// submit opens the outbox for one submission. Before the first, it checks what is known of the payment.
func (s *sending) submit(ctx context.Context, upkeep client.Upkeep, wish client.Wish, isFirst bool) client.Sent {
	box, err := s.payer.open(ctx, s.intent.From, s.payer.HeightTimeout)
	if err != nil {
		return client.Sent{Err: err}
	}
	defer box.Close()

	if isFirst {
		if err := s.recheck(ctx, box); err != nil {
			return client.Sent{Err: err}
		}

		if err := cmp.Or(s.checkPaid(ctx), s.checkAsk(ctx)); err != nil {
			return client.Sent{Err: err}
		}
	}

	if s.intent.Kind == intent.Session {
		return s.submitOpening(ctx, box.WithUpkeep(upkeep), wish)
	}

	s.payer.markRow(&s.intent)

	return box.WithUpkeep(upkeep).SubmitAll(ctx, s.payer.File.Intents(), []client.Wish{wish})[0]
}

// checkAsk lets the user check a new ask. The repeat of a stored one goes on.
func (s *sending) checkAsk(ctx context.Context) error {
	if s.intent.Kind != intent.Ask {
		return nil
	}

	if stored, _, _ := s.reader().Lookup(s.reference); stored != nil { // Sending reports errors.
		return nil
	}

	return s.payer.User.CheckAsk(ctx, &s.intent)
}

// recheck makes the outbox send a settled reference again if the network has undone it.
func (s *sending) recheck(ctx context.Context, box *client.Outbox) error {
	wait := recheckWait
	if s.order.Renew {
		wait = renewalRecheckWait
	}

	return box.Recheck(ctx, s.payer.File.Intents(), s.reference, wait)
}

// wish returns the wish for the intent. The user is asked only for its first signature, and for one with a higher fee.
func (s *sending) wish(ctx context.Context) client.Wish {
	i := &s.intent
	w := client.Wish{Reference: s.reference, Wallet: i.From, Signer: i.SigningKey(), RenewUnpaid: s.order.Renew}

	w.Draft = func(nonce uint64) (*intent.Intent, error) {
		i.Nonce = nonce
		return i, nil
	}
	w.Sign = func(draft *intent.Intent) (*intent.Signed, error) {
		if err := cmp.Or(s.barrier, s.doubt); err != nil {
			return nil, err
		}

		shown := s.shown
		if shown != 0 && draft.Fee > s.shownFee {
			s.payer.User.Note("The node has refused the lower fee. This signature has the fee of your network file " +
				"and takes the place of the first, so only one of them can be paid.\n\n")

			shown = 0
		}

		if shown == 0 {
			defer s.limit.pause()()
		}

		s.shown = draft.Nonce
		s.shownFee = draft.Fee

		return s.payer.User.Sign(ctx, draft, shown, s.Warning)
	}

	return w
}

// upkeep returns the user's upkeep, which asks too, and then waits for a height.
func (s *sending) upkeep(ctx context.Context) client.Upkeep {
	upkeep := s.payer.User.Upkeep(ctx)
	sign := upkeep.Sign

	upkeep.Sign = func(side *intent.Intent) (*intent.Signed, error) {
		defer s.limit.pause()()
		return sign(side)
	}

	return upkeep
}
