// Package webhook calls a service of the operator's when a settled height moved something of chosen wallets, so that a shop need not poll.
//
// Calls are signed as Standard Webhooks describes (standardwebhooks.com). They come in the order of the heights, and each is repeated until the
// service takes it: none is lost while the service or the node is down, and one may come twice, with the same id.
//
// A height that the node does not hold when its turn comes is missed, and does not delay later ones.
// It is delivered out of order once its batch can be fetched; until then the [Progress] lists it.
//
// The package knows heights and movements only through its Config; it imports the API for the form of what it sends.
package webhook

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"log/slog"
	"net/http"
	"strconv"
	"sync"
	"time"

	standardwebhooks "github.com/standard-webhooks/standard-webhooks/libraries/go"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/internal/backoff"
	"github.com/phantom-paradox/paradox/internal/grace"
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
	failed grace.Failures

	calling sync.Mutex // calling is held during a call, so that the service gets one at a time.
}

// A Message is the body of a call.
type Message struct {
	Type      string           `json:"type"` // wallet.settled
	Timestamp time.Time        `json:"timestamp"`
	Data      wire.WalletEvent `json:"data"`
}

// walletSettled is the only type of message.
const walletSettled = "wallet.settled"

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
		return nil, errors.New("webhook.secret is not whsec_ and base64") // the library's error has the secret in it
	}

	if cfg.Progress == nil {
		cfg.Progress = OpenProgress(cfg.File, cfg.Logger)
	}

	client := &http.Client{Timeout: callTime, Transport: &http.Transport{Proxy: http.ProxyFromEnvironment, MaxIdleConns: 1, IdleConnTimeout: time.Minute},
		CheckRedirect: func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse }}
	return &Caller{cfg: cfg, signer: signer, client: client}, nil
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

	last, fresh := c.cfg.Progress.begin(settled)
	var older uint64 // heights up to this one are older than the webhook
	for pause := (backoff.Pause{First: c.cfg.Poll, Longest: longestPause}); ; {
		if fresh {
			older, fresh = settled, !synced
		}

		for last < settled && ctx.Err() == nil {
			done, err := c.step(ctx, last+1, settled, older)
			if err != nil {
				c.report(ctx, last+1, err)
				break
			}
			last = done
			pause.Reset()
			c.cfg.Progress.advance(last)
			c.failed.Passed()
		}

		if backoff.Sleep(ctx, pause.Peek()) != nil {
			return nil
		}
		if last < settled {
			pause.Next()
		}
		synced = c.cfg.Synced()
		if height, err := c.cfg.Height(); err == nil {
			settled = height
		}
	}
}

// step delivers a height, or notes the gap that begins with it as missed. It returns the last
// height that it has dealt with.
func (c *Caller) step(ctx context.Context, height, settled, older uint64) (uint64, error) {
	err := c.deliverHeight(ctx, height, c.cfg.Movements)
	gap, ok := missing(err, height, settled)
	if !ok || ctx.Err() != nil {
		return height, err
	}
	if gap.First = max(gap.First, older+1); gap.First > gap.Last {
		return gap.Last, nil
	}

	c.cfg.Logger.Warn("the webhook misses heights that this node does not keep; it asks peers for them",
		"from", gap.First, "to", gap.Last)
	return gap.Last, c.cfg.Progress.miss(gap)
}

func (c *Caller) report(ctx context.Context, height uint64, err error) {
	if ctx.Err() != nil {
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

var errNoAnswer = errors.New("the service does not answer")

// A statusError is an answer of the service other than 2xx.
type statusError int

func (e statusError) Error() string {
	return fmt.Sprintf("the service answered with status %d", int(e))
}

// A reader returns the movements of a wallet at a height.
type reader = func(ctx context.Context, height uint64, wallet intent.Key) ([]wire.StatementIntent, error)

// deliverHeight calls the service for each wallet that a height concerns.
func (c *Caller) deliverHeight(ctx context.Context, height uint64, read reader) error {
	for _, wallet := range c.cfg.Wallets {
		reading, done := context.WithTimeout(ctx, readTime)
		list, err := read(reading, height, wallet)
		done()
		if err != nil {
			return fmt.Errorf("reading the movements of %s at height %d: %w", wallet, height, err)
		}

		if len(list) == 0 {
			continue
		}
		event := wire.WalletEvent{Wallet: wallet, State: wire.RoundSettled, Height: height, Intents: list}
		if err := c.call(ctx, fmt.Sprintf("settled-%d-%s", height, wallet), event); err != nil {
			return err
		}
	}
	return nil
}

// call sends one message and wants a 2xx answer.
func (c *Caller) call(ctx context.Context, id string, event wire.WalletEvent) error {
	c.calling.Lock()
	defer c.calling.Unlock()

	now := c.cfg.Clock()
	body, err := json.Marshal(Message{walletSettled, now.UTC(), event})
	if err != nil {
		return err
	}
	signature, err := c.signer.Sign(id, now, body)
	if err != nil {
		return err
	}

	r, err := http.NewRequestWithContext(ctx, http.MethodPost, c.cfg.URL, bytes.NewReader(body))
	if err != nil {
		return errors.New("webhook.url is not an address") // the error has the address in it, which can hold a secret
	}
	r.Header.Set("Content-Type", "application/json")
	r.Header.Set(standardwebhooks.HeaderWebhookID, id)
	r.Header.Set(standardwebhooks.HeaderWebhookTimestamp, strconv.FormatInt(now.Unix(), 10))
	r.Header.Set(standardwebhooks.HeaderWebhookSignature, signature)

	answer, err := c.client.Do(r)
	if err != nil {
		return fmt.Errorf("%w: %w", errNoAnswer, withoutURL(err))
	}
	if err := answer.Body.Close(); err != nil {
		return err
	}
	if answer.StatusCode/100 != 2 {
		return statusError(answer.StatusCode)
	}
	return nil
}
