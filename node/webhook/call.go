package webhook

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"strconv"
	"time"

	standardwebhooks "github.com/standard-webhooks/standard-webhooks/libraries/go"

	"github.com/phantom-paradox/paradox/internal/backoff"
	"github.com/phantom-paradox/paradox/internal/httpclient"
	"github.com/phantom-paradox/paradox/wire"
)

const (
	// partIntents bounds the intents of one call. An intent has less than 1 kB, so a body stays below
	// 64 kB; Express refuses more than 100 kB by default.
	partIntents = 64
	// longestRetryAfter bounds the pause that a service can ask for.
	longestRetryAfter = time.Hour
)

var errNoAnswer = errors.New("the service does not answer")

// A statusError is an answer of the service other than 2xx.
type statusError int

func (e statusError) Error() string {
	return fmt.Sprintf("the service answered with status %d", int(e))
}

// answers has the calls of a height that need no repetition, by their ids: nil for one that was taken,
// and otherwise its refusal as too large. A service that limits its rate could never take all parts
// if each attempt began with the first.
type answers map[string]error

// deliver sends an event, in parts if it is large. The id of a part ends with the numbers of its
// first and last intent.
func (c *Caller) deliver(ctx context.Context, id string, event wire.WalletEvent, known answers) error {
	for from := 0; from < len(event.Intents); from += partIntents {
		if err := c.deliverPart(ctx, id, event, from, min(from+partIntents, len(event.Intents)), known); err != nil {
			return err
		}
	}
	return nil
}

// deliverPart sends the intents from one index to before another, in halves if the service finds them too large.
func (c *Caller) deliverPart(ctx context.Context, id string, e wire.WalletEvent, from, to int, known answers) error {
	part, partID := e, id
	if to-from < len(e.Intents) {
		part.Intents, partID = e.Intents[from:to], fmt.Sprintf("%s-%d-%d", id, from+1, to)
	}

	err, answered := known[partID]
	if !answered {
		err = c.call(ctx, partID, part)
	}
	if err != nil && (to-from == 1 || !errors.Is(err, statusError(http.StatusRequestEntityTooLarge))) {
		return err
	}
	known[partID] = err
	if err == nil {
		return nil
	}

	middle := (from + to) / 2
	if err := c.deliverPart(ctx, id, e, from, middle, known); err != nil {
		return err
	}
	return c.deliverPart(ctx, id, e, middle, to, known)
}

// call sends one message and wants a 2xx answer.
func (c *Caller) call(ctx context.Context, id string, event wire.WalletEvent) error {
	c.calling.Lock()
	defer c.calling.Unlock()

	if c.cfg.Progress.Status().Gone {
		return statusError(http.StatusGone)
	}
	if wait := c.notBefore.Sub(c.cfg.Clock()); wait > 0 {
		if err := backoff.Sleep(ctx, wait); err != nil {
			return err
		}
	}

	now := c.cfg.Clock()
	body, err := json.Marshal(Message{"wallet." + string(event.State), now.UTC(), event})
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
	if answer.StatusCode == http.StatusGone {
		c.cfg.Logger.Warn("the webhook's service answered with status 410, so it gets no calls until the node restarts")
		c.cfg.Progress.disable(c.cfg.Clock())
	}
	if answer.StatusCode/100 != 2 {
		now := c.cfg.Clock()
		wait, _ := httpclient.ParseRetryAfter(answer.Header.Get("Retry-After"), now)
		c.notBefore = now.Add(min(wait, longestRetryAfter))

		return statusError(answer.StatusCode)
	}
	return nil
}
