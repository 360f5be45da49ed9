package api

import (
	"context"
	"net/http"
	"time"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/node/api/param"
	"github.com/phantom-paradox/paradox/wire"
)

const (
	// confirmWait bounds a request's wait for a confirmation. It covers the pause in which a height
	// settles, and is half of what the clients allow for an answer.
	confirmWait = 5 * time.Second
	// waitShare is the part of the connections that waiting requests may hold: one in waitShare.
	waitShare = 2
)

// A WindowBackend also reports confirmations, which a network with a window makes.
type WindowBackend interface {
	// HasWindow reports whether the network confirms intents.
	HasWindow() bool
	// AwaitConfirmed returns once each intent is confirmed, accepted or has ended, or when ctx ends.
	AwaitConfirmed(ctx context.Context, ids []intent.ID)
	// Confirmation returns the proof of a confirmed intent that is not settled, and otherwise nil.
	Confirmation(id intent.ID) (*wire.Confirmation, error)
}

// A WindowEvent is the data of the events `confirmed` and `voided`. Its JSON is that of its summary.
type WindowEvent interface {
	Summary() wire.Window
	// Movements returns the intents that concern a wallet, of those after the window's first skip.
	Movements(wallet intent.Key, skip int) []wire.StatementIntent
}

// WaitIn has the parameter of a request that can wait for a confirmation.
type WaitIn struct {
	Wait string `query:"wait" enum:"confirmed"`
}

// waits reports whether a request waits. A network without a window ignores the parameter.
func (s *Server) waits(in WaitIn) (bool, error) {
	if s.window == nil {
		return false, nil
	}
	return in.Wait != "", param.OneOf("wait", in.Wait, "confirmed")
}

// awaitConfirmed waits for intents, for at most confirmWait. It returns at once if too many requests
// wait already: their answers are true either way, and the client asks again.
func (s *Server) awaitConfirmed(ctx context.Context, r *http.Request, ids ...intent.ID) {
	leave, ok := s.longRequests(ctx, &s.waiters).enterAs(s.limits.clientOf(r))
	if !ok {
		return
	}
	defer leave()

	ctx, cancel := context.WithTimeout(ctx, confirmWait)
	defer cancel()
	go func() {
		select {
		case <-s.closing:
			cancel()
		case <-ctx.Done():
		}
	}()
	s.window.AwaitConfirmed(ctx, ids)
}

// confirm waits for the pending intents among the results, and adds what became of them. It does not
// wait for an ask, which is confirmed with its purchase.
func (s *Server) confirm(ctx context.Context, r *http.Request, all []parsed, results []wire.Result) {
	var ids []intent.ID
	for i, result := range results {
		if result.State == wire.Pending && all[i].signed.Kind != intent.Ask {
			ids = append(ids, *result.ID)
		}
	}
	s.awaitConfirmed(ctx, r, ids...)

	for i := range results {
		result := &results[i]
		if result.State != wire.Pending && result.State != wire.Accepted {
			continue
		}

		// The intents are pooled, so a failed read must not turn the answer into an error.
		if status, err := s.backend.Intent(ctx, *result.ID); err == nil {
			result.State, result.Pending, result.Confirmed = status.State, status.Pending, status.Confirmed
			result.Voided = status.Voided
		}
	}
}

// newlyConfirmed reports whether an intent has a confirmation that its status lacks.
func (s *Server) newlyConfirmed(status *wire.IntentStatus) bool {
	if s.window == nil || status.Confirmed != nil {
		return false
	}
	c, err := s.window.Confirmation(status.ID)
	return c != nil && err == nil
}

// walletWindow returns an event of a window as it concerns a wallet, and whether it does. seen is the
// window as the stream last saw it, and is updated.
func walletWindow(kind wire.EventKind, e WindowEvent, wallet intent.Key, seen *wire.Window) (wire.Event, bool) {
	w, skip := e.Summary(), 0
	if kind == wire.EventConfirmed && w.Height == seen.Height && w.Generation == seen.Generation {
		skip = seen.Intents
	}
	*seen = w

	list := e.Movements(wallet, skip)
	data := wire.WalletEvent{Wallet: wallet, State: wire.RoundStep(kind), Height: w.Height, Intents: list}
	return wire.Event{Kind: kind, Data: data}, len(list) > 0
}
