package consensus

import (
	"context"
	"crypto/ed25519"
	"log/slog"
	"time"

	"github.com/phantom-paradox/paradox/agreement"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/internal/notify"
	"github.com/phantom-paradox/paradox/leader"
	"github.com/phantom-paradox/paradox/ledger"
	"github.com/phantom-paradox/paradox/network"
	"github.com/phantom-paradox/paradox/node/admission"
	"github.com/phantom-paradox/paradox/node/batch"
	"github.com/phantom-paradox/paradox/node/consensus/height"
	"github.com/phantom-paradox/paradox/node/events"
	"github.com/phantom-paradox/paradox/node/mempool"
	"github.com/phantom-paradox/paradox/node/monitor/clock"
	"github.com/phantom-paradox/paradox/node/monitor/metrics"
	"github.com/phantom-paradox/paradox/node/records"
	"github.com/phantom-paradox/paradox/node/statesync/snapshot"
	"github.com/phantom-paradox/paradox/storage"
)

// Config has the parts that an Engine works with. All are required but for Key and Settler.
type Config struct {
	File    *network.File
	Network intent.Hash        // Network is the hash of File.
	Key     ed25519.PrivateKey // nil: a node that never votes
	Self    intent.Key
	Prover  leader.Prover
	Clock   func() time.Time
	Logger  *slog.Logger
	Metrics metrics.Consensus
	// Guard is that of Clock. If it is nil, every reading is believed.
	Guard *clock.Guard
	// Verify checks the signatures of votes. If it is nil, the engine uses intent.VerifySignature.
	Verify func(key intent.Key, message []byte, sig intent.Signature) bool

	// Disk.
	Store         *storage.Store
	InitialStates *storage.Bucket // holds the settled state at the start; a peer's newer state comes in another bucket
	VoteLog       VoteLog
	Records       *records.Store
	PoolDisk      *mempool.DiskStore
	Pool          *mempool.Pool
	Blocks        Blocks
	Pins          *admission.BundlePins
	Executor      *batch.Executor
	// StateMemory bounds the part of the settled state that is held in memory, in bytes. Zero means 256 MiB.
	StateMemory int
	// EndsWhenFull makes a full disk end Run, for a command that must not wait for room.
	EndsWhenFull bool

	// The chain.
	Vault   Vault
	Settler Settler // nil: this node does not submit

	// Other nodes.
	Inbox             <-chan Arrival
	Broadcast         func(m *agreement.Message)
	BroadcastEvidence func(e agreement.Evidence)
	Certificates      CertificateSource
	// ConnectedToQuorum reports whether a quorum of the members, this node included, is connected.
	ConnectedToQuorum func([]network.Member) bool
	PinRemotely       func(height uint64, batch ledger.CID) // asks pinning services for a settled batch
	// Connected reports whether a member is connected to this node. nil: every leader is waited for.
	Connected func(member intent.Key) bool
	// NewerState returns a state that a peer has settled and that passes check, at least of a height that this
	// node lacks, and nil if the height can be re-executed. nil: all heights are re-executed.
	// One call runs at a time, and heights are re-executed meanwhile.
	NewerState func(ctx context.Context, height uint64, check func(*ledger.State) error) (*snapshot.Staged, error)
	// Standings asks the other members for their part in an instance. nil: none answers.
	Standings func(context.Context, ledger.Instance, []network.Member) map[intent.Key]agreement.Standing
	// Slices asks peers for the certificates of slices from one on, until take accepts an answer. nil: none answers.
	Slices func(ctx context.Context, from ledger.Instance, take func([]*ledger.Certificate) bool) error
	// Unrelayed reports whether neighbours may spare this node the copies of votes. nil: they relay all.
	Unrelayed func() bool

	// What others see, and what wakes the engine: something that a round can take is new.
	Status       *LatestStatus
	HeightEvents *events.Bus[HeightEvent]
	Wake         notify.Notifier
}

// forMachine returns the configuration of the height machine.
func (c *Config) forMachine() height.Config {
	cfg := height.Config{
		File: c.File, Network: c.Network, Self: c.Self, Verify: c.Verify, Timing: height.TimingOf(&c.File.Params),
	}
	if key := c.Key; key != nil {
		cfg.Sign = func(message []byte) intent.Signature { return intent.Signature(ed25519.Sign(key, message)) }
	}
	return cfg
}
