//go:build linux

package netns

import (
	"context"
	"fmt"
	"net/http"
	"net/url"
	"testing"
	"time"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/wire"
)

// sharedFailure is longer than any node needs to find itself left behind, or another member absent.
const sharedFailure = 2 * time.Minute

// claims are what a member and the first member's roll call say about it.
type claims struct{ synced, ready, unmarked, present bool }

func inStep() claims { return claims{synced: true, ready: true, unmarked: true, present: true} }

func TestHalfAlive(t *testing.T) {
	w := found(t, plan{members: 4, payers: 4})
	sick := w.hosts[3]

	for _, row := range []struct {
		name   string
		impair func()
	}{
		{"its endpoint is frozen", func() { sick.loseChain(t) }},
		{"its peers are cut off", func() { part(t, w.hosts[:3], w.hosts[3:]) }},
	} {
		t.Log(row.name)
		w.wantClaims(t, 3, inStep())
		row.impair()
		w.payHeights(t, 4)
		w.wantClaims(t, 3, claims{})

		for n := range 3 {
			w.wantClaims(t, n, inStep())
		}

		part(t, w.hosts)
	}

	w.wantClaims(t, 3, inStep())
	w.agree(t)
	t.Log("the provider of all fails")

	for _, h := range w.hosts {
		h.loseChain(t)
	}

	ticker := time.NewTicker(time.Second)
	defer ticker.Stop()

	for range sharedFailure / time.Second {
		<-ticker.C

		for n, h := range w.hosts {
			if got, err := w.claimsOf(t.Context(), n); err != nil || got != inStep() {
				t.Fatalf("%s: got %+v and %v, want %+v", h.name, got, err, inStep())
			}
		}
	}
}

// loseChain makes a host lose every packet from the chain, until the next call of part.
func (h *host) loseChain(t *testing.T) {
	t.Helper()

	rules := "table inet cut {\n chain in {\n type filter hook input priority 0;\n tcp sport %d drop\n }\n}\n"
	h.run(t, fmt.Sprintf(rules, chainPort), "nft", "-f", "-")
}

// payHeights settles some heights, with one payment each at the first member.
func (w *world) payHeights(t *testing.T, heights int) {
	t.Helper()

	for range heights {
		a := &acknowledged{w: w, ids: []map[intent.ID]struct{}{{}}}
		nonce := w.height(t.Context()) + 1

		eventually(t, func(ctx context.Context) string {
			if !a.submit(ctx, 0, nonce) {
				return "the first member does not take a payment"
			}

			return ""
		})

		a.kept(t)
	}
}

func (w *world) wantClaims(t *testing.T, n int, want claims) {
	t.Helper()

	eventually(t, func(ctx context.Context) string {
		if got, err := w.claimsOf(ctx, n); err != nil || got != want {
			return fmt.Sprintf("%s: got %+v and %v, want %+v", w.hosts[n].name, got, err, want)
		}

		return ""
	})
}

func (w *world) claimsOf(ctx context.Context, n int) (c claims, err error) {
	status, err := w.status(ctx, w.clients[n])
	if err != nil {
		return c, err
	}

	ready, _, err := w.hosts[n].ask(ctx, "/readyz")
	if err != nil {
		return c, err
	}

	code, header, err := w.hosts[n].ask(ctx, "/api/wallets/"+public(w.payers[1]).String()+"/history")
	if err != nil || code != http.StatusOK {
		return c, fmt.Errorf("the history has the status %d: %w", code, err)
	}

	network, err := w.clients[0].Network(ctx)
	if err != nil || network.Roll == nil {
		return c, fmt.Errorf("the first member has no roll call: %w", err)
	}

	c = claims{
		synced: status.Synced, ready: ready == http.StatusOK, unmarked: header.Get(wire.HeaderBehind) == "", present: true,
	}

	for _, a := range network.Roll.Absent {
		c.present = c.present && a.Name != w.hosts[n].name
	}

	return c, nil
}

// ask returns the status and the header of a node's answer.
func (h *host) ask(ctx context.Context, path string) (int, http.Header, error) {
	address := url.URL{Scheme: "http", Host: h.api(), Path: path}

	request, err := http.NewRequestWithContext(ctx, http.MethodGet, address.String(), http.NoBody)
	if err != nil {
		return 0, nil, err
	}

	answer, err := (&http.Transport{DisableKeepAlives: true}).RoundTrip(request)
	if err != nil {
		return 0, nil, err
	}
	defer answer.Body.Close()

	return answer.StatusCode, answer.Header, nil
}
