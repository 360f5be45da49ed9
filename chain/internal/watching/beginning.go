package watching

import (
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/phantom-paradox/paradox/chain"
	"github.com/phantom-paradox/paradox/chain/routine"
	"github.com/phantom-paradox/paradox/chain/vault"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/ledger"
)

// To read a vault of months from its first event takes hours. An empty log therefore begins at a settled state, close
// to the vault's newest event. The state itself is signed; that it is the vault's is proven here. The events behind its
// cut, from any node, must lead to the account that enough endpoints show: as the chain of hashes has one past only,
// the cut is then a point of it. And one of these events must settle the state's header.

// Bounds of beginning at a state.
const (
	// stateWait is how long an empty log waits for a state before it is read from the first event: a node that has just
	// started has no peers yet.
	stateWait = 30 * time.Second
	// statePause lies between two searches for a state.
	statePause = 2 * time.Second
	// statePolls is how often the accounts are read until they show that a state's height is settled: peers can see it
	// some seconds earlier.
	statePolls = 15
)

// errEarly is returned where the accounts do not show yet what would prove a state.
var errEarly = errors.New("the endpoints do not show yet that the height of this state is settled")

// beginAtState lets an empty log begin at a settled state. It reports whether the poll is over: the log has begun, or
// waits for a state.
func (m *Machine) beginAtState(sc *routine.Scope, good []observation) bool {
	if !m.cfg.States || !m.cfg.Peers || m.log.verified.number() > 0 {
		return false
	}
	if m.sought.IsZero() {
		m.sought = sc.Now()
	}

	waits := sc.Since(m.sought) < m.cfg.StateWait
	if sc.Since(m.asked) < statePause {
		return waits
	}

	at := m.trust.agreedAccount(good)
	try := func(s *ledger.State) error { return m.beginAt(sc, s) }
	wanted, err := routine.Converse[bool](sc, SettledStates{Height: at.vault.Height, Events: at.cut.Number}, try)
	m.asked = sc.Now()
	switch {
	case sc.Err() != nil:
		return true
	case !wanted:
		m.cfg.States = false
		return false
	case err != nil:
		m.cfg.SoughtState(sc.Unless(err))
		return waits
	}
	m.cfg.Logger.Info("watcher: the log begins at a settled state", "event", m.log.began.Number, "newest", m.log.newest())
	return true
}

// beginAt lets the log begin at a state, once the accounts prove it.
func (m *Machine) beginAt(sc *routine.Scope, s *ledger.State) error {
	for n := 1; ; n++ {
		err := m.prove(sc, s)
		if !errors.Is(err, errEarly) || n == statePolls {
			return err
		}

		if err := sc.Sleep(m.cfg.Poll); err != nil {
			return err
		}
	}
}

// prove gets the events behind a state's cut, and lets the log begin there if they prove the state.
func (m *Machine) prove(sc *routine.Scope, s *ledger.State) error {
	if s.Cut().Number == 0 {
		return errors.New("the state counts no event of the vault")
	}

	counts, err := m.countEntries(sc, s)
	if err != nil {
		return err
	}

	observations, err := m.observe(sc)
	if len(observations) < m.trust.need() {
		return err
	}

	good, conflict := m.sift(sc.Now(), observations)
	if len(good) < m.trust.need() {
		return fmt.Errorf("%w: %s", ErrMismatch, conflict)
	}

	p := &proof{state: s, counts: counts}
	d := &download{
		staged: staged{area: peerArea, base: s.Cut()}, target: m.trust.agreedAccount(good).cut, inspect: p.inspect,
	}
	if d.target.Number <= d.base.Number {
		return errEarly
	}

	defer m.log.discard(peerArea)
	if err := m.log.download(sc, d); err != nil {
		return fmt.Errorf("proving the state of height %d: %w", s.Height(), err)
	}
	if !p.settled {
		return errEarly
	}

	opened, err := p.opened(m.trust.Panel)
	if err != nil {
		return err
	}

	f, err := vault.FollowerAt(m.log.addr, chain.Founding(m.cfg.File), s, opened)
	if err != nil {
		return err
	}
	return m.beginWith(sc, d, good, f)
}

// beginWith commits the events behind a state's cut. Until enough accounts meet them, nothing is written that counts.
func (m *Machine) beginWith(sc *routine.Scope, d *download, good []observation, f *vault.Follower) error {
	empty := m.log.verified
	m.log.verified = &replay{source: noSource, follower: f}
	err := m.replayer.adopt(sc, d, good)
	if m.log.began == d.base {
		return nil // what failed behind it is polled again
	}

	m.log.verified = empty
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

// inspect takes the next event. It refuses a chain on which another header was settled, or that an endpoint's purses
// contradict.
func (p *proof) inspect(e *ledger.Event, at ledger.Cut) error {
	base := p.state.Cut()
	if e.Number == base.Number+1 { // the first, perhaps of another node
		p.settled = false
		p.later = map[intent.Key]uint32{}

		for i := range p.counts {
			p.counts[i].met = p.counts[i].at == base
			p.counts[i].later = 0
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
			c.met = true
			c.later = p.later[c.mint]
		}
	}
	return nil
}

// opened returns how many entries each purse had given out at the state's cut, as enough endpoints show it.
func (p *proof) opened(panel Panel) (map[intent.Key]uint32, error) {
	out := map[intent.Key]uint32{}
	met := map[intent.Key]int{}
	votes := map[entryCount]int{}

	for _, c := range p.counts {
		if !c.met {
			continue
		}

		met[c.mint]++

		if c.later > c.entries {
			continue
		}

		vote := entryCount{mint: c.mint, entries: c.entries - c.later}
		votes[vote]++

		if votes[vote] == panel.need() {
			out[c.mint] = vote.entries
		}
	}

	for _, c := range p.counts {
		switch _, agreed := out[c.mint]; {
		case agreed:
		case met[c.mint] < panel.need():
			return nil, errEarly
		default:
			return nil, fmt.Errorf("%w: the endpoints contradict each other about the purse of %s", ErrMismatch, c.mint)
		}
	}
	return out, nil
}

// countEntries reads how many entries the purses of a state have given out, from all sources of the panel.
func (m *Machine) countEntries(sc *routine.Scope, s *ledger.State) ([]entryCount, error) {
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

	panel := m.trust.Panel
	asking := sc.Child()

	asking.Each(len(panel), len(panel), func(i int) {
		counts, err := countFrom(asking, panel[i], mints)
		if err != nil {
			failures = append(failures, &chain.SourceError{Name: m.cfg.Sources[panel[i]], Err: err})
			return
		}

		out = append(out, counts...)
		if len(out) == panel.need()*len(mints) {
			asking.CancelAfter(doubtPatience)
		}
	})

	if len(panel)-len(failures) < panel.need() {
		return nil, errors.Join(failures...)
	}
	return out, nil
}

func countFrom(sc *routine.Scope, source int, mints []intent.Key) ([]entryCount, error) {
	var out []entryCount
	for page := range slices.Chunk(mints, chain.FewAccounts-1) {
		purses, err := routine.Ask[Purses](sc, ReadPurses{Source: source, Mints: page})
		if err != nil {
			return nil, err
		}

		for i, m := range page {
			out = append(out, entryCount{mint: m, entries: purses.Entries[i], at: purses.At})
		}
	}
	return out, nil
}
