package rollcall

import (
	"context"
	"slices"
	"sync"
	"time"

	"github.com/phantom-paradox/paradox/agreement"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/ledger"
	"github.com/phantom-paradox/paradox/network"
	"github.com/phantom-paradox/paradox/node/committee/liveness"
	"github.com/phantom-paradox/paradox/node/committee/membership"
	"github.com/phantom-paradox/paradox/node/consensus"
)

const (
	// refreshTimeout bounds the wait for a step. Two of them can each wait 2 s for a member that hangs.
	refreshTimeout = 5 * time.Second
	// joinedTurns is how often each member can lead in a round that this node has joined for another's sake.
	joinedTurns = 2
)

// A Board stands between a Caller and the rest of the node: gossip posts votes, and the engine and the API read the
// findings. It is the node's approvals, without the changes that would end the quorum. It is safe for concurrent use.
type Board struct {
	*membership.Approvals

	status *consensus.LatestStatus
	// refreshes takes channels, which the Caller closes after its next step.
	refreshes chan chan struct{}

	mu    sync.Mutex
	voted map[intent.Key]bool
	// joined is the newest height in which another member has kept asking for the next view.
	joined ledger.Instance
	found  findings
}

// findings are the results of a step. They do not change once they are posted.
type findings struct {
	report  *liveness.Report
	verdict liveness.Verdict
	missing map[intent.Key]bool
	// isLinked reports whether a member is this node or has a link to it now.
	isLinked func(intent.Key) bool
}

// NewBoard returns a board that clears no change yet.
func NewBoard(approvals *membership.Approvals, status *consensus.LatestStatus) *Board {
	return &Board{Approvals: approvals, status: status, refreshes: make(chan chan struct{}), voted: map[intent.Key]bool{}}
}

// Hear notes a new, valid round message of a member.
func (b *Board) Hear(m *agreement.Message) {
	if m.Kind == agreement.Decided { // It has no author.
		return
	}

	b.mu.Lock()
	defer b.mu.Unlock()

	b.voted[m.From] = true

	s := b.status.Status()
	if m.Kind == agreement.RoundChange && m.Attempt > 0 && m.View > s.View && isDeciding(s, m.Instance.OfHeader()) {
		b.joined = m.Instance.OfHeader()
	}
}

func isDeciding(s *consensus.Status, height ledger.Instance) bool {
	return s.Member && s.Opening != nil && s.Opening.Instance() == height
}

// Next is Approvals.Next for the changes whose members have a quorum present.
//
// A candidate with one link is seen by one member only, which cannot change the view alone. So a node joins a round
// that another member has begun, without proposing the change, until that member has had its turn to lead.
func (b *Board) Next(now membership.Committee, clock int64) (next *membership.PendingChange, waits bool) {
	verdict := b.findings().verdict
	joined := b.hasJoined(len(now.Members))

	if verdict.IsEmpty() && !joined { // The engine asks at every step, and Wanted validates keys.
		return nil, false
	}

	wanted := b.Wanted(now, clock)
	for _, c := range wanted {
		if !verdict.Clears(now.Epoch, c.ID, clock) {
			continue
		}

		if c.Own != nil {
			return &c, true
		}

		waits = true
	}

	return nil, waits || (len(wanted) > 0 && joined)
}

func (b *Board) hasJoined(members int) bool {
	b.mu.Lock()
	defer b.mu.Unlock()

	s := b.status.Status()

	return isDeciding(s, b.joined) && int(s.View) < joinedTurns*members
}

// Report returns who is absent. It is nil on an observer, before the vault has been read, and for a nil board.
//
// An absence takes two calls to show, so the quorum and the margin count only the members that have a link now.
func (b *Board) Report() *liveness.Report {
	f := b.findings()

	return f.report.Within(f.isLinked)
}

// WaitsFor returns the names of the missing nodes without which a change cannot be made: those of its members if the
// others are no quorum, or else those of its approvers if the others' approvals are too few.
func (b *Board) WaitsFor(now membership.Committee, c *membership.PendingChange) []string {
	missing := b.findings().missing

	if names, weight := split(c.Members, missing); !network.IsQuorum(weight, c.Members) {
		return names
	}

	approvers := slices.DeleteFunc(slices.Clone(now.Members), func(m network.Member) bool {
		return !slices.ContainsFunc(c.Approved, func(a *membership.Approval) bool { return a.From == m.Key })
	})

	names, weight := split(approvers, missing)
	if network.IsQuorum(c.Weight, now.Members) && !network.IsQuorum(weight, now.Members) {
		return names
	}

	return nil
}

// split returns the names of the missing members, and the weight of the others.
func split(members []network.Member, missing map[intent.Key]bool) (names []string, weight uint32) {
	for _, m := range members {
		if missing[m.Key] {
			names = append(names, m.Name)
		} else {
			weight += uint32(m.Weight)
		}
	}

	return names, weight
}

// Refresh waits until the findings cover the approvals that the node has now, or gives up after a few seconds.
func (b *Board) Refresh(ctx context.Context) {
	if b == nil {
		return
	}

	ctx, cancel := context.WithTimeout(ctx, refreshTimeout)
	defer cancel()

	done := make(chan struct{})

	select {
	case b.refreshes <- done:
	case <-ctx.Done():
	}

	select {
	case <-done:
	case <-ctx.Done():
	}
}

func (b *Board) findings() findings {
	if b == nil {
		return findings{}
	}

	b.mu.Lock()
	defer b.mu.Unlock()

	return b.found
}

func (b *Board) post(f findings) {
	b.mu.Lock()
	defer b.mu.Unlock()

	b.found = f
}

// takeVotes returns who has voted since it was last called.
func (b *Board) takeVotes() map[intent.Key]bool {
	b.mu.Lock()
	defer b.mu.Unlock()

	voted := b.voted
	b.voted = map[intent.Key]bool{}

	return voted
}
