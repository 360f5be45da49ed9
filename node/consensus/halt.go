package consensus

// halt stops voting, also after a restart, for a reason that only a person can judge. The node continues to
// follow the vault and to serve.
func (e *Engine) halt(why string) {
	e.machine.Silence()
	if e.VoteLog.Halted() == "" {
		e.fail(e.VoteLog.Halt(why))
		e.Logger.Error("this node stops voting", "reason", why)
	}
}

// fail stops the engine's work unless err is nil: to continue would put what is on disk at risk. A full disk
// does not hide a later failure of another kind.
func (e *Engine) fail(err error) {
	if err == nil || e.endsWith(e.failed) {
		return
	}

	e.failed = err
	if e.endsWith(err) {
		e.Logger.Error("the node stops", "err", err)
	}
}
