package client

import (
	"context"
	"iter"
	"sync/atomic"
	"time"
)

// With several nodes, the word of one is never enough (docs/spec/wishes.md).

const (
	// maxOpinions bounds the further nodes that get one question. Six outvote the faulty members of a committee of ten.
	maxOpinions = 6
	// hedgeDelay is the time after which the next node is asked beside one that has not answered.
	hedgeDelay = 250 * time.Millisecond
	// opinionWait bounds the wait for the further nodes.
	opinionWait = 5 * time.Second
	// silenceRest is how long a node that has used up opinionWait is spared, so that it does not delay every call.
	silenceRest = 30 * time.Second
)

// HasOthers reports whether the client has more than one node.
func (c *Client) HasOthers() bool { return len(c.nodes) > 1 }

// PreferNext makes the client, and its copies, ask the next node first.
func (c *Client) PreferNext() { c.prefer((int(c.current.Load()) + 1) % len(c.nodes)) }

func (c *Client) preferred() int { return int(c.current.Load()) }

func (c *Client) prefer(node int) { c.current.Store(int32(node)) } //nolint:gosec // It is an index of a short list.

// only returns a client of one of the nodes, which does not wait for a rate limit. It cannot verify proofs.
func (c *Client) only(n int) *Client {
	return &Client{
		nodes: c.nodes[n : n+1], current: new(atomic.Int32), http: c.http, wait: c.wait, joiner: new(joiner), files: c.files,
		least: c.least, committees: c.committees, lookups: c.lookups, joins: c.joins, waits: c.waits,
		slowAt: c.slowAt, heardAt: c.heardAt, downAt: c.downAt, receiptPaths: c.receiptPaths, dropPaths: c.dropPaths,
	}
}

// attribute runs a request, and returns the index of the node that has answered it, or else of the one that was asked
// first. The preferred node need not be that one, since a concurrent call can change it at any time.
func (c *Client) attribute(request func(*Client)) int {
	first := c.preferred()

	own := *c
	own.current = new(atomic.Int32)
	own.prefer(first)
	request(&own)

	if own.preferred() != first {
		c.prefer(own.preferred())
	}

	return own.preferred()
}

// others is [Client.beside] for the preferred node.
func (c *Client) others() []int { return c.beside(c.preferred()) }

// preferredAndOthers returns the index of the preferred node, followed by those beside it.
func (c *Client) preferredAndOthers() []int {
	first := c.preferred()
	return append([]int{first}, c.beside(first)...)
}

// beside returns the indices of the nodes after one that have not been silent of late. A node that is named twice
// counts once.
func (c *Client) beside(first int) (list []int) {
	isListed := map[string]bool{canonicalNode(c.nodes[first]): true}

	for k := 1; k < len(c.nodes) && (len(list) < maxOpinions || c.asksAll); k++ {
		n := (first + k) % len(c.nodes)
		name := canonicalNode(c.nodes[n])

		if !isListed[name] && c.silentUntil[n].Load() < time.Now().UnixNano() && !c.isDown(c.nodes[n]) {
			isListed[name] = true

			list = append(list, n)
		}
	}

	return list
}

// inTurn returns a client for the preferred node, and one for each of the others.
func (c *Client) inTurn() []*Client {
	list := []*Client{c}

	for _, n := range c.others() {
		node := c.only(n)
		node.retryWait = c.retryWait
		list = append(list, node)
	}

	return list
}

// askOthers is [askNodes] for the nodes beside the preferred one.
func askOthers[T any](ctx context.Context, c *Client, ask func(context.Context, *Client) T) iter.Seq2[int, T] {
	return askNodes(ctx, c, c.others(), ask)
}

// askNodes yields the indices and answers of some nodes. It asks one more whenever the loop continues, or hedgeDelay
// passes without an answer.
func askNodes[T any](
	ctx context.Context, c *Client, nodes []int, ask func(context.Context, *Client) T,
) iter.Seq2[int, T] {
	type opinion struct {
		node   int
		answer T
	}

	return func(yield func(int, T) bool) {
		limited, cancel := context.WithTimeout(ctx, c.opinionWait)
		defer cancel()

		opinions := make(chan opinion, len(nodes))
		began := time.Now()

		for asked, heard := 0, 0; heard < len(nodes); {
			if asked < len(nodes) {
				go func(n int) { opinions <- opinion{node: n, answer: ask(limited, c.only(n))} }(nodes[asked])

				asked++
			}

			select {
			case <-time.After(hedgeDelay):
			case o := <-opinions:
				heard++

				// A lookup can run out of time in the client's own queue, while its node answers others.
				wasQueued := c.joins != joinNever && c.heardAt.isSince(c.nodes[o.node], began)
				if limited.Err() != nil && ctx.Err() == nil && !wasQueued {
					c.silentUntil[o.node].Store(time.Now().Add(silenceRest).UnixNano())
				}

				if !yield(o.node, o.answer) {
					return
				}
			}
		}
	}
}
