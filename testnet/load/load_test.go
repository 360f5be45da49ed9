package load

import (
	"context"
	"crypto/ed25519"
	"encoding/json"
	"io"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	client "github.com/phantom-paradox/paradox/clients/go"
	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/network"
)

// TestAStallCountsForAllWhoWouldHaveCome has a node whose first answer comes late and whose others come at once. Lists that were
// due meanwhile waited too, and their latencies must say so.
func TestAStallCountsForAllWhoWouldHaveCome(t *testing.T) {
	const stall = 400 * time.Millisecond
	var first sync.Once
	node := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		switch {
		case strings.HasSuffix(r.URL.Path, "/events"):
			w.WriteHeader(http.StatusServiceUnavailable)
		case r.Method == http.MethodGet:
			_, _ = io.WriteString(w, `{"next":"1","state":"settled"}`)

		default:
			first.Do(func() { <-time.After(stall) })
			body, _ := io.ReadAll(r.Body)
			list, err := intent.DecodeList(body)
			if err != nil {
				t.Errorf("the list does not decode: %v", err)
			}
			_ = json.NewEncoder(w).Encode(map[string]any{"results": make([]struct{}, len(list))})
		}
	}))
	defer node.Close()

	r, err := Run(t.Context(), Config{Network: testFile(), Wallets: []ed25519.PrivateKey{testKey(1), testKey(2)}, Nodes: []string{node.URL},
		Rate: 100, Duration: stall / 2, List: 1, InFlight: 1, Settle: time.Minute})
	if err != nil {
		t.Fatal(err)
	}
	if r.Intents != 20 || r.Accepted != 20 || r.Unsettled != 0 {
		t.Errorf("got %+v, want 20 intents, all accepted and none unsettled", r)
	}
	if least := float64(stall.Milliseconds()) / 2; r.Answered.P50 < least {
		t.Errorf("half of the lists were answered within %.1f ms, want at least %.1f: each was due while the node stalled", r.Answered.P50, least)
	}
	if r.Verifications <= 0 || r.Ratio <= 0 {
		t.Errorf("got %f verifications a second and the ratio %f, want both positive", r.Verifications, r.Ratio)
	}
}

func testKey(n byte) ed25519.PrivateKey {
	seed := make([]byte, ed25519.SeedSize)
	seed[0] = n
	return ed25519.NewKeyFromSeed(seed)
}

func testFile() *network.File {
	return &network.File{Version: network.Version, Name: "load-test", Mints: []intent.Mint{{Mint: intent.Key{1}, Symbol: "USDC", Decimals: 6}},
		MaxAge: intent.MaxAge{Default: 3600, Ask: 3600, Session: 3600}}
}

// TestTheRateCountsUntilAllHaveSettled: lists that are sent at once settle in any order, so the last one's settlement is not the run's end.
func TestTheRateCountsUntilAllHaveSettled(t *testing.T) {
	node := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		_, _ = io.WriteString(w, `{"state":"settled","accepted":{"height":2}}`)
	}))
	defer node.Close()
	c, err := client.New(node.URL)
	if err != nil {
		t.Fatal(err)
	}
	defer c.Close()

	r := &run{Config: Config{Rate: 100}, clients: []*client.Client{c}, answered: newHistogram(), settled: newHistogram(), report: Report{Accepted: 100}, end: time.Second,
		waiting: map[intent.ID]time.Duration{{1}: 0}, heights: map[uint64]time.Duration{1: time.Second, 2: 4 * time.Second, 3: 5 * time.Second}}
	if got := r.finish(0, 0).SettledRate; got != 0 {
		t.Errorf("while a list waits: got %v a second, want no rate", got)
	}
	r.poll(t.Context())
	if got := r.finish(0, 0).SettledRate; got != 25 {
		t.Errorf("100 intents, the last settled after 4 s: got %v a second, want 25", got)
	}
}

func TestNoRateExceedsTheOneThatWasDue(t *testing.T) {
	r := &run{Config: Config{Rate: 100}, answered: newHistogram(), settled: newHistogram(), report: Report{Intents: 200, Accepted: 200},
		done: time.Second, end: time.Second}
	if got := r.finish(0, 0); got.AcceptedRate != 100 || got.SettledRate != 100 {
		t.Errorf("two lists of 100, a second apart: got %v accepted and %v settled a second, want 100", got.AcceptedRate, got.SettledRate)
	}
}

func TestProgressComesWhileNothingIsAnswered(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var due []int
		r := &run{Config: Config{Rate: 100, List: 50, Progress: func(p Progress) { due = append(due, p.Due) }}, began: time.Now()}
		ctx, cancel := context.WithTimeout(t.Context(), 3500*time.Millisecond)
		defer cancel()

		r.reportProgress(ctx, 4)
		if want := []int{150, 200, 200}; !slices.Equal(due, want) {
			t.Errorf("got %v due, want %v", due, want)
		}
	})
}

func TestLateConfirmationsAreCounted(t *testing.T) {
	r := &run{answered: newHistogram(), settled: newHistogram(), confirmed: newHistogram()}
	for _, ms := range []int{20, 999, 1000, 1002, 13_000, 13_000} {
		record(r.confirmed, time.Duration(ms)*time.Millisecond)
	}

	if got := r.finish(0, 0).ConfirmedLate; got != 3 {
		t.Errorf("got %d confirmations later than a second, want 3", got)
	}
}
