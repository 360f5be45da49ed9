package storage

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"strings"
	"sync/atomic"
	"time"

	blocks "github.com/ipfs/go-block-format"
	"github.com/ipfs/go-cid"
	"golang.org/x/sync/errgroup"

	"github.com/phantom-paradox/paradox/internal/httpclient"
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
	bases      []*gateway
	client     *http.Client
	ownsClient bool

	timeout   time.Duration // gatewayTimeout, except in tests
	headStart time.Duration // peersHeadStart, except in tests
	pause     time.Duration // gatewayPause, except in tests

	failures      atomic.Uint64
	deliveredLast atomic.Bool // the last fetched block came from a gateway, not from a peer
	slow          atomic.Bool // a request timed out, and none has been fast since

	lastMiss atomic.Pointer[missError] // lastMiss is of the last block that no gateway has delivered, or nil.
}

// A missError has the cause of each gateway for not delivering a block.
type missError struct {
	id     cid.Cid
	causes error
}

func (e *missError) Error() string {
	return fmt.Sprintf("block %s: %s", e.id, strings.ReplaceAll(e.causes.Error(), "\n", "; "))
}

func (e *missError) Unwrap() error { return e.causes }

func newGateways(bases []string, client *http.Client) (*gateways, error) {
	if len(bases) > maxGateways {
		return nil, fmt.Errorf("%d gateways: at most %d", len(bases), maxGateways)
	}

	g := &gateways{client: client, timeout: gatewayTimeout, headStart: peersHeadStart, pause: gatewayPause}
	if client == nil {
		transport := httpclient.NewTransport(httpclient.Options{Proxy: httpclient.Proxy(),
			MaxIdleConnsPerHost: gatewayRequests})
		g.client = &http.Client{Transport: transport, CheckRedirect: httpclient.NoReferer}
		g.ownsClient = true
	}

	for i, base := range bases {
		one, err := parseGateway(base)
		if err != nil {
			return nil, fmt.Errorf("gateway %d: %w", i+1, err)
		}

		g.bases = append(g.bases, one)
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
				miss := &missError{id: id, causes: err}
				if requests.Err() == nil && len(g.bases) > 0 {
					g.lastMiss.Store(miss)
				}
				return miss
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

func (g *gateways) fetchFrom(ctx context.Context, base *gateway, id cid.Cid) ([]byte, error) {
	ctx, cancel := context.WithTimeout(ctx, g.timeout)
	defer cancel()

	data, err := base.fetch(ctx, g.client, id)
	if err != nil {
		return nil, fmt.Errorf("gateway %s: %w", base.host, err)
	}

	return data, nil
}

// pauseAfter returns the wait before gateways are asked again. One that is busy can name a shorter wait.
func (g *gateways) pauseAfter(failure error) time.Duration {
	if busy, ok := errors.AsType[*busyError](failure); ok {
		return min(time.Until(busy.until), g.pause)
	}
	return g.pause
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

// GatewayMiss returns each gateway's cause for the last block that none has delivered. It returns nil if there is no
// such block, or if it is stored by now.
func (f *IPFS) GatewayMiss(ctx context.Context) error {
	miss := f.gateways.lastMiss.Load()
	if miss == nil {
		return nil
	}
	if has, _ := f.Has(ctx, miss.id); has {
		return nil
	}
	return miss
}

// GatewayFailures returns how often a gateway failed to deliver a block: it did not answer in time, did not have the block, or
// sent another.
func (f *IPFS) GatewayFailures() uint64 { return f.gateways.failures.Load() }
