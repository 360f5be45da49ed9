package storage

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"sync"
	"time"

	blocks "github.com/ipfs/go-block-format"
	"github.com/ipfs/go-cid"
	"github.com/libp2p/go-libp2p/core/network"
	"github.com/libp2p/go-libp2p/core/peer"
)

// Fetch returns a block from the store, or else from peers or a gateway. A fetched block is verified and stored
// without a pin.
func (f *IPFS) Fetch(ctx context.Context, id cid.Cid, o FetchOptions) ([]byte, error) {
	list, err := f.FetchMany(ctx, []cid.Cid{id}, o)
	if err != nil {
		return nil, err
	}
	return list[0], nil
}

// Peek is Fetch for a block that the caller may refuse: it stores nothing, so no peer is served the block.
func (f *IPFS) Peek(ctx context.Context, id cid.Cid, o FetchOptions) ([]byte, error) {
	data, err := f.Get(ctx, id)
	if !errors.Is(err, ErrNotFound) {
		return data, err
	}

	o.take = func(fetched []byte) { data = fetched }
	if err := f.fetchMissing(ctx, map[cid.Cid]bool{id: true}, o); err != nil {
		return nil, err
	}
	return data, nil
}

// FetchMany is Fetch for blocks that the same peers have: one bitswap session asks for all of them. The result has the order
// of ids. If some cannot be fetched, the error names one of them, and the others are stored.
func (f *IPFS) FetchMany(ctx context.Context, ids []cid.Cid, o FetchOptions) ([][]byte, error) {
	out := make([][]byte, len(ids))
	missing := make(map[cid.Cid]bool)
	for i, id := range ids {
		data, err := f.Get(ctx, id)
		switch {
		case errors.Is(err, ErrNotFound):
			missing[id] = true
		case err != nil:
			return nil, err
		}

		out[i] = data
	}

	if len(missing) > 0 {
		if err := f.fetchMissing(ctx, missing, o); err != nil {
			return nil, err
		}
	}

	for i, id := range ids {
		if out[i] != nil {
			continue
		}

		data, err := f.Get(ctx, id)
		if err != nil {
			return nil, err
		}

		out[i] = data
	}

	return out, nil
}

func (f *IPFS) fetchMissing(ctx context.Context, missing map[cid.Cid]bool, o FetchOptions) error {
	select {
	case f.fetchSlots <- struct{}{}:
		defer func() { <-f.fetchSlots }()
	case <-ctx.Done():
		return fmt.Errorf("fetch %d blocks: %w", len(missing), ctx.Err())
	case <-f.ctx.Done():
		return fmt.Errorf("fetch %d blocks: %w", len(missing), ErrClosed)
	}

	if o.Timeout <= 0 {
		o.Timeout = DefaultFetchTimeout
	}
	ctx, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)
	stop := context.AfterFunc(f.ctx, func() { cancel(ErrClosed) })
	defer stop()

	wait, stopPeers := context.WithTimeout(ctx, o.Timeout)
	defer stopPeers()
	if err := f.askFirstPeer(wait, missing, o); err != nil || len(missing) == 0 {
		return err
	}

	f.connect(wait, o.Peers)
	fromPeers, err := f.bitswap.NewSession(wait).GetBlocks(wait, slices.Collect(maps.Keys(missing)))
	if err != nil {
		return fmt.Errorf("fetch %d blocks: %w", len(missing), err)
	}

	g := f.gateways
	if o.PeersOnly {
		g = &gateways{pause: gatewayPause} // an empty list
	}
	return f.receive(ctx, missing, fromPeers, g, o)
}

// askFirstPeer stores the missing blocks that the first of the hinted peers sends, if it is connected.
func (f *IPFS) askFirstPeer(ctx context.Context, missing map[cid.Cid]bool, o FetchOptions) error {
	if len(o.Peers) == 0 || len(missing) > maxDirect {
		return nil
	}
	first := o.Peers[0].ID
	if f.cfg.Host.Network().Connectedness(first) != network.Connected {
		return nil
	}

	take := func(b blocks.Block) error { return f.acceptFromPeer(ctx, missing, b, o) }
	return f.direct.ask(ctx, first, slices.Collect(maps.Keys(missing)), take)
}

// receive stores blocks until none is missing. After the peers' head start it asks the gateways too, and again after each failure. It gives up when
// the gateways fail after fromPeers is closed.
func (f *IPFS) receive(ctx context.Context, missing map[cid.Cid]bool, fromPeers <-chan blocks.Block, g *gateways, o FetchOptions) error {
	// The loop watches ctx itself: when ctx ends, fromPeers can close before asked ends.
	asked, cancel := context.WithCancel(ctx)
	var requests sync.WaitGroup
	defer requests.Wait()
	defer cancel()

	fromGateways, ended, asking := make(chan blocks.Block), make(chan error, 1), false
	next := time.NewTimer(g.delay())
	defer next.Stop()

	causes := "" // causes explains the last failed attempt, for the error when ctx ends.
	for len(missing) > 0 {
		var err error
		select {
		case <-ctx.Done():
			err = fmt.Errorf("fetch %d blocks: %w%s", len(missing), context.Cause(ctx), causes)
		case b, ok := <-fromPeers:
			if ok {
				g.deliveredLast.Store(false)
				err = f.acceptFromPeer(ctx, missing, b, o)
			} else if fromPeers = nil; !asking {
				next.Reset(0)
			}

		case <-next.C:
			asking = true
			ids := slices.Collect(maps.Keys(missing))
			requests.Go(func() { ended <- g.fetchAll(asked, ids, fromGateways) })
		case b := <-fromGateways:
			g.deliveredLast.Store(true)
			err = f.accept(ctx, missing, b, o)
		case failure := <-ended:
			if fromPeers == nil && ctx.Err() == nil {
				return fmt.Errorf("fetch %w; %s; %w", failure, f.peersCause(), ErrNotFound)
			}
			if failure != nil && ctx.Err() == nil {
				causes = fmt.Sprintf("; %v; %s", failure, f.peersCause())
			}
			asking = false
			next.Reset(g.pauseAfter(failure))
		}

		if err != nil {
			return err
		}
	}
	return nil
}

// peersCause explains why a block has not come from a peer.
func (f *IPFS) peersCause() string {
	if len(f.cfg.Host.Network().Peers()) == 0 {
		return "no peer is connected"
	}
	return "no peer had it in time"
}

// acceptFromPeer is accept, except that a block that is too large does not end the fetch of the others.
func (f *IPFS) acceptFromPeer(ctx context.Context, missing map[cid.Cid]bool, b blocks.Block, o FetchOptions) error {
	err := f.accept(ctx, missing, b, o)
	if errors.Is(err, ErrTooLarge) {
		f.log.Debug("rejected a fetched block", "cid", b.Cid(), "error", err)
		return nil
	}
	return err
}

// accept stores a block that has been verified against its CID.
func (f *IPFS) accept(ctx context.Context, missing map[cid.Cid]bool, b blocks.Block, o FetchOptions) error {
	if !missing[b.Cid()] { // both a peer and a gateway sent it
		return nil
	}

	if len(b.RawData()) > MaxBlock {
		return fmt.Errorf("fetch %s: %w", b.Cid(), ErrTooLarge)
	}
	if o.Admit != nil {
		if err := o.Admit(b.Cid(), len(b.RawData())); err != nil {
			return fmt.Errorf("fetch %s: %w", b.Cid(), err)
		}
	}
	if o.take != nil {
		o.take(b.RawData())
		delete(missing, b.Cid())
		return nil
	}

	defer f.gcLock.PinLock(ctx).Unlock(ctx)
	if err := f.storeBlocks(ctx, f.cfg.Store.Batch(), []blocks.Block{b}, commitBuffered); err != nil {
		return err
	}
	delete(missing, b.Cid())
	return nil
}

// connect dials the hinted peers in the background: bitswap asks every peer as soon as it is connected.
func (f *IPFS) connect(ctx context.Context, hints []peer.AddrInfo) {
	if len(hints) > maxHints {
		hints = hints[:maxHints]
	}

	for _, p := range hints {
		if p.ID == f.cfg.Host.ID() || f.cfg.Host.Network().Connectedness(p.ID) == network.Connected {
			continue
		}

		f.tasks.Go(func() {
			dial, cancel := context.WithTimeout(ctx, hintDialTimeout)
			defer cancel()
			if err := f.cfg.Host.Connect(dial, p); err != nil {
				f.log.Debug("cannot reach a peer that should have a block", "peer", p.ID, "error", err)
			}
		})
	}
}
