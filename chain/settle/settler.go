package settle

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"sync"
	"time"

	"github.com/gagliardetto/solana-go"

	"github.com/phantom-paradox/paradox/chain"
	endpoints "github.com/phantom-paradox/paradox/chain/rpc"
	"github.com/phantom-paradox/paradox/chain/vault"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/internal/lifecycle"
	"github.com/phantom-paradox/paradox/internal/notify"
	"github.com/phantom-paradox/paradox/ledger"
	"github.com/phantom-paradox/paradox/network"
)

const defaultPoll = 500 * time.Millisecond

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
	hash intent.Hash
	kick notify.Notifier

	// turn selects the endpoint that is asked first, and turned is when it last changed. Only work uses them.
	turn   uint
	turned time.Time

	mu   sync.Mutex
	jobs map[jobKey]*job
}

type jobKey struct {
	height     uint64
	generation uint32
}

// New loads the journal.
func New(cfg Config) (*Settler, error) {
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
	s := &Settler{cfg: cfg, addr: chain.Addresses(cfg.File), hash: cfg.File.Hash(), kick: notify.New(), jobs: map[jobKey]*job{}}
	return s, s.load()
}

// Submit journals a job and wakes Run. The same job again changes nothing; a second header of an instance is refused.
func (s *Settler) Submit(j Job) error {
	if j.Header == nil || j.Certificate == nil {
		return errors.New("settler: a job needs header and certificate")
	}

	n, err := newJob(j.Certificate, j.Chunks)
	if err != nil {
		return fmt.Errorf("settler: height %d: %w", j.Header.Height, err)
	}
	n.from = time.Now().Add(j.Delay)
	n.delay = j.Delay
	n.unconfirmed = j.Unconfirmed
	s.mu.Lock()
	defer s.mu.Unlock()

	if old, ok := s.jobs[n.key()]; ok {
		if old.digest != n.digest {
			return fmt.Errorf("settler: height %d generation %d already has another header", n.header.Height, n.header.Generation)
		}
		return nil
	}

	if err := s.cfg.Store.Write([]ledger.Change{{Key: n.journalKey(), Value: n.encode()}}); err != nil {
		return fmt.Errorf("settler: journalling height %d: %w", n.header.Height, err)
	}

	s.jobs[n.key()] = n
	s.kick.Notify()

	return nil
}

// Run works on the jobs until ctx ends.
func (s *Settler) Run(ctx context.Context) error {
	ctx = endpoints.Settling(ctx)
	t := time.NewTimer(0)
	defer t.Stop()

	failures := chain.FailureLog{Logger: s.cfg.Logger, Message: "settler: working failed"}
	for {
		select {
		case <-ctx.Done():
			return ctx.Err()
		case <-s.kick:
		case <-s.cfg.Wake:
		case <-t.C:
		}

		again, err := s.work(ctx)
		if errors.Is(err, errForgotten) {
			err = nil
		}

		if errors.Is(err, errOthers) {
			s.cfg.Logger.Debug("settler: another was quicker", "err", err)
			again, err = true, nil
		}
		failures.Record(ctx, err)

		switch {
		case s.next() == nil: // Submit wakes it.
			t.Stop()
		case again && err == nil:
			t.Reset(s.cfg.Poll / underWayShare)
		default:
			t.Reset(s.cfg.Poll)
		}
	}
}

// underWayShare: while transactions are under way the settler looks so much more often.
const underWayShare = 4

// restingPolls is how many polls can pass between two reads of the vault while nothing is to be sent.
const restingPolls = 8

// Status returns the progress of the newest job of a height.
func (s *Settler) Status(height uint64) (Status, bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	var found *job
	for k, j := range s.jobs {
		if k.height == height && (found == nil || k.generation > found.header.Generation) {
			found = j
		}
	}
	if found == nil {
		return Status{}, false
	}
	st := found.status
	st.Signatures = append([]solana.Signature(nil), st.Signatures...)
	return st, true
}

// PruneThrough removes the jobs of heights up to this one.
func (s *Settler) PruneThrough(height uint64) error {
	s.mu.Lock()
	defer s.mu.Unlock()

	var changes []ledger.Change
	for k, j := range s.jobs {
		if k.height <= height {
			changes = append(changes, ledger.Change{Key: j.journalKey()}, ledger.Change{Key: j.sentKey()})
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

// write journals what belongs to a job, unless it was forgotten meanwhile: the record would never be read again.
func (s *Settler) write(j *job, changes ...ledger.Change) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.jobs[j.key()] != j {
		return errForgotten
	}
	return s.cfg.Store.Write(changes)
}

// errForgotten is returned for a job that the node no longer needs.
var errForgotten = errors.New("the job was forgotten")

// next is the job to work on: the lowest height that is not over, and of it the newest generation.
func (s *Settler) next() *job {
	s.mu.Lock()
	defer s.mu.Unlock()
	var found *job
	for k, j := range s.jobs {
		if j.over() {
			continue
		}
		if found == nil || k.height < found.header.Height || k.height == found.header.Height && k.generation > found.header.Generation {
			found = j
		}
	}
	return found
}

// status reads a job's status under the lock.
func (s *Settler) status(j *job) Status {
	s.mu.Lock()
	defer s.mu.Unlock()
	return j.status
}

// update changes a job's status under the lock.
func (s *Settler) update(j *job, change func(*Status)) {
	s.mu.Lock()
	defer s.mu.Unlock()
	change(&j.status)
}
