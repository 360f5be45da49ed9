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

// A hearing asks nodes whether some expired intents are unpaid, by submitting them.
type hearing struct {
	expired []*intent.Signed
	// horizon is the time, in Unix seconds, up to which a witness must have followed the chain.
	horizon int64
	// earlier has the answers to the call's own submission.
	earlier refusals
}

// hearWitnesses returns nil if two nodes call the intents unpaid, or if one does and no other objects or is slow.
func (c *Client) hearWitnesses(ctx context.Context, h hearing) error {
	var (
		witness  string
		failure  error
		isDenied bool
	)

	began := time.Now()

	for node, err := range askNodes(ctx, c, c.preferredAndOthers(), h.ask) {
		switch {
		case errors.Is(err, errMayHaveSettled):
			isDenied = true
		case err != nil:
			failure = err
		case witness != "":
			return nil
		default:
			witness = c.nodes[node]
		}
	}

	switch {
	case isDenied:
		return errMayHaveSettled
	case witness == "":
		return failure
	}

	return c.checkBeside(ctx, witness, began)
}

// ask returns nil if a node is a witness, errMayHaveSettled if it objects, and otherwise why its word does not count.
// A node that fails stands by its earlier answer, which may well have used up its rate limit.
func (h hearing) ask(ctx context.Context, node *Client) error {
	lag := node.checkReached(ctx, h.horizon) // It comes first, since the node can catch up after its answer.

	answer := node.post(ctx, h.expired, nil)
	if answer.err != nil {
		answer.results = h.earlier.of(node.Address(), h.expired)
	}

	if slices.ContainsFunc(answer.results, func(r Result) bool { return rankOf(r) > 0 }) {
		return errMayHaveSettled
	}

	if len(answer.results) < len(h.expired) {
		return answer.err
	}

	if p, ok := errors.AsType[*Problem](lag); ok && p.StatusCode == http.StatusTooManyRequests {
		return nil
	}

	return lag
}
