package consensus

// publish refreshes what others see.
func (e *Engine) publish() {
	head, slot := e.Vault.Head()
	now, halt := e.Clock(), e.VoteLog.HaltState()
	s := &Status{
		Height: e.settled.Height(), Epoch: e.settled.Epoch(), Generation: e.settled.Generation(),
		StateDigest: e.settled.Digest(), Cut: e.settled.Cut(), Events: head.Number, Slot: slot,
		Pool: e.Pool.Stats(), Opening: e.gate, State: e.settled, At: now, Halted: halt.Reason, Moved: halt.Moved, Why: halt.Reason,
	}

	if w := e.window; w != nil && w.base == e.settled {
		s.Union, s.Objection = w.union, e.objection
	}
	if r := e.round; r != nil {
		st := r.machine.Status()
		s.Epoch, s.Generation, s.RoundHeight = r.inst.Epoch, r.inst.Generation, r.inst.Height
		s.View, s.Leader, s.Phase = r.view, r.leader, st.Phase
		s.Provisional, s.Started = r.decision != nil && !r.isSlice(), r.started
		s.Eager = e.isEager(r, now)
		for _, p := range r.good {
			s.Proposed = append(s.Proposed, p.IDs())
		}

		s.Member = r.place >= 0
		if s.Member {
			s.Voting = Voter
			if st.Silent && !r.replays || halt.Reason != "" || r.replays && e.VoteLog.Incomplete() {
				s.Voting = Silent
			}
			if e.VoteLog.Incomplete() && s.Voting == Silent {
				s.SilentUntil = e.silence.log.Loss().Through.Height
			}
			s.Turnout = r.ownTurnout(s.Voting == Voter)
		}
	}

	switch err := e.Vault.Err(); {
	case err != nil:
		s.Why = "the vault cannot be followed: " + err.Error()
	case e.sync.behind, e.skipped():
		s.Why = "catching up with settled heights"
	case e.round != nil && e.round.stuck != nil:
		s.Why = halt.Reason
	case e.gate == nil:
		s.Why = "the vault has not been read yet"
	case e.gate.Cut().Number == head.Number && e.gate.Cut() != head:
		s.Why = errUnprovedCut.Error()
	default:
		s.Synced = true
	}
	e.Status.Publish(s)
}
