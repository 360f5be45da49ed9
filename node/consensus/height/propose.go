package height

import (
	"errors"
	"time"

	"github.com/phantom-paradox/paradox/agreement"
	"github.com/phantom-paradox/paradox/node/consensus/verdict"
)

// retryAfter is the pause after a selection that failed, for instance because the disk was full.
const retryAfter = time.Second

// A turn is this node's part as a leader. At most one build runs. If its view has ended when it is done,
// its proposal is dropped.
type turn struct {
	// wanted is the agreement's request for a proposal, until that is answered.
	wanted *agreement.Build
	// building is the build that runs, or nil.
	building *build
}

type build struct {
	attempt
	view uint32
}

// whenToPropose returns when the agreement's request is answered, or tried again.
func (r *round) whenToPropose(f *Facts) time.Time {
	switch {
	case r.wanted == nil || r.building != nil:
		return Never()
	case r.last.Err != nil:
		return latest(r.subject.buildAt(f), r.last.began.Add(retryAfter))
	case r.last.Selectable == 0:
		return latest(r.subject.buildAt(f), r.last.RestUntil)
	}
	return r.subject.buildAt(f)
}

func (r *round) propose(f *Facts) {
	if effect := r.subject.build(f, r.wanted.View); effect != nil {
		r.building = &build{newAttempt(f), r.wanted.View}
		r.emit(effect)
	}
}

func (r *round) built(p *Proposal, s Selection) {
	b := r.building
	r.building = nil
	if s.Err != nil {
		if errors.Is(s.Err, verdict.ErrNothing) {
			s.Err = nil
		}

		r.last = selection{b.attempt, s}
		return
	}
	if r.wanted == nil || r.wanted.View != b.view {
		return
	}

	r.wanted = nil
	r.keep(p) // the leader prepares it, too
	if r.window != nil {
		r.window.proposedAt = b.began
	}
	r.feed(func() []agreement.Effect {
		effects, err := r.agreement.Built(b.view, p.Body)
		if err != nil {
			r.note(OwnProposalRefused, err)
		}
		return effects
	})
}
