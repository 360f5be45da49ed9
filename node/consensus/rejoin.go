package consensus

import (
	"context"

	"github.com/phantom-paradox/paradox/agreement"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/node/consensus/height"
)

// poll asks the other members for their standings, because this one is silent or the round stalls.
func (e *Engine) poll(s *height.Status) {
	inst, members, rejoins := s.Round, s.Members, e.silence.beginPoll(s)
	e.spawn(e.round.open(e.ctx), func(ctx context.Context) func() {
		var others map[intent.Key]agreement.Standing
		if e.Standings != nil {
			others = e.Standings(ctx, inst, members)
		}
		return func() {
			e.silence.endPoll(members, others)
			if now := e.machine.Status(); rejoins && e.silence.wantsToRejoin(&now) {
				e.rejoin(&now, others)
			} else {
				e.perform(e.machine.MakeWay(e.Clock(), others))
			}
		}
	})
}

// rejoin lets this member vote in the round if the others' standings prove that safe, or by a waiver.
func (e *Engine) rejoin(s *height.Status, others map[intent.Key]agreement.Standing) {
	effects, err := e.machine.Rejoin(e.Clock(), others)
	if err == nil {
		e.Logger.Info("the other members' vote logs show that this node can vote again", "height", s.Round.Height)
		e.perform(effects)
		return
	}

	e.silence.noteRefusal(err, e.ConnectedToQuorum(s.Members))
	if e.silence.isWaived() {
		e.Logger.Warn("the node votes again without the other members' proof",
			"height", s.Round.Height, "log", e.VoteLog.IncompleteReason())
		e.perform(e.machine.RejoinUnproved(e.Clock()))
	}
}
