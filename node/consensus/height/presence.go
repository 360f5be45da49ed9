package height

import (
	"slices"
	"time"

	"github.com/phantom-paradox/paradox/agreement"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/network"
)

// A member does not wait for the proposal of a leader that is absent: it ends that view at once. This
// is only an early timeout, so a wrong guess costs a view and nothing else.

const (
	// absentAfter is how long a member must have been silent to count as absent. It outlasts a round
	// between continents, and a connection that is dialled again.
	absentAfter = 2 * time.Second
	// absentRounds is how many rounds must have been decided since a member's last message. The first
	// is usually the round of that message, and a slow member can miss the next ones.
	absentRounds = 4
)

// A contact is what this node knows of another member's presence.
type contact struct {
	// heard is the time of its last message, and zero if there was none.
	heard time.Time
	// missed counts the rounds that were decided since then, up to absentRounds.
	missed int
	// linked is when it was last seen connected, or when it was first looked for. unlinked is when it
	// was first seen without a connection after that, and zero while it has one.
	linked, unlinked time.Time
}

// absent reports whether the member is down or hangs. Missed rounds show both. A lost connection shows
// it on a quiet network too, unless the member has been heard through other nodes since.
func (c contact) absent(now time.Time) bool {
	cutOff := c.heard.Before(c.unlinked) && now.Sub(c.linked) >= absentAfter
	return now.Sub(c.heard) >= absentAfter && (c.missed >= absentRounds || cutOff)
}

// A presence is what this node knew of the members at its last look.
type presence struct {
	contacts
	// quorum is set if the connected members are a quorum with this node.
	quorum bool
}

type contacts map[intent.Key]contact

// hear notes a message. It ignores a key that look has not found among the members.
func (p contacts) hear(member intent.Key, now time.Time) {
	if c, ok := p[member]; ok {
		c.heard, c.missed = now, 0
		p[member] = c
	}
}

// miss notes that a number of rounds have gone by for a member.
func (p contacts) miss(member intent.Key, rounds int) {
	if c, ok := p[member]; ok {
		c.missed = min(c.missed+rounds, absentRounds)
		p[member] = c
	}
}

// look returns the contacts of the members, with their connections as they are now.
func (p contacts) look(members []network.Member, connected func(intent.Key) bool, now time.Time) contacts {
	next := make(contacts, len(members))
	for _, m := range members {
		c, known := p[m.Key]
		if !known {
			c.linked = now
		}

		if connected(m.Key) {
			c.linked, c.unlinked = now, time.Time{}
		} else if c.unlinked.IsZero() {
			c.unlinked = now
		}
		next[m.Key] = c
	}
	return next
}

// leaderIsAbsent reports whether the leader of the round's view is absent. A node that is itself cut
// off from a quorum cannot tell.
func (r *round) leaderIsAbsent(now time.Time) bool {
	return r.leader != r.Self && r.presence.quorum && r.presence.contacts[r.leader].absent(now)
}

// whenToSkip returns when a view that has something to decide ends because its leader is absent.
func (r *round) whenToSkip(f *Facts) time.Time {
	if r.started.IsZero() || r.resting || !r.leaderIsAbsent(f.Now) {
		return Never()
	}
	waits := r.agreement.Status().Phase == agreement.PhaseWaiting
	return onlyIf(waits && (!r.last.staysEmpty(f) || r.closes(f)), always())
}

func (r *round) skipLeader(*Facts) {
	for _, t := range slices.Backward(r.running) {
		if t.Kind == agreement.ViewTimer && t.View == r.view {
			r.fire(t.Timer)
			return
		}
	}
}
