package consensus

import (
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/phantom-paradox/paradox/agreement"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/ledger"
	"github.com/phantom-paradox/paradox/network"
	"github.com/phantom-paradox/paradox/node/consensus/height"
	"github.com/phantom-paradox/paradox/node/records"
)

// A member with an incomplete vote log is silent until an instance begins that it cannot have voted
// in. If the others are not a quorum without it, it rejoins the current one (docs/spec/round.md).

const (
	// clockDrift is by how much the cluster's clock may be ahead of this node's.
	clockDrift = 15 * time.Second
	// askSilent and askStalled are the pauses between two polls of the members, for a member that
	// wants to rejoin and for one whose round stalls.
	askSilent  = time.Second
	askStalled = 5 * time.Second
	// waiverPolls is how many polls come before a waiver is used. Members repeat their locks meanwhile.
	waiverPolls = 3
)

// A silence finds out that a key's vote log lacks votes, and when the key may vote again.
type silence struct {
	silenceConfig
	log lossLog
	// began is when the loop started.
	began time.Time
	roll  roll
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

func newSilence(c silenceConfig) *silence {
	if log, ok := c.VoteLog.(lossLog); ok {
		return &silence{silenceConfig: c, log: log}
	}
	return &silence{silenceConfig: c, log: &volatileLoss{}}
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

// seesPastStart reports whether the vault is shown as it was after the node's start, by the time of
// its blocks: an endpoint that lags may show an older one, however fresh the answer.
func (s *silence) seesPastStart() bool {
	return s.Vault.Err() == nil && s.Vault.Time() >= s.began.Add(clockDrift).Unix()
}

// isUnbounded reports whether the vote log lacks votes, and it is not known up to which instance.
func (s *silence) isUnbounded() bool {
	return s.HasKey && s.VoteLog.Incomplete() && s.log.Loss().Through.Height == 0
}

// observe bounds the lost votes by the first instance that the vault shows at a block later than the node's
// start, and ends the silence when a later one begins. newer is seesPastStart from before that was read.
func (s *silence) observe(now ledger.Instance, newer bool) error {
	if !s.VoteLog.Incomplete() || !s.HasKey {
		return nil
	}

	switch loss := s.log.Loss(); {
	case loss.Through.Height == 0 && newer:
		loss.Key, loss.Through = s.Self, now
		s.Logger.Warn("the node is silent until a height is settled, or the other members need its vote",
			"height", now.Height, "reason", s.VoteLog.IncompleteReason())
		return s.log.SetLoss(loss)
	case loss.Through.Height != 0 && agreement.CompareInstances(now, loss.Through) > 0:
		s.Logger.Info("the vote log is whole again; the node votes", "height", now.Height-1)
		return s.VoteLog.MarkComplete(s.Self)
	}
	return nil
}

// compareVotes looks for this key's commit in a header's certificate that this node did not make. If the
// vote log does not hold it, the log is older than what the key has said. That is how a node finds out that
// its whole home was restored from a snapshot of a disk, with the mark that belongs to the log.
func (s *silence) compareVotes(c *ledger.Certificate) error {
	h, err := ledger.ParseHeader(c.Body)
	if err != nil {
		return err
	}
	signed := func(sig ledger.MemberSignature) bool { return sig.Member == s.Self }
	if !s.HasKey || s.covers(h.Instance) || !slices.ContainsFunc(c.Signatures, signed) {
		return nil
	}

	held, err := s.VoteLog.Committed(h.Instance, c.View, h.Digest())
	if err == nil && !held {
		err = s.VoteLog.MarkIncomplete(
			fmt.Sprintf("this key has committed at height %d, and the vote log does not hold it", h.Height))
	}
	if err != nil {
		return fmt.Errorf("comparing the vote log with a certificate: %w", err)
	}
	return nil
}

// covers reports whether the vote log is known to lack votes of an instance. A log that was carried here
// should have them all, and one whose loss has a bound all after that.
func (s *silence) covers(inst ledger.Instance) bool {
	loss := s.log.Loss()
	return s.VoteLog.Incomplete() && loss.Waiver != records.Carried &&
		(loss.Through.Height == 0 || agreement.CompareInstances(inst, loss.Through) <= 0)
}

// wantsToRejoin reports whether only lost votes keep this member from voting in the round.
func (s *silence) wantsToRejoin(m *height.Status) bool {
	return s.VoteLog.Incomplete() && s.VoteLog.Halted() == "" && s.log.Loss().Through == m.Instance &&
		m.Silent && !m.Follows
}

// pollAt returns when the members are polled next, and Never if they are not.
func (s *silence) pollAt(m *height.Status) time.Time {
	stalls := m.View > 0 && s.VoteLog.Halted() == ""
	if !m.IsMember() || m.Decision != nil || s.roll.asking || !stalls && !s.wantsToRejoin(m) {
		return height.Never()
	}
	return s.roll.askAfter
}

// beginPoll notes that a poll begins, and reports whether it is for a rejoin.
func (s *silence) beginPoll(m *height.Status) (rejoins bool) {
	rejoins, pause := s.wantsToRejoin(m), askStalled
	if rejoins {
		pause = askSilent
	}
	s.roll.asking = true
	s.roll.askAfter = s.Clock().Add(pause)
	return rejoins
}

// endPoll counts the standings of a poll.
func (s *silence) endPoll(members []network.Member, standings map[intent.Key]agreement.Standing) {
	var t Turnout
	for _, m := range members {
		if standing, answered := standings[m.Key]; standing.Voting {
			t.Voting += uint32(m.Weight)
		} else if answered {
			t.Silent += uint32(m.Weight)
		}
	}
	s.roll.asking = false
	s.roll.turnout = t
}

// noteRefusal notes why a poll did not allow a rejoin.
func (s *silence) noteRefusal(why error, connected bool) {
	needed, waiver := !errors.Is(why, agreement.ErrNotNeeded), s.log.Loss().Waiver
	waives := waiver == records.Accepted || waiver == records.Carried && needed
	s.roll.refusals++
	if !waives || !connected {
		s.roll.refusals = 0
	}
	if needed && !s.isWaived() {
		s.roll.turnout.Obstacle = why
	}
}

// isWaived reports whether the member may vote without the others' proof.
func (s *silence) isWaived() bool { return s.roll.refusals >= waiverPolls }

// describe adds to a status how a member takes part in the round.
func (s *silence) describe(status *Status, m *height.Status) {
	status.Member = true
	if m.Decision == nil {
		status.Turnout = s.roll.turnout
	}

	weight, incomplete := uint32(m.Members[m.Place].Weight), s.VoteLog.Incomplete()
	if silent := m.Silent && !m.Replays || status.Halted != "" || m.Replays && incomplete; !silent {
		status.Voting = Voter
		status.Turnout.Voting += weight
		return
	}

	status.Voting = Silent
	status.Turnout.Silent += weight
	if incomplete {
		status.SilentUntil = s.log.Loss().Through.Height
	}
}
