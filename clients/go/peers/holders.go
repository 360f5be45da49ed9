package peers

import (
	"errors"
	"net/http"
	"time"

	lru "github.com/hashicorp/golang-lru/v2"

	"github.com/phantom-paradox/paradox/intent"
)

const (
	// spreadTime is how long an intent may take from one node to all others, even if that node restarts.
	spreadTime = time.Minute
	// maxHeld bounds the intents that are remembered for so long.
	maxHeld = 4096
)

var errNotYetSpread = errors.New("the intent has not arrived from the node that took it")

// holders remembers which node took each recent intent. If that node fails and the client turns to the next, an answer
// of "unknown" would end its wait for a payment that is still going to settle.
type holders struct {
	byPath *lru.Cache[string, holder]
}

type holder struct {
	node  *node
	since time.Time
}

func newHolders() holders {
	byPath, _ := lru.New[string, holder](maxHeld) // It fails only for a size below 1.

	return holders{byPath: byPath}
}

func (h holders) add(n *node, net *intent.Network, list []*intent.Signed) {
	for _, signed := range list {
		if id, err := signed.ID(net); err == nil {
			h.byPath.Add("/api/intents/"+id.String(), holder{node: n, since: time.Now()})
		}
	}
}

// isBehind reports whether a node's answer denies an intent that another node has just taken.
func (h holders) isBehind(n *node, answer *http.Response) bool {
	first, ok := h.byPath.Get(answer.Request.URL.Path)

	return ok && answer.StatusCode == http.StatusNotFound && first.node != n && time.Since(first.since) < spreadTime
}
