package client

import (
	"cmp"
	"context"
	"errors"
	"maps"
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
	// retryWait bounds the wait of each request for a rate limit.
	retryWait time.Duration
}

// A testimony is what a node says in a hearing.
type testimony struct {
	// err is nil for a witness, errMayHaveSettled if the node objects, and otherwise why its word does not count.
	err error
	// isUnchecked reports whether it calls them unpaid without having shown its progress before that answer.
	isUnchecked bool
}

func (t testimony) isWitness() bool { return t.err == nil }

// hearWitnesses returns nil if two witnesses call the intents unpaid, or if one does and no other node objects or is
// slow. Only the nodes that remain unchecked are asked again, and waited for.
func (c *Client) hearWitnesses(ctx context.Context, h hearing) error {
	began := time.Now()
	heard := map[int]testimony{}

	if h.hear(ctx, c, c.preferredAndOthers(), heard) {
		return nil
	}

	h.retryWait = c.retryWait
	unchecked := only(slices.Sorted(maps.Keys(heard)), func(node int) bool { return heard[node].isUnchecked })

	if h.hear(ctx, c, unchecked, heard) {
		return nil
	}

	var (
		sayUnpaid  []string
		failure    error
		hasWitness bool
	)

	for _, node := range slices.Sorted(maps.Keys(heard)) {
		t := heard[node]
		if errors.Is(t.err, errMayHaveSettled) {
			return t.err
		}

		if t.isWitness() || t.isUnchecked {
			sayUnpaid = append(sayUnpaid, c.nodes[node])
		}

		hasWitness = hasWitness || t.isWitness()
		failure = cmp.Or(failure, t.err)
	}

	if !hasWitness {
		return failure
	}

	return c.checkBeside(ctx, began, sayUnpaid...)
}

// hear adds the testimonies of some nodes, and reports whether it has stopped at the second witness.
func (h hearing) hear(ctx context.Context, c *Client, nodes []int, heard map[int]testimony) bool {
	for node, t := range askNodes(ctx, c, nodes, h.ask) {
		if _, isAgain := heard[node]; isAgain && !t.isWitness() && !errors.Is(t.err, errMayHaveSettled) {
			continue // A failure does not take back what the node has said.
		}

		heard[node] = t

		if len(only(slices.Collect(maps.Values(heard)), testimony.isWitness)) > 1 {
			return true
		}
	}

	return false
}

// ask hears one node. A node that fails stands by its earlier answer, which may well have used up its rate limit.
func (h hearing) ask(ctx context.Context, node *Client) testimony {
	node.retryWait = h.retryWait

	lag := node.checkReached(ctx, h.horizon) // It comes first, since the node can catch up after its answer.

	answer := node.post(ctx, h.expired, nil)
	if answer.err != nil {
		answer.results = h.earlier.of(node.Address(), h.expired)
	}

	if slices.ContainsFunc(answer.results, func(r Result) bool { return rankOf(r) > 0 }) {
		return testimony{err: errMayHaveSettled}
	}

	if len(answer.results) < len(h.expired) {
		return testimony{err: answer.err}
	}

	p, isProblem := errors.AsType[*Problem](lag)
	isLimited := isProblem && p.StatusCode == http.StatusTooManyRequests

	return testimony{err: cmp.Or(lag, answer.err), isUnchecked: isLimited || (lag == nil && answer.err != nil)}
}
