package storage

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"sync/atomic"
	"time"

	blocks "github.com/ipfs/go-block-format"
	"github.com/ipfs/go-cid"
	"golang.org/x/sync/errgroup"

	"github.com/phantom-paradox/paradox/internal/outward"
)

const (
	gatewayTimeout = 5 * time.Second // per gateway and block
	maxGateways    = 8               // a block is requested from each in turn

	peersHeadStart  = 2 * time.Second  // before gateways are asked: a peer that has a block sends it sooner
	gatewayPause    = 10 * time.Second // after a failure, so that a gateway that limits its rate can recover
	gatewayRequests = 4                // at once, per fetch: each holds up to MaxBlock
)

// gateways fetches raw blocks from trustless HTTP gateways and verifies them.
type gateways struct {
	bases      []*url.URL
	client     *http.Client
	ownsClient bool

	timeout   time.Duration // gatewayTimeout, except in tests
	headStart time.Duration // peersHeadStart, except in tests
	pause     time.Duration // gatewayPause, except in tests

	failures      atomic.Uint64
	deliveredLast atomic.Bool // the last fetched block came from a gateway, not from a peer
	slow          atomic.Bool // a request timed out, and none has been fast since
}

func newGateways(bases []string, client *http.Client) (*gateways, error) {
	if len(bases) > maxGateways {
		return nil, fmt.Errorf("%d gateways: at most %d", len(bases), maxGateways)
	}

	g := &gateways{client: client, timeout: gatewayTimeout, headStart: peersHeadStart, pause: gatewayPause}
	if client == nil {
		transport := outward.NewTransport(outward.Options{Proxy: outward.Proxy(), MaxIdleConnsPerHost: gatewayRequests})
		g.client = &http.Client{Transport: transport}
		g.ownsClient = true
	}

	for _, base := range bases {
		u, err := url.Parse(base)
		if err != nil || (u.Scheme != "https" && u.Scheme != "http") || u.Host == "" {
			return nil, fmt.Errorf("gateway %q: not an http or https URL such as https://gateway.example.org", base)
		}

		g.bases = append(g.bases, u)
	}

	return g, nil
}

// delay returns how long a fetch asks peers alone. They have no head start while blocks come from gateways, or a node that catches up would wait at
// every height.
func (g *gateways) delay() time.Duration {
	if g.deliveredLast.Load() {
		return 0
	}
	return g.headStart
}

// parallel returns how many requests a fetch makes at once. Requests that share a slow line would all time out.
func (g *gateways) parallel() int {
	if g.slow.Load() {
		return 1
	}
	return gatewayRequests
}

// observe records the result of a request. It was fast if gatewayRequests like it fit the timeout.
func (g *gateways) observe(took time.Duration, err error) {
	switch {
	case took >= g.timeout:
		g.slow.Store(true)
	case err == nil && took < g.timeout/gatewayRequests:
		g.slow.Store(false)
	}
}

// fetchAll sends verified blocks to out. It stops at the first that no gateway has, so a list of invented CIDs causes few requests.
func (g *gateways) fetchAll(ctx context.Context, ids []cid.Cid, out chan<- blocks.Block) error {
	group, requests := errgroup.WithContext(ctx)
	group.SetLimit(g.parallel())
	for _, id := range ids {
		group.Go(func() error {
			data, err := g.fetch(requests, id)
			if err != nil {
				return fmt.Errorf("fetch %s: %w: no peer had it in time; %w", id, ErrNotFound, err)
			}
			b, err := blocks.NewBlockWithCid(data, id)
			if err != nil {
				return fmt.Errorf("fetch %s: %w", id, err)
			}

			select {
			case out <- b:
				return nil
			case <-ctx.Done():
				return ctx.Err()
			}
		})
	}
	return group.Wait()
}

func (g *gateways) fetch(ctx context.Context, id cid.Cid) ([]byte, error) {
	if len(g.bases) == 0 {
		return nil, errors.New("no gateway is configured")
	}

	var all []error
	for _, base := range g.bases {
		start := time.Now()
		data, err := g.fetchFrom(ctx, base, id)
		g.observe(time.Since(start), err)
		if err == nil {
			return data, nil
		}
		if ctx.Err() == nil { // a cancelled request is not the gateway's failure
			g.failures.Add(1)
		}

		all = append(all, err)
		if ctx.Err() != nil {
			break
		}
	}

	return nil, errors.Join(all...)
}

func (g *gateways) fetchFrom(ctx context.Context, base *url.URL, id cid.Cid) ([]byte, error) {
	ctx, cancel := context.WithTimeout(ctx, g.timeout)
	defer cancel()
	u := base.JoinPath("ipfs", id.String())
	u.RawQuery = "format=raw"
	req, err := http.NewRequestWithContext(ctx, http.MethodGet, u.String(), nil)
	if err != nil {
		return nil, fmt.Errorf("gateway %s: %w", base.Host, err)
	}

	req.Header.Set("Accept", "application/vnd.ipld.raw")
	res, err := g.client.Do(req)
	if err != nil {
		return nil, fmt.Errorf("gateway %s: %w", base.Host, err)
	}
	defer res.Body.Close()
	if res.StatusCode != http.StatusOK {
		return nil, fmt.Errorf("gateway %s: %s", base.Host, res.Status)
	}

	data, err := io.ReadAll(io.LimitReader(res.Body, MaxBlock+1))
	if err != nil {
		return nil, fmt.Errorf("gateway %s: %w", base.Host, err)
	}

	if err := verify(id, data); err != nil {
		return nil, fmt.Errorf("gateway %s: %w", base.Host, err)
	}

	return data, nil
}

// verify checks that data matches its CID.
func verify(id cid.Cid, data []byte) error {
	if err := checkCID(id); err != nil {
		return err
	}
	if len(data) > MaxBlock {
		return ErrTooLarge
	}
	sum, err := id.Prefix().Sum(data)
	if err != nil {
		return fmt.Errorf("hash: %w", err)
	}
	if !sum.Equals(id) {
		return ErrBadBlock
	}
	return nil
}

func (g *gateways) close() {
	if g.ownsClient {
		g.client.CloseIdleConnections()
	}
}

// GatewayFailures returns how often a gateway failed to deliver a block: it did not answer in time, did not have the block, or
// sent another.
func (f *IPFS) GatewayFailures() uint64 { return f.gateways.failures.Load() }
