package client

import (
	"context"
	"errors"
	"net/http"
	"slices"
	"time"

	"github.com/phantom-paradox/paradox/intent"
)

// errMayHaveSettled is the doubt about a wish whose nonce the network may have forgotten.
var errMayHaveSettled = errors.New("it may have settled long ago; " + unprovable)

// errUnchecked stands for a node that has called intents unpaid without showing beforehand that it is not behind.
var errUnchecked = errors.New("the node may have been behind when it answered")

// A hearing asks nodes whether some expired intents are unpaid, by submitting them.
type hearing struct {
	expired []*intent.Signed
	// horizon is the time, in Unix seconds, up to which a witness must have followed the chain.
	horizon int64
	// earlier has the answers to the call's own submission.
	earlier refusals
}

// hearWitnesses returns nil if two witnesses call the intents unpaid, or if one does and no other node objects or is
// slow. An unchecked node only counts as not slow, unless there is no witness.
func (c *Client) hearWitnesses(ctx context.Context, h hearing) error {
	var (
		witness   string
		unchecked []string
		failure   error
		isDenied  bool
	)

	began := time.Now()

	for node, err := range askNodes(ctx, c, c.preferredAndOthers(), h.ask) {
		switch {
		case errors.Is(err, errMayHaveSettled):
			isDenied = true
		case errors.Is(err, errUnchecked):
			unchecked = append(unchecked, c.nodes[node])
		case err != nil:
			failure = err
		case witness != "":
			return nil
		default:
			witness = c.nodes[node]
		}
	}

	if isDenied {
		return errMayHaveSettled
	}

	if witness == "" && len(unchecked) > 0 {
		witness, failure = c.firstToReach(ctx, unchecked, h.horizon)
	}

	if witness == "" {
		return failure
	}

	return c.checkBeside(ctx, began, append(unchecked, witness)...)
}

// firstToReach returns the first of some nodes that has followed the chain up to a time. It waits for rate limits.
func (c *Client) firstToReach(ctx context.Context, nodes []string, at int64) (_ string, err error) {
	for _, node := range nodes {
		one := c.only(slices.Index(c.nodes, node))
		one.retryWait = c.retryWait

		if err = one.checkReached(ctx, at); err == nil {
			return node, nil
		}
	}

	return "", err
}

// ask returns nil if a node is a witness, errMayHaveSettled if it objects, and otherwise why its word does not count.
// A node that fails stands by its earlier answer, which may well have used up its rate limit.
func (h hearing) ask(ctx context.Context, node *Client) error {
	lag := node.checkReached(ctx, h.horizon) // It comes first, since the node can catch up after its answer.

	answer := node.post(ctx, h.expired, nil)
	if answer.err != nil {
		answer.results = h.earlier.of(node.Address(), h.expired)
	}

	p, isProblem := errors.AsType[*Problem](lag)

	switch {
	case slices.ContainsFunc(answer.results, func(r Result) bool { return rankOf(r) > 0 }):
		return errMayHaveSettled
	case len(answer.results) < len(h.expired):
		return answer.err
	case isProblem && p.StatusCode == http.StatusTooManyRequests, lag == nil && answer.err != nil:
		return errUnchecked
	}

	return lag
}
