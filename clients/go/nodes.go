package client

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"strings"
)

// parseNode returns the base URL of a node's address: a URL, or host:port.
func parseNode(address string) (string, error) {
	text := address
	if !strings.Contains(text, "://") {
		text = "http://" + text
	}
	u, err := url.Parse(text)
	if err != nil || u.Host == "" || (u.Scheme != "http" && u.Scheme != "https") {
		return "", fmt.Errorf("client: %q is not the address of a node; an example is http://127.0.0.1:8080", address)
	}
	return strings.TrimRight(u.String(), "/"), nil
}

// An answer is a node's complete HTTP response.
type answer struct {
	status int
	body   []byte
	header http.Header
}

func (c *Client) do(req *http.Request) (int, []byte, http.Header, error) {
	a, err := try(c, req, func(req *http.Request) (answer, error) {
		ctx, cancel := context.WithTimeout(req.Context(), c.wait)
		defer cancel()
		resp, err := c.http.Do(req.WithContext(ctx))
		if err != nil {
			return answer{}, err
		}
		defer resp.Body.Close()

		b, err := io.ReadAll(io.LimitReader(resp.Body, maxAnswer))
		if err != nil {
			return answer{}, fmt.Errorf("reading an answer: %w", err)
		}
		return answer{resp.StatusCode, b, resp.Header}, nil
	})
	return a.status, a.body, a.header, err
}

// try asks one node after the other until one answers, beginning with the one that did last. Every request of this package may arrive twice: an
// intent, a transaction and an approval stay the same.
func try[T any](c *Client, req *http.Request, ask func(*http.Request) (T, error)) (T, error) {
	var none T
	var errs []error
	first := int(c.current.Load())
	for k := range c.nodes {
		n := (first + k) % len(c.nodes)
		to, err := c.addressed(req, n)
		if err != nil {
			return none, err
		}

		got, err := ask(to)
		if err == nil {
			c.current.Store(int32(n)) //nolint:gosec // an index of a short list
			return got, nil
		}
		errs = append(errs, err)
		if req.Context().Err() != nil {
			break
		}
	}
	return none, fmt.Errorf("client: %w: %w", ErrUnreachable, errors.Join(errs...))
}

// addressed returns a request to the first node as one to another.
func (c *Client) addressed(req *http.Request, n int) (*http.Request, error) {
	u, err := url.Parse(c.nodes[n] + strings.TrimPrefix(req.URL.String(), c.nodes[0]))
	if err != nil {
		return nil, fmt.Errorf("client: %w", err)
	}
	to := req.Clone(req.Context())
	to.URL, to.Host = u, u.Host
	if req.GetBody != nil {
		if to.Body, err = req.GetBody(); err != nil {
			return nil, fmt.Errorf("client: %w", err)
		}
	}
	return to, nil
}
