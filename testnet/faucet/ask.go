package faucet

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"time"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/internal/httpclient"
	"github.com/phantom-paradox/paradox/internal/usererr"
)

// ErrUnreachable means that no faucet answers.
var ErrUnreachable = usererr.Unreachable.Errorf("the faucet does not answer")

// maxAnswer bounds an answer in bytes. A gift has about 500.
const maxAnswer = 64 << 10

// tries is how often a request is sent if its answer is lost. The request has an id, so the faucet gives only once.
const tries = 3

// Ask asks a faucet for a gift. The error is a *Refusal if the faucet refuses.
func Ask(ctx context.Context, url string, wallet intent.Key, request string) (*Gift, error) {
	body, err := json.Marshal(ask{Wallet: wallet, Request: request})
	if err != nil {
		return nil, fmt.Errorf("faucet: encoding a request: %w", err)
	}
	var last error
	for range tries {
		g, err := askOnce(ctx, url, body)
		if err == nil || !errors.Is(err, ErrUnreachable) || ctx.Err() != nil {
			return g, err
		}
		last = err
	}
	return nil, last
}

func askOnce(ctx context.Context, url string, body []byte) (*Gift, error) {
	r, err := http.NewRequestWithContext(ctx, http.MethodPost, url, bytes.NewReader(body))
	if err != nil {
		return nil, fmt.Errorf("%w: %w", ErrUnreachable, err)
	}
	r.Header.Set("Content-Type", "application/json")
	resp, err := httpclient.Do(r)
	if err != nil {
		return nil, fmt.Errorf("%w: %w", ErrUnreachable, err)
	}
	defer resp.Body.Close()
	b, err := io.ReadAll(io.LimitReader(resp.Body, maxAnswer))
	if err != nil {
		return nil, fmt.Errorf("%w: %w", ErrUnreachable, err)
	}
	return parseAnswer(resp.StatusCode, resp.Header.Get("Retry-After"), b)
}

// parseAnswer parses an answer, which may not come from a faucet.
func parseAnswer(status int, retry string, b []byte) (*Gift, error) {
	if status != http.StatusOK {
		no := Refusal{Status: status}
		var p struct{ Code, Detail string }
		if json.Unmarshal(b, &p) == nil && p.Detail != "" && status != http.StatusMethodNotAllowed && status != http.StatusNotFound {
			no.Code, no.Detail = p.Code, p.Detail
		} else {
			no.Code = "unknown"
			no.Detail = fmt.Sprintf("it answers %d %s; perhaps it is not a faucet", status, http.StatusText(status))
		}

		no.RetryAfter, _ = httpclient.ParseRetryAfter(retry, time.Now())
		return nil, &no
	}
	g := new(Gift)
	if err := json.Unmarshal(b, g); err != nil || g.Wallet == (intent.Key{}) {
		return nil, &Refusal{Status: status, Code: "unknown", Detail: "its answer is not a gift; perhaps it is not a faucet"}
	}
	return g, nil
}
