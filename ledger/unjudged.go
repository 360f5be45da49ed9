package ledger

import "github.com/phantom-paradox/paradox/intent"

// unjudgedRecheck is how many seconds an intent rests before a selection looks again for the missing cutoffs.
const unjudgedRecheck = 2

// withoutUnjudged returns the candidates of a set that no cutoff of a height up to a time could supersede.
func (ev *batchEvaluation) withoutUnjudged(set []int32, missingUntil int64) []int32 {
	if missingUntil == 0 {
		return set
	}

	return ev.without(set, func(n int32) *intent.Error {
		if !ev.mayBeSupersededBy(n, missingUntil) {
			return nil
		}

		ev.apart[n] = true

		return refuse(intent.Deferred, "created", "this node is still learning the sales and revokes before its snapshot")
	})
}

// mayBeSupersededBy reports whether a height of a time can have left a cutoff that supersedes a candidate.
func (ev *batchEvaluation) mayBeSupersededBy(n int32, height int64) bool {
	if _, ofKey := keySubject(ev.intents[n]); ofKey && ev.intents[n].Created <= height {
		return true
	}

	ask := ev.itemAskOf(n)
	if ask == nil {
		return false
	}

	placed, isBid := bidPlaced(ask)

	return ask.Created <= height+tolerance || (isBid && placed <= height+tolerance)
}

// WithReported returns the cutoff together with the stamps and times that another node reports. They count for no more
// than a height of the given time can have left, so a false report supersedes nothing that is dated later.
func (c Cutoff) WithReported(reported Cutoff, height int64) Cutoff {
	reported.Ended.Created = min(reported.Ended.Created, height)
	reported.Bought.Created = min(reported.Bought.Created, height)
	reported.Revoked = min(reported.Revoked, height)
	reported.Parted = min(reported.Parted, height+tolerance)

	return c.with(reported)
}
