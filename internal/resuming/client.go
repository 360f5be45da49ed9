package resuming

import (
	"bytes"
	"context"
	"crypto/rand"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"path/filepath"
	"time"

	"github.com/phantom-paradox/paradox/internal/atomicfile"
	"github.com/phantom-paradox/paradox/internal/backoff"
	"github.com/phantom-paradox/paradox/internal/bounded"
	"github.com/phantom-paradox/paradox/internal/httpclient"
)

const (
	// requestWait bounds a request on this machine.
	requestWait = 10 * time.Second
	// restartWait is enough for a node to stop and to open a large database.
	restartWait = 3 * time.Minute
	restartPoll = 100 * time.Millisecond
)

// A Client asks the running node of a home. Listen is its admin.listen.
type Client struct{ Home, Listen string }

// Silence returns what keeps the node from voting.
func (c Client) Silence(ctx context.Context) (Silence, error) { return c.ask(ctx, http.MethodGet, nil) }

// Resume ends the silence that the operator has seen, and returns when the node runs again.
func (c Client) Resume(ctx context.Context, seen Silence) error {
	token := rand.Text()
	path := filepath.Join(c.Home, tokenFile)

	// Update gives the file to the home's owner, who must be able to read it.
	if err := atomicfile.Update(path, 0o600, func([]byte) ([]byte, error) { return []byte(token), nil }); err != nil {
		return err
	}
	defer atomicfile.Clear(path) //nolint:errcheck // the next request replaces the token

	body, _ := json.Marshal(request{Token: token, Seen: seen}) // It cannot fail.
	if _, err := c.ask(ctx, http.MethodPost, body); err != nil {
		return err
	}

	now, err := c.awaitRestart(ctx, seen.Run)

	switch {
	case err != nil:
		return fmt.Errorf("waiting for the node to start again: %w; read its log", err)
	case now.Halt != "":
		return fmt.Errorf("the node has stopped voting again: %s", now.Halt)
	case seen.IsRisky() && now.NeedsOperator():
		return fmt.Errorf("the node is still silent: %s; read its log, and run this again", now.Loss)
	}

	return nil
}

func (c Client) awaitRestart(ctx context.Context, run string) (Silence, error) {
	ctx, cancel := context.WithTimeout(ctx, restartWait)
	defer cancel()

	for {
		if now, err := c.Silence(ctx); err == nil && now.Run != run {
			return now, nil
		}

		if err := backoff.Sleep(ctx, restartPoll); err != nil {
			return Silence{}, err
		}
	}
}

func (c Client) ask(ctx context.Context, method string, body []byte) (s Silence, err error) {
	if c.Listen == "" {
		return s, errors.New("admin.listen is not set")
	}

	r, err := http.NewRequestWithContext(ctx, method, "http://"+c.Listen+route, bytes.NewReader(body))
	if err != nil {
		return s, fmt.Errorf("admin.listen: %w", err)
	}

	direct := http.Client{Timeout: requestWait, Transport: httpclient.Once(nil)}

	answer, err := direct.Do(r)
	if err != nil {
		return s, err
	}
	defer answer.Body.Close()

	text, err := bounded.ReadAll(answer.Body, maxMessage)

	switch {
	case err != nil:
		return s, fmt.Errorf("reading the node's answer: %w", err)
	case answer.StatusCode != http.StatusOK:
		return s, fmt.Errorf("the running node refuses: %s", bytes.TrimSpace(text))
	}

	err = json.Unmarshal(text, &s)

	return s, err
}
