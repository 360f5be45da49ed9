package storage

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"path"
	"slices"
	"strings"
	"sync/atomic"
	"time"

	"github.com/ipfs/go-cid"

	"github.com/phantom-paradox/paradox/internal/httpclient"
)

// A gateway is one trustless IPFS gateway. Its URL can contain an API key in the userinfo, the path or the query, so
// errors name only the host.
type gateway struct {
	host string
	// routes has the candidate base URLs, to which a CID is appended. It is never empty. Once a candidate has
	// delivered a block, the others are dropped.
	routes atomic.Pointer[[]*url.URL]
	// busy is the last 429 or 503 response that had a valid Retry-After header, or nil.
	busy atomic.Pointer[busyError]
}

// A busyError is the answer of a gateway that wants no request until a time.
type busyError struct {
	error

	until time.Time
}

func parseGateway(address string) (*gateway, error) {
	base, err := url.Parse(address)
	if err != nil || (base.Scheme != "https" && base.Scheme != "http") || base.Host == "" {
		return nil, errors.New("not an http or https URL such as https://gateway.example.org")
	}

	// The other parameters keep their order and spelling, which a signature may cover.
	query := slices.DeleteFunc(strings.Split(base.RawQuery, "&"), func(pair string) bool {
		return pair == "" || strings.HasPrefix(pair, "format=")
	})
	base.RawQuery = strings.Join(append(query, "format=raw"), "&")

	// A URL that ends in /ipfs is ambiguous, so both readings are tried. Hosted services publish their URLs with that
	// segment included, but it can also be a proxy's own prefix, after which /ipfs comes again.
	routes := []*url.URL{base.JoinPath("ipfs")}
	if path.Base(base.Path) == "ipfs" {
		routes = append(routes, base)
	}

	g := &gateway{host: base.Host}
	g.routes.Store(&routes)

	return g, nil
}

// fetch returns a verified block. It makes no request while the gateway is busy.
func (g *gateway) fetch(ctx context.Context, client *http.Client, id cid.Cid) (data []byte, err error) {
	for _, route := range *g.routes.Load() {
		if busy := g.busy.Load(); busy != nil && time.Now().Before(busy.until) {
			return nil, busy
		}

		if data, err = g.request(ctx, client, route, id); err == nil {
			g.routes.Store(&[]*url.URL{route})

			return data, nil
		}
	}

	return nil, err
}

func (g *gateway) request(ctx context.Context, client *http.Client, route *url.URL, id cid.Cid) ([]byte, error) {
	req, err := http.NewRequestWithContext(ctx, http.MethodGet, route.JoinPath(id.String()).String(), nil)
	if err != nil {
		return nil, httpclient.WithoutURL(err)
	}

	req.Header.Set("Accept", "application/vnd.ipld.raw")

	res, err := client.Do(req)
	if err != nil {
		return nil, httpclient.WithoutURL(err)
	}
	defer res.Body.Close()

	if res.StatusCode != http.StatusOK {
		return nil, g.noteRefusal(res)
	}

	data, err := io.ReadAll(io.LimitReader(res.Body, MaxBlock+1))
	if err != nil {
		return nil, httpclient.WithoutURL(err)
	}

	return data, verify(id, data)
}

// noteRefusal returns a response's status as an error, and marks the gateway busy if it asks for a pause. The error
// omits the gateway's own text, which could contain the API key.
func (g *gateway) noteRefusal(res *http.Response) error {
	err := fmt.Errorf("%d %s", res.StatusCode, http.StatusText(res.StatusCode))
	if res.StatusCode != http.StatusTooManyRequests && res.StatusCode != http.StatusServiceUnavailable {
		return err // With another status, Retry-After is about this block alone.
	}

	now := time.Now()

	wait, ok := httpclient.ParseRetryAfter(res.Header.Get("Retry-After"), now)
	if !ok {
		return err
	}

	busy := &busyError{error: err, until: now.Add(min(max(wait, time.Second), gatewayPause))}
	g.busy.Store(busy)

	return busy
}
