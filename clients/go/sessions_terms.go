package client

import (
	"cmp"

	"github.com/phantom-paradox/paradox/intent"
)

// A listedSession is a session of either kind, as a node lists it.
type listedSession struct {
	Session

	// standing is nil for an ordinary session.
	standing *StandingSession
}

// allSessions returns a wallet's ordinary and standing sessions.
func allSessions(w *Wallet) []listedSession {
	all := make([]listedSession, 0, len(w.Sessions)+len(w.StandingSessions))
	for _, s := range w.Sessions {
		all = append(all, listedSession{Session: s})
	}

	for _, s := range w.StandingSessions {
		all = append(all, listedSession{standing: &s, Session: s.Session})
	}

	return all
}

// isSpent reports whether a session is used up. A standing one never is, because its limit can renew or be raised.
func (s *listedSession) isSpent() bool {
	return s.standing == nil && (s.Used == s.MaxVolume || (s.ConfirmedUsed != nil && *s.ConfirmedUsed == s.MaxVolume))
}

// leftAt returns what a session can spend at a time, in Unix seconds, if it spends nothing until then.
func (s *listedSession) leftAt(at int64) uint64 {
	if s.standing != nil && s.standing.Renews != 0 && s.standing.Renews <= at {
		return s.MaxVolume
	}

	return s.MaxVolume - min(s.MaxVolume, *cmp.Or(s.ConfirmedUsed, &s.Used))
}

// withoutCancel returns a session's actions as comparisons see them. Clients add cancel to every opening, and the
// stored ones of 0.11.0 lack it.
func withoutCancel(actions []intent.Action) []intent.Action {
	return only(actions, func(a intent.Action) bool { return a != "cancel" })
}

// sameTerms is [sameWish], and also ignores the end of a standing session, which moves with the time of a call.
func sameTerms(a, b intent.Intent) bool {
	if a.IsStanding() && b.IsStanding() {
		a.Ends = b.Ends
	}

	return sameWish(a, b)
}

// endsAlike reports whether two openings last equally long, or are standing ones with the same end.
func endsAlike(a, b *intent.Intent) bool {
	return a.SessionEnd()-a.Created == b.SessionEnd()-b.Created || (a.IsStanding() && a.Ends == b.Ends)
}
