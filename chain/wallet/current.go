package wallet

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/gagliardetto/solana-go"

	"github.com/phantom-paradox/paradox/chain"
	"github.com/phantom-paradox/paradox/chain/vault"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/internal/backoff"
)

// An operation must also see what happened before it began. These are the slots that it can require for that.

const (
	// landingLife is for how long a wallet's last transaction binds its reads. An endpoint can invent a slot.
	landingLife = 10 * time.Minute
	// recheckDelay is the lag that [Client.Recheck] outwaits if the endpoint's own slot lags as much.
	recheckDelay = 3 * time.Second
)

// A landing is the slot of a wallet's last transaction, and the time at which the client saw it.
type landing struct {
	Slot uint64
	Seen time.Time
}

// lastLanding returns the slot of a wallet's last transaction that the client or its notes have lately seen, or 0.
func (c *Client) lastLanding(wallet solana.PublicKey) uint64 {
	var noted landing

	c.notes.read(c.noteName("landing", intent.Key(wallet)), &noted)
	known, _ := c.landings.Get(wallet)

	var slot uint64

	for _, l := range []landing{noted, known} {
		if time.Since(l.Seen).Abs() < landingLife {
			slot = max(slot, l.Slot)
		}
	}

	return slot
}

func (c *Client) rememberLanding(wallet solana.PublicKey, slot uint64) {
	if slot <= c.lastLanding(wallet) {
		return
	}

	l := landing{Slot: slot, Seen: time.Now()}
	c.landings.Add(wallet, l)
	c.notes.write(c.noteName("landing", intent.Key(wallet)), l)
}

// After is [Begin] for an operation whose reads also show the last transactions that the client has sent or relayed
// for some wallets. It asks no endpoint.
func (c *Client) After(ctx context.Context, wallets ...solana.PublicKey) context.Context {
	ctx, op := begin(ctx)
	for _, wallet := range wallets {
		op.require(c.lastLanding(wallet), true)
	}

	return ctx
}

// Current is [Client.After] for an operation that decides from its reads what to sign. They also reach the slot that
// the endpoint names at the operation's first call of Current.
func (c *Client) Current(ctx context.Context, wallets ...solana.PublicKey) (context.Context, error) {
	ctx, op := begin(c.After(ctx, wallets...))
	if began, _ := op.start(); !began.IsZero() {
		return ctx, nil
	}

	return ctx, c.requireSlot(ctx, nil)
}

// Newest is [Client.Current] at this moment, and by the word of all endpoints. It precedes the opening of an entry,
// which the program would do twice.
func (c *Client) Newest(ctx context.Context, wallets ...solana.PublicKey) (context.Context, error) {
	ctx = c.After(ctx, wallets...)

	return ctx, c.requireSlot(ctx, askEach(ctx, c, lifetimeWait, func(ctx context.Context, at chain.Client) uint64 {
		slot, _ := at.GetSlot(ctx, c.cfg.Commitment) // One that fails requires nothing.

		return slot
	}))
}

// requireSlot makes reads reach the slot that the endpoint names, and the newest of some others. Of more than two,
// that takes two endpoints, so that one alone cannot hold them all up.
func (c *Client) requireSlot(ctx context.Context, others []uint64) error {
	slot, err := c.cfg.RPC.GetSlot(ctx, c.cfg.Commitment)
	if err != nil {
		return fmt.Errorf("asking for the cluster's slot: %w", err)
	}

	if slices.Sort(others); len(others) > chain.AgreeingSources {
		others = others[:len(others)-1]
	}

	slot = slices.Max(append(others, slot))

	op := operationOf(ctx)
	op.require(slot, false)

	op.mu.Lock()
	defer op.mu.Unlock()

	if op.began.IsZero() {
		op.began = time.Now()
		op.first = slot
	}

	return nil
}

// start returns began and first.
func (op *operation) start() (time.Time, uint64) {
	op.mu.Lock()
	defer op.mu.Unlock()

	return op.began, op.first
}

// Recheck makes an operation's further reads reach a slot some seconds past its start, and waits for that long. Call
// it and read again before you believe that there is nothing to send: no transaction would fail if that were wrong.
// While the cluster is halted, those reads fail.
func (c *Client) Recheck(ctx context.Context) (context.Context, error) {
	ctx, err := c.Current(ctx)
	op := operationOf(ctx)

	op.mu.Lock()
	isDone := op.isRechecked
	op.mu.Unlock()

	if err != nil || isDone {
		return ctx, err
	}

	began, first := op.start()
	if err := backoff.Sleep(ctx, time.Until(began.Add(recheckDelay))); err != nil {
		return ctx, fmt.Errorf("waiting to read the vault again: %w", err)
	}

	op.require(first+1, false)

	_, err = c.Newest(ctx)

	op.mu.Lock()
	defer op.mu.Unlock()

	op.isRechecked = err == nil

	return ctx, err
}

// EntryToRequest returns an entry of which an amount is to be requested. If that request seems to stand already, it
// reads the entry again after [Client.Recheck].
func (c *Client) EntryToRequest(
	ctx context.Context, mint intent.Key, e *vault.Entry, amount uint64,
) (*vault.Entry, error) {
	if e.Requested != amount {
		return e, nil
	}

	ctx, err := c.Recheck(ctx)
	if err != nil {
		return nil, err
	}

	return c.EntryAt(ctx, mint, e.Number)
}
