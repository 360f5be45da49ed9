package client

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"slices"
	"time"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/network"
)

const (
	// upkeepTimeout bounds the wait for a group of cancels, in addition to the network's window.
	upkeepTimeout = 2 * time.Minute
	// cancelsAtOnce leaves the user some of the 64 cancels that a node pools for a wallet.
	cancelsAtOnce = 48
	// maxUpkeepRounds bounds how often one call frees nonces that others then take.
	maxUpkeepRounds = 16
)

// Upkeep lets an outbox cancel the resting intents that would leave a key without a free nonce, and offer its own
// asks again (docs/spec/resting.md). The call that does so waits until the cancels have settled.
type Upkeep struct {
	File *network.File
	// Sign signs cancels and asks with the key that signs the wishes.
	Sign func(*intent.Intent) (*intent.Signed, error)
	// Report receives each intent that was cancelled. By default it is logged with [slog.Warn].
	Report func(Displaced)
	// NoRetry leaves it to the caller to repeat the wishes that have found no nonce. Set it if a check must follow each
	// request for nonces, and runs only once per call.
	NoRetry bool
}

// Displaced reports an intent that an outbox has cancelled to free its key's nonces.
type Displaced struct {
	ID     intent.ID
	Intent *intent.Signed
	// Successor is the ask that makes the same offer again. If it is nil, Reason explains why there is none.
	Successor *intent.ID
	Reason    string
}

// String describes the event in a sentence.
func (d Displaced) String() string {
	what := describeResting(d.ID, d.Intent) + " was cancelled to free the key's nonces"
	if d.Successor != nil {
		return fmt.Sprintf("%s, and is on offer again as %s", what, d.Successor)
	}

	return fmt.Sprintf("%s, and has ended: %s", what, d.Reason)
}

func describeResting(id intent.ID, i *intent.Signed) string {
	if i.Kind == intent.Ask {
		return fmt.Sprintf("the ask %s for %s", id, i.Item)
	}

	return fmt.Sprintf("the %s %s", i.Kind, id)
}

// WithUpkeep returns a view of the outbox whose calls perform upkeep. Closing either closes both.
func (o *Outbox) WithUpkeep(u Upkeep) *Outbox {
	if u.Report == nil {
		u.Report = func(d Displaced) { slog.Warn("paradox: " + d.String()) }
	}

	if u.File != nil {
		o.node.rememberFile(u.File.Intents())
	}

	view := *o
	view.upkeep = &u

	return &view
}

// signingWith returns a view whose upkeep uses a signing function, and reports as before.
func (o *Outbox) signingWith(f *network.File, sign func(*intent.Intent) (*intent.Signed, error)) *Outbox {
	u := Upkeep{File: f, Sign: sign}
	if o.upkeep != nil {
		u.Report = o.upkeep.Report
	}

	return o.WithUpkeep(u)
}

// viewForUpkeep returns the view of a key's [Owner] if an ask may have blocked jobs without upkeep, and otherwise o.
func (o *Outbox) viewForUpkeep(key nonceKey, jobs []*job) *Outbox {
	stored, _ := o.owners.Load(key)
	view, ok := stored.(*Outbox)
	blockedByAsk := func(j *job) bool { return j.isBlocked() && o.askInTheWay(j.window) != nil }

	if ok && o.upkeep == nil && slices.ContainsFunc(jobs, blockedByAsk) {
		return view
	}

	return o
}

// askInTheWay returns an error if an ask holds the oldest nonce of a window, or may hold it.
func (o *Outbox) askInTheWay(w *Nonce) error {
	switch i := o.heldIntent(nonceKey{wallet: w.Wallet, signer: w.Signer, nonce: w.Floor + 1}); {
	case i == nil && w.Wallet == w.Signer:
		return fmt.Errorf("if an unsold ask holds the nonce %d, cancel it, or use Outbox.WithUpkeep", w.Floor+1)
	case i != nil && i.Kind == intent.Ask:
		return fmt.Errorf("the ask for %s holds the nonce %d; cancel it, or use Outbox.WithUpkeep", i.Item, i.Nonce)
	}

	return nil
}

// upkeepAfter performs the upkeep that the jobs of a key call for, and repeats those that have found no nonce.
func (o *Outbox) upkeepAfter(ctx context.Context, n *intent.Network, key nonceKey, jobs []*job) {
	// A revoke is urgent, so it does not continue an earlier upkeep.
	mayResume := func(j *job) bool {
		maySign := j.window != nil || j.Renew || j.RenewUnpaid
		isSent := j.Err == nil && maySign && j.Code == ""

		return isSent && j.Signed.Kind != intent.Revoke
	}

	if blocked := only(jobs, (*job).isBlocked); len(blocked) > 0 {
		o.retryWithRoom(ctx, n, key, blocked)
	} else if o.upkeep != nil && slices.ContainsFunc(jobs, mayResume) {
		o.resumeUpkeep(ctx, key)
	}
}

// retryWithRoom frees nonces for blocked jobs, and repeats them. Concurrent calls can take those nonces first, so it
// goes on while the floor rises.
func (o *Outbox) retryWithRoom(ctx context.Context, n *intent.Network, key nonceKey, blocked []*job) {
	var cause error

	for range maxUpkeepRounds {
		floor := blocked[0].window.Floor
		cause = o.makeRoomFor(ctx, key, blocked[0])

		if o.upkeep == nil || o.upkeep.NoRetry {
			break
		}

		for _, j := range blocked {
			j.Err = nil
		}

		o.runJobs(ctx, n, blocked)

		blocked = only(blocked, (*job).isBlocked)
		if len(blocked) == 0 || blocked[0].window.Floor <= floor {
			break
		}
	}

	for _, j := range blocked {
		if cause != nil {
			j.Err = fmt.Errorf("%w: %w", j.Err, cause)
		}
	}
}

// isBlocked reports whether a job has found no nonce.
func (j *job) isBlocked() bool { return j.window != nil && errors.Is(j.Err, ErrNonceWindowFull) }

// makeRoomFor frees a nonce for a job. Without upkeep, it only returns an error if an ask may be the cause.
func (o *Outbox) makeRoomFor(ctx context.Context, key nonceKey, j *job) error {
	if o.upkeep == nil {
		return o.askInTheWay(j.window)
	}

	o.mu.Lock()
	draft, err := j.Draft(j.window.Floor + 1)
	o.mu.Unlock()

	if err != nil {
		return err
	}

	return o.makeRoom(ctx, key, draft.Kind, o.hasFreeNonce)
}

// A keeper performs the upkeep of one key. Its caller holds the outbox's upkeepTurn.
type keeper struct {
	*Outbox
	owner *Owner
	// key has the nonce 0.
	key nonceKey
	// floorLag is zero once an unused nonce is known to hold the floor back.
	floorLag time.Duration
}

func (o *Outbox) keeperOf(key nonceKey) *keeper {
	owner := &Owner{Node: o.node, File: o.upkeep.File, Sign: o.upkeep.Sign}
	return &keeper{Outbox: o, key: key, owner: owner, floorLag: floorLag}
}

func (k *keeper) keyAt(nonce uint64) nonceKey {
	return nonceKey{wallet: k.key.wallet, signer: k.key.signer, nonce: nonce}
}

// resumeUpkeep continues an interrupted upkeep. It waits neither for a height nor for another call's upkeep.
func (o *Outbox) resumeUpkeep(ctx context.Context, key nonceKey) {
	select {
	case o.upkeepTurn <- struct{}{}:
		defer func() { <-o.upkeepTurn }()

		if err := o.keeperOf(key).finishAll(ctx, false); err != nil {
			slog.Warn("paradox: freeing the key's nonces is left to a later call", "err", err)
		}
	default:
	}
}

// makeRoom runs when a key has no nonce for an intent of a kind. Its error names what holds the oldest nonce.
func (o *Outbox) makeRoom(ctx context.Context, key nonceKey, kind intent.Kind, hasRoom func(*Nonce) bool) error {
	select {
	case o.upkeepTurn <- struct{}{}:
		defer func() { <-o.upkeepTurn }()
	case <-ctx.Done():
		return ctx.Err()
	}

	k := o.keeperOf(key)
	if err := k.finishAll(ctx, true); err != nil {
		return err
	}

	// Asks that are offered again can take all nonces that their cancels have freed, so a second pass may be needed.
	for range 2 {
		w, err := k.window(ctx)
		if err != nil || hasRoom(w) {
			return err
		}

		if err := k.unblock(ctx, w, kind); err != nil {
			return err
		}
	}

	return nil
}

func (k *keeper) window(ctx context.Context) (*Nonce, error) {
	w, err := k.node.agreedNonce(ctx, k.key.wallet, k.key.signer)
	if err != nil {
		return nil, err
	}

	w.Wallet = k.key.wallet
	w.Signer = k.key.signer

	return w, nil
}

func (o *Outbox) hasFreeNonce(w *Nonce) bool {
	o.mu.Lock()
	defer o.mu.Unlock()

	_, err := o.freeNonce(w)

	return err == nil
}

func (k *keeper) withTimeout(ctx context.Context) (context.Context, context.CancelFunc) {
	return context.WithTimeout(ctx, upkeepTimeout+time.Duration(k.owner.File.Params.MaxWait)*time.Millisecond)
}
