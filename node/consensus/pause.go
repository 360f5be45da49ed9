package consensus

import (
	"time"

	"github.com/phantom-paradox/paradox/network"
)

// A full disk pauses the engine, and the rest of the node goes on. The machine may then hold a vote that the disk
// has refused, so it is discarded, and a new one restores the round from the disk as after a crash
// (docs/decisions/0067-full-disk.md).

// whyPaused is Status.Why of a paused engine.
const whyPaused = "the disk is full; the node goes on by itself once there is room"

// pause ends every step that has met a full disk, or has waited for room.
func (e *Engine) pause(now time.Time) {
	if !e.paused {
		e.paused = true
		e.Logger.Error("the disk is full; the node neither votes nor follows the vault until there is room",
			"err", e.failed)

		e.end()
		e.makeParts()
	}

	e.swept = now.Unix()
	e.alarm = time.Unix(e.swept+1, 0)
	e.publishPause()
}

// publishPause keeps the last status, so that the node answers for the heights and the slices that it has.
func (e *Engine) publishPause() {
	s := *e.Status.Status()
	if s.Opening == nil { // It has met the full disk at its start.
		e.follower.openBeforeShown()

		s = *e.describe()
	}

	halt := e.VoteLog.HaltState()
	s.Synced = false
	s.Abstains = true
	s.Why = whyPaused
	s.Halted = halt.Reason
	s.Moved = halt.Moved
	s.Pool = e.Pool.Stats()
	s.At = e.Clock()
	s.Turnout = Turnout{}

	if s.Member = e.Key != nil && network.IndexOf(s.Members(e.File), e.Self) >= 0; s.Member {
		s.Voting = Silent
	}

	e.Status.Publish(&s)
}

// resumeIfRoom ends the pause if the disk takes writes. What the vote log holds only in memory is written first.
func (e *Engine) resumeIfRoom() {
	for _, step := range []func() error{e.Store.CheckRoom, e.VoteLog.WritePending, e.upkeep.forgetSkipped} {
		if err := step(); err != nil {
			e.fail(err)
			return
		}
	}

	e.failed = nil
	e.paused = false
	e.begin(e.ctx)
	e.Pool.UnparkAll() // The verdicts were those of the discarded machine.
	e.Logger.Info("the disk has room again; the node goes on")
}
