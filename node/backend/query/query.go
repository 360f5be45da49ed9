// Package query answers what wallets ask about intents, rounds, balances and history, from the
// state, the pool and the records. It also explains the verdicts on submitted intents.
package query

import (
	"context"
	"fmt"
	"log/slog"
	"slices"
	"time"

	lru "github.com/hashicorp/golang-lru/v2"
	"golang.org/x/time/rate"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/ledger"
	"github.com/phantom-paradox/paradox/node/backend/eventindex"
	"github.com/phantom-paradox/paradox/node/backend/view"
	"github.com/phantom-paradox/paradox/node/consensus"
	"github.com/phantom-paradox/paradox/node/history/archive"
	"github.com/phantom-paradox/paradox/node/history/blocks"
	"github.com/phantom-paradox/paradox/node/mempool"
	"github.com/phantom-paradox/paradox/node/outcome"
	"github.com/phantom-paradox/paradox/storage"
	"github.com/phantom-paradox/paradox/wire"
)

// Config has the parts that a Reader needs.
type Config struct {
	*view.Node
	Clock       func() time.Time
	Logger      *slog.Logger
	Vault       view.Vault
	EventIndex  *eventindex.Index
	Cluster     Cluster      // nil: the times of events are estimated
	Settler     view.Settler // nil: this node does not submit
	Pool        *mempool.Pool
	IPFS        *storage.IPFS
	Blocks      *blocks.Store
	Archives    *archive.Finder
	PeerHolders func(ctx context.Context, id intent.ID) (held, answered int)
}

// A Reader answers the queries of wallets. It is safe for concurrent use.
type Reader struct {
	Config
	rounds *lru.Cache[uint64, *kept]       // a decided round changes only with its generation
	briefs *lru.Cache[uint64, *wire.Round] // of settled rounds

	times        *eventTimes
	batches      *batchCache
	costly       slots // costly is shared by the reads that take long.
	trail        batchTrail
	activity     activityCache
	holdersLimit *rate.Limiter // questions to the members
}

// New returns a Reader.
func New(c Config) *Reader {
	rounds, _ := lru.New[uint64, *kept](maxKept) // only a size below 1 is an error
	briefs, _ := lru.New[uint64, *wire.Round](maxBriefs)

	after, err := c.Records.SlotTimesAfter()
	if err != nil {
		c.Logger.Warn("older deposits and withdrawals may get the times of their blocks in histories", "err", err)
	}
	times := &eventTimes{
		records: c.Records, cluster: c.Cluster, limit: rate.NewLimiter(blockTimeRate, blockTimeBurst), after: after,
	}
	return &Reader{
		Config: c, rounds: rounds, briefs: briefs, times: times, holdersLimit: rate.NewLimiter(holdersRate, holdersBurst),
		batches: newBatchCache(), costly: newCostlySlots(),
	}
}

// steady repeats a read until no height was announced during it. The state does not change under a read, but the
// pool loses the intents of such a height.
func steady[T any](rd *Reader, read func(*ledger.StateReader, *consensus.Status) (*T, error)) (*T, error) {
	const tries = 3 // settling a height takes far longer than a read
	for i := 0; ; i++ {
		v, s, err := rd.State()
		if err != nil {
			return nil, err
		}
		out, err := read(v, s)
		if i+1 == tries || rd.Engine.Status().Height == s.Height {
			return out, err
		}
	}
}

// unsettledOf returns a wallet's pooled intents without those that the state of a status includes, which leave
// the pool a moment after that is published.
func (rd *Reader) unsettledOf(wallet intent.Key, s *consensus.Status) []mempool.Entry {
	return slices.DeleteFunc(rd.Pool.OfWallet(wallet), func(e mempool.Entry) bool { return s.JustSettled(e.ID) })
}

// Ready returns an error while clients should ask another node: this one has not read the vault yet, or is behind.
func (rd *Reader) Ready() error {
	s := rd.Engine.Status()
	if s.Opening == nil || !s.Synced {
		return view.NotReady(s)
	}
	if claim := rd.Lag.Claim(s); !claim.Synced {
		return fmt.Errorf("%w: %s", wire.ErrNotReady, claim.Why)
	}
	return nil
}

// ExplainVerdicts adds to the verdicts on submitted intents what only the state and the records can say: that a refused
// intent may have been settled in a deleted height, and why a pending one has to wait.
func (rd *Reader) ExplainVerdicts(list []*intent.Signed, verdicts []outcome.Verdict) error {
	if err := rd.explainPruned(list, verdicts); err != nil {
		return err
	}

	rd.explainWaiting(list, verdicts)

	return nil
}

// RoundEvent returns the event of the API for what happened to a height.
func RoundEvent(rd *Reader, r consensus.HeightEvent) wire.RoundEvent {
	e := wire.RoundEvent{State: wire.RoundStep(r.Kind.String()), Height: r.Height, Generation: r.Generation}
	if r.Round != nil {
		e.Round = rd.roundView(r.Header, r.Round)
	}
	return e
}
