package ledger

import "github.com/phantom-paradox/paradox/intent"

// These conventions let nodes and clients follow an offer that a client has moved to a new nonce
// (docs/spec/resting.md). No rule of validity depends on them.

// usualCancelLifetime is the least default lifetime of a cancel in seconds, unless the network allows less.
const usualCancelLifetime = 1800

// SuccessorOf returns the only ask that a client signs in the place of another. It keeps the time of creation, so any
// sale that supersedes the old ask supersedes both.
func SuccessorOf(ask *intent.Intent) *intent.Intent {
	next := *ask
	next.Nonce += NonceWindow

	return &next
}

// AnnouncesSuccessor reports whether a cancel is that of a move. Such a cancel lives one second less than usual.
func AnnouncesSuccessor(n *intent.Network, cancel *intent.Intent) bool {
	usual := min(max(usualCancelLifetime, n.Lifetime), n.MaxAge.Default)
	return cancel.Expires-cancel.Created == usual-1
}
