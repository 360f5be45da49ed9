package scenarios

import (
	"slices"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/network"
)

// splitSeeds is the number of scenarios among which one gives the bank a share of its payment.
const splitSeeds = 3

// foundingVersion returns the newest version of the rules whose network file all programs can read.
func (cast Cast) foundingVersion() int {
	if cast.Previous != nil {
		return network.StandingVersion
	}

	return network.Version
}

// isForPayee reports whether an intent is a payment of the user's wish.
func (l *life) isForPayee(s *intent.Signed) bool {
	return s.Kind == intent.Pay && *s.To == public(l.payee)
}

// repeatWithoutShare lets the last release, which knows no shares, repeat a split that has left the outbox. The user
// ignores its error.
func (l *life) repeatWithoutShare() {
	isStored := l.call.Reference != "" && slices.ContainsFunc(l.heard[l.heardBeforeLoss:], l.isForPayee)
	if l.Previous == nil || l.call.Sharer == nil || !isStored {
		return
	}

	l.t.Log("as the previous release, without the share")

	c := l.call
	c.Sharer = nil
	c.Renew = true
	l.runProgram(l.Previous, c)
}

// checkShares checks that no signature of a split has lost or changed its share.
func (l *life) checkShares() {
	if l.call.Sharer == nil {
		return
	}

	const total, share = 5 * unit, unit / 2

	want := []intent.Share{{To: *l.call.Sharer, Amount: share}}

	for _, s := range l.heard {
		if l.isForPayee(s) && (s.Total() != total || !slices.Equal(s.Shares, want)) {
			l.t.Fatalf("wrong split: got %d with the shares %v, want %d with %v", s.Total(), s.Shares, total, want)
		}
	}
}
