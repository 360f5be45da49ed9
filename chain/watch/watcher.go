package watch

import (
	"context"
	"errors"
	"log/slog"
	"sync/atomic"
	"time"

	"github.com/gagliardetto/solana-go"

	"github.com/phantom-paradox/paradox/chain"
	"github.com/phantom-paradox/paradox/chain/drive"
	"github.com/phantom-paradox/paradox/chain/internal/watching"
	"github.com/phantom-paradox/paradox/chain/vault"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/internal/notify"
	"github.com/phantom-paradox/paradox/ledger"
	"github.com/phantom-paradox/paradox/network"
)

// Errors of a watcher's state: while Err returns one, a member must not vote.
var (
	ErrGap      = watching.ErrGap
	ErrMismatch = watching.ErrMismatch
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

	// ThinsEarlier is optional. It reports whether so many events before the log's beginning are too many to store the
	// transactions of their settlements.
	ThinsEarlier func(events uint64) bool

	// Driver is for this module's simulator, which runs the watcher in virtual time. Leave it nil.
	Driver drive.Driver
}

// A History has the vault's events from elsewhere: other nodes, which owe no proof, for the chain of hashes is one.
type History interface {
	// Events hands the events with after < number <= to to addPage, page by page and in order. Where addPage refuses a page, or a peer
	// has no more, it starts again behind after with another peer.
	Events(ctx context.Context, after, to uint64, addPage func(page []ledger.Event) error) error
}

// States has settled states that their members have signed, the node's own or those of peers.
type States interface {
	// Settled passes states to try, one after the other, until it accepts one. height and events are the vault's.
	// wanted is false if so short a history is to be read from its first event.
	Settled(ctx context.Context, height, events uint64, try func(*ledger.State) error) (wanted bool, err error)
}

// A Watcher follows the vault at commitment finalized. Its methods can be called from any goroutine.
type Watcher struct {
	cfg  Config
	addr vault.Addresses
	// machine has the rules. Only Run uses it.
	machine *watching.Machine
	// view is what the machine knew after its last step.
	view atomic.Pointer[watching.View]

	updates  notify.Notifier
	expected atomic.Bool
	hurry    notify.Notifier // hurry is notified when something comes to be expected.
}

// New loads the event log. A damaged one is read again from the chain, or from other nodes. Run follows the cluster.
func New(cfg Config) (*Watcher, error) {
	if len(cfg.Sources) == 0 && cfg.RPC != nil {
		cfg.Sources = []chain.Source{{Name: "endpoint", RPC: cfg.RPC}}
	}

	if cfg.File == nil || len(cfg.Sources) == 0 || cfg.Store == nil {
		return nil, errors.New("watcher: network file, RPC and store are needed")
	}

	if cfg.Logger == nil {
		cfg.Logger = slog.New(slog.DiscardHandler)
	}

	cfg.Driver = drive.OrReal(cfg.Driver)

	machine, err := watching.Open(cfg.rules(), cfg.Store)
	if err != nil {
		return nil, err
	}

	w := &Watcher{cfg: cfg, addr: chain.Addresses(cfg.File), machine: machine, updates: notify.New(), hurry: notify.New()}
	w.view.Store(machine.View())

	return w, nil
}

// Run follows the cluster until ctx ends.
func (w *Watcher) Run(ctx context.Context) error {
	w.machine.Start()
	w.cfg.Driver.Drive(ctx, drive.Program{
		Step: w.step, Perform: w.perform, Signals: [2]<-chan struct{}{w.cfg.Wake, w.hurry},
	})

	return ctx.Err()
}

// Head returns the newest verified event, and the finalised slot up to which it is known that there is none after it.
func (w *Watcher) Head() (ledger.Cut, uint64) { return w.view.Load().Head() }

// Time returns when the slot that Head shows was, in unix seconds by the cluster's clock; 0 before the first poll since the start.
// It can be earlier while the sources are at different events.
// Read before Head, it is never later than what Head then shows.
func (w *Watcher) Time() int64 { return w.view.Load().Clock.Time }

// TimeAt estimates when a slot was, in unix seconds by the cluster's clock, from the slots and times on which enough sources have agreed since
// the start; 0 before the first poll.
func (w *Watcher) TimeAt(slot uint64) int64 { return w.view.Load().TimeAt(slot) }

// LogStart returns the event number after which the log has all events. It is 0 for a complete log. For a log that began at a peer's state
// it is that state's cut, until the earlier events are backfilled.
func (w *Watcher) LogStart() uint64 { return w.view.Load().Start() }

// Cut returns the point of the chain with this number; false if it is not known (yet).
func (w *Watcher) Cut(number uint64) (ledger.Cut, bool) { return w.view.Load().Cut(number) }

// Events returns the events with after < number <= to, as far as they are known; chain.ErrEarlierEvents for those before the log's beginning.
func (w *Watcher) Events(after, to uint64) ([]ledger.Event, error) {
	return w.view.Load().Events(after, to)
}

// Updates receives after every change of Head or Err; several changes may share one receipt.
func (w *Watcher) Updates() <-chan struct{} { return w.updates }

// Err returns the reason for which this member must not vote now; nil when the event chain meets the vault.
func (w *Watcher) Err() error { return w.view.Load().Err }

// A Dissent is a source that others contradict.
type Dissent struct {
	Source int // its place among the sources
	Name   string
	What   string
	Since  time.Time
}

// Dissents returns the sources that others contradict now, in the order of Config.Sources. What they show counts for nothing.
func (w *Watcher) Dissents() []Dissent {
	var out []Dissent
	for _, d := range w.view.Load().Dissents {
		out = append(out, Dissent{Source: d.Source, Name: d.Name, What: d.What, Since: d.Since})
	}

	return out
}

// Vault returns the vault's account as last read at finalized; nil before the first read. It is not to be changed.
func (w *Watcher) Vault() *vault.Vault { return w.view.Load().Account }

// Finalized returns the vault's account and the moment up to which it is known; nil before the first read. It is not to be changed.
func (w *Watcher) Finalized() (*vault.Vault, vault.Clock) {
	v := w.view.Load()

	return v.Account, v.Clock
}

// Settled returns the event that settled a height; false if it is not known.
func (w *Watcher) Settled(height uint64) (ledger.Event, bool) { return w.view.Load().Settled(height) }

// Tenures returns the entries that were opened for a wallet, those that are closed by now included: the first 1,024,
// the oldest first.
func (w *Watcher) Tenures(owner intent.Key) ([]ledger.Tenure, error) {
	return w.view.Load().Tenures(owner)
}

// Expect tells the watcher whether its user waits for something on chain, such as the settlement of
// a decided height. The watcher then does not fall back to its idle pace. The call is cheap, and
// can be repeated.
func (w *Watcher) Expect(waits bool) {
	if was := w.expected.Swap(waits); waits && !was {
		w.hurry.Notify()
	}
}

// An UnreadTransaction names the vault and could not be read. The replay went on behind it.
type UnreadTransaction struct {
	Signature solana.Signature
	Slot      uint64
	Since     time.Time
	Reason    string // by endpoint, without addresses and pointers

	// ID is the id as the endpoint lists it. If that is not a signature, Signature only stands in for it.
	ID chain.TransactionID
}

// Unread returns the transactions that name the vault, could not be read and may matter still, oldest first, at most
// 256 of them. While Err is nil the events prove themselves without them.
func (w *Watcher) Unread() []UnreadTransaction {
	var out []UnreadTransaction
	for _, x := range w.view.Load().Unread {
		out = append(out, UnreadTransaction{Signature: x.ID.Key(), Slot: x.Slot, Since: x.Since, Reason: x.Reason, ID: x.ID})
	}

	return out
}

// UnreadCount returns the number of them, those beyond the list included.
func (w *Watcher) UnreadCount() uint64 { return w.view.Load().UnreadCount }

// Backlog returns how many transactions that name the vault have been listed and are still to be read.
func (w *Watcher) Backlog() uint64 {
	size, _ := w.view.Load().Backlog(w.cfg.Driver.Now())

	return size
}

// BacklogStalled returns for how long the backlog has not shrunk. It is 0 without a backlog, and in the first 30 s.
func (w *Watcher) BacklogStalled() time.Duration {
	_, stalled := w.view.Load().Backlog(w.cfg.Driver.Now())

	return stalled
}

// SlotAge returns for how long Head has shown the same slot. It is 0 before the first one.
func (w *Watcher) SlotAge() time.Duration { return w.view.Load().SlotAge(w.cfg.Driver.Now()) }
