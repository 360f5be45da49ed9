package cutoffs

import (
	"time"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/network"
)

const (
	// observerWait is how long observers get to connect if no member has the cutoffs.
	observerWait = 30 * time.Second
	// memberWait is how long a node waits for members that the committee can do without. It covers their restart.
	memberWait = 10 * time.Minute
)

// A tally has the weight of the committee, of the other members whose reports are complete, and of those without one.
type tally struct{ total, complete, silent uint64 }

// count weighs the reports. Each is true if it is complete.
func count(members []network.Member, self intent.Key, reports map[intent.Key]bool) (t tally) {
	for _, m := range members {
		t.total += uint64(m.Weight)

		if isComplete, hasReported := reports[m.Key]; isComplete {
			t.complete += uint64(m.Weight)
		} else if !hasReported && m.Key != self {
			t.silent += uint64(m.Weight)
		}
	}

	return t
}

// isFinal reports whether a node that has asked for some time stops leaving intents to other leaders.
func (t tally) isFinal(waited time.Duration) bool {
	switch {
	case t.complete > t.total/3: // One of these members is honest.
		return true
	case t.silent == 0: // No leader knows more.
		return t.complete > 0 || waited >= observerWait
	case t.silent > t.total/3: // No height is decided without these members, and they can have one of theirs lead.
		return false
	default:
		return waited >= memberWait
	}
}
