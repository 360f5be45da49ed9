package webhook

import (
	"context"
	"encoding/json"
	"fmt"
	"io"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	standardwebhooks "github.com/standard-webhooks/standard-webhooks/libraries/go"
	"go.uber.org/goleak"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/wire"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

const secret = "whsec_AAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAA"

// A shop is a service that is called. It refuses the first calls.
type shop struct {
	*httptest.Server
	t       *testing.T
	refuses atomic.Int32
	got     chan string // height and id of each call that was taken
	last    string      // that want has seen
}

func newShop(t *testing.T, refuses int32) *shop {
	s := &shop{t: t, got: make(chan string, 16)}
	s.refuses.Store(refuses)
	s.Server = httptest.NewServer(s)
	t.Cleanup(s.Close)
	return s
}

func (s *shop) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	body, err := io.ReadAll(r.Body)
	if err != nil {
		s.t.Error(err)
	}
	verifier, err := standardwebhooks.NewWebhook(secret)
	if err != nil {
		s.t.Error(err)
	}
	if err := verifier.Verify(body, r.Header); err != nil {
		s.t.Errorf("the signature: %v, want a valid one", err)
	}

	var m Message
	if err := json.Unmarshal(body, &m); err != nil || m.Type != "wallet.settled" || len(m.Data.Intents) != 1 {
		s.t.Errorf("got %s, %v, want a settled height with one intent", body, err)
	}
	if s.refuses.Add(-1) >= 0 {
		w.WriteHeader(http.StatusServiceUnavailable)
		return
	}
	s.got <- fmt.Sprintf("%d %s", m.Data.Height, r.Header.Get(standardwebhooks.HeaderWebhookID))
}

func (s *shop) want(height uint64, wallet intent.Key) {
	s.t.Helper()
	want := fmt.Sprintf("%d settled-%d-%s", height, height, wallet)
	for {
		select {
		case got := <-s.got:
			if got == s.last {
				continue // again, since the caller was stopped before it had the answer
			}

			if s.last = got; got != want {
				s.t.Errorf("the call is %s, want %s", got, want)
			}
			return
		case <-time.After(time.Minute):
			s.t.Fatalf("no call came, want %s", want)
		}
	}
}

// run starts a caller; odd heights move something of the first wallet, every third height of the second.
func (s *shop) run(file string, height *atomic.Uint64, wallets ...intent.Key) (stop func()) {
	return s.runWith(file, func() (uint64, error) { return height.Load(), nil }, wallets...)
}

func (s *shop) runWith(file string, height func() (uint64, error), wallets ...intent.Key) (stop func()) {
	c, err := New(Config{
		URL: s.URL, Secret: secret, Wallets: wallets, File: file, Height: height, Poll: time.Millisecond, Logger: slog.New(slog.DiscardHandler),
		Movements: func(_ context.Context, h uint64, w intent.Key) ([]wire.StatementIntent, error) {
			if w == wallets[0] && h%2 == 1 || w == wallets[1] && h%3 == 0 {
				return []wire.StatementIntent{{Kind: intent.Pay}}, nil
			}
			return nil, nil
		},
	})
	if err != nil {
		s.t.Fatal(err)
	}

	ctx, cancel := context.WithCancel(s.t.Context())
	var running sync.WaitGroup
	running.Go(func() {
		if err := c.Run(ctx); err != nil {
			s.t.Error(err)
		}
	})
	return func() { cancel(); running.Wait() }
}

// Each height is told once it is taken, in order, also what settled while the service refused or the node was down.
func TestNothingIsLost(t *testing.T) {
	s, file := newShop(t, 3), filepath.Join(t.TempDir(), "webhook")
	ann, ben := intent.Key{1}, intent.Key{2}
	var height atomic.Uint64
	height.Store(4)
	stop := s.run(file, &height, ann, ben)
	for _, err := os.Stat(file); err != nil; _, err = os.Stat(file) { // it has begun with height 4
		runtime.Gosched()
	}
	height.Store(6)
	s.want(5, ann)
	s.want(6, ben)
	height.Store(7)
	s.want(7, ann)
	stop()

	height.Store(9)
	stop = s.run(file, &height, ann, ben)
	s.want(9, ann)
	s.want(9, ben)
	stop()
}

// A disk that takes nothing ends neither the caller, and with it the node, nor the calls.
func TestAFullDiskStopsNoCalls(t *testing.T) {
	s, ann, ben := newShop(t, 0), intent.Key{1}, intent.Key{2}
	damaged := filepath.Join(t.TempDir(), "webhook")
	if err := os.WriteFile(damaged, []byte("?"), 0o600); err != nil {
		t.Fatal(err)
	}

	for _, file := range []string{damaged, filepath.Join(t.TempDir(), "missing", "webhook")} {
		var height atomic.Uint64
		asked := make(chan struct{}, 1)
		stop := s.runWith(file, func() (uint64, error) {
			now := height.Load()
			select {
			case asked <- struct{}{}:
			default:
			}
			return now, nil
		}, ann, ben)

		<-asked // it has begun with height 0
		height.Store(3)
		s.want(1, ann)
		s.want(3, ann)
		s.want(3, ben)
		stop()
	}
}

func TestASecretThatIsNone(t *testing.T) {
	if _, err := New(Config{Secret: "whsec_!"}); err == nil || strings.Contains(err.Error(), "!") {
		t.Errorf("got %v, want an error without the secret", err)
	}
}

// A node that starts from a state has skipped heights that are older than its webhook. It owes the
// service only those that it skips later.
func TestOnlyHeightsAfterTheFirstCatchUpAreMissed(t *testing.T) {
	s, ann, file := newShop(t, 0), intent.Key{1}, filepath.Join(t.TempDir(), "webhook")
	gaps := []wire.Gap{{First: 1, Last: 1_000_000}, {First: 1_000_002, Last: 1_000_005}}
	var height atomic.Uint64
	c, err := New(Config{
		URL: s.URL, Secret: secret, Wallets: []intent.Key{ann}, File: file, Poll: time.Millisecond,
		Logger: slog.New(slog.DiscardHandler),
		Height: func() (uint64, error) { return height.Load(), nil },
		Synced: func() bool { return height.Load() > 0 },
		Movements: func(_ context.Context, h uint64, _ intent.Key) ([]wire.StatementIntent, error) {
			if h == 1_000_001 || h == 1_000_006 {
				return []wire.StatementIntent{{Kind: intent.Pay}}, nil
			}
			return nil, &wire.PrunedError{Height: h, Missing: gaps}
		},
	})

	if err != nil {
		t.Fatal(err)
	}

	ctx, cancel := context.WithCancel(t.Context())
	var running sync.WaitGroup
	running.Go(func() { _ = c.Run(ctx) })
	reach := func(needed uint64) {
		for c.cfg.Progress.Needed() != needed {
			runtime.Gosched()
		}
	}

	reach(1)
	height.Store(1_000_000)
	reach(1_000_001)
	height.Store(1_000_001)
	s.want(1_000_001, ann)
	height.Store(1_000_006)
	s.want(1_000_006, ann)
	cancel()
	running.Wait()

	if got := OpenProgress(file, c.cfg.Logger).Status().Missed; !slices.Equal(got, gaps[1:]) {
		t.Errorf("after a restart the missed heights are %v, want %v", got, gaps[1:])
	}
}

func FuzzMissedHeights(f *testing.F) {
	for _, text := range []string{"", "1 4\n7 7\n", "0 3\n", "5 4\n", "1 4\n3 9\n", "1\n"} {
		f.Add(text)
	}

	f.Fuzz(func(t *testing.T, text string) {
		gaps, _ := parseMissed(text)
		for i, g := range gaps {
			if g.First == 0 || g.Last < g.First || i > 0 && g.First <= gaps[i-1].Last {
				t.Fatalf("got %v, want ascending ranges from 1 on", gaps)
			}
		}
	})
}
