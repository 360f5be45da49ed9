// Package webhook calls a service of the operator's when a settled height moved something of chosen wallets, so that a shop need not poll.
//
// Calls are signed as Standard Webhooks describes (standardwebhooks.com). They come in the order of the heights, and each is repeated until the
// service takes it: none is lost while the service or the node is down, and one may come twice, with the same id.
// The status 410 ends the calls until the node starts again.
//
// A height that the node does not hold when its turn comes is missed, and does not delay later ones.
// It is delivered out of order once its batch can be fetched; until then the [Progress] lists it.
//
// With [Config.Window] it also tells which intents are confirmed, and later of each that it is settled or void.
//
// The package knows heights and movements only through its Config; it imports the API for the form of what it sends.
package webhook

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net/http"
	"sync"
	"time"

	standardwebhooks "github.com/standard-webhooks/standard-webhooks/libraries/go"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/internal/backoff"
	"github.com/phantom-paradox/paradox/internal/failurelog"
	"github.com/phantom-paradox/paradox/internal/httpclient"
	"github.com/phantom-paradox/paradox/wire"
)

// Config configures a Caller. The fields up to Logger are required.
type Config struct {
	URL       string
	Secret    string // as Standard Webhooks writes it: whsec_ and base64
	Wallets   []intent.Key
	File      string                 // remembers the last height that the service took
	Height    func() (uint64, error) // the last settled height; an error while the node does not know it yet
	Movements func(ctx context.Context, height uint64, wallet intent.Key) ([]wire.StatementIntent, error)
	Logger    *slog.Logger

	Poll  time.Duration // between looks at the height, and before the first repetition; default 1 s
	Clock func() time.Time

	// Progress takes the place of File if others read it too. By default New opens that of File.
	Progress *Progress
	// Fetch is Movements for a height that the node does not hold. The default is Movements.
	Fetch func(ctx context.Context, height uint64, wallet intent.Key) ([]wire.StatementIntent, error)
	// Synced reports whether the node has caught up. The heights that a node skips before it first
	// does are older than its webhook, and are not missed. By default it has caught up.
	Synced func() bool
	// FirstSynced, if it is set, returns the height at which the node first caught up. A new webhook gets all later
	// heights, even if they settle before its next look at the node.
	FirstSynced func() (height uint64, ok bool)
	// Window returns the confirmations that count now, or nil. If it is set, the service is told of them.
	Window func() Window
}

const (
	// callTime is how long the service may take to answer.
	callTime = 10 * time.Second
	// readTime bounds the reading of a height's batch, whose blocks may have to come from a peer.
	readTime = time.Minute
	// longestPause bounds the pause before a repetition, which doubles.
	longestPause = 5 * time.Minute
)

// A Caller calls the service. It runs with Run.
type Caller struct {
	cfg    Config
	signer *standardwebhooks.Webhook
	client *http.Client
	failed failurelog.Failures

	calling   sync.Mutex // calling is held during a call, so that the service gets one at a time.
	notBefore time.Time  // notBefore is the end of the pause that the service asked for. calling guards it.

	promises promises
	seen     wire.Window // seen is the window as Run last read it.
	told     int         // told is the number of its promises that the service has taken.
}

// A Message is the body of a call.
type Message struct {
	Type      string           `json:"type"` // wallet.settled, wallet.confirmed or wallet.voided
	Timestamp time.Time        `json:"timestamp"`
	Data      wire.WalletEvent `json:"data"`
}

// errBadSecret replaces the library's error, which has the secret in it.
var errBadSecret = errors.New("webhook.secret is not whsec_ and base64")

// CheckSecret returns an error if [New] would refuse a secret.
func CheckSecret(secret string) error {
	if _, err := standardwebhooks.NewWebhook(secret); err != nil {
		return errBadSecret
	}

	return nil
}

// New checks the secret and makes a caller.
func New(cfg Config) (*Caller, error) {
	if cfg.Poll == 0 {
		cfg.Poll = time.Second
	}
	if cfg.Clock == nil {
		cfg.Clock = time.Now
	}
	if cfg.Fetch == nil {
		cfg.Fetch = cfg.Movements
	}
	if cfg.Synced == nil {
		cfg.Synced = func() bool { return true }
	}

	signer, err := standardwebhooks.NewWebhook(cfg.Secret)
	if err != nil {
		return nil, errBadSecret
	}

	if cfg.Progress == nil {
		cfg.Progress = OpenProgress(cfg.File, cfg.Logger)
	}

	transport := httpclient.NewTransport(httpclient.Options{
		Proxy: httpclient.Proxy(), MaxIdleConns: 1, IdleConnTimeout: time.Minute,
	})
	client := &http.Client{Timeout: callTime, Transport: transport,
		CheckRedirect: func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse }}
	c := &Caller{cfg: cfg, signer: signer, client: client}
	if cfg.Window != nil {
		c.promises.file, c.promises.log = cfg.Progress.file+promisesSuffix, cfg.Logger
		c.promises.jobs = cfg.Progress.Jobs()
		c.promises.load()
	}
	return c, nil
}

// Run calls the service for each settled height that concerns a wallet, until ctx ends. The first time it begins with the next height.
func (c *Caller) Run(ctx context.Context) error {
	defer c.client.CloseIdleConnections()
	var recovering sync.WaitGroup
	defer recovering.Wait()
	recovering.Go(func() { c.recoverMissed(ctx) })

	synced := c.cfg.Synced() // before the height, which is then that of a node that has caught up
	settled, err := c.cfg.Height()
	for ; err != nil; settled, err = c.cfg.Height() {
		if backoff.Sleep(ctx, c.cfg.Poll) != nil {
			return nil
		}
		synced = c.cfg.Synced()
	}

	last, fresh := c.cfg.Progress.begin(c.lastOlder(settled))
	var older uint64   // heights up to this one are older than the webhook
	known := answers{} // of the height after last
	for pause := (backoff.Pause{First: c.cfg.Poll, Longest: longestPause}); ; {
		if fresh {
			older, fresh = c.lastOlder(settled), !synced
		}

		for last < settled && ctx.Err() == nil {
			done, err := c.step(ctx, last+1, settled, older, known)
			if err != nil {
				c.report(ctx, last+1, err)
				break
			}
			last = done
			clear(known)
			pause.Reset()
			c.cfg.Progress.advance(last)
			c.failed.Passed()
		}

		wait := c.cfg.Poll
		if last < settled || !c.followWindow(ctx, last+1, known) {
			wait = pause.Next()
		} else if c.cfg.Window != nil {
			wait /= windowPolls
			pause.Reset()
		}
		if backoff.Sleep(ctx, wait) != nil {
			return nil
		}
		synced = c.cfg.Synced()
		if height, err := c.cfg.Height(); err == nil {
			settled = height
		}
	}
}

// lastOlder returns the last of the settled heights that are older than a new webhook.
func (c *Caller) lastOlder(settled uint64) uint64 {
	if c.cfg.FirstSynced != nil {
		if height, ok := c.cfg.FirstSynced(); ok {
			return min(settled, height)
		}
	}

	return settled
}

// followWindow delivers the confirmations of a height if the service wants them, and reports whether none is left.
func (c *Caller) followWindow(ctx context.Context, height uint64, known answers) bool {
	if c.cfg.Window == nil {
		return true
	}
	if err := c.deliverWindow(ctx, height, known); err != nil {
		c.report(ctx, height, err)
		return false
	}

	c.cfg.Progress.passed()
	c.failed.Passed()
	return true
}

// step delivers a height, or notes the gap that begins with it as missed. It returns the last
// height that it has dealt with.
func (c *Caller) step(ctx context.Context, height, settled, older uint64, known answers) (uint64, error) {
	err := c.deliverHeight(ctx, height, c.cfg.Movements, known)
	gap, ok := missing(err, height, settled)
	if !ok || ctx.Err() != nil {
		return height, err
	}
	if gap.First <= older {
		c.cfg.Progress.beginAt(min(gap.Last, older) + 1)
	}
	if gap.First = max(gap.First, older+1); gap.First > gap.Last {
		return gap.Last, nil
	}

	c.cfg.Logger.Warn("the webhook misses heights that this node does not keep; it asks peers for them",
		"from", gap.First, "to", gap.Last)
	return gap.Last, c.cfg.Progress.miss(gap)
}

func (c *Caller) report(ctx context.Context, height uint64, err error) {
	if ctx.Err() != nil || c.cfg.Progress.Status().Gone {
		return
	}

	problem := "the node's log has the reason"
	if status, ok := errors.AsType[statusError](err); ok {
		problem = status.Error()
	} else if errors.Is(err, errNoAnswer) {
		problem = errNoAnswer.Error()
	}
	c.cfg.Progress.failed(c.cfg.Clock(), problem)

	if level, news := c.failed.Record(c.cfg.Clock(), "call"); news {
		c.cfg.Logger.Log(ctx, level, "the webhook did not take a height; it is tried again", "height", height, "err", err)
	}
}

// A reader returns the movements of a wallet at a height.
type reader = func(ctx context.Context, height uint64, wallet intent.Key) ([]wire.StatementIntent, error)

// deliverHeight calls the service for each wallet that a height concerns.
func (c *Caller) deliverHeight(ctx context.Context, height uint64, read reader, known answers) error {
	for _, wallet := range c.cfg.Wallets {
		reading, done := context.WithTimeout(ctx, readTime)
		list, err := read(reading, height, wallet)
		done()
		if err != nil {
			return fmt.Errorf("reading the movements of %s at height %d: %w", wallet, height, err)
		}

		promised := func(p promise) bool { return p.Height == height && p.Wallet == wallet }
		if err := c.resolve(ctx, promised, list, known); err != nil {
			return err
		}
		event := wire.WalletEvent{Wallet: wallet, State: wire.RoundSettled, Height: height, Intents: list}
		if err := c.deliver(ctx, fmt.Sprintf("settled-%d-%s", height, wallet), event, known); err != nil {
			return err
		}
	}

	c.promises.forget(height) // those of wallets that are no longer followed
	return nil
}
