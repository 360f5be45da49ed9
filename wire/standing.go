package wire

import "github.com/phantom-paradox/paradox/intent"

// StandingSession is a session with a limit that can renew, payees, and terms that a new signature replaces. Expires
// is its end. Used and ConfirmedUsed are those of the current period, and can exceed a limit that was lowered.
type StandingSession struct {
	Session
	StandingTerms

	Start  int64 `json:"start"`
	Renews int64 `json:"renews,omitempty"`
}

// Left returns what the session can still spend in the current period, in base units.
func (s *StandingSession) Left() uint64 {
	used := s.Used
	if s.ConfirmedUsed != nil {
		used = *s.ConfirmedUsed
	}

	return s.MaxVolume - min(s.MaxVolume, used)
}

// PendingStandingSession is an intent that opens or replaces a standing session and has not settled. Expires is the
// session's end.
type PendingStandingSession struct {
	PendingSession
	StandingTerms

	Created  int64  `json:"created"`
	Replaces uint64 `json:"replaces,omitempty,string"`
}

// StandingTerms has the terms that a standing session adds to those of any session.
type StandingTerms struct {
	Nonce  uint64        `json:"nonce,string"`
	Period intent.Period `json:"period,omitempty" enum:"minute,hour,day,week,month"`
	Payees []intent.Key  `json:"payees,omitempty"`
}
