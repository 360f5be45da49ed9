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

// fail ends the loop unless err is nil: to continue would put what is on disk at risk.
func (e *Engine) fail(err error) {
	if err != nil && e.failed == nil {
		e.failed = err
		e.Logger.Error("the node stops", "err", err)
	}
}
