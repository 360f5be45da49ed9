package watch

import (
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/phantom-paradox/paradox/chain"
	"github.com/phantom-paradox/paradox/chain/vault"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/ledger"
)

// To read a vault of months from its first event takes hours. An empty log therefore begins at a settled state, close to the vault's newest event.
// The state itself is signed; that it is the vault's is proven here. The events behind its cut, from any node, must lead to the account that enough
// endpoints show: as the chain of hashes has one past only, the cut is then a point of it. And one of these events must settle the state's header.

// Bounds of beginning at a state.
const (
	// stateWait is how long an empty log waits for a state before it is read from the first event: a node that has just started has no peers yet.
	stateWait = 30 * time.Second
	// statePause lies between two searches for a state.
	statePause = 2 * time.Second
	// statePolls is how often the accounts are read until they show that a state's height is settled: peers can see it some seconds earlier.
	statePolls = 15
)

// States has settled states that their members have signed, the node's own or those of peers.
type States interface {
	// Settled passes states to try, one after the other, until it accepts one. height and events are the vault's. wanted is false if so short
	// a history is to be read from its first event.
	Settled(ctx context.Context, height, events uint64, try func(*ledger.State) error) (wanted bool, err error)
}

// errEarly is returned where the accounts do not show yet what would prove a state.
var errEarly = errors.New("the endpoints do not show yet that the height of this state is settled")

// beginAtState lets an empty log begin at a settled state. It reports whether the poll is over: the log has begun, or waits for a state.
func (w *Watcher) beginAtState(ctx context.Context, good []observation) bool {
	if w.cfg.States == nil || w.cfg.History == nil || w.verified.number() > 0 {
		return false
	}
	if w.sought.IsZero() {
		w.sought = time.Now()
	}
	waits := time.Since(w.sought) < w.cfg.StateWait
	if time.Since(w.asked) < statePause {
		return waits
	}

	at := w.agreedAccount(good)
	try := func(s *ledger.State) error { return w.beginAt(ctx, s) }
	wanted, err := w.cfg.States.Settled(ctx, at.vault.Height, at.cut.Number, try)
	w.asked = time.Now()
	switch {
	case !wanted:
		w.cfg.States = nil
		return false
	case err != nil:
		w.noState.Record(ctx, err)
		return waits
	}
	w.cfg.Logger.Info("watcher: the log begins at a settled state", "event", w.began.Number, "newest", w.newest())
	return true
}

// beginAt lets the log begin at a state, once the accounts prove it.
func (w *Watcher) beginAt(ctx context.Context, s *ledger.State) error {
	for n := 1; ; n++ {
		err := w.prove(ctx, s)
		if !errors.Is(err, errEarly) || n == statePolls {
			return err
		}

		t := time.NewTimer(w.cfg.Poll)
		select {
		case <-ctx.Done():
			t.Stop()
			return ctx.Err()
		case <-t.C:
		}
	}
}

// prove gets the events behind a state's cut, and lets the log begin there if they prove the state.
func (w *Watcher) prove(ctx context.Context, s *ledger.State) error {
	if s.Cut().Number == 0 {
		return errors.New("the state counts no event of the vault")
	}
	counts, err := w.countEntries(ctx, s)
	if err != nil {
		return err
	}
	observations, err := w.observe(ctx)
	if len(observations) < w.need {
		return err
	}
	good, conflict := w.consistent(observations)
	if len(good) < w.need {
		return fmt.Errorf("%w: %s", ErrMismatch, conflict)
	}

	p := &proof{state: s, counts: counts}
	d := &download{staged: staged{area: peerArea, base: s.Cut()}, target: w.agreedAccount(good).cut, inspect: p.inspect}
	if d.target.Number <= d.base.Number {
		return errEarly
	}

	defer w.discard(peerArea)
	if err := w.download(ctx, d); err != nil {
		return fmt.Errorf("proving the state of height %d: %w", s.Height(), err)
	}
	if !p.settled {
		return errEarly
	}

	opened, err := p.opened()
	if err != nil {
		return err
	}
	f, err := vault.FollowerAt(w.addr, chain.Founding(w.cfg.File), s, opened)
	if err != nil {
		return err
	}
	return w.beginWith(ctx, d, good, f)
}

// beginWith commits the events behind a state's cut. Until enough accounts meet them, nothing is written that counts.
func (w *Watcher) beginWith(ctx context.Context, d *download, good []observation, f *vault.Follower) error {
	empty := w.verified
	w.verified = &replay{source: noSource, follower: f}
	err := w.adopt(ctx, d, good)
	if w.began == d.base {
		return nil // what failed behind it is polled again
	}

	w.verified = empty
	if err == nil || errors.Is(err, ErrGap) {
		return errEarly // the accounts have moved on meanwhile
	}
	return err
}

// A proof has the facts that the events after a state's cut must confirm.
type proof struct {
	state   *ledger.State
	counts  []entryCount
	settled bool                  // the vault has settled the state's header
	later   map[intent.Key]uint32 // entries that were opened behind the cut, by the event at hand
}

// An entryCount is how many entries a purse has given out at a moment.
type entryCount struct {
	mint    intent.Key
	entries uint32
	at      ledger.Cut
	later   uint32 // how many of them were opened behind the state's cut
	met     bool   // the moment is on the chain of events
}

// inspect takes the next event. It refuses a chain on which another header was settled, or that an endpoint's purses contradict.
func (p *proof) inspect(e *ledger.Event, at ledger.Cut) error {
	base := p.state.Cut()
	if e.Number == base.Number+1 { // the first, perhaps of another node
		p.settled, p.later = false, map[intent.Key]uint32{}
		for i := range p.counts {
			p.counts[i].met, p.counts[i].later = p.counts[i].at == base, 0
		}
	}

	switch {
	case e.Tag == ledger.EventOpen:
		p.later[e.Mint]++
	case e.Tag == ledger.EventSettled && !p.settled:
		if e.Height != p.state.Height() || e.Digest != p.state.HeaderDigest() {
			return fmt.Errorf("%w: the vault settled another header than that of height %d", errHistory, p.state.Height())
		}
		p.settled = true
	}

	for i := range p.counts {
		if c := &p.counts[i]; c.at == at {
			c.met, c.later = true, p.later[c.mint]
		}
	}
	return nil
}

// opened returns how many entries each purse had given out at the state's cut. All endpoints that were asked must agree on it.
func (p *proof) opened() (map[intent.Key]uint32, error) {
	out := map[intent.Key]uint32{}
	for _, c := range p.counts {
		if !c.met {
			return nil, errEarly
		}
		n, known := out[c.mint]
		if c.later > c.entries || known && n != c.entries-c.later {
			return nil, fmt.Errorf("%w: the endpoints contradict each other about the purse of %s", ErrMismatch, c.mint)
		}
		out[c.mint] = c.entries - c.later
	}
	return out, nil
}

// countEntries reads how many entries the purses of a state have given out, from as many sources as must agree.
func (w *Watcher) countEntries(ctx context.Context, s *ledger.State) ([]entryCount, error) {
	var mints []intent.Key
	err := s.AllEntries(func(e ledger.Entry) bool {
		if e.Number == 0 {
			mints = append(mints, e.Mint)
		}
		return true
	})
	if err != nil {
		return nil, fmt.Errorf("reading the purses of the state: %w", err)
	}

	var out []entryCount
	var failures []error
	for _, source := range w.cfg.Sources {
		counts, err := countFrom(ctx, source, w.addr, mints)
		if err != nil {
			failures = append(failures, err)
			continue
		}
		out = append(out, counts...)
		if len(out) == w.need*len(mints) {
			return out, nil
		}
	}
	return nil, errors.Join(failures...)
}

func countFrom(ctx context.Context, source chain.Source, a vault.Addresses, mints []intent.Key) ([]entryCount, error) {
	var out []entryCount
	for page := range slices.Chunk(mints, chain.FewAccounts-1) {
		at, entries, err := chain.ReadPurses(ctx, source.RPC, a, page)
		if err != nil {
			return nil, &chain.SourceError{Name: source.Name, Err: err}
		}
		for i, m := range page {
			out = append(out, entryCount{mint: m, entries: entries[i], at: at})
		}
	}
	return out, nil
}

// beginning is the change of the log by which it begins at a cut; the zero cut: at the first event.
func beginning(c ledger.Cut) ledger.Change {
	if c.Number == 0 {
		return ledger.Change{Key: []byte(beganKey)}
	}
	return ledger.Change{Key: []byte(beganKey), Value: append(binary.BigEndian.AppendUint64(nil, c.Number), c.Hash[:]...)}
}

// loadBeginning reads where the log begins. One that begins behind the node's own state is of no use to it: the state was to be taken from a peer,
// and the node stopped before it had.
func (w *Watcher) loadBeginning() error {
	b, err := w.cfg.Store.Get([]byte(beganKey))
	if err != nil {
		return fmt.Errorf("watcher: reading the log: %w", err)
	}
	if b == nil {
		return nil
	}
	if len(b) != 8+len(intent.Hash{}) {
		return fmt.Errorf("watcher: %w: its beginning has %d bytes", errDamaged, len(b))
	}

	w.began = ledger.Cut{Number: binary.BigEndian.Uint64(b), Hash: intent.Hash(b[8:])}
	if w.began.Number > w.cfg.SettledCut {
		return fmt.Errorf("watcher: %w: it begins at event %d, behind the node's state, which counts up to event %d", errDamaged, w.began.Number, w.cfg.SettledCut)
	}
	return nil
}
