package batch

import (
	"context"
	"errors"
	"fmt"
	"runtime"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/ledger"
	"github.com/phantom-paradox/paradox/network"
)

// fetchTimeout bounds the fetch of a batch. It is longer than any view, so a fetch never ends a round before its view does.
const fetchTimeout = 90 * time.Second

// fetch copies the batch of a header to the local store and returns its intents, whose bytes and signatures are valid.
func (x *Executor) fetch(ctx context.Context, h *ledger.Header, previous ledger.CID, quota *Quota) (*ledger.BatchRoot, []ledger.BatchIntent, uint64, error) {
	ctx, cancel := context.WithTimeout(ctx, fetchTimeout)
	defer cancel()
	data, err := x.Blocks.Fetch(ctx, h.Leader, quota.Add, h.Batch)
	if err != nil {
		return nil, nil, 0, fmt.Errorf("fetching batch %s: %w", h.Batch, err)
	}
	root, err := ledger.ParseBatchRoot(data[0])
	switch {
	case errors.Is(err, network.ErrLaterRules): // The batch may well be valid.
		return nil, nil, 0, fmt.Errorf("batch %s: %w", h.Batch, err)
	case err != nil:
		return nil, nil, 0, fmt.Errorf("%w: batch %s: %w", ErrInvalid, h.Batch, err)
	}

	if root.Network != x.hash || root.Height != h.Height || root.Previous != previous {
		return nil, nil, 0, fmt.Errorf("%w: its batch belongs to another network, height or predecessor", ErrInvalid)
	}
	if root.Count() > x.File.Params.MaxIntents {
		return nil, nil, 0, fmt.Errorf("%w: batch %s takes %d intents", ErrInvalid, h.Batch, root.Count())
	}

	r := &bundleReader{x: x, ctx: ctx, from: h.Leader, quota: quota, rest: root.Bundles}
	intents, size, err := root.Intents(r.read, x.File.Params.MaxIntents, x.File.Params.MaxBatchBytes)
	switch {
	case r.failed != nil:
		return nil, nil, 0, fmt.Errorf("fetching the bundles of batch %s: %w", h.Batch, r.failed)
	case err != nil:
		return nil, nil, 0, fmt.Errorf("%w: batch %s: %w", ErrInvalid, h.Batch, err)
	}
	return root, intents, size, nil
}

// bundlesAtOnce is how many bundles of a batch are in memory at once: 64 of them have at most 18 MiB, and as much again decoded. A batch may accept a single intent
// from each of thousands of long bundles.
const bundlesAtOnce = 64

// bundleReader reads a batch's bundles in their order and holds a few of them.
type bundleReader struct {
	x      *Executor
	ctx    context.Context // of one fetch
	from   intent.Key
	quota  *Quota
	rest   []ledger.BundleRef // not fetched yet
	held   map[ledger.CID]*decoded
	failed error // the bundles could not be fetched, which does not make the batch wrong
}

func (r *bundleReader) read(c ledger.CID) ([]ledger.BundleIntent, error) {
	if _, ok := r.held[c]; !ok {
		if r.failed = r.decodeNext(); r.failed != nil {
			return nil, r.failed
		}
	}
	return r.held[c].intents, r.held[c].err
}

// A decoded is a bundle's intents, or the reason why they are not valid.
type decoded struct {
	intents []ledger.BundleIntent
	err     error
}

// decodeNext fetches the next bundles and checks them on all cores.
func (r *bundleReader) decodeNext() error {
	refs, blocks, err := r.fetchNext()
	if err != nil {
		return err
	}

	var g errgroup.Group
	g.SetLimit(runtime.GOMAXPROCS(0))
	r.held = make(map[ledger.CID]*decoded, len(refs))
	for i, ref := range refs {
		d := new(decoded)
		r.held[ref.Bundle] = d
		g.Go(func() error {
			if err := r.ctx.Err(); err != nil {
				return err
			}
			d.intents, d.err = r.x.readBundle(ref, blocks[i])
			return nil
		})
	}
	return g.Wait()
}

func (r *bundleReader) fetchNext() (refs []ledger.BundleRef, blocks [][]byte, err error) {
	n := min(bundlesAtOnce, len(r.rest))
	refs, r.rest = r.rest[:n], r.rest[n:]
	links := make([]ledger.CID, n)
	for i, ref := range refs {
		links[i] = ref.Bundle
	}
	blocks, err = r.x.Blocks.Fetch(r.ctx, r.from, r.quota.Add, links...)
	return refs, blocks, err
}

// Prefetch copies the batch of a header to the local store, a few bundles at a time.
func (x *Executor) Prefetch(ctx context.Context, h *ledger.Header) error {
	data, err := x.Blocks.Fetch(ctx, h.Leader, nil, h.Batch)
	if err != nil {
		return fmt.Errorf("fetching batch %s: %w", h.Batch, err)
	}
	root, err := ledger.ParseBatchRoot(data[0])
	if err != nil {
		return fmt.Errorf("batch %s: %w", h.Batch, err)
	}

	if len(root.Bundles) > x.File.Params.MaxIntents {
		return fmt.Errorf("batch %s links %d bundles", h.Batch, len(root.Bundles))
	}
	r := &bundleReader{x: x, ctx: ctx, from: h.Leader, rest: root.Bundles}
	for len(r.rest) > 0 {
		if _, _, err := r.fetchNext(); err != nil {
			return fmt.Errorf("fetching bundles of batch %s: %w", h.Batch, err)
		}
	}
	return nil
}
