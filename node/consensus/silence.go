package consensus

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/phantom-paradox/paradox/agreement"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/ledger"
	"github.com/phantom-paradox/paradox/network"
	"github.com/phantom-paradox/paradox/node/records"
)

// A member with an incomplete vote log is silent until an instance begins that it cannot have voted
// in. If the others are not a quorum without it, it rejoins the current one (docs/spec/round.md).

const (
	// clockDrift is by how much the cluster's clock may be ahead of this node's.
	clockDrift = 15 * time.Second
	// askSilent and askStalled are the pauses between two polls of the members, for a member that
	// wants to rejoin and for one that only reports why a height is not decided.
	askSilent  = time.Second
	askStalled = 5 * time.Second
	// waiverPolls is how many polls come before a waiver is used. Members repeat their locks meanwhile.
	waiverPolls = 3
)

// silence is what the engine needs to end the silence of its key.
type silence struct {
	began time.Time // when the loop started
	log   lossLog
}

// A lossLog is a VoteLog that remembers what it lacks. *records.VoteLog implements it.
type lossLog interface {
	Loss() records.Loss
	SetLoss(records.Loss) error
}

// volatileLoss stands in where a VoteLog is not a lossLog: each start then begins the silence anew.
type volatileLoss struct{ loss records.Loss }

func (v *volatileLoss) Loss() records.Loss { return v.loss }

func (v *volatileLoss) SetLoss(loss records.Loss) error {
	v.loss = loss
	return nil
}

func newSilence(votes VoteLog) silence {
	if log, ok := votes.(lossLog); ok {
		return silence{log: log}
	}
	return silence{log: &volatileLoss{}}
}

// A roll is the state of a round's polls of the members. At most one runs.
type roll struct {
	asking   bool
	askAfter time.Time
	refusals int // consecutive polls, while connected to a quorum, that did not allow a rejoin
	turnout  Turnout
}

// A Turnout is the weight of the members that take part in the current round, as far as this node has
// asked them. A member that has not answered counts in neither field.
type Turnout struct {
	// Voting is the weight that votes, and Silent the weight that does not.
	Voting, Silent uint32
	// Obstacle is why this member cannot rejoin the round; nil if it has not tried or need not.
	Obstacle error
}

// seenSinceStart reports whether the vault is shown as it was after the node's start, by the time of
// its blocks: an endpoint that lags may show an older one, however fresh the answer.
func (e *Engine) seenSinceStart() bool {
	return e.Vault.Err() == nil && e.Vault.Time() >= e.silence.began.Add(clockDrift).Unix()
}

// endSilence bounds the lost votes by the first instance that the vault shows at a block later than
// the node's start, and ends the silence when a later one begins. newer is seenSinceStart.
func (e *Engine) endSilence(newer bool) {
	if !e.VoteLog.Incomplete() || e.Key == nil {
		return
	}

	var err error
	switch loss, now := e.silence.log.Loss(), e.gate.Instance(); {
	case loss.Through.Height == 0 && newer:
		loss.Key, loss.Through = e.Self, now
		err = e.silence.log.SetLoss(loss)
		e.Logger.Warn("the node is silent until a height is settled, or the other members need its vote",
			"height", now.Height, "reason", e.VoteLog.IncompleteReason())
	case loss.Through.Height != 0 && agreement.CompareInstances(now, loss.Through) > 0:
		err = e.VoteLog.MarkComplete(e.Self)
		e.Logger.Info("the vote log is whole again; the node votes", "height", e.settled.Height())
	}
	if err != nil {
		e.fail(err)
	}
}

// Standing returns this member's testimony on the current instance, between two steps of the loop.
func (e *Engine) Standing(ctx context.Context) (inst ledger.Instance, s agreement.Standing, err error) {
	done := make(chan struct{})
	read := func() {
		defer close(done)
		if e.round != nil {
			inst, s = e.round.inst, e.round.machine.Standing()
		}
	}

	select {
	case e.results <- read:
		<-done // the loop has taken it, and calls it at once
		return inst, s, nil
	case <-ctx.Done():
		return inst, s, fmt.Errorf("asking the engine for its standing: %w", ctx.Err())
	}
}

// pollMembers asks the other members for their standings while this one is silent or the round stalls.
func (e *Engine) pollMembers(now time.Time) {
	r := e.round
	if r == nil || r.place == agreement.Observer || r.decision != nil || r.asking {
		return
	}
	rejoins, pause := e.wantsToRejoin(r), askStalled
	if rejoins {
		pause = askSilent
	} else if r.view == 0 || e.VoteLog.Halted() != "" {
		return
	}
	if !e.reached(now, r.askAfter) {
		return
	}

	r.asking = true
	e.work(r.ctx, &r.workers, func(ctx context.Context) func() {
		var others map[intent.Key]agreement.Standing
		if e.Standings != nil {
			others = e.Standings(ctx, r.inst, r.members)
		}
		return func() {
			r.asking, r.askAfter, r.turnout = false, now.Add(pause), count(r.members, others)
			if rejoins && e.round == r && e.wantsToRejoin(r) {
				e.rejoin(r, others)
			}
		}
	})
}

// wantsToRejoin reports whether only lost votes keep this member from voting in the round.
func (e *Engine) wantsToRejoin(r *round) bool {
	return e.VoteLog.Incomplete() && e.VoteLog.Halted() == "" &&
		e.silence.log.Loss().Through == r.inst.OfHeader() && r.machine.Status().Silent && !r.follows
}

func count(members []network.Member, standings map[intent.Key]agreement.Standing) (t Turnout) {
	for _, m := range members {
		if s, answered := standings[m.Key]; s.Voting {
			t.Voting += uint32(m.Weight)
		} else if answered {
			t.Silent += uint32(m.Weight)
		}
	}
	return t
}

// rejoin lets this member vote in the round if the others' standings prove that safe, or by a waiver.
func (e *Engine) rejoin(r *round, others map[intent.Key]agreement.Standing) {
	e.feed(func(m *agreement.Machine) []agreement.Effect {
		effects, err := m.Rejoin(others)
		if err == nil {
			e.Logger.Info("the other members' vote logs show that this node can vote again", "height", r.inst.Height)
			return effects
		}

		needed, waiver := !errors.Is(err, agreement.ErrNotNeeded), e.silence.log.Loss().Waiver
		if needed {
			r.turnout.Obstacle = err
		}
		waived := waiver == records.Accepted || waiver == records.Carried && needed
		if r.refusals++; !waived || !e.ConnectedToQuorum(r.members) {
			r.refusals = 0
		}
		if r.refusals < waiverPolls {
			return nil
		}

		r.turnout.Obstacle = nil
		e.Logger.Warn("the node votes again without the other members' proof",
			"height", r.inst.Height, "log", e.VoteLog.IncompleteReason())
		return m.RejoinUnproved()
	})
}

// ownTurnout returns the round's turnout with this member in it.
func (r *round) ownTurnout(votes bool) Turnout {
	t, weight := r.turnout, uint32(r.members[r.place].Weight)
	if r.decision != nil {
		t = Turnout{}
	}
	if votes {
		t.Voting += weight
	} else {
		t.Silent += weight
	}
	return t
}
