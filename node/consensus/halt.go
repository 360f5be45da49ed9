package consensus

import "github.com/phantom-paradox/paradox/storage"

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
	if err == nil || e.fatal() != nil {
		return
	}

	if e.failed = err; !e.lacksRoom() {
		e.Logger.Error("the node stops", "err", err)
	}
}

// fatal returns the error that ends the loop, or nil.
func (e *Engine) fatal() error {
	if e.lacksRoom() {
		return nil
	}
	return e.failed
}

// lacksRoom reports whether only a full disk keeps the engine from working.
func (e *Engine) lacksRoom() bool { return storage.IsFull(e.failed) && !e.EndsWhenFull }
