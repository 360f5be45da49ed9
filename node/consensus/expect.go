package consensus

// An expecter is a Vault that reads the chain rarely while nothing is expected. *watch.Watcher
// implements it.
type expecter interface {
	Expect(waits bool)
}

// expect tells the vault's view whether the engine waits for the chain.
func (e *Engine) expect() {
	if v, ok := e.Vault.(expecter); ok {
		v.Expect(e.waitsForChain())
	}
}

// waitsForChain reports whether the engine's next step depends on an event or on the cluster's
// clock: a height is to be settled, a proposal counts events that this node lacks, a withdrawal
// request becomes due, or a silent member needs a block from after its start.
func (e *Engine) waitsForChain() bool {
	if r := e.round; r != nil && (r.decision != nil && !r.isSlice() || len(r.held) > 0) {
		return true
	}
	if e.Key != nil && e.VoteLog.Incomplete() && e.silence.log.Loss().Through.Height == 0 {
		return true
	}
	return e.gate != nil && opensRequests(e.gate)
}
