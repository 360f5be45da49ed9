// Package lag drives a [liveness.LagDetector] in a node, and corrects what the node claims about itself when the
// network has gone on without it. The engine's status stays as it is, so votes, gossip and admission never see the
// finding. docs/spec/members.md has the rules.
package lag

import (
	"context"
	"fmt"
	"log/slog"
	"sync"
	"time"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/network"
	"github.com/phantom-paradox/paradox/node/committee/liveness"
	"github.com/phantom-paradox/paradox/node/consensus"
	"github.com/phantom-paradox/paradox/wire"
)

// answerTimeout bounds a request for a member's progress. It is long because this node may be the slow one, and a late
// answer is still true.
const answerTimeout = time.Minute

// Peers reaches the members. *gossip.Peers implements it.
type Peers interface {
	Connected(key intent.Key) bool
	Progress(ctx context.Context, key intent.Key, timeout time.Duration) (liveness.Answer, error)
}

// Config has the parts that a Monitor needs. All are required.
type Config struct {
	File   *network.File
	Self   intent.Key
	Status *consensus.LatestStatus
	Peers  Peers
	// Settled returns the newest height that the node's own view of the vault shows settled, or 0.
	Settled func() uint64
	// DiskFull reports whether the store refuses writes.
	DiskFull func() bool
	Logger   *slog.Logger
}

// A Monitor compares a node's progress with the members' and the vault's. It is safe for concurrent use.
type Monitor struct {
	cfg   Config
	began time.Time // The detector's monotonic times count from began.

	// mu guards detector.
	mu       sync.Mutex
	detector *liveness.LagDetector
}

// New returns a monitor without evidence. Run gathers it.
func New(cfg Config) *Monitor {
	return &Monitor{cfg: cfg, began: time.Now(), detector: liveness.NewLagDetector(cfg.Self)}
}

// A Claim is what a node may say about its progress.
type Claim struct {
	liveness.Finding

	// Synced and Why replace the fields of the same names in the engine's status.
	Synced bool
	Why    string
}

// Claim returns the engine's status s, corrected if the node has fallen behind. A nil monitor corrects nothing.
func (m *Monitor) Claim(s *consensus.Status) Claim {
	c := Claim{Finding: m.find(s), Synced: s.Synced, Why: s.Why}
	if !s.Synced || c.Finding == (liveness.Finding{}) {
		return c
	}

	c.Synced = false
	c.Why = wire.LeftBehind + ": the members see newer blocks of Solana"

	if c.Lacks {
		c.Why = fmt.Sprintf("%s: it lacks the settled height %d", wire.LeftBehind, s.Height+1)
	}

	if s.Why != "" {
		c.Why += "; " + s.Why
	}

	return c
}

// CanVote reports whether the node, with status s, could vote on a new proposal. It does not check membership.
func (m *Monitor) CanVote(s *consensus.Status) bool {
	return !s.Abstains && !s.Stranded && !m.cfg.DiskFull() && m.find(s) == liveness.Finding{}
}

// Front returns the furthest progress that members with more than a third of the voting weight have reported.
func (m *Monitor) Front() liveness.Progress {
	m.mu.Lock()
	defer m.mu.Unlock()

	return m.detector.Front()
}

func (m *Monitor) find(s *consensus.Status) liveness.Finding {
	if m == nil {
		return liveness.Finding{}
	}

	m.mu.Lock()
	defer m.mu.Unlock()

	return m.detector.Find(time.Since(m.began), progressOf(s))
}

func progressOf(s *consensus.Status) liveness.Progress {
	return liveness.Progress{Height: s.Height + 1, Seen: s.ClusterTime}
}

// A reply is the outcome of one request for a member's progress: an answer or an error.
type reply struct {
	from   intent.Key
	answer liveness.Answer
	err    error
}

// Run polls the members for their progress until ctx ends. At most one request per member is in flight, and a slow
// member does not delay the requests to the others.
func (m *Monitor) Run(ctx context.Context) error {
	var requests sync.WaitGroup
	defer requests.Wait()

	ticker := time.NewTicker(liveness.Tick)
	defer ticker.Stop()

	replies := make(chan reply)
	inFlight := map[intent.Key]bool{}
	wasBehind := false

	for {
		var next []intent.Key

		select {
		case <-ctx.Done():
			return nil
		case <-ticker.C:
			next = m.tick()
			wasBehind = m.logChange(wasBehind)
		case r := <-replies:
			delete(inFlight, r.from)
			next = m.take(r)
		}

		for _, key := range next {
			if !inFlight[key] {
				inFlight[key] = true

				requests.Go(func() { m.ask(ctx, key, replies) })
			}
		}
	}
}

func (m *Monitor) ask(ctx context.Context, key intent.Key, replies chan<- reply) {
	answer, err := m.cfg.Peers.Progress(ctx, key, answerTimeout)

	select {
	case replies <- reply{from: key, answer: answer, err: err}:
	case <-ctx.Done():
	}
}

// tick advances the detector, and returns the members to ask next.
func (m *Monitor) tick() []intent.Key {
	p := m.position()

	m.mu.Lock()
	defer m.mu.Unlock()

	return m.detector.Tick(p)
}

// take passes a reply to the detector, and returns the members to ask next.
func (m *Monitor) take(r reply) []intent.Key {
	if r.err != nil {
		m.cfg.Logger.Debug("a member does not report its progress", "key", r.from, "err", r.err)

		return nil
	}

	p := m.position()

	m.mu.Lock()
	defer m.mu.Unlock()

	return m.detector.Take(p, r.from, r.answer.Progress())
}

func (m *Monitor) position() liveness.Position {
	s := m.cfg.Status.Status()

	return liveness.Position{
		Now: time.Since(m.began), Own: progressOf(s), Settled: m.cfg.Settled(),
		Members: s.Members(m.cfg.File), Linked: m.cfg.Peers.Connected,
	}
}

// logChange logs when the node falls behind without the engine's knowledge, and when it has caught up. It returns
// the next value of wasBehind, which is true from the first of these events until the second.
func (m *Monitor) logChange(wasBehind bool) bool {
	s := m.cfg.Status.Status()

	switch c := m.Claim(s); {
	case !wasBehind && s.Synced && !c.Synced:
		m.cfg.Logger.Warn("this node is not ready until it has caught up", "reason", c.Why)

		return true
	case wasBehind && c.Synced:
		m.cfg.Logger.Info("this node has caught up with the network", "height", s.Height)

		return false
	}

	return wasBehind
}
