package sim

import (
	"time"

	"github.com/phantom-paradox/paradox/agreement"
)

// A member that has missed a decision also learns it from the chain, so a run ends well even if nobody answers it. This
// file checks that it does not have to wait for that.

// answeredByAll is the number of repetitions of a vote from which each of 21 members answers it.
const answeredByAll = 4

// answers records how a node's machine has passed its decision on.
type answers struct {
	hasDecided bool
	// sent has the time of the last answer to each node.
	sent map[int]time.Duration
	// pause is the length of the machine's last repeat timer. It need not answer a member twice within that time.
	pause time.Duration
}

// checkAnswered checks that a member which has decided answers a repeated vote, unless it has just done so.
func (n *node) checkAnswered(m *agreement.Message) {
	if m.Kind == agreement.Decided || m.Attempt < answeredByAll || !n.honest() {
		return
	}

	laggard := n.sender(m)
	if laggard == n || n.w.committee(n.inst.Epoch).place(n.place) == agreement.Observer {
		return
	}

	if at, ok := n.answers.sent[laggard.place]; !ok || n.w.now-at > n.answers.pause {
		n.w.fail("member %d has decided, and does not answer repetition %d of member %d", n.place, m.Attempt, laggard.place)
	}
}
