package admission

import (
	"context"
	"crypto/ed25519"
	"fmt"
	"log/slog"
	"time"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/internal/backoff"
	"github.com/phantom-paradox/paradox/internal/failurelog"
	"github.com/phantom-paradox/paradox/internal/usererr"
	"github.com/phantom-paradox/paradox/ledger"
	"github.com/phantom-paradox/paradox/network"
)

const (
	// heartbeatGrace is how far a leader's clock may lag behind this node's. After that time, the next
	// header's time has reached the expiry.
	heartbeatGrace = 2 * time.Second
	// minHeartbeatInterval is the least time from a settled header to a heartbeat, unless the network's
	// max_wait_ms is longer. It bounds the heights that expiring intents cause.
	minHeartbeatInterval = 10 * time.Second
	// heartbeatRetry is the number of intervals after which a member repeats an attempt without effect.
	heartbeatRetry = 3
	// openTimeout bounds one attempt to open the member's entry.
	openTimeout = 2 * time.Minute
)

// HeartbeatConfig has the parts that a Heartbeat needs. All fields are required.
type HeartbeatConfig struct {
	File     *network.File
	Key      ed25519.PrivateKey // Key is the node's member key.
	Admitter *Admitter
	Logger   *slog.Logger

	// Opening returns the state at the newest cut. It returns nil while the node is behind or its clock
	// is unconfirmed, and while a decided height waits for the chain.
	Opening func() *ledger.Opening
	// OpenEntry opens an entry in the vault for an owner that has none.
	OpenEntry func(ctx context.Context, owner intent.Key) error
}

// A Heartbeat causes a height on a quiet network when an expired intent waits for its final answer,
// which only the time of a settled header can give. An empty batch is not valid, so the member signs a
// cancel of nothing, with its member key as the wallet (docs/decisions/0007-dropped.md).
type Heartbeat struct {
	cfg      HeartbeatConfig
	self     intent.Key
	interval time.Duration

	// height is the settled height for which due holds.
	height uint64
	// due is the time of the next attempt. It is zero while no expired intent waits.
	due time.Time
	// opened is true from the opening of the member's entry until the state shows it.
	opened   bool
	failures failurelog.Failures
}

// NewHeartbeat returns a Heartbeat; Run runs it.
func NewHeartbeat(cfg HeartbeatConfig) *Heartbeat {
	return &Heartbeat{
		cfg: cfg, self: intent.Key(cfg.Key.Public().(ed25519.PublicKey)),
		interval: max(minHeartbeatInterval, time.Duration(cfg.File.Params.MaxWait)*time.Millisecond),
	}
}

// Run submits heartbeats as they become due, until ctx ends.
func (h *Heartbeat) Run(ctx context.Context) error {
	for h.wait(ctx); ctx.Err() == nil; h.wait(ctx) {
		now := h.cfg.Admitter.Clock()
		if err := h.step(ctx, now); err != nil && ctx.Err() == nil {
			if level, news := h.failures.Record(now, "heartbeat"); news {
				h.cfg.Logger.Log(ctx, level, "expired intents wait for a height, and this member cannot cause one",
					"err", err)
			}
		}
	}
	return nil
}

// wait returns when a step may have something to do: at the next attempt, or at the next second in
// which an intent can expire. While no intent waits, it sleeps until one comes.
func (h *Heartbeat) wait(ctx context.Context) {
	a := h.cfg.Admitter
	if op := h.cfg.Opening(); op != nil && a.Pool.Stats().Intents == 0 && a.peerExpiry.Load() <= op.MinTime() {
		select {
		case <-ctx.Done():
		case <-a.arrived:
		}
	}

	now := a.Clock()
	next := time.Unix(now.Unix()+1, 0)
	if h.due.After(now) && h.due.Before(next) {
		next = h.due
	}
	_ = backoff.Sleep(ctx, next.Sub(now)) // the caller checks ctx
}

// step opens the member's entry or submits a heartbeat, if that is due.
func (h *Heartbeat) step(ctx context.Context, now time.Time) error {
	op := h.cfg.Opening()
	if op == nil || !h.isDue(op, now) {
		return nil
	}
	hasEntry, err := op.HasEntry(h.self)
	if err != nil {
		return fmt.Errorf("looking for the entry of %s: %w", h.self, err)
	}

	switch {
	case !hasEntry:
		return h.openEntry(ctx, now)
	case h.opened: // the other members must see the entry too, or they ignore the heartbeat
		h.opened, h.due = false, now.Add(heartbeatGrace)
		return nil
	}

	h.due = now.Add(heartbeatRetry * h.interval)
	return h.submit(ctx, op, now)
}

// isDue reports whether it is this member's turn to cause a height. Members follow each other by the
// takeover delay, so the first that runs usually acts alone.
func (h *Heartbeat) isDue(op *ledger.Opening, now time.Time) bool {
	place := network.IndexOf(op.Members(), h.self)
	if place < 0 || !h.cfg.Admitter.awaitsHeight(op.MinTime(), now.Unix()) {
		h.due = time.Time{}
		return false
	}

	if h.due.IsZero() || h.height != op.SettledHeight() {
		wait := max(heartbeatGrace, time.Unix(op.MinTime(), 0).Add(h.interval).Sub(now))
		turn := time.Duration(int64(place)*h.cfg.File.Params.TakeoverDelay) * time.Millisecond
		h.height, h.due = op.SettledHeight(), now.Add(wait+turn)
	}
	return !now.Before(h.due)
}

// openEntry opens the member's entry, unless it has done so and the state does not show that yet.
func (h *Heartbeat) openEntry(ctx context.Context, now time.Time) error {
	if h.opened && now.Sub(h.due) < openTimeout {
		return nil
	}
	ctx, cancel := context.WithTimeout(ctx, openTimeout)
	defer cancel()

	err := h.cfg.OpenEntry(ctx, h.self)
	h.opened, h.due = err == nil, now
	if err != nil {
		h.due = now.Add(min(h.interval, failurelog.Time/2))
		return usererr.Remedy(fmt.Errorf("opening an entry for its key: %w", err),
			"anyone can open it with `paradox wallet open %s`", h.self)
	}
	return nil
}

// submit pools a cancel of the lowest nonce that the member has not used.
func (h *Heartbeat) submit(ctx context.Context, op *ledger.Opening, now time.Time) error {
	window, err := op.NonceWindow(h.self, h.self)
	if err != nil {
		return fmt.Errorf("reading the nonces of %s: %w", h.self, err)
	}
	a := h.cfg.Admitter
	pooled := a.Pool.WalletNonces(h.self, h.self)

	signed, err := intent.Sign(h.cfg.Key, a.Network, intent.Intent{
		Kind: intent.Cancel, From: h.self, Nonce: window.Next(func(n uint64) bool { return pooled[n] }),
		Created: now.Unix(), Expires: now.Unix() + h.cfg.File.MaxAge.Default,
	})
	if err != nil {
		return fmt.Errorf("signing a heartbeat: %w", err)
	}

	verdicts, err := a.Submit(ctx, []*intent.Signed{signed})
	if err == nil && verdicts[0].Err != nil {
		err = verdicts[0].Err
	}
	if err != nil {
		return fmt.Errorf("submitting a heartbeat: %w", err)
	}
	h.failures.Passed()
	return nil
}

// awaitsHeight reports whether an intent here or at a peer has expired by now, but not by the time of
// the settled header. Times are unix seconds.
func (a *Admitter) awaitsHeight(settled, now int64) bool {
	if noted := a.peerExpiry.Load(); noted > now { // by a clock that was ahead; it would cause heights until then
		a.peerExpiry.CompareAndSwap(noted, now)
	}
	return a.peerExpiry.Load() > settled || a.Pool.HasExpiring(settled+1, now+1)
}

// noteExpired notes the expiry of a gossiped intent that came too late. The peer may be the only node
// that holds it, and may be unable to cause a height.
func (a *Admitter) noteExpired(i *intent.Signed) {
	for old := a.peerExpiry.Load(); old < i.Expires; old = a.peerExpiry.Load() {
		a.peerExpiry.CompareAndSwap(old, i.Expires)
	}
	a.arrived.Notify()
}
