package consensus

import (
	"time"
)

// watchClock tells the guard what the vault and the settled state show of the time, and returns the time of a step.
// If that has gone back, it takes back what the earlier readings have left.
func (e *Engine) watchClock() time.Time {
	e.Guard.Observe(e.Vault.Time())
	e.Guard.Witness(e.settled.Time())

	now := e.Clock()
	if e.swept == 0 || now.Unix() < e.swept {
		e.upkeep.rewind(now)
	}

	// Only the reading at the start can be too late. A later step back may be the wrong one.
	if !e.clockConfirmed && e.Guard.Unconfirmed() == nil {
		e.clockConfirmed = true
		if e.silence.began.Unix() > now.Unix() {
			e.silence.began = now
		}
	}

	return now
}

// latestTime returns the latest that the time can be. The wall clock is right after a suspension of the machine,
// although the guard doubts it until Solana's clock is read.
func (c *Config) latestTime() time.Time {
	if c.Guard == nil {
		return c.Clock()
	}

	return c.Guard.Wall()
}

// cannotJudge returns why this node can neither make nor judge a fresh proposal, or nil.
func (c *Config) cannotJudge() error {
	if err := c.Vault.Err(); err != nil {
		return err
	}

	return c.Guard.Unconfirmed()
}
