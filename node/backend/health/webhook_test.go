package health

import (
	"context"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/node/webhook"
	"github.com/phantom-paradox/paradox/wire"
)

// callService runs a webhook whose only height is still to be delivered, and returns its progress.
func callService(t *testing.T, address string) *webhook.Progress {
	t.Helper()
	file, log := filepath.Join(t.TempDir(), "webhook"), slog.New(slog.DiscardHandler)
	if err := os.WriteFile(file, []byte("0\n"), 0o600); err != nil {
		t.Fatal(err)
	}

	progress := webhook.OpenProgress(file, log)
	caller, err := webhook.New(webhook.Config{
		URL: address, Secret: "whsec_" + strings.Repeat("A", 32), Wallets: []intent.Key{{1}},
		Progress: progress, Logger: log, Poll: time.Millisecond,
		Height: func() (uint64, error) { return 1, nil },
		Movements: func(context.Context, uint64, intent.Key) ([]wire.StatementIntent, error) {
			return make([]wire.StatementIntent, 1), nil
		},
	})
	if err != nil {
		t.Fatal(err)
	}

	var running sync.WaitGroup
	running.Go(func() {
		if err := caller.Run(t.Context()); err != nil {
			t.Errorf("the webhook ended: %v", err)
		}
	})
	t.Cleanup(running.Wait)
	return progress
}

// awaitStatus returns the first status of a webhook that passes ok.
func awaitStatus(t *testing.T, p *webhook.Progress, ok func(webhook.Status) bool) webhook.Status {
	t.Helper()
	poll, timeout := time.Tick(time.Millisecond), time.After(time.Minute)
	for {
		select {
		case <-poll:
			if s := p.Status(); ok(s) {
				return s
			}
		case <-timeout:
			t.Fatalf("got the status %+v for a minute, want another", p.Status())
		}
	}
}

func TestAServiceThatIsGoneDegradesHealthAtOnce(t *testing.T) {
	service := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		w.WriteHeader(http.StatusGone)
	}))
	t.Cleanup(service.Close)

	hm := &Monitor{Config: Config{Webhook: callService(t, service.URL)}}
	since := awaitStatus(t, hm.Webhook, func(s webhook.Status) bool { return s.Failures > 0 }).Failing
	got := hm.webhookChecks(since)[0]
	if got.Status != wire.Degraded || !strings.Contains(got.Detail, "410") || !strings.Contains(got.Remedy, "restart") {
		t.Errorf("got %+v, want it degraded with the status 410 and a restart as the remedy", got)
	}
}

func TestAWebhookThatKeepsFailingDegradesHealth(t *testing.T) {
	var up atomic.Bool
	service := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		if !up.Load() {
			w.WriteHeader(http.StatusServiceUnavailable)
		}
	}))
	t.Cleanup(service.Close)

	hm := &Monitor{Config: Config{Webhook: callService(t, service.URL)}}
	since := awaitStatus(t, hm.Webhook, func(s webhook.Status) bool { return s.Failures > 1 }).Failing
	want := func(after time.Duration, state wire.HealthState, detail string) {
		t.Helper()
		got := hm.webhookChecks(since.Add(after))[0]
		if got.Status != state || !strings.Contains(got.Detail, detail) {
			t.Errorf("after %s: got %+v, want %s with %q", after, got, state, detail)
		}
	}
	want(webhookLate-1, wire.Healthy, "status 503")
	want(webhookLate, wire.Degraded, "height 1 has failed for 10s")

	up.Store(true)
	awaitStatus(t, hm.Webhook, func(s webhook.Status) bool { return s.Height == 1 && s.Failing.IsZero() })
	want(time.Hour, wire.Healthy, "at height 1")
}
