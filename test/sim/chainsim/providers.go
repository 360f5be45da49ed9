package chainsim

import (
	"cmp"
	"fmt"
	"slices"
	"time"
)

// drawEndpoints gives a node one to three endpoints. One never lies, and works once the faults have ended.
func (n *node) drawEndpoints() {
	w := n.w
	count := pick(w.Env, 1, 2, 2, 3, 3, 3)
	order := w.Perm(count)

	if w.preyed {
		count = max(count, 2)
		order = []int{1, 0, 2}[:count]
	}

	n.sound = order[0]
	n.endpoints = make([]*Endpoint, count)

	for rank, i := range order {
		if rank == 1 && w.provider != nil {
			n.endpoints[i] = w.provider

			continue
		}

		n.endpoints[i] = w.drawEndpoint(fmt.Sprintf("e%d.%s", i, n.name))

		switch {
		case rank == 1 && w.preyed:
			n.endpoints[i].Behave(w.span, w.note, pick(w.Env, Rejects, Expires, Expires))
		case rank == 1, rank == 2 && w.oneIn(2):
			w.drawLiar(n.endpoints[i])
		}
	}

	n.endpoints[n.sound].Polled = n.checkPolls
}

func (w *world) drawEndpoint(name string) *Endpoint {
	latency := time.Duration(pick(w.Env, 2, 40, 200, 800)) * time.Millisecond
	w.note("%s answers within %v", name, latency)

	return NewEndpoint(w.Env, w.cluster, name, latency)
}

// drawMishaps draws what happens to a node's sound endpoint.
func (w *world) drawMishaps(n *node) {
	if w.oneIn(2) {
		return
	}

	f := pick(w.Env, mishaps()...)
	if f == Prunes && n.peers.Honest {
		n.endpoints[n.sound].Behave(w.span, w.note, f)
	} else {
		n.endpoints[n.sound].Behave(w.span, w.note, f, "")
	}
}

// drawLiar draws the faults of an endpoint that can do anything. The last can last for ever.
func (w *world) drawLiar(e *Endpoint) {
	var course []Fault

	for range pick(w.Env, 1, 1, 2, 4) {
		kind := pick(w.Env, mishaps(), liesToWatchers(), liesToWatchers(), liesToSettlers())
		course = append(course, pick(w.Env, kind...))
	}

	switch w.IntN(8) {
	case 0:
		course = []Fault{Foreign, pick(w.Env, Forges, Forges, Hurries, course[0])}
		e.latency = min(e.latency, time.Millisecond) // It has to name its cluster and answer before the others do.
	case 1:
		course = append(course[1:], Stands)
	case 2, 3, 4:
		course = append(course, "")
	}

	e.Behave(w.span, w.note, course...)
}

// Behave gives the endpoint one fault after the other, the last one before a time has passed. Each begins at a drawn
// moment, or a few answers after it. note gets a line for each.
func (e *Endpoint) Behave(within time.Duration, note func(format string, args ...any), course ...Fault) {
	times := make([]time.Duration, len(course))
	for i := range times {
		times[i] = e.env.between(0, within)
	}

	if course[0] == Foreign || e.env.oneIn(2) { // A pool asks for the cluster only until it is the right one.
		times[0] = 0
	}

	slices.Sort(times)

	for i, f := range course {
		e.env.After(times[i], func() {
			note("%s: %s", e.Name, cmp.Or(f, "no fault"))

			if times[i] == 0 || e.env.oneIn(2) {
				e.Set(f)
			} else {
				e.SetAfter(1+e.env.IntN(3), f)
			}
		})
	}

	e.env.After(within, func() { e.Set(course[len(course)-1]) })
}
