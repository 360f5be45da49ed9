package storage

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net/http"
	"sync"
	"time"

	"github.com/ipfs/boxo/bitswap"
	"github.com/ipfs/boxo/bitswap/network/bsnet"
	"github.com/ipfs/boxo/blockstore"
	blocks "github.com/ipfs/go-block-format"
	"github.com/ipfs/go-cid"
	"github.com/ipfs/go-datastore"
	"github.com/ipfs/go-datastore/namespace"
	format "github.com/ipfs/go-ipld-format"
	"github.com/libp2p/go-libp2p/core/host"
	"github.com/libp2p/go-libp2p/core/peer"
	"github.com/libp2p/go-libp2p/core/routing"
	"github.com/multiformats/go-multihash"
)

const (
	// MaxBlock is the size of a block, in bytes, that every public IPFS client accepts.
	MaxBlock = 1 << 20

	// DefaultFetchTimeout is the timeout of a fetch without one in its options.
	DefaultFetchTimeout = 20 * time.Second

	maxFetches      = 64              // concurrent fetches: each holds a block and a bitswap session
	maxHints        = 8               // peers that a fetch connects to before it asks all others
	hintDialTimeout = 5 * time.Second // per such peer; the fetch does not wait for it
	providerDelay   = 500 * time.Millisecond
	blocksNamespace = "/ipfs"
	pinsBucket      = "pins"
	maxOwner        = 64 // bytes of a pin's owner: it is part of the key
)

// Errors of IPFS that callers branch on.
var (
	ErrNotFound = errors.New("the block is not stored here")
	ErrBadBlock = errors.New("the block does not match its CID")
	ErrTooLarge = errors.New("the block is larger than 1 MiB")
	ErrBadCID   = errors.New("the CID is not a version 1 CID with SHA-256")
)

// IPFSConfig is everything that NewIPFS needs.
type IPFSConfig struct {
	Store    *Store
	Host     host.Host
	Routing  routing.ContentRouting // finds and announces providers; nil: only connected peers are asked for blocks
	Gateways []string               // base URLs of trustless gateways, asked in order when no peer has a block
	HTTP     *http.Client           // for the gateways; nil: a client of its own
	Logger   *slog.Logger

	// ListedOwner is the owner whose pins PinsOf finds without reading those of others. It may be empty.
	ListedOwner string
}

// IPFS stores blocks, serves them over bitswap to any peer, and fetches those it lacks. It must be closed before the host.
type IPFS struct {
	sweep sweep // sweep belongs to the caller of CollectChanged.

	cfg        IPFSConfig
	log        *slog.Logger
	blocks     *trackedBlocks
	pins       *Bucket
	bitswap    *bitswap.Bitswap
	direct     *directRequests
	gcLock     blockstore.GCLocker
	fetchSlots chan struct{}
	gateways   *gateways
	announcer  *announcer

	ctx    context.Context
	cancel context.CancelFunc
	tasks  sync.WaitGroup
	once   sync.Once
}

// NewIPFS starts an IPFS node that serves the blocks of the store on the host.
func NewIPFS(cfg IPFSConfig) (*IPFS, error) {
	if cfg.Store == nil || cfg.Host == nil {
		return nil, errors.New("start ipfs: a store and a host are needed")
	}
	if cfg.Logger == nil {
		cfg.Logger = slog.New(slog.DiscardHandler)
	}

	gates, err := newGateways(cfg.Gateways, cfg.HTTP)
	if err != nil {
		return nil, fmt.Errorf("start ipfs: %w", err)
	}

	pins, err := cfg.Store.Bucket(pinsBucket)
	if err != nil {
		return nil, fmt.Errorf("start ipfs: %w", err)
	}

	inner := blockstore.NewBlockstore(cfg.Store.Datastore(blocksNamespace))
	ctx, cancel := context.WithCancel(context.Background())
	f := &IPFS{
		cfg: cfg, log: cfg.Logger, pins: pins, gateways: gates, ctx: ctx, cancel: cancel,
		blocks:     newTrackedBlocks(inner, cfg.Store),
		gcLock:     blockstore.NewGCLocker(),
		fetchSlots: make(chan struct{}, maxFetches),
	}

	var finder routing.ContentDiscovery
	if cfg.Routing != nil {
		finder = cfg.Routing
	}

	exchange := bsnet.NewFromIpfsHost(cfg.Host)
	f.direct = newDirectRequests(exchange)
	f.bitswap = bitswap.New(ctx, exchange, finder, f.blocks, bitswap.WithTracer(f.direct),
		bitswap.ProviderSearchDelay(providerDelay), bitswap.WithoutDuplicatedBlockStats())

	f.announcer = newAnnouncer(ctx, cfg.Routing, f.announcePinned, cfg.Logger)
	f.tasks.Go(f.refetch)
	return f, nil
}

// Datastore returns the part of the store under a prefix, which begins with a slash, as a datastore for IPFS libraries.
func (s *Store) Datastore(prefix string) datastore.Batching {
	return namespace.Wrap(s.ds.Datastore, datastore.NewKey(prefix))
}

// Close stops serving and waits for running operations.
func (f *IPFS) Close() error {
	var err error
	f.once.Do(func() {
		f.cancel()
		f.announcer.close()
		err = f.bitswap.Close()
		f.tasks.Wait()
		f.gateways.close()
	})
	if err != nil {
		return fmt.Errorf("close ipfs: %w", err)
	}
	return nil
}

// CIDOf returns the CIDv1 of dag-cbor data under SHA-256.
func CIDOf(data []byte) cid.Cid {
	sum, err := multihash.Sum(data, multihash.SHA2_256, -1)
	if err != nil {
		panic(fmt.Sprintf("storage: sha-256 is built in: %v", err))
	}
	return cid.NewCidV1(cid.DagCBOR, sum)
}

// Put stores a dag-cbor block and serves it. Without a pin it survives the next garbage collection and is removed by the one
// after.
func (f *IPFS) Put(ctx context.Context, data []byte) (cid.Cid, error) {
	ids, err := f.put(ctx, "", commitBuffered, data)
	if err != nil {
		return cid.Undef, err
	}
	return ids[0], nil
}

// PutPinned stores blocks and pins them for owner, so that garbage collection keeps them until Unpin.
func (f *IPFS) PutPinned(ctx context.Context, owner string, data ...[]byte) ([]cid.Cid, error) {
	if owner == "" {
		return nil, errors.New("pin a block: no owner was named")
	}
	return f.put(ctx, owner, commitBuffered, data...)
}

// PutDeferred does what PutPinned does, but leaves a small block to the store's next commit, as [Batch.Defer] does.
func (f *IPFS) PutDeferred(ctx context.Context, owner string, data []byte) ([]cid.Cid, error) {
	if len(data) >= LargeValue {
		return f.PutPinned(ctx, owner, data)
	}
	return f.put(ctx, owner, (*Batch).Defer, data)
}

func (f *IPFS) put(ctx context.Context, owner string, commit func(*Batch) error, data ...[]byte) ([]cid.Cid, error) {
	list, ids := make([]blocks.Block, len(data)), make([]cid.Cid, len(data))
	for i, d := range data {
		if len(d) > MaxBlock {
			return nil, fmt.Errorf("put a block of %d bytes: %w", len(d), ErrTooLarge)
		}

		ids[i] = CIDOf(d)
		b, err := blocks.NewBlockWithCid(d, ids[i])
		if err != nil {
			return nil, fmt.Errorf("put a block: %w", err)
		}

		list[i] = b
	}
	defer f.gcLock.PinLock(ctx).Unlock(ctx)
	batch := f.cfg.Store.Batch()
	if owner != "" {
		if err := f.addPins(batch, owner, ids); err != nil {
			return nil, err
		}
	}

	if err := f.storeBlocks(ctx, batch, list, commit); err != nil {
		return nil, err
	}

	return ids, nil
}

// storeBlocks commits a batch with blocks added, and offers them to peers that have asked for them.
func (f *IPFS) storeBlocks(ctx context.Context, batch *Batch, list []blocks.Block, commit func(*Batch) error) error {
	if err := f.blocks.commitWith(ctx, batch, list, commit); err != nil {
		return fmt.Errorf("put %d blocks: %w", len(list), err)
	}
	if err := f.bitswap.NotifyNewBlocks(ctx, list...); err != nil {
		return fmt.Errorf("offer %d blocks: %w", len(list), err)
	}
	return nil
}

// Get returns a stored block, or ErrNotFound.
func (f *IPFS) Get(ctx context.Context, id cid.Cid) ([]byte, error) {
	if err := checkCID(id); err != nil {
		return nil, fmt.Errorf("get %s: %w", id, err)
	}
	b, err := f.blocks.Get(ctx, id)
	if format.IsNotFound(err) {
		return nil, fmt.Errorf("get %s: %w", id, ErrNotFound)
	}
	if err != nil {
		return nil, fmt.Errorf("get %s: %w", id, err)
	}
	return b.RawData(), nil
}

// Has reports whether the block is stored.
func (f *IPFS) Has(ctx context.Context, id cid.Cid) (bool, error) {
	if err := checkCID(id); err != nil {
		return false, fmt.Errorf("look for %s: %w", id, err)
	}
	ok, err := f.blocks.Has(ctx, id)
	if err != nil {
		return false, fmt.Errorf("look for %s: %w", id, err)
	}
	return ok, nil
}

// Provide announces the blocks to the router in the background. Pinned blocks are announced again periodically.
func (f *IPFS) Provide(ids ...cid.Cid) { f.announcer.add(ids) }

// checkCID rejects CIDs whose data could not be verified, or that are not the only CID of their data.
func checkCID(id cid.Cid) error {
	if !id.Defined() || id.Version() != 1 {
		return ErrBadCID
	}
	if p := id.Prefix(); p.MhType != multihash.SHA2_256 || p.MhLength != 32 {
		return ErrBadCID
	}
	return nil
}

// FetchOptions are the options of a fetch. The zero value is ready to use.
type FetchOptions struct {
	Timeout time.Duration   // for peers; gateways may take longer; 0: DefaultFetchTimeout
	Peers   []peer.AddrInfo // peers that probably have the blocks: dialled at once if not connected (at most 8)
	// PeersOnly asks no gateway.
	PeersOnly bool
	// Admit is called before a fetched block is stored; its error ends the fetch. nil admits all blocks.
	Admit func(id cid.Cid, size int) error

	// take, if set, gets each fetched block in place of the store.
	take func(data []byte)
}

// Stats are bitswap's counters since the start.
type Stats struct {
	BlocksReceived, BytesReceived, BlocksSent, BytesSent, Duplicates uint64
	Wanted                                                           int
}

// Stats returns bitswap's counters.
func (f *IPFS) Stats() (Stats, error) {
	st, err := f.bitswap.Stat()
	if err != nil {
		return Stats{}, fmt.Errorf("read bitswap's counters: %w", err)
	}
	return Stats{st.BlocksReceived, st.DataReceived, st.BlocksSent, st.DataSent, st.DupBlksReceived, len(st.Wantlist)}, nil
}
