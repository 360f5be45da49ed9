package watch

import (
	"context"
	"log/slog"
	"sync/atomic"
	"time"

	"github.com/gagliardetto/solana-go"
	"github.com/gagliardetto/solana-go/rpc"
	"github.com/gagliardetto/solana-go/rpc/ws"

	endpoints "github.com/phantom-paradox/paradox/chain/rpc"
	"github.com/phantom-paradox/paradox/internal/backoff"
	"github.com/phantom-paradox/paradox/internal/notify"
)

// An AccountSubscription turns a WebSocket account subscription into wake-ups. It is for speed only: what is true is polled.
type AccountSubscription struct {
	URLs       []string // ws:// or wss:// addresses at which the endpoint may listen, tried in turn
	Account    solana.PublicKey
	Commitment rpc.CommitmentType // default finalized
	Logger     *slog.Logger

	since atomic.Pointer[time.Time] // since is when the subscription was requested, and nil without one.
	heard atomic.Uint64             // heard is the slot of the last notification.
}

// liveAfter is how long an endpoint may take to register or refuse a subscription.
const liveAfter = 500 * time.Millisecond

// isLive reports whether the endpoint has the subscription.
func (k *AccountSubscription) isLive() bool {
	since := k.since.Load()
	return since != nil && time.Since(*since) >= liveAfter
}

// Pauses between attempts to subscribe.
const (
	reconnectPause    = 200 * time.Millisecond
	maxReconnectPause = 30 * time.Second
)

// Run subscribes, and again after failures, until ctx ends; a change of the account wakes each notifier.
func (k *AccountSubscription) Run(ctx context.Context, wake ...notify.Notifier) error {
	pause := backoff.Pause{First: reconnectPause, Longest: maxReconnectPause}
	for attempt := 0; ; attempt++ {
		url := k.URLs[attempt%len(k.URLs)]
		began := time.Now()
		heard, err := k.listen(ctx, url, wake)
		if ctx.Err() != nil {
			return ctx.Err()
		}

		if heard || k.isLive() && time.Since(began) > maxReconnectPause {
			pause.Reset()
			attempt-- // this is the address
		}

		wasLive := k.isLive()
		if k.since.Store(nil); wasLive { // An idle watcher must change its pace.
			notifyAll(wake)
		}

		if k.Logger != nil {
			k.Logger.Debug("account subscription ended", "err", endpoints.Redact(err, url), "again_in", pause.Peek())
		}

		if err := pause.Wait(ctx); err != nil {
			return err
		}
	}
}

func (k *AccountSubscription) listen(ctx context.Context, url string, wake []notify.Notifier) (heard bool, err error) {
	c, err := ws.Connect(ctx, url)
	if err != nil {
		return false, err
	}
	defer c.Close()

	commitment := k.Commitment
	if commitment == "" {
		commitment = rpc.CommitmentFinalized
	}

	sub, err := c.AccountSubscribeWithOpts(k.Account, commitment, solana.EncodingBase64)
	if err != nil {
		return false, err
	}
	defer sub.Unsubscribe()
	now := time.Now()
	k.since.Store(&now)

	for {
		change, err := sub.Recv(ctx)
		if err != nil {
			return heard, err
		}

		heard = true
		k.heard.Store(change.Context.Slot)
		notifyAll(wake)
	}
}

// notifyAll wakes each notifier.
func notifyAll(wake []notify.Notifier) {
	for _, w := range wake {
		w.Notify()
	}
}
