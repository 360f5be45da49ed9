package settling

import (
	"crypto/ed25519"
	"errors"
	"log/slog"
	"time"

	"github.com/gagliardetto/solana-go"

	"github.com/phantom-paradox/paradox/chain"
	"github.com/phantom-paradox/paradox/chain/routine"
	"github.com/phantom-paradox/paradox/chain/vault"
	"github.com/phantom-paradox/paradox/ledger"
	"github.com/phantom-paradox/paradox/network"
)

const (
	// underWayShare is how much more often the settler polls while transactions are under way.
	underWayShare = 4
	// restingPolls is how many polls can pass between two reads of the vault while nothing is to be sent.
	restingPolls = 8
)

// The signals of a machine.
const (
	// Wake reports that something has happened on chain.
	Wake routine.Signals = 1 << iota
	// Submitted reports a new job.
	Submitted
)

// Config has the settings of settle.Config, which describes them, and what the machine can look at.
type Config struct {
	File                            *network.File
	Payer                           solana.PrivateKey
	Disabled                        bool
	Poll                            time.Duration
	MinPrice, MaxPrice, RescuePrice uint64

	// Jobs returns all jobs, in any order. Endpoints returns those behind the pool.
	Jobs      func() []*Job
	Endpoints func() []Endpoint
	// Watcher is optional.
	Watcher Watcher

	Logger *slog.Logger
	// Worked gets the result of each pass.
	Worked func(error)
}

// A Watcher knows the vault as it is finalised.
type Watcher interface {
	Finalized() (*vault.Vault, vault.Clock)
	Settled(height uint64) (ledger.Event, bool)
}

// A Machine brings decided heights on chain. It is for one goroutine.
type Machine struct {
	cfg      Config
	routines routine.Machine
	planner  planner
	rotation rotation
	wakes    routine.Throttle
}

// New returns a machine that has not started.
func New(cfg Config) *Machine {
	m := &Machine{cfg: cfg, planner: planner{file: cfg.File, addr: chain.Addresses(cfg.File)}}
	if len(cfg.Payer) == ed25519.PrivateKeySize {
		m.planner.payer = cfg.Payer.PublicKey()
	}

	return m
}

// Start makes the next step begin to work on the jobs. It can be called again once the machine is done.
func (m *Machine) Start() { m.routines.Start(m.run) }

// StartOnce is Start for a machine that is done when all jobs are over.
func (m *Machine) StartOnce() { m.routines.Start(m.runOnce) }

// Step takes inputs.
func (m *Machine) Step(in routine.Input) routine.Output { return m.routines.Step(in) }

func (m *Machine) run(sc *routine.Scope) {
	for sc.Err() == nil {
		again, err := m.work(sc)

		switch {
		case errors.Is(err, errOthers):
			m.cfg.Logger.Debug("settler: another was quicker", "err", err)

			again = true
			err = nil
		case errors.Is(err, ErrForgotten):
			err = nil
		}

		m.cfg.Worked(sc.Unless(err))

		switch {
		case m.next() == nil: // Submitted wakes it.
			m.rest(sc, time.Time{})
		case again && err == nil:
			m.rest(sc, sc.Now().Add(m.cfg.Poll/underWayShare))
		default:
			m.rest(sc, sc.Now().Add(m.cfg.Poll))
		}
	}
}

// rest waits for a signal, or until a time unless that is zero.
func (m *Machine) rest(sc *routine.Scope, until time.Time) {
	if sc.Await(until) != Wake || until.IsZero() {
		return
	}

	_ = sc.Sleep(min(m.wakes.Admit(sc.Now()).Sub(sc.Now()), until.Sub(sc.Now()))) // The caller looks at the scope.
}

func (m *Machine) runOnce(sc *routine.Scope) {
	for m.next() != nil {
		if _, err := m.work(sc); sc.Err() == nil {
			m.cfg.Worked(err)
		}

		if m.next() != nil && sc.Sleep(m.cfg.Poll) != nil {
			return
		}
	}
}

// next returns the job to work on: the lowest height that is not over, and of it the newest generation.
func (m *Machine) next() (found *Job) {
	for _, j := range m.cfg.Jobs() {
		if !j.Over() && (found == nil || j.Key().precedes(found.Key())) {
			found = j
		}
	}

	return found
}

// write journals what belongs to a job.
func (m *Machine) write(j *Job, changes ...ledger.Change) error {
	return m.routines.Do(Write{Job: j, Changes: changes})
}

// pool returns the route of a request to the pool.
func (m *Machine) pool() Via { return Via{Turn: m.rotation.turn} }
