// Package rollcall drives package liveness in a node: it asks the members, stores the counts, signs the removals that
// are due, and keeps the engine from proposing a change that would end the quorum.
package rollcall

import (
	"context"
	"crypto/ed25519"
	"log/slog"
	"slices"
	"sync"
	"time"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/internal/notify"
	"github.com/phantom-paradox/paradox/ledger"
	"github.com/phantom-paradox/paradox/network"
	"github.com/phantom-paradox/paradox/node/committee/lag"
	"github.com/phantom-paradox/paradox/node/committee/liveness"
	"github.com/phantom-paradox/paradox/node/committee/membership"
	"github.com/phantom-paradox/paradox/node/consensus"
	"github.com/phantom-paradox/paradox/storage"
)

const (
	// idlePause and busyPause lie between two steps, without and with a wanted change. Most steps ask nobody.
	idlePause = time.Second
	busyPause = 250 * time.Millisecond
	// fewestCalls is the least number of calls before a removal. It shortens the interval on the model chain.
	fewestCalls = 10
	// answerTimeout bounds a question, and with it a step.
	answerTimeout = 2 * time.Second
)

// Config has the parts that a Caller needs. All are required.
type Config struct {
	File *network.File
	Key  ed25519.PrivateKey
	// RemoveAfter is the absence from which the node approves a removal. 0 approves none.
	RemoveAfter time.Duration

	Board *Board
	Lag   *lag.Monitor
	Peers lag.Peers
	Store *storage.Store
	// Approve stores an approval, and sends it to the other members.
	Approve func(*membership.Approval) error
	// Epochs returns the proved changes that lead to an epoch, among the settled heights.
	Epochs func(epoch uint32, settled uint64) (ledger.Epochs, error)

	// Approved reports new approvals, and Wake is the engine's.
	Approved, Wake notify.Notifier

	Clock func() time.Time
	// ClusterTime returns Solana's time in unix seconds, or 0.
	ClusterTime func() int64
	Logger      *slog.Logger
}

// A Caller calls the roll of one node.
type Caller struct {
	Config

	self    intent.Key
	every   time.Duration
	began   time.Time
	roll    *liveness.Roll
	remover liveness.Remover
	disk    *disk
	// busy reports whether a change was wanted at the last step.
	busy bool
}

// New returns a Caller that continues the stored counts.
func New(cfg Config) *Caller {
	d, stored := openDisk(cfg.Store, cfg.Logger)

	every := liveness.Every
	if cfg.RemoveAfter > 0 {
		every = min(every, cfg.RemoveAfter/fewestCalls)
	}

	self := intent.Key(cfg.Key.Public().(ed25519.PublicKey))

	return &Caller{
		Config: cfg, self: self, every: every, began: time.Now(), disk: d,
		roll: liveness.New(self, every, stored.Epoch, stored.Counts), remover: stored.Remover,
	}
}

// Run calls the roll until ctx ends.
func (c *Caller) Run(ctx context.Context) error {
	for {
		pause := idlePause
		if c.busy || c.Board.findings().missing == nil {
			pause = busyPause
		}

		done := make(chan struct{})

		select {
		case <-ctx.Done():
			_ = c.disk.flush() // A lost count only delays a removal.

			return nil
		case <-time.After(min(pause, c.every/2)):
		case <-c.Approved:
		case done = <-c.Board.refreshes:
		}

		c.step(ctx)
		close(done)
	}
}

func (c *Caller) step(ctx context.Context) {
	status := c.Board.status.Status()

	now, ok := status.Committee(c.File)
	if !ok {
		return
	}

	facts := c.facts(status, now)

	answers := c.ask(ctx, c.roll.Begin(facts))
	if ctx.Err() != nil {
		return
	}

	c.roll.End(answers)

	// The removal of a member that has returned is withdrawn before the verdict can clear it.
	c.decideRemovals(now, status.Height)

	report := c.roll.Report()
	c.logAbsences(c.Board.Report(), report.Within(facts.Linked))
	c.Board.post(findings{report: report, verdict: c.roll.Verdict(), missing: c.roll.Missing(), isLinked: facts.Linked})

	if _, waits := c.Board.Next(now, facts.Clock); waits {
		c.Wake.Notify()
	}

	c.busy = len(facts.Wanted) > 0
	_ = c.Store.Jobs().Report("deleting expired approvals", c.Board.Forget(c.earliest()))
}

// earliest returns a time that both this node's clock and Solana's have reached, in unix seconds.
func (c *Caller) earliest() int64 { return min(c.Clock().Unix(), c.ClusterTime()) }

func (c *Caller) facts(s *consensus.Status, now membership.Committee) liveness.Facts {
	votes := s.Voting == consensus.Voter && c.Lag.CanVote(s)
	f := liveness.Facts{
		Now: time.Since(c.began), Clock: c.Clock().Unix(), Members: now.Members, Synced: s.Synced,
		Own:   liveness.Answer{Epoch: now.Epoch, Height: s.RoundHeight, Voting: votes, Seen: s.ClusterTime},
		Front: c.Lag.Front(), Linked: c.Peers.Connected, Voted: c.Board.takeVotes(),
	}

	for _, change := range c.Board.Wanted(now, f.Clock) {
		f.Wanted = append(f.Wanted, liveness.Change{ID: change.ID, Members: change.Members})
	}

	return f
}

// ask asks some nodes at once, and returns the answers that come in time.
func (c *Caller) ask(ctx context.Context, keys []intent.Key) map[intent.Key]liveness.Answer {
	var (
		mu     sync.Mutex
		asking sync.WaitGroup
	)

	answers := map[intent.Key]liveness.Answer{}

	for _, key := range keys {
		asking.Go(func() {
			answer, err := c.Peers.Progress(ctx, key, answerTimeout)
			if err != nil {
				c.Logger.Debug("no answer to the roll call", "key", key, "err", err)

				return
			}

			mu.Lock()
			defer mu.Unlock()

			answers[key] = answer
		})
	}

	asking.Wait()

	return answers
}

// logAbsences logs the absences that have begun between two reports.
func (c *Caller) logAbsences(before, after *liveness.Report) {
	if before == nil || after == nil {
		return
	}

	for _, a := range after.Absent {
		if !slices.ContainsFunc(before.Absent, func(b liveness.Absence) bool { return a.Key == b.Key }) {
			c.Logger.Info("a member is absent", "member", a.Name, "margin", after.Margin)
		}
	}
}
