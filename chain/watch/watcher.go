package watch

import (
	"cmp"
	"context"
	"errors"
	"log/slog"
	"maps"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/gagliardetto/solana-go"
	"golang.org/x/time/rate"

	"github.com/phantom-paradox/paradox/chain"
	"github.com/phantom-paradox/paradox/chain/vault"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/internal/notify"
	"github.com/phantom-paradox/paradox/ledger"
	"github.com/phantom-paradox/paradox/network"
)

// Errors of a watcher's state: while Err returns one, a member must not vote.
var (
	ErrGap      = errors.New("the vault has events that the RPC endpoint does not show")
	ErrMismatch = errors.New("the event chain does not meet the vault's hash")
)

// Defaults and bounds of a watcher.
const (
	defaultPoll = time.Second
	// gapPolls is how often the endpoint may show the account before the transactions: its parts need not move together.
	gapPolls = 5
	// lowerPolls is how many polls in a row may show a lower slot than one before, while it moves on, until the lower one is believed:
	// half a minute at the default poll, in which an endpoint that only lagged has caught up.
	lowerPolls = 30
	// forgivePauses is how many RetryPauses an endpoint is held to show wrong transactions: ten minutes by default.
	forgivePauses = 20
	// patience is how long the slower endpoints may take once enough have answered.
	patience = 250 * time.Millisecond
	// observeTimeout bounds the wait for accounts: longer than a pool's own patience with an endpoint.
	observeTimeout = 30 * time.Second
	// historyPause lies between two attempts to get events from other nodes.
	historyPause = 5 * time.Second
	// overtakeWait bounds the wait for their answer while the endpoints have the events too: a slow peer must not hold up the reading.
	overtakeWait = 2 * time.Second
)

// Config is the vault to watch and what the watcher works with.
type Config struct {
	File *network.File
	RPC  chain.Client // the only one that is asked, where Sources names none
	// Sources are endpoints that are asked each by itself. Of two or more, two must agree before an event counts: one that
	// lies can stop a watcher that has but one other, and deceive none. One that a pool finds to belong to another
	// cluster does not count as a source.
	Sources    []chain.Source
	History    History         // optional: where events come from that no source shows any more
	States     States          // optional, with History: settled states at which an empty log can begin
	SettledCut uint64          // the last event in the node's settled state: a log that starts after it is read again
	Store      chain.Store     // the event log; keys under "w/"
	Wake       <-chan struct{} // optional: something happened on chain: poll now (see AccountSubscription)
	Poll       time.Duration   // between polls without a wake-up; default 1 s
	Logger     *slog.Logger

	// Subscription is optional, and must notify Wake. With it, the watcher polls every Poll only while
	// something is expected (see Watcher.Expect), and every 20 s while the vault is idle.
	Subscription *AccountSubscription

	ReplayPage int           // transactions of a long replay, or events of a peer, between two writes; default 512
	StateWait  time.Duration // for a state to begin at, before an empty log is read from the first event; default 30 s
	RetryPause time.Duration // between attempts to read what was set aside or left out; default 30 s
	ReadRate   float64       // transactions read a second and source, behind the first ReadBurst; default 50
	ReadBurst  int           // default 512
}

// A History has the vault's events from elsewhere: other nodes, which owe no proof, for the chain of hashes is one.
type History interface {
	// Events hands the events with after < number <= to to addPage, page by page and in order. Where addPage refuses a page, or a peer
	// has no more, it starts again behind after with another peer.
	Events(ctx context.Context, after, to uint64, addPage func(page []ledger.Event) error) error
}

// A Watcher follows the vault at commitment finalized. Its methods can be called from any goroutine.
type Watcher struct {
	cfg     Config
	addr    vault.Addresses
	network intent.Hash
	updates notify.Notifier
	hurry   notify.Notifier // hurry is notified when something comes to be expected.
	pace    pace

	// of Run's goroutine
	need         int         // need is how many sources must agree.
	verified     *replay     // stands at the newest verified event
	replaying    *replay     // a replay behind it that no account has met yet; nil: none
	replayStored bool        // the log has a replay
	gapsInRow    int         // polls in a row that ended before what the accounts show
	gapSince     time.Time   // gapSince is when the first of them ended.
	dissentPolls map[int]int // polls in a row in which a source was contradicted
	lowerPolls   int         // polls in a row whose slot was below the known one
	lowerFrom    uint64      // the slot of the first of them
	historyAsked time.Time   // when history was asked for last
	restarted    time.Time   // when a replay that ended in a gap began again
	restartPause time.Duration
	starts       []*checkpoint     // starts are where a stuck watcher's replays begin, the first one now (rewind.go).
	kept         *checkpoint       // kept is the end of the stored replay of an empty log, such as a salvaged one.
	unlisted     map[int]time.Time // unlisted has, by source, when it last failed to list transactions.
	spoiled      time.Time         // when a replay that had transactions from several sources came to nothing

	limits     []*rate.Limiter           // of transactions read, by source
	observed   map[uint64]bool           // the events at which some account stands
	failures   map[solana.Signature]int  // polls in which a transaction could not be read
	unreadable map[solana.Signature]bool // transactions that will be set aside if they fail once more
	// readings has, by the source that was asked, those of a page that could not be read to its end.
	readings map[int]map[solana.Signature]reading

	// noHistory and noState log that peers have nothing to give.
	noHistory, noState chain.FailureLog

	sought, asked time.Time    // when a state to begin at was asked for first, and last
	earlier       chan []point // the events before the log's beginning, once another node has given them
	filling       bool         // a goroutine gets them

	unreadStored bool      // the log has transactions that were set aside
	unreadLogged uint64    // how many were set aside at the last poll
	retried      time.Time // when they were tried again last
	retryFrom    int       // where in the list the next batch begins

	backlog  backlog
	readTime atomic.Int64 // readTime is how long the last successful read took, in nanoseconds.

	mu      sync.RWMutex
	began   ledger.Cut        // the log has the events behind it; zero: all
	marks   []mark            // of the older events, ascending
	points  []point           // of the events behind the last mark, or else behind began
	settled map[uint64]uint64 // height -> number of its settled event, among points
	dissent map[int]Dissent   // by source

	named       []UnreadTransaction // set aside
	unreadCount uint64
	now         vault.Clock // what is known of the vault is of this moment
	first       vault.Clock // the first now since the start
	moved       time.Time   // moved is when the slot of now last changed, by the local clock.
	account     *vault.Vault
	err         error
}

// New loads the event log. A damaged one is read again from the chain, or from other nodes. Run follows the cluster.
func New(cfg Config) (*Watcher, error) {
	if len(cfg.Sources) == 0 && cfg.RPC != nil {
		cfg.Sources = []chain.Source{{Name: "endpoint", RPC: cfg.RPC}}
	}

	if cfg.File == nil || len(cfg.Sources) == 0 || cfg.Store == nil {
		return nil, errors.New("watcher: network file, RPC and store are needed")
	}

	if cfg.Poll <= 0 {
		cfg.Poll = defaultPoll
	}

	if cfg.Logger == nil {
		cfg.Logger = slog.New(slog.DiscardHandler)
	}
	cfg.ReplayPage, cfg.StateWait = cmp.Or(cfg.ReplayPage, replayPage), cmp.Or(cfg.StateWait, stateWait)
	cfg.RetryPause = cmp.Or(cfg.RetryPause, unreadPause)
	cfg.ReadRate, cfg.ReadBurst = cmp.Or(cfg.ReadRate, readRate), cmp.Or(cfg.ReadBurst, readBurst)

	w := newWatcher(cfg)
	err := w.load()
	if !errors.Is(err, errDamaged) {
		return w, err
	}
	cfg.Logger.Warn("watcher: the log of the vault's events is damaged; nothing is lost, and it is read again from the chain", "err", err)
	if err := w.salvage(); err != nil {
		return nil, err
	}

	w = newWatcher(cfg)
	return w, w.load()
}

func newWatcher(cfg Config) *Watcher {
	w := &Watcher{
		cfg: cfg, addr: chain.Addresses(cfg.File), network: cfg.File.Hash(), updates: notify.New(), settled: map[uint64]uint64{},
		need: min(chain.AgreeingSources, len(cfg.Sources)), dissentPolls: map[int]int{}, dissent: map[int]Dissent{}, err: chain.ErrNotReady,
		failures: map[solana.Signature]int{}, unreadable: map[solana.Signature]bool{}, earlier: make(chan []point, 1),
		hurry: notify.New(), readings: map[int]map[solana.Signature]reading{}, unlisted: map[int]time.Time{},
	}
	w.noHistory = chain.FailureLog{Logger: cfg.Logger,
		Message: "watcher: other nodes do not have the missing events either"}
	w.noState = chain.FailureLog{Logger: cfg.Logger, Message: "watcher: no settled state to begin at yet"}
	for range cfg.Sources {
		w.limits = append(w.limits, rate.NewLimiter(rate.Limit(cfg.ReadRate), cfg.ReadBurst))
	}
	return w
}

// Run follows the cluster until ctx ends.
func (w *Watcher) Run(ctx context.Context) error {
	var filler sync.WaitGroup
	defer filler.Wait()
	t := time.NewTimer(0)
	defer t.Stop()
	failures := chain.FailureLog{Logger: w.cfg.Logger, Message: "watcher: polling the vault failed"}

	var polled time.Time
	for {
		select {
		case <-ctx.Done():
			return ctx.Err()
		case <-w.cfg.Wake:
		case <-w.hurry:
			w.pace.hurried = time.Time{}
			t.Reset(time.Until(polled.Add(w.pause())))
			continue
		case <-t.C:
		}

		before := w.progress()
		err := w.poll(ctx)
		if err == nil {
			err = w.join()
		}
		failures.Record(ctx, err)
		w.fill(ctx, &filler)

		polled = time.Now()
		w.notePoll(before, err != nil)
		t.Reset(w.pause())
	}
}

// Head returns the newest verified event, and the finalised slot up to which it is known that there is none after it.
func (w *Watcher) Head() (ledger.Cut, uint64) {
	w.mu.RLock()
	defer w.mu.RUnlock()
	return w.cut(w.newest()), w.now.Slot
}

// Time returns when the slot that Head shows was, in unix seconds by the cluster's clock; 0 before the first poll since the start.
// Read before Head, it is never later than what Head then shows.
func (w *Watcher) Time() int64 {
	w.mu.RLock()
	defer w.mu.RUnlock()
	return w.now.Time
}

// How long a slot is taken to be until enough of them have passed to measure it.
const (
	usualSlot   = 400 * time.Millisecond
	measureOver = 256 // slots: the clock shows whole seconds
)

// TimeAt estimates when a slot was, in unix seconds by the cluster's clock, from the slots and times on which enough sources have agreed since
// the start; 0 before the first poll.
func (w *Watcher) TimeAt(slot uint64) int64 {
	w.mu.RLock()
	defer w.mu.RUnlock()
	if slot >= w.now.Slot {
		return w.now.Time
	}

	length, passed := usualSlot, w.now.Slot-w.first.Slot
	if slot >= w.first.Slot || passed >= measureOver {
		length = time.Duration(w.now.Time-w.first.Time) * time.Second / time.Duration(passed)
	}

	return w.now.Time - int64(time.Duration(w.now.Slot-slot)*length/time.Second)
}

// LogStart returns the event number after which the log has all events. It is 0 for a complete log. For a log that began at a peer's state
// it is that state's cut, until the earlier events are backfilled.
func (w *Watcher) LogStart() uint64 {
	w.mu.RLock()
	defer w.mu.RUnlock()
	return w.began.Number
}

// newest returns the number of the newest verified event.
func (w *Watcher) newest() uint64 { return w.markCut(len(w.marks)).Number + uint64(len(w.points)) }

// cut returns a point of the chain between the log's beginning and the newest event. It is the zero
// cut for an old event that cannot be read.
func (w *Watcher) cut(number uint64) ledger.Cut {
	base := w.markCut(len(w.marks))
	if number <= base.Number {
		return w.oldCut(number)
	}
	return ledger.Cut{Number: number, Hash: w.points[number-base.Number-1].hash}
}

// Cut returns the point of the chain with this number; false if it is not known (yet).
func (w *Watcher) Cut(number uint64) (ledger.Cut, bool) {
	w.mu.RLock()
	defer w.mu.RUnlock()
	if number < w.began.Number || number > w.newest() {
		return ledger.Cut{}, false
	}
	c := w.cut(number)
	return c, c.Number == number
}

// Events returns the events with after < number <= to, as far as they are known; chain.ErrEarlierEvents for those before the log's beginning.
func (w *Watcher) Events(after, to uint64) ([]ledger.Event, error) {
	w.mu.RLock()
	to, began := min(to, w.newest()), w.began.Number
	w.mu.RUnlock()
	if after < began && after < to {
		return nil, chain.ErrEarlierEvents
	}

	var out []ledger.Event
	for n := after + 1; n <= to; n++ {
		e, err := logArea.read(w.cfg.Store, n)
		if err != nil {
			return nil, err
		}
		out = append(out, e)
	}

	return out, nil
}

// Updates receives after every change of Head or Err; several changes may share one receipt.
func (w *Watcher) Updates() <-chan struct{} { return w.updates }

// Err returns the reason for which this member must not vote now; nil when the event chain meets the vault.
func (w *Watcher) Err() error {
	w.mu.RLock()
	defer w.mu.RUnlock()
	return w.err
}

// A Dissent is a source that others contradict.
type Dissent struct {
	Source int // its place among the sources
	Name   string
	What   string
	Since  time.Time

	dissentKind dissentKind
}

// Dissents returns the sources that others contradict now, in the order of Config.Sources. What they show counts for nothing.
func (w *Watcher) Dissents() []Dissent {
	w.mu.RLock()
	defer w.mu.RUnlock()
	return slices.SortedFunc(maps.Values(w.dissent), func(a, b Dissent) int { return a.Source - b.Source })
}

// Vault returns the vault's account as last read at finalized; nil before the first read. It is not to be changed.
func (w *Watcher) Vault() *vault.Vault {
	w.mu.RLock()
	defer w.mu.RUnlock()
	return w.account
}

// Finalized returns the vault's account and the moment up to which it is known; nil before the first read. It is not to be changed.
func (w *Watcher) Finalized() (*vault.Vault, vault.Clock) {
	w.mu.RLock()
	defer w.mu.RUnlock()
	return w.account, w.now
}

// Settled returns the event that settled a height; false if it is not known.
func (w *Watcher) Settled(height uint64) (ledger.Event, bool) {
	w.mu.RLock()
	n, ok := w.settled[height]
	w.mu.RUnlock()
	if !ok {
		return w.oldSettled(height)
	}
	es, err := w.Events(n-1, n)
	if err != nil || len(es) != 1 {
		return ledger.Event{}, false
	}
	return es[0], true
}
