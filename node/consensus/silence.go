package consensus

import "time"

// silence tracks how long a node that lost its vote log must not vote. until is set once, when the vault is first seen at a block later than began.
type silence struct {
	began time.Time // when the loop started
	until uint64    // no vote before this height is settled; 0: not known yet
}

// clockDrift is by how much the cluster's clock may be ahead of this node's.
const clockDrift = 15 * time.Second

// seenSinceStart reports whether the vault is shown as it was after the node's start, by the time of its blocks: an endpoint that lags may
// show an older one, however fresh the answer.
func (e *Engine) seenSinceStart() bool {
	return e.Vault.Err() == nil && e.Vault.Time() >= e.silence.began.Add(clockDrift).Unix()
}

// endSilence ends the silence of a node whose vote log is lost. The lost log may hold votes of the height after the one that the
// vault showed settled at a block later than the node's start; once that is settled too, what begins began after the start,
// and the lost log holds no vote of it.
func (e *Engine) endSilence() {
	if !e.VoteLog.Incomplete() || e.Key == nil {
		return
	}
	if e.silence.until == 0 {
		e.silence.until = e.settled.Height() + 1
		e.Logger.Warn("the node is silent until a height that began after its start is settled", "height", e.silence.until, "reason", e.VoteLog.IncompleteReason())
	}
	if e.settled.Height() < e.silence.until {
		return
	}
	if err := e.VoteLog.MarkComplete(e.Self); err != nil {
		e.fail(err)
		return
	}
	e.Logger.Info("the vote log is whole again; the node votes", "height", e.settled.Height())
}
