package client

import (
	"cmp"
	"context"
	"slices"
	"strings"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/internal/duplicates"
)

// submitList submits a list to one node after the other, until two agree about each intent.
func (c *Client) submitList(ctx context.Context, list []*intent.Signed, wishes []string) submitted {
	var first submitted

	node := c.attribute(func(c *Client) { first = c.post(ctx, list, wishes) })

	if !c.HasOthers() || len(list) == 0 || ctx.Err() != nil {
		return first
	}

	ballots := make([]ballot, len(list))
	for k, r := range first.results {
		// A caller that has not asked for a warning cannot judge one.
		if r.Field == duplicates.Field && !strings.Contains(wishes[k], duplicates.Mark) {
			r.Field = ""
		}

		ballots[k] = ballot{r}
	}

	mayHaveArrived := c.collect(ctx, c.beside(node), ballots, list, wishes)
	if len(ballots[0]) == 0 {
		return submitted{err: first.err, doubt: first.doubt || mayHaveArrived}
	}

	answer := submitted{doubt: first.mayHaveArrived()}

	for _, b := range ballots {
		result := b.result()
		answer.results = append(answer.results, result)
		answer.doubt = answer.doubt || (mayHaveArrived && result.Code != "" && !b.isDecided())
	}

	return answer
}

// collect adds the results of some nodes to a list's ballots. It reports whether an answer was lost.
func (c *Client) collect(
	ctx context.Context, nodes []int, ballots []ballot, list []*intent.Signed, wishes []string,
) (isLost bool) {
	var (
		open  []*ballot
		part  []*intent.Signed
		names []string
	)

	for k := range ballots {
		if !ballots[k].isWarning() {
			open = append(open, &ballots[k])
			part = append(part, list[k])
			names = append(names, wishes[k])
		}
	}

	if len(open) == 0 {
		return false
	}

	post := func(ctx context.Context, node *Client) submitted { return node.post(ctx, part, names) }

	for _, answer := range askNodes(ctx, c, nodes, post) {
		isLost = isLost || answer.mayHaveArrived()

		for k, r := range answer.results {
			*open[k] = append(*open[k], r)
		}

		if !slices.ContainsFunc(open, func(b *ballot) bool { return !b.isDecided() }) {
			break
		}
	}

	return isLost
}

// mayHaveArrived reports whether a node whose answer is missing may have taken the intents.
func (s submitted) mayHaveArrived() bool { return s.doubt || (s.err != nil && !isUndelivered(s.err)) }

// A ballot has the results of several nodes for one intent, the preferred node's first.
type ballot []Result

// isWarning reports whether the first node knows an equal payment. The others may not, so they do not get the intent.
func (b ballot) isWarning() bool { return len(b) > 0 && b[0].Field == duplicates.Field }

func (b ballot) isDecided() bool { return b.isWarning() || slices.ContainsFunc(b, b.isSeconded) }

// isSeconded reports whether two nodes have given a result, if all that have the intent count as the same.
func (b ballot) isSeconded(r Result) bool {
	return len(only(b, func(other Result) bool { return other.Code == r.Code && isLive(other) == isLive(r) })) > 1
}

// result returns the one that counts. A node that has the intent outweighs those that refuse it, since they may lag,
// unless two say that it is over.
func (b ballot) result() Result {
	if b.isWarning() || (b[0].Foreign && isLive(b[0])) {
		return b[0]
	}

	furthest := slices.MaxFunc(b, func(x, y Result) int { return cmp.Compare(rankOf(x), rankOf(y)) })
	furthest.Foreign = false

	for _, r := range only(b, b.isSeconded) {
		isOver := r.State == Dropped || r.Code == intent.Expired || r.Code == intent.NonceUsed
		if isOver || !isLive(furthest) {
			return r
		}
	}

	return furthest
}

// isLive reports whether a node says that an intent may settle, or has.
func isLive(r Result) bool { return r.Code == "" && r.State != Dropped }

// rankOf orders results by how far their intents may have come.
func rankOf(r Result) int {
	if r.Code != "" {
		return map[intent.Code]int{intent.Pruned: 1}[r.Code]
	}

	return map[State]int{Pending: 2, Accepted: 3, Settled: 4}[r.State]
}
