package watching

import (
	"cmp"
	"errors"
	"log/slog"
	"time"

	"github.com/phantom-paradox/paradox/chain"
	"github.com/phantom-paradox/paradox/chain/routine"
	"github.com/phantom-paradox/paradox/network"
)

// Errors of a watcher's state: while its view has one, a member must not vote.
var (
	ErrGap      = errors.New("the vault has events that the RPC endpoint does not show")
	ErrMismatch = errors.New("the event chain does not meet the vault's hash")
)

// Defaults and bounds of a watcher.
const (
	defaultPoll = time.Second
	// gapPolls is how often the endpoint may show the account before the transactions: its parts need not move
	// together.
	gapPolls = 5
	// lowerPolls is how many polls in a row may show a lower slot than one before, while it moves on, until the lower
	// one is believed: half a minute at the default poll, in which an endpoint that only lagged has caught up.
	lowerPolls = 30
	// historyPause lies between two attempts to get events from other nodes.
	historyPause = 5 * time.Second
	// overtakeWait bounds the wait for their answer while the endpoints have the events too: a slow peer must not hold
	// up the reading.
	overtakeWait = 2 * time.Second
)

// Config has the settings of watch.Config, which describes them. Zero values take the defaults.
type Config struct {
	File *network.File
	// Sources has the name of each source.
	Sources []string
	// Peers is set if PeerEvents can be asked, and States if SettledStates can.
	Peers, States bool
	SettledCut    uint64
	ThinsEarlier  func(events uint64) bool

	Poll, StateWait, RetryPause time.Duration
	ReplayPage, ReadBurst       int
	ReadRate                    float64
	Sizes                       Sizes

	Logger *slog.Logger
	// Polled, AskedPeers and SoughtState get the result of each attempt, for the log.
	Polled, AskedPeers, SoughtState func(error)
}

func (c *Config) setDefaults() {
	if c.Poll <= 0 {
		c.Poll = defaultPoll
	}

	c.ReplayPage = cmp.Or(c.ReplayPage, replayPage)
	c.StateWait = cmp.Or(c.StateWait, stateWait)
	c.RetryPause = cmp.Or(c.RetryPause, unreadPause)
	c.ReadRate = cmp.Or(c.ReadRate, readRate)
	c.ReadBurst = cmp.Or(c.ReadBurst, readBurst)
}

// A Machine follows the vault at commitment finalized. It is for one goroutine.
type Machine struct {
	cfg      *Config
	routines routine.Machine
	facts    Facts

	lookouts []lookout // lookouts has one per source.
	trust    *trust
	log      *eventLog
	reader   *reader
	replayer *replayer
	board    *board
	pace     pace
	wakes    routine.Throttle

	// sought and asked are when a state to begin at was asked for first, and last.
	sought, asked time.Time
	// filler is nil until a routine gets the events before the log's beginning.
	filler *filler
}

// Open loads the event log, and repairs it in the store if it is damaged. All later writes are requests.
func Open(cfg Config, store chain.Store) (*Machine, error) {
	cfg.setDefaults()

	log := newEventLog(&cfg, store)

	stored, err := log.load()
	if log.damaged.Load() || (errors.Is(err, errDamaged) && log.savedMarks > 0) { // The damage may be in a mark.
		log = newEventLog(&cfg, store)
		log.hashesAll = true
		stored, err = log.load()
	}

	if errors.Is(err, errDamaged) {
		cfg.Logger.Warn("watcher: the log of the vault's events is damaged; "+
			"nothing is lost, and it is read again from the chain", "err", err)

		if err := log.salvage(); err != nil {
			return nil, err
		}

		log = newEventLog(&cfg, store)
		stored, err = log.load()
	}

	if err != nil {
		return nil, err
	}

	m := &Machine{cfg: &cfg, log: log, trust: newTrust(&cfg), reader: newReader(&cfg)}
	m.board = &board{logger: cfg.Logger, Status: Status{Err: chain.ErrNotReady}}
	m.replayer = &replayer{cfg: &cfg, log: log, trust: m.trust, reader: m.reader, board: m.board}
	m.replayer.beginAtState = m.beginAtState
	m.replayer.resume(stored)

	log.store = requestedWrites{store, &m.routines}

	return m, nil
}

// Start makes the next step begin to follow the vault. It can be called again once the machine is done.
func (m *Machine) Start() {
	m.filler = nil
	m.lookouts = make([]lookout, len(m.cfg.Sources))
	m.routines.Start(m.run)
}

// Step takes inputs. It also reports whether a poll has published a head or an error in the view.
func (m *Machine) Step(in routine.Input, facts Facts) (out routine.Output, published bool) {
	m.facts = facts
	m.board.published = false
	m.reader.backlog.review(in.Now)

	out = m.routines.Step(in)

	return out, m.board.published
}

// View returns what the machine knows now.
func (m *Machine) View() *View {
	v := &View{Index: m.log.Index, Status: m.board.Status, Dissents: m.trust.dissents, backlog: m.reader.backlog}
	if m.filler != nil && v.Start() > 0 {
		m.filler.show(v)
	}

	return v
}

func (m *Machine) run(sc *routine.Scope) {
	for sc.Err() == nil {
		before := m.progress()

		err := m.poll(sc)
		err = cmp.Or(err, m.log.join())

		m.log.saveMarks()
		m.cfg.Polled(sc.Unless(err))
		m.fill(sc)

		m.pace.notePoll(sc.Now(), before, m.progress(), err != nil)
		m.rest(sc)
	}
}

// rest waits until the next poll is due.
func (m *Machine) rest(sc *routine.Scope) {
	polled := sc.Now()
	due := polled.Add(m.pause(polled))

	for woken := false; sc.Now().Before(due) && sc.Err() == nil; {
		got := sc.Await(due)

		if got&Hurry != 0 {
			m.pace.hurried = time.Time{}
		}

		switch {
		case woken:
		case got&Wake != 0:
			woken = true

			if at := m.wakes.Admit(sc.Now()); at.Before(due) {
				due = at
			}
		case got&Hurry != 0:
			due = polled.Add(m.pause(sc.Now()))
		}
	}
}

// progress returns what the watcher knows now.
func (m *Machine) progress() progress {
	return progress{event: m.log.newest(), slot: m.board.Clock.Slot, live: m.facts.Live}
}

// pause returns how long after the last poll the next one is due.
func (m *Machine) pause(now time.Time) time.Duration {
	return m.pace.pause(m.cfg, now, situation{
		Facts: m.facts, progress: m.progress(), newestSlot: m.log.newestSlot(),
		doubtful: m.board.Err != nil || m.board.lowerPolls > 0,
	})
}
