package consensus

import (
	"time"

	"github.com/phantom-paradox/paradox/node/monitor/clock"
)

// A timekeeper tells the guard what the node learns of the time, and takes back what a wrong clock has left.
type timekeeper struct {
	timekeeperConfig
	settled *settledState
	upkeep  *upkeep
	silence *silence

	// confirmed is set once the guard has confirmed the clock.
	confirmed bool
}

// look returns the time of a step. swept is the second of the last chores, and 0 before the first.
func (t *timekeeper) look(swept int64) time.Time {
	t.Guard.Observe(t.Vault.Time())
	t.Guard.Witness(t.settled.Time())

	now := t.Clock()
	if swept == 0 || now.Unix() < swept {
		t.upkeep.rewind(now)
	}

	// Only the reading at the start can be too late. A later step back may be the wrong one.
	if !t.confirmed && t.Guard.Unconfirmed() == nil {
		t.confirmed = true
		if t.silence.began.Unix() > now.Unix() {
			t.silence.began = now
		}
	}

	return now
}

// cannotJudge returns why this node can neither make nor judge a fresh proposal, or nil.
func cannotJudge(vault Vault, guard *clock.Guard) error {
	if err := vault.Err(); err != nil {
		return err
	}

	return guard.Unconfirmed()
}
