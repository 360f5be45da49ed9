package consensus

import (
	"time"

	"github.com/phantom-paradox/paradox/network"
	"github.com/phantom-paradox/paradox/node/consensus/height"
	"github.com/phantom-paradox/paradox/storage"
)

// A full disk pauses the engine, and the rest of the node goes on. The machine may then hold a vote that the disk
// has refused, so it is discarded, and a new one restores the round from the disk as after a crash
// (docs/decisions/0067-full-disk.md).

// whyPaused is Status.Why of a paused engine.
const whyPaused = "the disk is full; the node goes on by itself once there is room"

// volatileParts are the parts whose memory can be ahead of the disk when a write fails. A pause replaces them.
type volatileParts struct {
	machine *height.Machine
	upkeep  *upkeep
	silence *silence
	journal *journal
	voids   *voids
	pins    *pins
	time    *timekeeper
}

func newVolatileParts(c *Config, settled *settledState) (p volatileParts) {
	p.machine = height.New(c.forMachine())
	p.upkeep = &upkeep{upkeepConfig: c.forUpkeep(), settled: settled, startHeight: settled.Height()}
	p.silence = newSilence(c.forSilence())
	p.time = &timekeeper{timekeeperConfig: c.forTimekeeper(), settled: settled, upkeep: p.upkeep, silence: p.silence}
	p.pins = newPins(c.forPins())
	p.journal = &journal{journalConfig: c.forJournal(), settled: settled, pins: p.pins}
	p.voids = &voids{voidsConfig: c.forVoids(), settled: settled}

	return p
}

// pausesFor reports whether an error only pauses the engine.
func (c *Config) pausesFor(err error) bool { return storage.IsFull(err) && !c.EndsWhenFull }

// endsWith reports whether an error ends the engine's loop.
func (c *Config) endsWith(err error) bool { return err != nil && !c.pausesFor(err) }

// A pause lasts from the end of the step that has met a full disk until there is room again.
type pause struct {
	pauseConfig

	isActive bool
}

func (p *pause) begin(cause error) {
	p.isActive = true
	p.Logger.Error("the disk is full; the node neither votes nor follows the vault until there is room", "err", cause)
}

// end ends the pause, unless the disk refuses a write. What the vote log holds only in memory is written first.
func (p *pause) end(parts volatileParts) error {
	for _, step := range []func() error{p.Store.CheckRoom, p.VoteLog.WritePending, parts.upkeep.forgetSkipped} {
		if err := step(); err != nil {
			return err
		}
	}

	p.isActive = false
	parts.silence.began = p.Clock()

	p.Pool.UnparkAll() // The verdicts were those of the discarded machine.
	p.Logger.Info("the disk has room again; the node goes on")

	return nil
}

// describe returns the status during a pause. now lacks the discarded round, so it keeps the last status, and the
// node answers for the slices that it has confirmed.
func (p *pause) describe(now, last *Status) *Status {
	s := *last
	if last.Opening == nil {
		s = *now
	}

	s.Synced = false
	s.Abstains = true
	s.Why = whyPaused
	s.Halted = now.Halted
	s.Moved = now.Moved
	s.Pool = now.Pool
	s.At = now.At
	s.Events = now.Events
	s.Slot = now.Slot
	s.ClusterTime = now.ClusterTime

	// The others may have decided the round long ago.
	s.View = 0
	s.Started = time.Time{}
	s.Turnout = Turnout{}

	s.Member = p.HasKey && network.IndexOf(s.Members(p.File), p.Self) >= 0
	if s.Member {
		s.Voting = Silent
	}

	return &s
}
