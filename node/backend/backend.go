package backend

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"sync"
	"time"

	"golang.org/x/time/rate"

	"github.com/phantom-paradox/paradox/chain"
	"github.com/phantom-paradox/paradox/chain/rpc"
	"github.com/phantom-paradox/paradox/chain/settle"
	"github.com/phantom-paradox/paradox/chain/wallet"
	"github.com/phantom-paradox/paradox/chain/watch"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/internal/grace"
	"github.com/phantom-paradox/paradox/ledger"
	"github.com/phantom-paradox/paradox/network"
	"github.com/phantom-paradox/paradox/node/admission"
	"github.com/phantom-paradox/paradox/node/api"
	"github.com/phantom-paradox/paradox/node/archive"
	"github.com/phantom-paradox/paradox/node/blocks"
	"github.com/phantom-paradox/paradox/node/config"
	"github.com/phantom-paradox/paradox/node/consensus"
	"github.com/phantom-paradox/paradox/node/events"
	"github.com/phantom-paradox/paradox/node/keys"
	"github.com/phantom-paradox/paradox/node/membership"
	"github.com/phantom-paradox/paradox/node/mempool"
	"github.com/phantom-paradox/paradox/node/metrics"
	"github.com/phantom-paradox/paradox/node/records"
	"github.com/phantom-paradox/paradox/node/retention"
	"github.com/phantom-paradox/paradox/node/succession"
	"github.com/phantom-paradox/paradox/node/webhook"
	"github.com/phantom-paradox/paradox/p2p"
	"github.com/phantom-paradox/paradox/storage"
	"github.com/phantom-paradox/paradox/storage/pinning"
)

// Config has the parts that a backend reads, and the few that it passes something to.
type Config struct {
	File     *network.File
	Settings *config.Config
	Keys     *keys.Keys
	Self     intent.Key
	Version  string
	Started  time.Time
	Clock    func() time.Time
	Logger   *slog.Logger
	LogLevel *slog.LevelVar // for the operator to change; nil: it cannot be changed
	Metrics  *metrics.Metrics

	Engine            Engine
	Retire            func(context.Context) error // ends this node's votes for good
	HeightEvents      *events.Bus[consensus.HeightEvent]
	Events            *events.Bus[api.Event] // where the backend publishes the API's events
	Vault             Vault
	Settler           Settler        // nil: this node does not submit
	Watcher           *watch.Watcher // nil in tests, which follow the vault by other means
	RPC               *rpc.Pool      // nil with Watcher
	Records           *records.Store
	Pool              *mempool.Pool
	Admitter          *admission.Admitter
	Exchange          *membership.Syncer
	SuccessionSyncer  *succession.Syncer
	Host              *p2p.Host
	ConnectedToQuorum func([]network.Member) bool // reports whether this node and those connected to it are a quorum of the members
	// PeerHolders asks the other members whether they have an intent; nil: they are not asked.
	PeerHolders func(ctx context.Context, id intent.ID) (held, answered int)
	Store       *storage.Store
	IPFS        *storage.IPFS
	Blocks      *blocks.Store
	Pinner      *pinning.Pinner
	Pruner      *retention.Pruner
	Archives    *archive.Finder
	Snapshots   *archive.Publisher
	Webhook     *webhook.Progress // Webhook is nil if the node has none.
}

// An Engine drives rounds and reports its progress.
type Engine interface {
	// Status returns the newest status, never nil.
	Status() *consensus.Status
}

// A Vault returns the finalised events of the vault.
type Vault interface {
	// Head returns the newest event, and the slot up to which there is none after it.
	Head() (cut ledger.Cut, slot uint64)
	// Events returns the events with after < number <= to.
	Events(after, to uint64) ([]ledger.Event, error)
	// Tenures returns the entries that were opened for a wallet, those that are closed by now included, the oldest first.
	Tenures(owner intent.Key) ([]ledger.Tenure, error)
	// Err returns the reason why the view cannot be trusted, nil when it can.
	Err() error
	// Time returns when the newest finalised slot was, in unix seconds by the cluster's clock; 0 before the first look.
	Time() int64
	// TimeAt estimates when an older slot was.
	TimeAt(slot uint64) int64
}

// A Settler reports the progress of a height's settlement.
type Settler interface {
	Status(height uint64) (settle.Status, bool)
}

// A Backend answers the requests of the HTTP API. New makes one; WatchFees, WatchClock and PublishEvents run beside it.
type Backend struct {
	Config
	net    *intent.Network
	rounds roundCache
	health healthCache
	epochs epochChain
	batch  batchCache
	trail  batchTrail

	activity     activityCache
	holdersLimit *rate.Limiter // questions to the members

	wallets *wallet.Client // the vault, for wallets that have no connection to the chain

	storing  sync.Mutex // guards unstored
	unstored grace.Failures
}

var (
	_ api.Backend      = (*Backend)(nil)
	_ api.AdminBackend = (*Backend)(nil)
)

// New makes a backend and registers the metrics that are read on demand.
func New(cfg Config) *Backend {
	be := &Backend{Config: cfg, net: cfg.File.Intents(), holdersLimit: newHoldersLimit()}
	if cfg.RPC != nil {
		be.wallets = wallet.New(wallet.Config{RPC: cfg.RPC, Addresses: chain.Addresses(cfg.File)})
	}
	be.registerMetrics()
	be.registerWebhookMetrics()
	return be
}

// view is the state that wallets are answered from: the last settled height and the vault's events since.
func (be *Backend) view() (*ledger.StateReader, *consensus.Status, error) {
	s := be.Engine.Status()
	if s.Opening == nil {
		return nil, nil, be.notReady(s)
	}
	return &s.Opening.StateReader, s, nil
}

func (be *Backend) notReady(s *consensus.Status) error {
	why := s.Why
	if why == "" {
		why = "the vault has not been read yet"
	}
	return fmt.Errorf("%w: %s", api.ErrNotReady, why)
}

// steady repeats a read until no height was settled during it, because settling changes the store that the state reads.
func steady[T any](be *Backend, read func(*ledger.StateReader, *consensus.Status) (*T, error)) (*T, error) {
	const tries = 3 // settling a height takes far longer than a read
	for i := 0; ; i++ {
		v, s, err := be.view()
		if err != nil {
			return nil, err
		}
		out, err := read(v, s)
		if i+1 == tries || be.Engine.Status().Height == s.Height {
			return out, err
		}
	}
}

// Ready returns an error while clients should ask another node: this one has not read the vault yet, or is catching up.
func (be *Backend) Ready() error {
	if s := be.Engine.Status(); s.Opening == nil || !s.Synced {
		return be.notReady(s)
	}
	return nil
}

// noteStored logs once that submitted intents cannot be stored, and again if that lasts: on a full disk none can, and many come each second.
func (be *Backend) noteStored(ctx context.Context, err error) {
	if err != nil && !errors.Is(err, mempool.ErrDisk) {
		return
	}
	be.storing.Lock()
	defer be.storing.Unlock()
	if err == nil {
		be.unstored.Passed()
		return
	}
	if level, news := be.unstored.Record(time.Now(), "store"); news {
		be.Logger.Log(ctx, level, "submitted intents could not be stored", "err", err)
	}
}

// Submit passes intents to admission.
func (be *Backend) Submit(ctx context.Context, list []*intent.Signed) ([]api.Verdict, error) {
	verdicts, err := be.Admitter.Submit(ctx, list)
	be.noteStored(ctx, err)
	switch {
	case errors.Is(err, admission.ErrNotReady):
		return nil, be.notReady(be.Engine.Status())
	case err != nil && ctx.Err() != nil:
		return nil, ctx.Err() // the client has disconnected
	case errors.Is(err, mempool.ErrDisk):
		return nil, fmt.Errorf("%w: its disk takes no writes", api.ErrNotReady)
	case err != nil:
		return nil, err
	}

	if err := be.explainPruned(list, verdicts); err != nil {
		return nil, err
	}
	be.explainWaiting(list, verdicts)
	return verdicts, nil
}

// Nonce returns the lowest nonce that neither the state nor the pool has used.
func (be *Backend) Nonce(_ context.Context, wallet, signer intent.Key) (next, floor uint64, err error) {
	v, _, err := be.view()
	if err != nil {
		return 0, 0, err
	}
	w, err := v.NonceWindow(wallet, signer)
	if err != nil {
		return 0, 0, fmt.Errorf("reading the nonces of %s: %w", wallet, err)
	}
	pending := be.Pool.WalletNonces(wallet, signer)
	return w.Next(func(n uint64) bool { return pending[n] }), w.Floor, nil
}

// Subscribe delivers events in the API's shapes.
func (be *Backend) Subscribe() (<-chan api.Event, func()) { return be.Events.Subscribe() }

// Status returns a summary of the node.
func (be *Backend) Status(context.Context) (*api.Status, error) {
	s := be.Engine.Status()
	out := &api.Status{Version: be.Version, Network: be.net.Name, NetworkHash: be.net.Hash, Voting: api.Voting(s.Voting.String()),
		Height: s.Height, Deciding: s.RoundHeight, Epoch: s.Epoch, Generation: s.Generation, View: s.View,
		Pool: s.Pool.Intents, Peers: len(be.Host.Peers()), Synced: s.Synced, Quorum: be.ConnectedToQuorum(be.members()), Why: s.Why,
		Chain:   api.StatusChain{Height: s.Height, Slot: s.Slot, Time: be.Vault.Time(), Events: api.Decimal(s.Events)},
		History: be.history(), StateDigest: api.Digest(s.StateDigest), Started: be.Started.Unix(), Time: be.Clock().Unix()}
	if s.RoundHeight != 0 {
		out.Phase = api.Phase(s.Phase.String())
	}
	if s.Provisional {
		out.Height = s.RoundHeight
	}

	if s.Leader != (intent.Key{}) {
		out.Leader, out.LeaderName = s.Leader.String(), be.nameOf(s.Leader)
	}
	if network.IndexOf(be.members(), be.Self) >= 0 {
		out.Member = be.nameOf(be.Self)
	} else if was := be.removed(); was != "" && out.Why == "" {
		out.Why = was
	}
	out.Changes, out.Successor, out.Settling = be.changes(), be.successor(), be.settlingStatus()
	return out, nil
}
