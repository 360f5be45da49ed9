package client

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/network"
)

// An Owner acts with a wallet's own key, and keeps its older signatures from undoing its newer ones
// (docs/decisions/0053-superseded-intents.md). The first four fields are required.
type Owner struct {
	Node *Client
	File *network.File
	// Sign signs with the wallet's key. It also gets the cancels and revokes that make way for an intent.
	Sign func(*intent.Intent) (*intent.Signed, error)
	// Submit gives a draft its nonce, signs it and submits it, as [Outbox.SubmitAll] does.
	Submit func(ctx context.Context, reference string, draft intent.Intent) Sent
	// EndOffer is [Outbox.EndOffer]. It is needed if Submit performs [Upkeep].
	EndOffer func(wallet intent.Key, nonce uint64) (*intent.Signed, error)
	// Warn is called before an ask for a unique item is signed, with its seller and its price.
	Warn func(context.Context, intent.Key, Price)
	// Lookup is [OutboxReader.Lookup]. With it, all ids of a moved offer lead to one new price.
	Lookup func(reference string) (signed *intent.Signed, settled bool, err error)
	// Unanswered is [OutboxReader.Unanswered]. With it, the retry of a session or a revoke finds the one that has arrived.
	Unanswered func() []*intent.Signed

	// box is the outbox of [Outbox.Owner], or nil.
	box *Outbox
}

// Owner returns an owner that submits through the outbox, with [Upkeep]. Its asks stop at [ErrCheaperAsk], and it logs
// other standing prices with [log/slog.Warn].
// Once it has submitted an intent, sign also serves the upkeep for a plain [Outbox.Submit] that an ask blocks.
func (o *Outbox) Owner(f *network.File, sign func(*intent.Intent) (*intent.Signed, error)) *Owner {
	o = o.signingWith(f, sign)
	warn := func(ctx context.Context, seller intent.Key, p Price) {
		(&Trader{Node: o.node, File: f, Dir: o.dir, Wallet: seller}).warnOfStanding(ctx, p, nil)
	}

	submit := func(ctx context.Context, reference string, i intent.Intent) Sent {
		o.owners.Store(nonceKey{wallet: i.From, signer: i.SigningKey()}, o)

		w := Wish{Reference: reference, Wallet: i.From, Signer: i.SigningKey(), Sign: sign}
		w.Draft = func(nonce uint64) (*intent.Intent, error) {
			i.Nonce = nonce
			return &i, nil
		}

		return o.SubmitAll(ctx, f.Intents(), []Wish{w})[0]
	}

	return &Owner{
		Node: o.node, File: f, Sign: sign, Submit: submit, EndOffer: o.EndOffer, Warn: warn,
		Lookup: ReadOutbox(o.dir).Lookup, Unanswered: ReadOutbox(o.dir).Unanswered, box: o,
	}
}

// Send is [Owner.SendAs] for the kinds that need no reference: all but payments and asks.
func (o *Owner) Send(ctx context.Context, draft intent.Intent) Sent { return o.SendAs(ctx, "", draft) }

// SendAs submits a draft. Only a cancel keeps its nonce. reference is the [Wish.Reference] of a payment or an ask, and
// other kinds ignore it.
//
//   - A session gets the action cancel, and continues an equal one that has not settled. Send first cancels an equal
//     one that has stalled. If the wallet has all of its sessions, it revokes a key that has spent everything and has
//     no budget. It waits for both. A session that a node would refuse as [intent.SessionExists] gets that refusal
//     without being submitted.
//   - A revoke cancels the key's pending sessions. If the key has no others, Send can wait for their end, and return
//     the last cancel in place of a revoke.
//   - A cancel of an ask that this outbox has moved cancels its successor. [Owner.CancelAsk] serves any device.
//   - An ask gets the royalty that is due to its item's issuer.
//   - A buy of an ask that has moved names its latest successor.
//   - A buy cancels the wallet's asks from before it last parted with the item, and an ask is dated after that.
func (o *Owner) SendAs(ctx context.Context, reference string, draft intent.Intent) Sent {
	switch {
	case needsReference(draft.Kind) && isBlank(reference):
		return Sent{Err: fmt.Errorf(`%w: call SendAs(ctx, "order 7", draft)`, ErrNoReference)}
	case draft.Kind == intent.Pay:
		return o.Submit(ctx, reference, draft)
	case draft.Kind == intent.Cancel:
		return o.sendCancel(ctx, draft)
	case draft.Kind == intent.Ask:
		if err := o.addRoyalty(ctx, reference, &draft); err != nil {
			return Sent{Err: err}
		}

		if err := o.checkCheaper(ctx, reference, &draft, nil); err != nil {
			return Sent{Err: err}
		}

		return o.offer(ctx, reference, draft)
	case draft.Kind == intent.Session:
		sent := o.open(ctx, draft)
		if o.box != nil && sent.Resumed && sent.Err == nil && isLive(sent.Result) {
			o.box.noteContinued(o.File.Intents(), sent.Signed)
		}

		return sent
	case draft.Kind == intent.Revoke:
		return o.revoke(ctx, draft)
	case draft.Kind == intent.Buy && draft.Ask != nil:
		return o.buy(ctx, draft)
	}

	return o.Submit(ctx, "", draft)
}

func (o *Owner) buy(ctx context.Context, draft intent.Intent) Sent {
	ask, err := o.Node.AskToBuy(ctx, o.File, *draft.Ask)
	if err != nil {
		return Sent{Err: err}
	}

	if draft.Signer == nil {
		// A node that does not know the ask refuses the buy, and says why.
		if err := o.cancelOldAsks(ctx, &draft); err != nil && !errors.Is(err, ErrUnknown) {
			return Sent{Err: fmt.Errorf("cancelling the wallet's old asks for the item: %w", err)}
		}
	}

	draft.Ask = &ask

	return o.Submit(ctx, "", draft)
}

func (o *Owner) sendCancel(ctx context.Context, cancel intent.Intent) Sent {
	latest, err := o.endOffer(&cancel)
	if err != nil {
		return Sent{Err: err}
	}

	if latest != nil {
		cancel.Nonce = latest.Nonce
	}

	return o.sendAsItIs(ctx, &cancel)
}

// endOffer ends the offer that has the nonce of an intent. It returns its latest ask, if the outbox has one.
func (o *Owner) endOffer(i *intent.Intent) (*intent.Signed, error) {
	if o.EndOffer == nil || i.Signer != nil {
		return nil, nil
	}

	return o.EndOffer(i.From, i.Nonce)
}

func (o *Owner) sendAsItIs(ctx context.Context, i *intent.Intent) Sent {
	signed, err := o.Sign(i)
	if err != nil {
		return Sent{Err: err}
	}

	id, err := signed.ID(o.File.Intents())
	if err != nil {
		return Sent{Err: err}
	}

	results, err := o.Node.Submit(ctx, []*intent.Signed{signed})
	if err != nil {
		return Sent{Signed: signed, Err: err}
	}

	results[0].ID = &id

	return Sent{Result: results[0], Signed: signed}
}

// sideLifetime is the least lifetime of an intent that makes way for another, unless the network allows less.
const sideLifetime = 30 * time.Minute

// beside returns the frame of an intent that makes way for a draft.
func (o *Owner) beside(draft *intent.Intent, kind intent.Kind) intent.Intent {
	n := o.File.Intents()
	lifetime := min(max(int64(sideLifetime.Seconds()), n.Lifetime), n.MaxAge.Default)

	return intent.Intent{
		Network: n.Hash, Kind: kind, From: draft.From, Created: draft.Created, Expires: draft.Created + lifetime,
	}
}

// cancel cancels intents for the sake of a draft, and returns the last cancel, or nil. It skips those that have ended
// or are being cancelled.
func (o *Owner) cancel(ctx context.Context, draft *intent.Intent, list ...shown) (last *Sent, err error) {
	for _, old := range list {
		i := o.beside(draft, intent.Cancel)
		i.Nonce = old.signed.Nonce

		sent := o.sendCancel(ctx, i)
		if sent.isTooLate() {
			continue
		}

		if err := sent.failure(); err != nil {
			return nil, fmt.Errorf("cancelling %s: %w", old.ID, err)
		}

		last = &sent
	}

	return last, nil
}

// failure returns the error or the refusal of a wish, or nil.
func (s *Sent) failure() error {
	if s.Err == nil && s.Code != "" {
		return &intent.Error{Code: s.Code, Field: s.Field, Detail: s.Detail}
	}

	return s.Err
}

// settles waits for the end of one intent, without its successors, and reports whether it has settled.
func (o *Owner) settles(ctx context.Context, id intent.ID) (bool, error) {
	check := o.Node.provenState(ctx, o.File, Settled)

	s, err := o.Node.await(ctx, &trail{named: id, latest: id, isExact: true}, string(Settled), "", nil, check, check)
	if errors.Is(err, ErrStalled) {
		return false, nil
	}

	return err == nil && s.State == Settled, err
}

// A shown is a status whose intent is verified.
type shown struct {
	*IntentStatus
	signed *intent.Signed
}

// isHeld reports whether a cancel comes too late, unless the intent's height becomes void.
func (s shown) isHeld() bool { return s.State != Pending || len(s.Confirmed) > 0 }

func (o *Owner) show(ctx context.Context, id intent.ID) (shown, error) {
	s, err := o.Node.agreedStatus(ctx, o.File, id)
	if err != nil {
		return shown{}, err
	}

	signed, err := s.signedIntent(o.File.Intents())

	return shown{IntentStatus: s, signed: signed}, err
}

// showOwn returns those of some intents that a wallet has signed itself and that are not dropped. If one is
// unreadable, it returns the others with ErrUnreadable.
func (o *Owner) showOwn(ctx context.Context, wallet intent.Key, ids []intent.ID) (list []shown, err error) {
	var unreadable error

	for _, id := range ids {
		switch s, err := o.show(ctx, id); {
		case errors.Is(err, ErrUnknown): // It was evicted meanwhile.
		case errors.Is(err, ErrUnreadable):
			unreadable = err
		case err != nil:
			return nil, err
		case s.State != Dropped && s.signed.From == wallet && s.signed.Signer == nil:
			list = append(list, s)
		}
	}

	return list, unreadable
}
