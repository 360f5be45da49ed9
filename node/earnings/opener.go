package earnings

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"slices"
	"sync/atomic"
	"time"

	"github.com/gagliardetto/solana-go"

	"github.com/phantom-paradox/paradox/chain/wallet"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/internal/backoff"
	"github.com/phantom-paradox/paradox/ledger"
)

// Reserve is what an opening must leave the fee payer, in lamports. It pays for a few thousand small heights.
const Reserve = 50_000_000

const (
	// lookEvery is how often the node looks for missing entries. That takes no call to an endpoint.
	lookEvery = 2 * time.Second
	// longestRetry is the longest pause between two attempts, and so how soon the node notices new SOL.
	longestRetry = time.Minute
	// openWait bounds one attempt. A transaction expires within it.
	openWait = 3 * time.Minute
	// finalityWait is how long the event of a confirmed opening may take, before the node checks the vault again.
	finalityWait = 2 * time.Minute
)

// These errors are reasons why an entry is missing.
var (
	// ErrClosed means that the entry's owner has closed it, or has begun to. The node never opens it again.
	ErrClosed = errors.New("its entry was closed")
	// ErrLowSOL means that the opening would leave less than [Reserve].
	ErrLowSOL = errors.New("opening an entry would leave too little SOL for settling")
	// ErrOpening means that the node is opening the entry, or waits for the opening to become final.
	ErrOpening = errors.New("the node is opening an entry")
)

// A Wallet sends transactions to the vault. A [wallet.Client] is one.
type Wallet interface {
	Lamports(ctx context.Context, owner solana.PublicKey) (uint64, error)
	OpenCost(ctx context.Context) (uint64, error)
	MaxPriorityFee() uint64
	OpenEntriesBy(
		ctx context.Context, payer wallet.Signer, mint intent.Key, owners []intent.Key,
	) (map[intent.Key]uint32, error)
}

// OpenerConfig has the parts of an [Opener].
type OpenerConfig struct {
	Mints  []intent.Mint
	Payer  solana.PrivateKey
	Wallet Wallet
	Logger *slog.Logger

	// Standing returns the node's position.
	Standing func() (Standing, error)
	// Tenures returns all entries that the vault has ever opened for a wallet.
	Tenures func(owner intent.Key) ([]ledger.Tenure, error)
}

// A Standing is a node's position in the network.
type Standing struct {
	IsMember, IsSynced bool
	// Height is the newest settled height, and Entries are the fee payer's accounts.
	Height  uint64
	Entries []ledger.Entry
}

// A Missing is a mint in which the network cannot pay the fee payer. Reason may name an endpoint unless it is one of
// this package's errors.
type Missing struct {
	Mint   intent.Mint
	Reason error
}

// An Opener opens a member's entry in each mint in which its fee payer has never had one. The vault's events show which
// entries were closed, so that holds across restarts, moves and restored backups.
type Opener struct {
	cfg     OpenerConfig
	owner   intent.Key
	missing atomic.Pointer[[]Missing]

	// attempts has the last attempt for each mint. Only Run uses it.
	attempts map[intent.Key]attempt
}

// An attempt has the reason why an entry is still missing after it, and the time of the next one.
type attempt struct {
	reason error
	next   time.Time
	pause  backoff.Pause
}

// NewOpener returns an Opener.
func NewOpener(cfg OpenerConfig) *Opener {
	o := &Opener{cfg: cfg, owner: intent.Key(cfg.Payer.PublicKey()), attempts: map[intent.Key]attempt{}}
	o.missing.Store(new([]Missing))

	return o
}

// Missing returns the mints without an entry, in the network's order. It is empty unless the node is a member.
func (o *Opener) Missing() []Missing { return *o.missing.Load() }

// Run opens missing entries until ctx ends.
func (o *Opener) Run(ctx context.Context) error {
	for backoff.Sleep(ctx, lookEvery) == nil {
		// A node that is behind may not have seen an entry yet that was opened and closed again.
		if s, err := o.cfg.Standing(); err == nil && s.IsSynced {
			o.look(ctx, s)
		}
	}

	return nil
}

// look publishes what is missing, and makes the attempts that are due.
func (o *Opener) look(ctx context.Context, s Standing) {
	var (
		missing []Missing
		due     []intent.Mint
	)

	for _, m := range o.cfg.Mints {
		if !s.IsMember {
			break
		}

		isNew, reason := o.examine(m.Mint, s.Entries)
		if last, ok := o.attempts[m.Mint]; isNew && ok {
			reason = last.reason
		}

		if reason != nil {
			missing = append(missing, Missing{Mint: m, Reason: reason})
		}

		if isNew && !time.Now().Before(o.attempts[m.Mint].next) {
			due = append(due, m)
		}
	}

	o.missing.Store(&missing)

	for _, m := range due {
		o.try(ctx, m)
	}
}

// examine returns why the fee payer cannot be paid in a mint, or nil if it can. isNew is set if it never had an entry.
func (o *Opener) examine(mint intent.Key, entries []ledger.Entry) (isNew bool, reason error) {
	if k := slices.IndexFunc(entries, func(e ledger.Entry) bool { return e.Mint == mint }); k >= 0 {
		if entries[k].Closing() {
			return false, ErrClosed
		}

		return false, nil
	}

	tenures, err := o.cfg.Tenures(o.owner)
	if err != nil {
		return false, fmt.Errorf("reading the fee payer's earlier entries: %w", err)
	}

	isNew, reason = true, ErrOpening

	for _, t := range tenures {
		switch {
		case t.Mint != mint:
		case t.Closed == 0:
			return false, nil // The state is about to show it.
		default:
			isNew, reason = false, ErrClosed
		}
	}

	return isNew, reason
}

// try makes one attempt, and schedules the next.
func (o *Opener) try(ctx context.Context, m intent.Mint) {
	last, ok := o.attempts[m.Mint]
	if !ok {
		last.pause = backoff.Pause{First: lookEvery, Longest: longestRetry}
	}

	err := o.open(ctx, m.Mint)

	switch {
	case ctx.Err() != nil:
		return
	case err == nil || errors.Is(err, wallet.ErrOpenedUnseen):
		o.cfg.Logger.Info("the fee payer now has an entry for its rewards", "mint", m.Symbol)
		last.reason, last.next = ErrOpening, time.Now().Add(finalityWait)
	default:
		if last.reason == nil || last.reason.Error() != err.Error() {
			o.cfg.Logger.Warn("the fee payer's entry for its rewards is not opened yet", "mint", m.Symbol, "err", err)
		}

		last.reason, last.next = err, time.Now().Add(last.pause.Next())
	}

	o.attempts[m.Mint] = last
}

// open opens the fee payer's entry in a mint, unless the vault has one or too little SOL would remain.
func (o *Opener) open(ctx context.Context, mint intent.Key) error {
	ctx, cancel := context.WithTimeout(ctx, openWait)
	defer cancel()

	lamports, err := o.cfg.Wallet.Lamports(ctx, solana.PublicKey(o.owner))
	if err != nil {
		return fmt.Errorf("reading the fee payer's balance: %w", err)
	}

	cost, err := o.cfg.Wallet.OpenCost(ctx)
	if err != nil {
		return err
	}

	if lamports-min(lamports, cost) < Reserve+o.cfg.Wallet.MaxPriorityFee() {
		return ErrLowSOL
	}

	_, err = o.cfg.Wallet.OpenEntriesBy(ctx, o.cfg.Payer, mint, []intent.Key{o.owner})

	return err
}
