package meeting

import (
	"cmp"
	"context"
	"crypto/ed25519"
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/libp2p/go-libp2p/core/host"

	"github.com/phantom-paradox/paradox/cli/internal/ceremony"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/internal/notify"
	"github.com/phantom-paradox/paradox/network"
)

// partingTime is how long a host that has broken off stays, for its guests to learn of it.
const partingTime = 3 * pollEvery

// ErrCorrected means that a corrected card has ended the draft. The meeting continues with Gather.
var ErrCorrected = errors.New("a founder has corrected a card")

// HostConfig is what the first founder brings to a meeting.
type HostConfig struct {
	Key  ed25519.PrivateKey
	Card *network.Card // Card is the host's own. Its first address goes into the invitation.
	// File is the draft without members, or the network file of a founding that only has to be delivered.
	File   *network.File
	Listen string // Listen is a TCP multiaddr.
	// Only has the keys that may ask. If it is empty, anyone with the invitation may.
	Only []intent.Key
}

// A Host is the first founder's side of a meeting. Call Gather, Collect and Deliver in this order.
type Host struct {
	cfg     HostConfig
	secret  string
	peer    host.Host
	changed notify.Notifier

	mu    sync.Mutex
	table table
}

// Open begins to listen for guests. The caller must call Close.
func Open(cfg HostConfig) (h *Host, err error) {
	h = &Host{cfg: cfg, secret: secretOf(cfg.Key, cfg.File.Name), changed: notify.New()}
	h.table = newTable(cfg)

	h.peer, err = listen(cfg.Key, cfg.Listen, func(from intent.Key, r *request) answer {
		h.mu.Lock()
		defer h.mu.Unlock()
		defer h.changed.Notify()

		return h.table.respond(h.secret, from, r)
	})
	return h, err
}

// Invitation returns the word that the other founders need.
func (h *Host) Invitation() string { return h.secret + "@" + h.cfg.Card.Addresses[0] }

// await calls done with the table locked, after each request, until it reports true or the founding ends.
func (h *Host) await(ctx context.Context, done func(*table) bool) error {
	for {
		h.mu.Lock()
		ended := h.table.ended
		ok := ended == nil && done(&h.table)
		h.mu.Unlock()

		if ok || ended != nil {
			return ended
		}

		select {
		case <-h.changed:
		case <-ctx.Done():
			return ctx.Err()
		}
	}
}

// awaitDraft is await, and returns ErrCorrected if the draft is withdrawn.
func (h *Host) awaitDraft(ctx context.Context, done func(*table) bool) (err error) {
	ended := h.await(ctx, func(t *table) bool {
		if t.file == nil {
			err = ErrCorrected
		}
		return err != nil || done(t)
	})
	return cmp.Or(ended, err)
}

// Gather calls accept for each card that comes, until the draft has a number of founders. It returns the
// draft and its code. note gets the reason for which a card cannot be a founder's.
func (h *Host) Gather(
	ctx context.Context, founders int, accept func(*network.Card) (bool, error), note func(error),
) (*network.File, string, error) {
	for {
		f, next, err := h.nextCard(ctx, founders)
		if err != nil {
			return nil, "", err
		}

		if next == nil {
			var code string

			err := h.awaitDraft(ctx, func(t *table) bool {
				code = t.reveal()
				return code != ""
			})
			return f, code, err
		}

		if err := h.consider(f, next, accept, note); err != nil {
			return nil, "", err
		}
	}
}

// nextCard returns the draft so far, and waits for a card. If the draft has all founders, it proposes it instead,
// before a card can be withdrawn.
func (h *Host) nextCard(ctx context.Context, founders int) (f *network.File, next *seat, err error) {
	ended := h.await(ctx, func(t *table) bool {
		complete := len(t.founders) >= founders
		outdated := slices.ContainsFunc(t.founders, func(s *seat) bool { return s.outdated })
		if (complete && outdated) || (!complete && t.next() == nil) {
			return false
		}

		f, err = t.draft(*h.cfg.File)
		if complete && err == nil {
			t.propose(f)
		} else {
			next = t.next()
		}
		return true
	})
	return f, next, cmp.Or(ended, err)
}

// consider makes a guest a founder if its card fits the draft and is accepted.
func (h *Host) consider(f *network.File, next *seat, accept func(*network.Card) (bool, error), note func(error)) error {
	refusal := ""

	if unfit := ceremony.AddCard(f, next.card); unfit != nil {
		note(unfit)
		refusal = unfit.Error()
	} else if ok, err := accept(next.card); err != nil {
		return err
	} else if !ok {
		refusal = refusedCard
	}

	h.mu.Lock()
	defer h.mu.Unlock()

	h.table.decide(next, refusal)
	return nil
}

// Collect signs the draft, and returns the network file once every guest has signed it too.
func (h *Host) Collect(ctx context.Context) (*network.File, error) {
	var f network.File

	err := h.awaitDraft(ctx, func(t *table) bool {
		f = *t.file
		f.Signatures = slices.Clone(f.Signatures)
		return len(f.Signatures) == len(f.Members)-1
	})
	if err != nil {
		return nil, err
	}
	return &f, f.AddSignature(f.Sign(h.cfg.Key))
}

// Deliver gives the guests the signatures of a network file, until all have it or ctx ends. It returns the
// names of those who have not confirmed.
func (h *Host) Deliver(ctx context.Context, f *network.File) (missing []string) {
	h.mu.Lock()
	h.table.release(f)
	h.mu.Unlock()

	_ = h.await(ctx, func(t *table) bool { // The result says who is left when ctx ends.
		missing = t.unconfirmed()
		return len(missing) == 0
	})
	return missing
}

// BreakOff tells the guests that ask within the next moments that the founding has ended.
func (h *Host) BreakOff(ctx context.Context) {
	h.mu.Lock()
	if h.table.ended == nil {
		h.table.ended = fmt.Errorf("%s has broken it off", h.cfg.Card.Name)
	}
	h.mu.Unlock()

	select {
	case <-time.After(partingTime):
	case <-ctx.Done():
	}
}

// Close stops listening.
func (h *Host) Close() error { return h.peer.Close() }
