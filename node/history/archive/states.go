package archive

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"slices"
	"sync"
	"time"

	"github.com/libp2p/go-libp2p/core/peer"

	"github.com/phantom-paradox/paradox/internal/failurelog"
	"github.com/phantom-paradox/paradox/ledger"
	"github.com/phantom-paradox/paradox/network"
	"github.com/phantom-paradox/paradox/node/statesync/snapshot"
	"github.com/phantom-paradox/paradox/storage"
)

const (
	// replayAtMost is how many heights a new node re-executes, and readAtMost how many events of the vault it reads from the chain before that. With more it
	// begins at a newer state, so that it is in step within a minute. A height of ten intents takes 20 ms of processor time; an endpoint shows 512
	// transactions at once and then 50 a second, and most transactions make one event.
	replayAtMost = 1000
	readAtMost   = 2000
	// maxLag is how far a peer's state may be behind the vault: the directory knows the heights of a minute ago. What lies between is re-executed.
	maxLag = 128
	// newerPause lies between two searches for a newer state while heights can be re-executed: anyone can claim that no node keeps them, and give a
	// state that does not hold.
	newerPause = time.Minute
	// maxTries is how often a height is tried that some peer claims to keep. Anyone can claim it.
	maxTries = 3
	// strangersTime is for how long Settled asks strangers. The vault is not read while it runs,
	// and Newer can still get their state.
	strangersTime = time.Minute
)

// StatesConfig has the parts that States works with.
type StatesConfig struct {
	Directory *Finder
	Store     *storage.Store
	File      *network.File
	Logger    *slog.Logger

	Heights uint64 // that a new node re-executes at most; default 1,000
	Events  uint64 // of the vault that it reads from the chain at most; default 2,000
}

// States gets newer states from peers, for a node that cannot re-execute the next height, or would have to re-execute too many. It is safe for
// concurrent use: there is room for one staged state.
type States struct {
	StatesConfig

	mu       sync.Mutex
	proven   *snapshot.Staged // the vault's events begin at it: the node takes it next
	failures failurelog.Failures
	sought   time.Time // when Settled first asked peers

	height uint64 // of the newest call
	tries  int    // one more than the attempts at it that failed although a peer that claims it was connected
	failed bool   // no peer gave a state for it that holds
	quiet  time.Time

	// asked has the connected peers that claimed the height at the last call.
	asked []peer.ID
}

// NewStates returns a States.
func NewStates(cfg StatesConfig) *States {
	cfg.Heights, cfg.Events = cmp.Or(cfg.Heights, replayAtMost), cmp.Or(cfg.Events, readAtMost)
	return &States{StatesConfig: cfg}
}

// Settled passes settled states to try until it accepts one: the node's own if it has one, or else those of peers. The accepted state of a peer is the next
// that Newer returns. height and events are the vault's. wanted is false if the node re-executes so few heights, and reads so few events.
func (s *States) Settled(ctx context.Context, height, events uint64, try func(*ledger.State) error) (wanted bool, err error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	own, err := snapshot.Settled(s.Store, s.File)
	if err != nil {
		return true, err
	}
	if own.Height() > 0 {
		return true, try(own)
	}
	if height <= s.Heights && events <= s.Events {
		return false, nil
	}

	if s.sought.IsZero() {
		s.sought = time.Now()
	}
	s.Directory.refresh(ctx)
	least := max(height, maxLag+1) - maxLag
	return true, s.fromPeers(ctx, least, checks{state: try, strangersUntil: s.sought.Add(strangersTime)}, &s.proven)
}

// checks are what a peer's snapshot must pass. epochs can be nil.
type checks struct {
	state  func(*ledger.State) error
	epochs func(ledger.Epochs) error
	// strangersUntil is when a stranger's must have come, or zero.
	strangersUntil time.Time
}

// fromPeers stages the states of peers until one passes check, and puts that one into to.
func (s *States) fromPeers(ctx context.Context, height uint64, check checks, to **snapshot.Staged) error {
	return s.Directory.stateUntil(ctx, height, check.strangersUntil, func(r io.Reader) error {
		staged, err := s.stage(height, r, check)
		if err != nil {
			return errors.Join(err, snapshot.DeleteUnusedState(s.Store))
		}
		*to = staged
		return nil
	})
}

// Newer returns a staged state of at least the height that passes check, and nil if the height can be re-executed.
// Its changes of members must pass compare too, unless that is nil.
func (s *States) Newer(
	ctx context.Context, height uint64, check func(*ledger.State) error, compare func(ledger.Epochs) error,
) (*snapshot.Staged, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if staged := s.proven; staged != nil && staged.Height >= height {
		s.proven = nil
		return staged, nil
	}

	first := height != s.height
	if first {
		if s.failed { // the height was re-executed after all, so some node keeps those that follow
			s.quiet = time.Now().Add(newerPause)
		}
		s.height, s.tries, s.failed = height, 1, false
		s.asked = nil
	}
	peers := s.Directory.reachable(ctx)
	s.count(peers)

	if first && time.Now().Before(s.quiet) {
		return nil, nil
	}
	if !needsNewerState(peers, height, s.tries, s.Heights) {
		return nil, nil
	}
	s.Directory.refresh(ctx)
	if !needsNewerState(s.Directory.reachable(ctx), height, s.tries, s.Heights) {
		return nil, nil
	}

	var out *snapshot.Staged
	err := s.fromPeers(ctx, height, checks{state: check, epochs: compare}, &out)
	s.failed = err != nil
	if err != nil && ctx.Err() == nil {
		if level, news := s.failures.Record(time.Now(), fmt.Sprint(height)); news {
			s.Logger.Log(ctx, level, "no peer gives a newer state yet; the next height is re-executed if any has it", "height", height, "err", err)
		}
		return nil, nil
	}
	return out, err
}

// count notes a call for the height. The attempt since the last call has failed, and counts if a peer
// that claims the height was connected both before and after it.
func (s *States) count(peers []Peer) {
	var claim []peer.ID
	for _, p := range peers {
		if p.First <= s.height && s.height <= p.Height {
			claim = append(claim, p.ID)
		}
	}

	if slices.ContainsFunc(claim, func(id peer.ID) bool { return slices.Contains(s.asked, id) }) {
		s.tries++
	}
	s.asked = claim
}

// reachable returns those of Peers that are connected now.
func (d *Finder) reachable(ctx context.Context) []Peer {
	return slices.DeleteFunc(slices.Clone(d.Peers(ctx)), func(p Peer) bool {
		return len(d.Host.LibP2P().Network().ConnsToPeer(p.ID)) == 0
	})
}

// needsNewerState reports whether a node takes a newer state instead of re-executing a height: no peer that has settled the height keeps it any
// more, the node is new and would have to re-execute too many, or the height could not be re-executed in maxTries tries.
func needsNewerState(peers []Peer, height uint64, tries int, most uint64) bool {
	var settled, kept, long bool
	for _, p := range peers {
		if p.Height < height {
			continue // it may not have deleted anything, but lacks the height itself
		}
		settled = true
		kept = kept || p.First <= height
		long = long || height == 1 && p.Height > most
	}
	return settled && (!kept || long || tries > maxTries)
}

// stage imports a peer's state beside this node's own, and checks it. A peer could send without end,
// so half of what the store can still write is the most that it may fill.
func (s *States) stage(height uint64, r io.Reader, check checks) (*snapshot.Staged, error) {
	staged, err := snapshot.StageWithin(s.Store, s.File, r, s.Store.Spare()/2)
	if err != nil {
		return nil, err
	}
	if staged.Height < height {
		return nil, fmt.Errorf("the peer's state is of height %d, and height %d is wanted", staged.Height, height)
	}

	state, err := staged.State(s.File)
	if err != nil {
		return nil, err
	}
	if err := check.state(state); err != nil || check.epochs == nil {
		return staged, err
	}
	return staged, check.epochs(staged.Epochs())
}
