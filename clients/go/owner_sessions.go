package client

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	drafts "github.com/phantom-paradox/paradox/clients/go/draft"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/ledger"
)

// A keyState has a wallet's sessions, and its unsettled intents about one key.
type keyState struct {
	listed         []listedSession
	opens, revokes []shown
	// budgeted has the keys that are about to get a standing session.
	budgeted []intent.Key
	// unreadable is set if an intent of a later format may be missing from opens or revokes.
	unreadable error
}

func (k *keyState) lists(key intent.Key) bool {
	return slices.ContainsFunc(k.listed, func(s listedSession) bool { return s.Key == key })
}

// readKey returns the state of the key that a session or a revoke names.
func (o *Owner) readKey(ctx context.Context, draft *intent.Intent) (*keyState, error) {
	w, err := o.Node.Wallet(ctx, draft.From)
	if err != nil {
		return nil, err
	}

	ids := w.PendingRevokes
	for _, s := range w.PendingSessions {
		if s.Key == *draft.To {
			ids = append(ids, s.ID)
		}
	}

	var budgeted []intent.Key

	for _, s := range w.PendingStandingSessions {
		budgeted = append(budgeted, s.Key)

		if s.Key == *draft.To {
			ids = append(ids, s.ID)
		}
	}

	list, err := o.showOwn(ctx, draft.From, ids)
	if err != nil && !errors.Is(err, ErrUnreadable) {
		return nil, err
	}

	ofKind := func(kind intent.Kind) []shown {
		return only(list, func(s shown) bool { return s.signed.Kind == kind && *s.signed.To == *draft.To })
	}

	return &keyState{
		listed: allSessions(w), opens: ofKind(intent.Session), revokes: ofKind(intent.Revoke), budgeted: budgeted,
		unreadable: err,
	}, nil
}

func only[T any](list []T, keep func(T) bool) []T {
	return slices.DeleteFunc(slices.Clone(list), func(x T) bool { return !keep(x) })
}

func (o *Owner) open(ctx context.Context, draft intent.Intent) Sent {
	if !draft.IsStanding() {
		draft.Actions = drafts.WithCancel(draft.Actions)
	}

	k, err := o.readKey(ctx, &draft)
	if err != nil {
		return Sent{Err: fmt.Errorf("reading the wallet's sessions: %w", err)}
	}

	// A second revoke that has found no session would end the new one.
	if _, err := o.cancel(ctx, &draft, only(k.revokes, shown.Stalled)...); err != nil {
		return Sent{Err: err}
	}

	if at := slices.IndexFunc(k.opens, func(s shown) bool { return k.isRepeated(s, &draft) }); at >= 0 {
		return k.opens[at].asResumed()
	}

	if draft.Replaces != 0 { // It needs no room, and is valid only for the session that it names.
		return o.Submit(ctx, "", draft)
	}

	if k.hasLiveSession(&draft) {
		return o.besideSession(ctx, k, draft)
	}

	stalled := k.stalledTwins(&draft)
	if err := o.cancelStalled(ctx, &draft, stalled); err != nil {
		return Sent{Err: err}
	}

	key, needsRoom := k.spentKey(&draft)
	if needsRoom {
		revoke := o.beside(&draft, intent.Revoke)
		revoke.To = &key

		sent := o.revoke(ctx, revoke)
		if err = sent.failure(); err == nil {
			_, err = o.settles(ctx, *sent.ID)
		}

		if err != nil {
			return Sent{Signed: sent.Signed, Err: fmt.Errorf("revoking the spent key %s to make room: %w", key, err)}
		}
	}

	dated := o.afterThisSecond(ctx, draft)
	if needsRoom || len(stalled) > 0 || dated.Created != draft.Created {
		return o.submitAfterWait(ctx, dated)
	}

	return o.Submit(ctx, "", draft)
}

// stalledTwins returns the stalled openings with a draft's terms, unless its key has a session that it can still use.
func (k *keyState) stalledTwins(draft *intent.Intent) []shown {
	isUsable := func(s listedSession) bool {
		return s.Key == *draft.To && s.Mint == *draft.Mint && !s.isSpent() && s.Revoke == ""
	}
	if slices.ContainsFunc(k.listed, isUsable) {
		return nil
	}

	return only(k.opens, func(s shown) bool { return s.Stalled() && sameTerms(s.signed.Intent, *draft) })
}

// cancelStalled cancels openings, and waits for that. The outbox keeps their nonce for the draft until a receipt
// shows that a cancel has used it, so a false report of a stall cannot open two sessions.
func (o *Owner) cancelStalled(ctx context.Context, draft *intent.Intent, openings []shown) error {
	last, err := o.cancel(ctx, draft, openings...)
	if last == nil {
		return err
	}

	if _, err := o.settles(ctx, *last.ID); err != nil {
		return fmt.Errorf("waiting for the cancel of a stalled opening: %w", err)
	}

	return nil
}

// submitAfterWait submits an opening, unless another approval has given its key a session meanwhile.
func (o *Owner) submitAfterWait(ctx context.Context, dated intent.Intent) Sent {
	k, err := o.readKey(ctx, &dated)
	if err != nil {
		return Sent{Err: fmt.Errorf("reading the wallet's sessions: %w", err)}
	}

	if k.hasLiveSession(&dated) {
		return o.besideSession(ctx, k, dated)
	}

	return o.Submit(ctx, "", dated)
}

// afterThisSecond moves a session of this second to the next one if it may get a lower nonce than a revoke before it.
// Within one second the nonces decide, so that revoke would supersede it.
func (o *Owner) afterThisSecond(ctx context.Context, draft intent.Intent) intent.Intent {
	now := time.Now().Unix()
	if draft.Created > now || draft.Created < now-1 || !o.hasNonceGap(ctx, draft.From) {
		return draft
	}

	draft.Created++
	draft.Expires++

	if draft.IsStanding() {
		draft.Ends++
	}

	pause(ctx, time.Until(time.Unix(draft.Created, 0)))

	return draft
}

// hasLiveSession reports whether a node is sure to refuse a session, because its key has one that is not used up.
func (k *keyState) hasLiveSession(draft *intent.Intent) bool {
	return slices.ContainsFunc(k.listed, func(s listedSession) bool {
		isEnding := s.isSpent() || s.Revoke != "" || s.Expires <= draft.Created+clockTolerance
		return s.Key == *draft.To && s.Mint == *draft.Mint && !s.Confirmed && !isEnding
	})
}

// findArrived returns an intent that equals a draft, has had no answer, and has reached the node all the same. It
// returns nil unless there is one that still serves.
func (o *Owner) findArrived(ctx context.Context, draft *intent.Intent, serves func(shown) bool) *Sent {
	if o.Unanswered == nil {
		return nil
	}

	for _, signed := range o.Unanswered() {
		if !sameTerms(signed.Intent, *draft) {
			continue
		}

		s, err := o.show(ctx, idOf(o.File.Intents(), &signed.Intent))
		if err == nil && s.State != Dropped && !s.Stalled() && serves(s) {
			sent := s.asResumed()
			results := []Result{sent.Result}

			o.Node.proveResults(ctx, []*intent.Signed{signed}, results)
			sent.Result = results[0]

			return &sent
		}
	}

	return nil
}

// besideSession returns the result of an opening whose key has a session. That is a success only if it is the very
// session of a call that has had no answer.
func (o *Owner) besideSession(ctx context.Context, k *keyState, draft intent.Intent) Sent {
	isListed := func(opening shown) bool {
		return slices.ContainsFunc(k.listed, func(s listedSession) bool {
			return s.Key == *draft.To && s.Mint == *draft.Mint && s.Expires == opening.signed.SessionEnd()
		})
	}

	if sent := o.findArrived(ctx, &draft, isListed); sent != nil {
		return *sent
	}

	return o.withhold(ctx, draft)
}

// findRevoke returns a revoke that has had no answer, and ends all that its key has. A second one would find no
// session, and stay pending until it ends the next.
func (o *Owner) findRevoke(ctx context.Context, draft *intent.Intent) *Sent {
	return o.findArrived(ctx, draft, func(revoke shown) bool {
		k, err := o.readKey(ctx, draft)
		if err != nil || k.unreadable != nil {
			return false
		}

		if revoke.State == Settled {
			return !k.lists(*draft.To) && len(k.opens) == 0
		}

		isListed := slices.ContainsFunc(k.revokes, func(s shown) bool { return s.ID == revoke.ID })
		isLater := func(s shown) bool {
			age := revoke.signed.Created - s.signed.Created
			return age < 0 || (age == 0 && s.signed.Nonce > revoke.signed.Nonce)
		}

		return isListed && !slices.ContainsFunc(k.opens, isLater)
	})
}

// withhold returns a node's refusal of a second session without submitting it. A node could keep the signature, and
// renew the key with it later. The draft is still signed, because callers expect a refusal to have its intent.
func (o *Owner) withhold(ctx context.Context, draft intent.Intent) Sent {
	nonces, err := o.Node.Nonce(ctx, draft.From, draft.From)
	if err != nil {
		return Sent{Err: fmt.Errorf("asking for the next nonce: %w", err)}
	}

	draft.Nonce = max(nonces.Next, nonces.Floor+1)

	signed, err := o.Sign(&draft)
	if err != nil {
		return Sent{Err: err}
	}

	id, err := signed.ID(o.File.Intents())
	detail := fmt.Sprintf("key %s has a session in this mint; revoke it first", draft.To)
	refusal := Result{ID: &id, Code: intent.SessionExists, Field: "to", Detail: detail}

	return Sent{Result: refusal, Signed: signed, Err: err}
}

// asResumed returns an intent that the node has as the result of a wish.
func (s shown) asResumed() Sent {
	return Sent{Result: Result{ID: &s.ID, State: s.State, Resumed: true}, Signed: s.signed, Resumed: true}
}

// isRepeated reports whether an unsettled session has a draft's terms, and can still serve for it.
func (k *keyState) isRepeated(first shown, draft *intent.Intent) bool {
	i := first.signed
	spent := func(s listedSession) bool { return s.Key == *i.To && s.Mint == *i.Mint && s.Confirmed && s.isSpent() }
	revokes := func(r shown) bool { return !r.Stalled() && r.signed.Created >= i.Created }
	over := first.Stalled() || i.Expires <= draft.Created || slices.ContainsFunc(k.revokes, revokes) ||
		(first.isHeld() && slices.ContainsFunc(k.listed, spent))

	return !over && sameTerms(i.Intent, *draft) && endsAlike(&i.Intent, draft)
}

// spentKey returns a key that has used up all of its sessions, if a draft needs the place of one. It is never a key
// with a standing session in any mint.
func (k *keyState) spentKey(draft *intent.Intent) (key intent.Key, ok bool) {
	others := only(k.listed, func(s listedSession) bool {
		return s.Expires > draft.Created && (s.Key != *draft.To || s.Mint != *draft.Mint)
	})
	if len(others) < ledger.MaxSessions {
		return key, false
	}

	for _, s := range others {
		inUse := func(x listedSession) bool { return x.Key == s.Key && !x.isSpent() }
		if s.Key != *draft.To && !slices.ContainsFunc(others, inUse) && !slices.Contains(k.budgeted, s.Key) {
			return s.Key, true
		}
	}

	return key, false
}

func (o *Owner) revoke(ctx context.Context, draft intent.Intent) Sent {
	cancel, err := o.cancelSessions(ctx, &draft)
	if cancel != nil {
		return *cancel
	}

	if sent := o.findRevoke(ctx, &draft); sent != nil && err == nil {
		return *sent
	}

	sent := o.Submit(ctx, "", draft) // No error may keep a wallet from stopping a key.

	if err != nil && sent.failure() == nil {
		sent.Err = fmt.Errorf("the revoke %s is sent, but the key may have pending sessions; repeat it: %w", sent.ID, err)
	}

	return sent
}

// cancelSessions cancels the pending sessions of a key. If that leaves nothing to revoke, it returns the last cancel.
func (o *Owner) cancelSessions(ctx context.Context, revoke *intent.Intent) (*Sent, error) {
	k, err := o.readKey(ctx, revoke)
	if err != nil {
		return nil, err
	}

	free := only(k.opens, func(s shown) bool { return !s.isHeld() })
	prompt := o.File.Params.PromptSessions != 0
	revocable := k.lists(*revoke.To) || (prompt && len(free) < len(k.opens))

	// With prompt_sessions a node takes the revoke of a pending session, which must then open for the revoke to settle.
	// Of several, a leader may have taken any, so none is spared.
	if prompt && !revocable && slices.ContainsFunc(free, func(s shown) bool { return s.Pending == nil }) {
		revocable = true

		if len(free) == 1 {
			free = nil
		}
	}

	last, err := o.cancel(ctx, revoke, free...)
	if err != nil {
		return nil, err
	}

	if revocable || k.unreadable != nil {
		return nil, k.unreadable
	}

	for _, s := range k.opens {
		if opened, err := o.settles(ctx, s.ID); err != nil || opened {
			return nil, err
		}
	}

	return last, nil
}
