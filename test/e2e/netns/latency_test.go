//go:build linux

package netns

import (
	"context"
	"fmt"
	"os"
	"slices"
	"strconv"
	"sync"
	"testing"
	"time"

	client "github.com/phantom-paradox/paradox/clients/go"
	"github.com/phantom-paradox/paradox/intent"
)

const (
	// paidEach is how many payments each payer makes; NETNS_PAYMENTS replaces it, for figures to publish.
	paidEach = 5
	// jitter is how much a line between continents varies.
	jitter = 5 * time.Millisecond
)

// mobile is a 4G line in a bad place.
var mobile = weather{least: 30 * time.Millisecond, most: 80 * time.Millisecond, lose: 0.02}

// continents has how long a packet takes from one to another: Europe, North America and East Asia. The fourth member is in Europe, like the first.
func continents(a, b int) weather {
	delays := [3][3]int{{1, 45, 80}, {45, 1, 110}, {80, 110, 1}}
	least := time.Duration(delays[a%3][b%3]) * time.Millisecond
	return weather{least: least, most: least + jitter}
}

// onMobile puts the last member on a 4G line. The others are in one place.
func onMobile(a, b int) weather {
	if a == 3 || b == 3 {
		return mobile
	}
	return weather{least: time.Millisecond, most: 2 * time.Millisecond}
}

// TestLatencies measures how long payments take to be decided: on one Ethernet, between three continents, and with a member on a 4G line. All are settled.
// The case "window" measures the time to a confirmation between the continents.
func TestLatencies(t *testing.T) {
	needHosts(t)

	for _, c := range []struct {
		name string
		line func(a, b int) weather // between two members, in both directions; nil: the Ethernet
	}{{"Ethernet", nil}, {"continents", continents}, {"4G", onMobile}, {"window", continents}} {
		t.Run(c.name, func(t *testing.T) {
			p, reached := plan{members: 4, payers: 4}, "decided"
			if c.name == "window" {
				p.window, reached = 10*time.Second, "confirmed"
			}
			if c.line != nil {
				p.announce = delayed(t, c.line)
			}

			w := found(t, p)
			w.payOnce(t)
			if c.line != nil {
				w.distant(t, c.line)
			}
			took := w.decided(t)
			t.Logf("%s: %d payments were %s after %s (p50), %s (p95), %s (the slowest)", c.name, len(took), reached,
				took[len(took)/2].Round(time.Millisecond), took[len(took)*95/100].Round(time.Millisecond), took[len(took)-1].Round(time.Millisecond))
			w.agree(t)
		})
	}
}

// distant waits until each member has measured what the lines cost, and fails if a connection is faster than its line: it would go around the proxies.
func (w *world) distant(t *testing.T, line func(a, b int) weather) {
	t.Helper()
	ids := map[string]int{}
	for n, c := range w.clients {
		p, err := c.Peers(t.Context())
		if err != nil {
			t.Fatal(err)
		}
		ids[p.ID] = n
	}

	for a, c := range w.clients {
		eventually(t, func(ctx context.Context) string {
			p, err := c.Peers(ctx)
			if err != nil || len(p.Peers) < len(w.clients)-1 {
				return fmt.Sprintf("%s has too few peers (%v): %+v", w.hosts[a].name, err, p)
			}

			for _, q := range p.Peers {
				got, want := q.Latency, 2*float64(line(a, ids[q.ID]).least.Milliseconds())
				if got == 0 {
					return fmt.Sprintf("%s has not measured %s", w.hosts[a].name, q.ID)
				}
				if got < want {
					t.Errorf("from %s to %s and back takes %.1f ms, want %.0f ms or more", w.hosts[a].name, w.hosts[ids[q.ID]].name, got, want)
				}
			}
			return ""
		})
	}
}

// delayed puts a proxy before each member, which delays what comes from another as the line between them does.
func delayed(t *testing.T, line func(a, b int) weather) func(*world, int) []string {
	started := map[int]bool{}
	return func(w *world, i int) []string {
		if len(started) == 0 { // before any node runs, so that none connects to another directly
			part(t, w.hosts[:1], w.hosts[1:2], w.hosts[2:3], w.hosts[3:])
		}

		if !started[i] {
			started[i] = true
			newProxy(t, proxyPort+i, fmt.Sprintf("%s:%d", w.hosts[i].addr, nodePort), func(from string) weather {
				return line(slices.IndexFunc(w.hosts, func(h *host) bool { return h.addr == from }), i)
			})
		}
		return []string{fmt.Sprintf("/ip4/%s/tcp/%d", hubAddr, proxyPort+i), fmt.Sprintf("/ip4/%s/udp/%d/quic-v1", hubAddr, proxyPort+i)}
	}
}

// decided lets each payer hand its node payments, one when the last is decided, and returns how long each of them took, in order.
func (w *world) decided(t *testing.T) []time.Duration {
	t.Helper()
	each := paidEach
	if text := os.Getenv("NETNS_PAYMENTS"); text != "" {
		var err error
		if each, err = strconv.Atoi(text); err != nil {
			t.Fatalf("NETNS_PAYMENTS: %v", err)
		}
	}

	ctx, cancel := context.WithTimeout(t.Context(), patience+time.Duration(each)*askWait)
	defer cancel()
	took, errs := make([][]time.Duration, len(w.clients)), make([]error, len(w.clients))
	var all sync.WaitGroup
	for n := range w.clients {
		all.Go(func() {
			for i := 0; i < each && errs[n] == nil; i++ {
				var d time.Duration
				d, errs[n] = w.decide(ctx, n, uint64(i+2)) // payOnce used the first
				took[n] = append(took[n], d)
			}
		})
	}

	all.Wait()
	for n, err := range errs {
		if err != nil {
			t.Fatalf("a payment at %s: %v", w.hosts[n].name, err)
		}
	}
	out := slices.Concat(took...)
	slices.Sort(out)
	return out
}

// decide hands a payment to a payer's node and waits until that shows it decided.
func (w *world) decide(ctx context.Context, n int, nonce uint64) (time.Duration, error) {
	s, id := w.payment(n, nonce)
	began := time.Now()
	results, err := w.clients[n].Submit(ctx, []*intent.Signed{s})
	if err != nil {
		return 0, err
	}
	if r := results[0]; r.Code != "" {
		return 0, fmt.Errorf("it was refused: %s: %s", r.Code, r.Detail)
	}

	if w.plan.window > 0 {
		status, err := w.clients[n].AwaitConfirmed(ctx, w.file, id, nil)
		if err == nil && status.State == client.Dropped {
			err = fmt.Errorf("it was dropped: %+v", status.Dropped)
		}
		return time.Since(began), err
	}

	for status, err := range w.clients[n].Follow(ctx, id) {
		switch {
		case err != nil:
			return 0, err
		case status.State == client.Dropped:
			return 0, fmt.Errorf("it was dropped: %+v", status.Dropped)
		case status.State != client.Pending:
			return time.Since(began), nil
		}
	}
	return 0, ctx.Err()
}
