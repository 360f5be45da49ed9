package p2p

import (
	"bytes"
	"context"
	"log/slog"
	"strings"
	"testing"
	"time"

	"github.com/phantom-paradox/paradox/internal/failurelog"
)

// TestTheFirstMinuteWithoutPeers: a host that starts before its peers says once that it waits for each.
func TestTheFirstMinuteWithoutPeers(t *testing.T) {
	var log bytes.Buffer
	c := testConfig("early")
	c.Logger = slog.New(slog.NewTextHandler(&log, nil))
	c.Bootstrap = []string{"/ip4/127.0.0.1/tcp/1/p2p/12D3KooWD3eckifWpRn9wQpMG9R9hX3sD158z7EqHWmweQAJU5SA"}
	h, err := New(context.Background(), c)
	check(t, err)
	for range 3 {
		h.bootstrappers[0].attempt()
	}
	check(t, h.Close())

	if got := strings.Count(log.String(), "does not answer yet"); got != 1 {
		t.Errorf("%d lines about a peer that does not answer yet, want 1:\n%s", got, log.String())
	}
	if strings.Contains(log.String(), "level=WARN") {
		t.Errorf("got a warning, want none:\n%s", log.String())
	}
}

// TestAHostThatStaysAlone: no peer for a minute is a warning, once, and a peer ends it.
func TestAHostThatStaysAlone(t *testing.T) {
	var alone isolation
	start := time.Unix(1_000, 0)
	for _, c := range []struct {
		after time.Duration
		peers int
		want  bool
	}{
		{0, 0, false}, {failurelog.Time / 2, 0, false}, {failurelog.Time, 0, true}, {failurelog.Time * 3 / 2, 0, false},
		{2 * failurelog.Time, 1, false}, {2*failurelog.Time + time.Second, 0, false},
		{3*failurelog.Time + time.Second, 0, true},
	} {
		if got := alone.lasts(c.peers, start.Add(c.after)); got != c.want {
			t.Errorf("after %v with %d peers: got %v, want %v", c.after, c.peers, got, c.want)
		}
	}
}

func TestWarningsOfLibrariesAreDetails(t *testing.T) {
	for level, want := range map[slog.Level]string{slog.LevelInfo: "", slog.LevelDebug: "level=DEBUG"} {
		var log bytes.Buffer
		slog.New(libraryLog{slog.NewTextHandler(&log, &slog.HandlerOptions{Level: level})}).With("part", "p2p").Warn("slow heartbeat")
		if got := log.String(); !strings.Contains(got, want) || want == "" && got != "" {
			t.Errorf("at %v: got %q, want %q", level, got, want)
		}
	}
}
