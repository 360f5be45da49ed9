package backend

import (
	"context"
	"fmt"
	"log/slog"
	"time"

	"github.com/phantom-paradox/paradox/chain/rpc"
	"github.com/phantom-paradox/paradox/chain/watch"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/network"
	"github.com/phantom-paradox/paradox/node/admission"
	"github.com/phantom-paradox/paradox/node/api"
	"github.com/phantom-paradox/paradox/node/backend/admin"
	"github.com/phantom-paradox/paradox/node/backend/draft"
	"github.com/phantom-paradox/paradox/node/backend/eventindex"
	"github.com/phantom-paradox/paradox/node/backend/health"
	"github.com/phantom-paradox/paradox/node/backend/indexer"
	"github.com/phantom-paradox/paradox/node/backend/overview"
	"github.com/phantom-paradox/paradox/node/backend/query"
	"github.com/phantom-paradox/paradox/node/backend/samples"
	"github.com/phantom-paradox/paradox/node/backend/view"
	"github.com/phantom-paradox/paradox/node/committee/epochs"
	"github.com/phantom-paradox/paradox/node/committee/lag"
	"github.com/phantom-paradox/paradox/node/committee/membership"
	"github.com/phantom-paradox/paradox/node/committee/rollcall"
	"github.com/phantom-paradox/paradox/node/committee/succession"
	"github.com/phantom-paradox/paradox/node/config"
	"github.com/phantom-paradox/paradox/node/consensus"
	"github.com/phantom-paradox/paradox/node/earnings"
	"github.com/phantom-paradox/paradox/node/events"
	"github.com/phantom-paradox/paradox/node/history/archive"
	"github.com/phantom-paradox/paradox/node/history/blocks"
	"github.com/phantom-paradox/paradox/node/history/retention"
	"github.com/phantom-paradox/paradox/node/history/thinning"
	"github.com/phantom-paradox/paradox/node/keys"
	"github.com/phantom-paradox/paradox/node/mempool"
	"github.com/phantom-paradox/paradox/node/monitor/clock"
	"github.com/phantom-paradox/paradox/node/monitor/metrics"
	"github.com/phantom-paradox/paradox/node/records"
	"github.com/phantom-paradox/paradox/node/webhook"
	"github.com/phantom-paradox/paradox/p2p"
	"github.com/phantom-paradox/paradox/storage"
	"github.com/phantom-paradox/paradox/storage/pinning"
	"github.com/phantom-paradox/paradox/wire"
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
	Guard    *clock.Guard // of Clock; nil: it has none
	Logger   *slog.Logger
	LogLevel *slog.LevelVar // for the operator to change; nil: it cannot be changed
	Metrics  *metrics.Metrics

	Engine            Engine
	Retire            func(context.Context) error // ends this node's votes for good
	IsRetired         func() bool                 // IsRetired is true from before Retire returns.
	HeightEvents      *events.Bus[consensus.HeightEvent]
	Events            *events.Bus[wire.Event] // where the backend publishes the API's events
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
	Roll        *rollcall.Board   // Roll is nil if the node calls no roll.
	Lag         *lag.Monitor      // Lag is nil if the node claims what its engine reports.

	PingEngine      func(context.Context) error // PingEngine returns when the engine is free. It can be nil.
	DroppedLogLines func() uint64               // DroppedLogLines is nil if the log drops none.

	Books  *earnings.Books  // Books is nil if the node does not submit.
	Opener *earnings.Opener // Opener is nil if the node can earn no rewards.
}

type (
	// An Engine drives rounds and reports its progress.
	Engine = view.Engine
	// A Vault returns the finalised events of the vault.
	Vault = view.Vault
	// A Settler reports the progress of a height's settlement.
	Settler = view.Settler
)

// These aliases keep the embedded jobs of a Backend unexported.
type (
	queries   = query.Reader
	overviews = overview.Reporter
	drafts    = draft.Drafter
	operator  = admin.Operator
)

// A Backend answers the requests of the HTTP API. It has the methods of [api.Backend],
// [api.VaultBackend] and [api.AdminBackend], AdminHandler for the operator's listener, and
// FetchMovements for the webhook. PublishEvents, IndexHistories and the Watch methods run beside it.
type Backend struct {
	Config
	*queries
	*overviews
	*drafts
	*operator
	monitor *health.Monitor
	indexer *indexer.Indexer
	thinner *thinning.Thinner

	unstored storeFailures
}

var (
	_ api.Backend      = (*Backend)(nil)
	_ api.VaultBackend = (*Backend)(nil)
	_ api.AdminBackend = (*Backend)(nil)
)

// New makes a backend and registers the metrics that are read on demand.
func New(c Config) *Backend {
	n := &view.Node{File: c.File, Net: c.File.Intents(), Self: c.Self, Engine: c.Engine, Records: c.Records, Roll: c.Roll,
		Lag: c.Lag, Changes: epochs.New(epochs.Config{File: c.File, Store: c.Store, Records: c.Records, Vault: c.Vault})}
	indexes := &indexer.Indexer{Node: n, Vault: c.Vault, Events: eventindex.New(c.Store, c.Vault), Logger: c.Logger}
	thinner := newThinner(&c, indexes.Events)
	monitor := health.New(health.Config{Node: n, Settings: c.Settings, Keys: c.Keys, Version: c.Version, Clock: c.Clock,
		Logger: c.Logger, Vault: c.Vault, Settler: c.Settler, Watcher: c.Watcher, RPC: c.RPC, Host: c.Host, Store: c.Store,
		Pinner: c.Pinner, Pruner: c.Pruner, Webhook: c.Webhook, Guard: c.Guard, Forecast: thinner.Forecast,
		Books: c.Books, Opener: c.Opener,
		PingEngine: c.PingEngine, DroppedLogLines: c.DroppedLogLines, IndexProgress: indexes.Progress})
	samples.Register(&samples.Config{Node: n, Started: c.Started, Clock: c.Clock, Metrics: c.Metrics, Watcher: c.Watcher,
		RPC: c.RPC, Host: c.Host, Store: c.Store, IPFS: c.IPFS, Pinner: c.Pinner, Pruner: c.Pruner, Webhook: c.Webhook,
		Monitor: monitor})

	var cluster query.Cluster
	if c.RPC != nil {
		cluster = c.RPC
	}

	wall := c.Clock // the status shows the machine's clock, so that others can see that it is wrong
	if c.Guard != nil {
		wall = c.Guard.Wall
	}

	return &Backend{
		Config: c, monitor: monitor, indexer: indexes, thinner: thinner,
		queries: query.New(query.Config{Node: n, Clock: c.Clock, Logger: c.Logger, Vault: c.Vault, Settler: c.Settler,
			Pool: c.Pool, IPFS: c.IPFS, Blocks: c.Blocks, Archives: c.Archives,
			PeerHolders: c.PeerHolders, Cluster: cluster, EventIndex: indexes.Events}),
		overviews: overview.New(overview.Config{Node: n, Settings: c.Settings, Version: c.Version, Started: c.Started,
			Clock: wall, Metrics: c.Metrics, Vault: c.Vault, Exchange: c.Exchange, SuccessionSyncer: c.SuccessionSyncer,
			Host: c.Host, Store: c.Store, IPFS: c.IPFS, Pruner: c.Pruner, Snapshots: c.Snapshots,
			ConnectedToQuorum: c.ConnectedToQuorum, Settling: monitor.Settling}),
		drafts: draft.New(n, c.RPC, c.Logger),
		operator: admin.New(admin.Config{Node: n, Settings: c.Settings, Logger: c.Logger, LogLevel: c.LogLevel,
			Metrics: c.Metrics, Retire: c.Retire, Host: c.Host, Store: c.Store, IPFS: c.IPFS, Pruner: c.Pruner}),
	}
}

// Health returns the results of all checks, at most a second old.
func (be *Backend) Health(ctx context.Context) (*wire.Health, error) { return be.monitor.Health(ctx) }

// Ready returns an error while clients should ask another node: this one has not read the vault yet,
// is catching up, is left behind, or is stuck.
func (be *Backend) Ready() error {
	if err := be.monitor.Stuck(); err != nil {
		return fmt.Errorf("%w: %w", wire.ErrNotReady, err)
	}
	return be.queries.Ready()
}

// IndexHistories keeps the indexes of histories up to date, until ctx ends. Without it, a history walks all events.
func (be *Backend) IndexHistories(ctx context.Context) error {
	return be.indexer.Run(ctx, be.Store.Jobs())
}

// WatchEngine checks every five seconds that the engine is not stuck, until ctx ends.
func (be *Backend) WatchEngine(ctx context.Context) error { return be.monitor.WatchEngine(ctx) }

// DialSummary describes the result of dialling each bootstrap address.
func (be *Backend) DialSummary() string { return be.monitor.DialSummary() }

// WatchFees reads the fee payer's balance every minute, until ctx ends.
func (be *Backend) WatchFees(ctx context.Context) error { return be.monitor.WatchFees(ctx) }

// WatchPace measures the cluster's slots and finality every minute, until ctx ends.
func (be *Backend) WatchPace(ctx context.Context) error { return be.monitor.WatchPace(ctx) }

// WatchPayers finds out whether any member can pay for settling, until ctx ends.
func (be *Backend) WatchPayers(ctx context.Context) error { return be.monitor.WatchPayers(ctx) }

// WatchClock compares the clock with time servers every 15 minutes or while it is wrong, until ctx ends.
func (be *Backend) WatchClock(ctx context.Context) error { return be.monitor.WatchClock(ctx) }
