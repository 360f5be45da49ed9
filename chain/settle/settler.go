package settle

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"sync"
	"time"

	"github.com/gagliardetto/solana-go"

	"github.com/phantom-paradox/paradox/chain"
	"github.com/phantom-paradox/paradox/chain/drive"
	"github.com/phantom-paradox/paradox/chain/internal/settling"
	endpoints "github.com/phantom-paradox/paradox/chain/rpc"
	"github.com/phantom-paradox/paradox/chain/vault"
	"github.com/phantom-paradox/paradox/internal/lifecycle"
	"github.com/phantom-paradox/paradox/internal/notify"
	"github.com/phantom-paradox/paradox/ledger"
	"github.com/phantom-paradox/paradox/network"
)

const defaultPoll = 500 * time.Millisecond

// The bounds of a priority price, in micro-lamports per compute unit.
const (
	// DefaultMaxPrice is the default of Config.MaxPrice. At 500,000 units it costs 0.0005 SOL a transaction.
	DefaultMaxPrice = settling.DefaultMaxPrice
	// DefaultRescuePrice is the default of Config.RescuePrice. At 500,000 units it costs 0.05 SOL a transaction.
	DefaultRescuePrice = settling.DefaultRescuePrice
	// HighestPrice bounds every setting, so that no fee overflows.
	HighestPrice = settling.HighestPrice
)

// ErrJob is returned for a job whose parts do not fit together.
var ErrJob = settling.ErrJob

// Config is the vault to settle into and what the settler works with.
type Config struct {
	File     *network.File
	RPC      chain.Client
	Store    chain.Store       // the journal; keys under "s/"
	Payer    solana.PrivateKey // pays fees; never a voting key
	Disabled bool              // ENABLE_ONCHAIN_SETTLEMENT=false: jobs are tracked, nothing is sent
	Watcher  Watcher           // optional: what the sources agree on
	Wake     <-chan struct{}   // optional, as in watch.Config
	Poll     time.Duration     // between looks at the cluster; default 500 ms
	Logger   *slog.Logger

	// MinPrice and MaxPrice bound the priority price, in micro-lamports per compute unit. MaxPrice 0 is DefaultMaxPrice.
	MinPrice, MaxPrice uint64
	// RescuePrice is what MaxPrice rises to as a void of confirmations nears; 0 is DefaultRescuePrice.
	RescuePrice uint64

	// Sent is called before each sending of a transaction, also a repeated one, with its fee in lamports. It may be nil.
	Sent func(signature solana.Signature, fee uint64)

	// Driver is for this module's simulator, which runs the settler in virtual time. Leave it nil.
	Driver drive.Driver
}

// A Watcher knows the vault as it is finalised.
type Watcher interface {
	// Finalized returns the vault's account, nil before the first read, and the moment up to which it is known. The account must
	// not be changed.
	Finalized() (*vault.Vault, vault.Clock)
	// Settled returns the event that settled a height; false if it is not known.
	Settled(height uint64) (ledger.Event, bool)
}

// A Job is a decided height to bring on chain.
type Job struct {
	Header      *ledger.Header
	Certificate *ledger.Certificate
	Chunks      [][]byte
	Delay       time.Duration // how long to leave it to others: place in the leader order times the takeover delay

	// Unconfirmed is set if the height has no confirmations that could become void. Its bid then does not rise.
	Unconfirmed bool
}

// A Stage is how far the settlement of a height has come.
type Stage = lifecycle.Stage

// The stages of a job.
const (
	StageWaiting    = lifecycle.StageWaiting    // for its turn, or for the vault to come to its height
	StageCertifying = lifecycle.StageCertifying // the certificate is being sent
	StageApplying   = lifecycle.StageApplying   // the height is pending, chunks are being applied
	// StageUndoing means that chunks are taken back, because one cannot be applied after the drop time.
	StageUndoing = lifecycle.StageUndoing
	StageSettled = lifecycle.StageSettled // finalised
	StageDropped = lifecycle.StageDropped // the vault's generation or epoch moved on without it
	StagePassed  = lifecycle.StagePassed  // the vault is past the height, and it is not known here by which header
)

// A Status is the progress of a job.
type Status struct {
	Stage        Stage
	Height       uint64
	Generation   uint32
	Chunks       int
	Applied      int // chunks applied, as last seen
	Transactions int // sent by this node, each counted once
	Confirmed    int // of them, seen without error
	Signatures   []solana.Signature
	LastError    string
}

// A Settler brings decided heights on chain. It survives restarts at any point: what was sent is journalled before.
type Settler struct {
	cfg  Config
	addr vault.Addresses
	kick notify.Notifier
	// machine has the rules. Only Run uses it.
	machine *settling.Machine

	mu   sync.Mutex
	jobs map[settling.Key]*entry
}

// An entry is a job with its status after the machine's last step.
type entry struct {
	job    *settling.Job
	status settling.Status
}

// New loads the journal.
func New(cfg Config) (*Settler, error) {
	failures := &chain.FailureLog{
		Logger: cmp.Or(cfg.Logger, slog.New(slog.DiscardHandler)), Message: "settler: working failed",
	}

	return open(cfg, func(err error) { failures.Record(context.Background(), err) })
}

// open is New for a settler that passes the result of each pass to worked.
func open(cfg Config, worked func(error)) (*Settler, error) {
	if cfg.File == nil || cfg.RPC == nil || cfg.Store == nil {
		return nil, errors.New("settler: network file, RPC and store are needed")
	}
	if !cfg.Disabled && len(cfg.Payer) != 64 {
		return nil, errors.New("settler: a fee payer is needed unless settlement is disabled")
	}
	if cfg.Poll <= 0 {
		cfg.Poll = defaultPoll
	}
	if cfg.Logger == nil {
		cfg.Logger = slog.New(slog.DiscardHandler)
	}
	cfg.Driver = drive.OrReal(cfg.Driver)

	s := &Settler{cfg: cfg, addr: chain.Addresses(cfg.File), kick: notify.New(), jobs: map[settling.Key]*entry{}}
	s.machine = settling.New(settling.Config{
		File: cfg.File, Payer: cfg.Payer, Disabled: cfg.Disabled, Poll: cfg.Poll,
		MinPrice: cfg.MinPrice, MaxPrice: cfg.MaxPrice, RescuePrice: cfg.RescuePrice,
		Jobs: s.allJobs, Endpoints: s.endpoints, Watcher: cfg.Watcher, Logger: cfg.Logger, Worked: worked,
	})

	jobs, err := settling.Load(cfg.Store, cfg.Driver.Now())
	for _, j := range jobs {
		s.jobs[j.Key()] = &entry{j, j.Status()}
	}

	return s, err
}

// Submit journals a job and wakes Run. The same job again changes nothing; a second header of an instance is refused.
func (s *Settler) Submit(j Job) error {
	if j.Header == nil || j.Certificate == nil {
		return errors.New("settler: a job needs header and certificate")
	}

	n, err := settling.NewJob(j.Certificate, j.Chunks)
	if err != nil {
		return fmt.Errorf("settler: height %d: %w", j.Header.Height, err)
	}
	n.Schedule(s.cfg.Driver.Now(), j.Delay, j.Unconfirmed)
	key := n.Key()

	s.mu.Lock()
	defer s.mu.Unlock()

	if old, ok := s.jobs[key]; ok {
		if old.job.Digest() != n.Digest() {
			return fmt.Errorf("settler: height %d generation %d already has another header", key.Height, key.Generation)
		}
		return nil
	}

	if err := s.cfg.Store.Write([]ledger.Change{n.Record()}); err != nil {
		return fmt.Errorf("settler: journalling height %d: %w", key.Height, err)
	}

	s.jobs[key] = &entry{n, n.Status()}
	s.kick.Notify()

	return nil
}

// Run works on the jobs until ctx ends.
func (s *Settler) Run(ctx context.Context) error {
	s.machine.Start()
	s.drive(endpoints.Settling(ctx))

	return ctx.Err()
}

// Status returns the progress of the newest job of a height.
func (s *Settler) Status(height uint64) (Status, bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	var found *entry
	for k, j := range s.jobs {
		if k.Height == height && (found == nil || k.Generation > found.status.Generation) {
			found = j
		}
	}
	if found == nil {
		return Status{}, false
	}
	st := Status(found.status)
	st.Signatures = append([]solana.Signature(nil), st.Signatures...)
	return st, true
}

// PruneThrough removes the jobs of heights up to this one.
func (s *Settler) PruneThrough(height uint64) error {
	s.mu.Lock()
	defer s.mu.Unlock()

	var changes []ledger.Change
	for k, j := range s.jobs {
		if k.Height <= height {
			changes = append(changes, j.job.Deletions()...)
			delete(s.jobs, k)
		}
	}

	if len(changes) == 0 {
		return nil
	}

	if err := s.cfg.Store.Write(changes); err != nil {
		return fmt.Errorf("settler: forgetting heights up to %d: %w", height, err)
	}

	return nil
}
