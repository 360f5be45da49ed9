// Package webhook calls a service of the operator's when a settled height moved something of chosen wallets, so that a shop need not poll.
//
// Calls are signed as Standard Webhooks describes (standardwebhooks.com). They come in the order of the heights, and each is repeated until the
// service takes it: none is lost while the service or the node is down, and one may come twice, with the same id.
//
// The package knows heights and movements only through its Config; it imports the API for the form of what it sends.
package webhook

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"log/slog"
	"net/http"
	"os"
	"strconv"
	"strings"
	"time"

	standardwebhooks "github.com/standard-webhooks/standard-webhooks/libraries/go"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/internal/atomicfile"
	"github.com/phantom-paradox/paradox/internal/grace"
	"github.com/phantom-paradox/paradox/node/api"
)

// Config configures a Caller. All fields are required but for the last two.
type Config struct {
	URL       string
	Secret    string // as Standard Webhooks writes it: whsec_ and base64
	Wallets   []intent.Key
	File      string                 // remembers the last height that the service took
	Height    func() (uint64, error) // the last settled height; an error while the node does not know it yet
	Movements func(ctx context.Context, height uint64, wallet intent.Key) ([]api.StatementIntent, error)
	Logger    *slog.Logger

	Poll  time.Duration // between looks at the height, and before the first repetition; default 1 s
	Clock func() time.Time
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
}

// A Message is the body of a call.
type Message struct {
	Type      string          `json:"type"` // wallet.settled
	Timestamp time.Time       `json:"timestamp"`
	Data      api.WalletEvent `json:"data"`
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
	signer, err := standardwebhooks.NewWebhook(cfg.Secret)
	if err != nil {
		return nil, errors.New("webhook.secret is not whsec_ and base64") // the library's error has the secret in it
	}

	client := &http.Client{Timeout: callTime, Transport: &http.Transport{Proxy: http.ProxyFromEnvironment, MaxIdleConns: 1, IdleConnTimeout: time.Minute},
		CheckRedirect: func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse }}
	return &Caller{cfg: cfg, signer: signer, client: client}, nil
}

// Run calls the service for each settled height that concerns a wallet, until ctx ends. The first time it begins with the next height.
func (c *Caller) Run(ctx context.Context) error {
	defer c.client.CloseIdleConnections()
	settled, err := c.cfg.Height()
	for ; err != nil; settled, err = c.cfg.Height() {
		if !wait(ctx, c.cfg.Poll) {
			return nil
		}
	}

	last := c.last(settled)
	for pause := c.cfg.Poll; ; {
		for last < settled {
			if err := c.deliverHeight(ctx, last+1); err != nil {
				c.report(ctx, last+1, err)
				break
			}
			last++
			c.remember(last)
			c.failed.Passed()
			pause = c.cfg.Poll
		}

		if !wait(ctx, pause) {
			return nil
		}
		if last < settled {
			pause = min(2*pause, longestPause)
		}
		if height, err := c.cfg.Height(); err == nil {
			settled = height
		}
	}
}

// wait lets time pass. It returns false when ctx has ended.
func wait(ctx context.Context, pause time.Duration) bool {
	select {
	case <-ctx.Done():
		return false
	case <-time.After(pause):
		return true
	}
}

// last returns the last height that the service took, or the settled one if it was never called.
func (c *Caller) last(settled uint64) uint64 {
	b, err := os.ReadFile(c.cfg.File)
	if err == nil {
		var n uint64
		if n, err = strconv.ParseUint(strings.TrimSpace(string(b)), 10, 64); err == nil {
			return n
		}
	}
	if !errors.Is(err, fs.ErrNotExist) {
		c.cfg.Logger.Warn("the last height that the webhook took cannot be read; calls begin with the next height", "height", settled+1, "err", err)
	}
	c.remember(settled) // at once: the service may refuse until the node starts again
	return settled
}

// remember stores the last height that the service took. A full disk is no reason to stop, here or in the node: some calls come twice then.
func (c *Caller) remember(height uint64) {
	if err := atomicfile.Write(c.cfg.File, []byte(strconv.FormatUint(height, 10)+"\n"), 0o600); err != nil {
		c.cfg.Logger.Warn("the last height that the webhook took cannot be stored; after a restart its calls come again", "height", height, "err", err)
	}
}

func (c *Caller) report(ctx context.Context, height uint64, err error) {
	if ctx.Err() != nil {
		return
	}
	if level, news := c.failed.Record(c.cfg.Clock(), "call"); news {
		c.cfg.Logger.Log(ctx, level, "the webhook did not take a height; it is tried again", "height", height, "err", err)
	}
}

// deliverHeight calls the service for each wallet that a height concerns.
func (c *Caller) deliverHeight(ctx context.Context, height uint64) error {
	for _, wallet := range c.cfg.Wallets {
		reading, done := context.WithTimeout(ctx, readTime)
		list, err := c.cfg.Movements(reading, height, wallet)
		done()
		if errors.Is(err, api.ErrNotFound) {
			c.cfg.Logger.Warn("the webhook misses a height that this node has deleted", "height", height)
			return nil
		}
		if err != nil {
			return fmt.Errorf("reading the movements of %s at height %d: %w", wallet, height, err)
		}

		if len(list) == 0 {
			continue
		}
		event := api.WalletEvent{Wallet: wallet, State: api.RoundSettled, Height: height, Intents: list}
		if err := c.call(ctx, fmt.Sprintf("settled-%d-%s", height, wallet), event); err != nil {
			return err
		}
	}
	return nil
}

// call sends one message and wants a 2xx answer.
func (c *Caller) call(ctx context.Context, id string, event api.WalletEvent) error {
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
		return errors.New("webhook.url is no address") // the error has the address in it, which can hold a secret
	}
	r.Header.Set("Content-Type", "application/json")
	r.Header.Set(standardwebhooks.HeaderWebhookID, id)
	r.Header.Set(standardwebhooks.HeaderWebhookTimestamp, strconv.FormatInt(now.Unix(), 10))
	r.Header.Set(standardwebhooks.HeaderWebhookSignature, signature)

	answer, err := c.client.Do(r)
	if err != nil {
		return withoutURL(err)
	}
	if err := answer.Body.Close(); err != nil {
		return err
	}
	if answer.StatusCode/100 != 2 {
		return fmt.Errorf("the service answered with status %d", answer.StatusCode)
	}
	return nil
}
