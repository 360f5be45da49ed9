package client

import (
	"context"
	"errors"
	"slices"
	"sync"
	"time"
)

// readAtTwoNodes searches a history until two nodes have done so without an error, or all have been asked. It returns
// what any of them has found. If fewer than two have succeeded, the error is that of the preferred node, unless that is
// only behind, or says that another node was too slow.
func readAtTwoNodes[T any](
	ctx context.Context, c *Client, read func(ctx context.Context, node *Client) ([]T, error),
) (found []T, first error) {
	type listing struct {
		node    *Client
		address string
		found   []T
		err     error
	}

	var readers sync.WaitGroup
	defer readers.Wait()

	ctx, cancel := context.WithCancel(ctx)
	defer cancel()

	began := time.Now()
	preferred := c.Address()
	witness := ""
	nodes := c.patient().inTurn()
	listings := make(chan listing, len(nodes))

	for asked, heard := 0, 0; heard < len(nodes); asked++ {
		if asked < len(nodes) {
			readers.Go(func() {
				list, err := read(ctx, nodes[asked])
				listings <- listing{node: nodes[asked], address: nodes[asked].Address(), found: list, err: err}
			})
		}

		var got listing

		select {
		case <-time.After(opinionWait): // A faulty node's pages need not end, so the next one is asked beside it.
			continue
		case got = <-listings:
			heard++
		}

		found = append(found, got.found...)

		if got.node == nodes[0] {
			first = got.err
		}

		switch {
		case got.err != nil:
		case got.node == nodes[0] && got.address != preferred: // It has failed over to a node that is asked anyway.
		case witness != "":
			return found, nil
		default:
			witness = got.address
		}
	}

	if errors.Is(first, errBehind) && witness != "" {
		first = nil

		c.prefer(slices.Index(c.nodes, witness))
	}

	if first == nil {
		return found, c.checkBeside(ctx, began, witness)
	}

	return found, first
}
