package client

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/http"
	"net/http/httptrace"
	"os"
	"slices"
	"sync"
	"sync/atomic"
	"time"
)

// Where a second opinion protects money, a client acts on one node's word only if its other nodes are down. A node that
// is merely slow might have contradicted it.

const (
	// patientWait bounds the wait for such an opinion, which can take three requests.
	patientWait = 3 * answerWait
	// probeWaits is how many answer timeouts a late node gets to show life. With more, a closing that also waits out
	// buyTimeout would not fit into a command's two minutes.
	probeWaits = 2
	// probePause is the time between two requests to a node whose proxy fails at once.
	probePause = time.Second
)

// errSlow means that a node is up, and has not answered in time.
var errSlow = fmt.Errorf("%w in time", ErrUnreachable)

// nodeTimes has a time for each node.
type nodeTimes struct{ sync.Map }

func (t *nodeTimes) isSince(node string, since time.Time) bool {
	stored, _ := t.Load(node)
	at, has := stored.(time.Time)

	return has && !at.Before(since)
}

// inCall returns a copy of the client for a call of several steps, which share what they learn of the nodes.
func (c *Client) inCall() *Client {
	other := *c
	other.began = cmp.Or(c.began, time.Now())

	return &other
}

// inCall returns a view of the outbox for one call.
func (o *Outbox) inCall() *Outbox {
	view := *o
	view.node = o.node.inCall()

	return &view
}

// isDown reports whether a node has answered nothing during the client's call, not even a probe.
func (c *Client) isDown(node string) bool {
	return !c.began.IsZero() && c.downAt.isSince(node, c.began) && !c.heardAt.isSince(node, c.began)
}

// patient returns a copy of the client that asks all other nodes and waits longer for them, unless its call has found
// them down.
func (c *Client) patient() *Client {
	other := *c
	other.opinionWait = max(patientWait, c.wait)
	other.asksAll = true
	other.silentUntil = make([]atomic.Int64, len(c.nodes))

	return &other
}

// timedTrip is roundTrip, and notes whether the node is slow. One that accepts no connection is down.
func (c *Client) timedTrip(req *http.Request) (answer, error) {
	var isDialling atomic.Bool

	trace := &httptrace.ClientTrace{
		GetConn: func(string) { isDialling.Store(true) },
		GotConn: func(httptrace.GotConnInfo) { isDialling.Store(false) },
	}

	a, err := c.roundTrip(req.WithContext(httptrace.WithClientTrace(req.Context(), trace)))
	isLate := errors.Is(err, context.DeadlineExceeded) || os.IsTimeout(err)

	if err == nil && a.status < http.StatusInternalServerError { // A proxy also answers for a node that is down.
		c.heardAt.Store(c.nodeOf(req), time.Now())
	}

	switch {
	case isDialError(err):
		c.slowAt.Delete(c.nodeOf(req))
	case isLate && !isDialling.Load(), a.status == http.StatusGatewayTimeout, a.status == http.StatusTooManyRequests:
		c.slowAt.Store(c.nodeOf(req), time.Now())
	}

	return a, err
}

// slowOthers returns the nodes beside some witnesses that have been slow since a time, or have failed a probe.
func (c *Client) slowOthers(since time.Time, witnesses ...string) []string {
	return only(c.nodes, func(node string) bool {
		return (c.slowAt.isSince(node, since) || c.isDown(node)) && !slices.Contains(witnesses, node)
	})
}

// probe asks a node for its status until it has shown life since a time, or counts as down.
func (c *Client) probe(ctx context.Context, node string, since time.Time) {
	one := c.only(slices.Index(c.nodes, node))
	one.wait = max(c.wait, probeWaits*c.wait) // The product can overflow.

	limited, cancel := context.WithTimeout(ctx, one.wait)
	defer cancel()

	for ctx.Err() == nil && !c.heardAt.isSince(node, since) && !c.downAt.isSince(node, since) {
		if _, err := one.Status(limited); err != nil && !pause(limited, probePause) && ctx.Err() == nil {
			c.downAt.Store(node, time.Now())
		}
	}
}

// CheckAlone returns an [ErrUnreachable] if a node beside the preferred one has been up, but too slow to answer, since
// a time. Call it before you act on an answer that no second node has confirmed. It waits up to twice the answer
// timeout for a sign of life from nodes that have answered nothing, and then takes them for down.
func (c *Client) CheckAlone(ctx context.Context, since time.Time) error {
	return c.checkBeside(ctx, since, c.Address())
}

// checkBeside is [Client.CheckAlone] for the word of any nodes. The preferred one can be the one that is slow.
func (c *Client) checkBeside(ctx context.Context, since time.Time, witnesses ...string) error {
	slow := c.slowOthers(since, witnesses...)
	began := cmp.Or(c.began, since)

	var probes sync.WaitGroup

	for _, node := range slow {
		probes.Go(func() { c.probe(ctx, node, began) })
	}

	probes.Wait()

	for _, node := range slow {
		if c.heardAt.isSince(node, began) || !c.downAt.isSince(node, began) {
			return fmt.Errorf("asking %s for a second opinion: %w; repeat the call, or leave that node out",
				hostOf(node), errSlow)
		}
	}

	return nil
}

// checkOthersHeard returns an error if most of the nodes that give second opinions have been slow of late, or if one
// has and none of the rest has answered.
func (c *Client) checkOthersHeard(ctx context.Context) error {
	since := time.Now().Add(-silenceRest - opinionWait)
	slow := c.slowOthers(since, c.Address())
	isWitness := func(node string) bool {
		return node != c.Address() && c.heardAt.isSince(node, since) && !slices.Contains(slow, node)
	}

	if slices.ContainsFunc(c.nodes, isWitness) && 2*len(slow) <= min(len(c.nodes)-1, maxOpinions) {
		return nil
	}

	return c.CheckAlone(ctx, since)
}
