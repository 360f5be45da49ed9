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
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/wire"
)

// A story has a node and a service in virtual time.
type story struct {
	t    *testing.T
	file string

	mu      sync.Mutex
	settled [][]wire.StatementIntent // by height, from 1
	window  *fakeWindow
	refuse  func(w http.ResponseWriter, size int) bool
	ids     []string
	told    []string // a state and the number of an intent
}

type fakeWindow struct {
	height     uint64
	generation uint32
	intents    []wire.StatementIntent
}

func (w fakeWindow) Summary() wire.Window {
	return wire.Window{Height: w.height, Generation: w.generation, Intents: len(w.intents)}
}

func (w fakeWindow) Movements(_ intent.Key, skip int) []wire.StatementIntent { return w.intents[skip:] }

func newStory(t *testing.T) *story { return &story{t: t, file: filepath.Join(t.TempDir(), "webhook")} }

// payments returns intents of the largest size, with numbers as their amounts.
func payments(first, last int) (list []wire.StatementIntent) {
	key, most := intent.Key{255}, uint64(intent.MaxInt)
	for n := first; n <= last; n++ {
		list = append(list, wire.StatementIntent{
			ID: intent.TextID(fmt.Append(nil, n)), Kind: intent.Pay, Mint: &key, Counterparty: &key,
			Amount: new(uint64(n)), Fee: &most, Quantity: &most,
			Item: strings.Repeat("i", 110), Memo: strings.Repeat("<", 64),
		})
	}
	return list
}

func (s *story) RoundTrip(r *http.Request) (*http.Response, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	body, _ := io.ReadAll(r.Body)
	w := httptest.NewRecorder()
	if s.refuse != nil && s.refuse(w, len(body)) {
		return w.Result(), nil
	}

	var m Message
	if err := json.Unmarshal(body, &m); err != nil || m.Type != "wallet."+string(m.Data.State) {
		s.t.Errorf("got the type %q, %v, want that of the state %s", m.Type, err, m.Data.State)
	}
	if id := r.Header.Get("webhook-id"); !slices.Contains(s.ids, id) {
		s.ids = append(s.ids, id)
		for _, i := range m.Data.Intents {
			s.told = append(s.told, fmt.Sprint(m.Data.State, " ", *i.Amount))
		}
	}
	return w.Result(), nil
}

func (s *story) start() (stop func()) {
	c, err := New(Config{
		URL: "http://shop.test", Secret: secret, Wallets: []intent.Key{{1}}, File: s.file,
		Logger: slog.New(slog.DiscardHandler),
		Height: func() (uint64, error) {
			s.mu.Lock()
			defer s.mu.Unlock()
			return uint64(len(s.settled)), nil
		},

		Movements: func(_ context.Context, height uint64, _ intent.Key) ([]wire.StatementIntent, error) {
			s.mu.Lock()
			defer s.mu.Unlock()
			return s.settled[height-1], nil
		},
		Window: s.openWindow,
	})
	if err != nil {
		s.t.Fatal(err)
	}

	c.client.Transport = s
	ctx, cancel := context.WithCancel(s.t.Context())
	var running sync.WaitGroup
	running.Go(func() { _ = c.Run(ctx) })
	synctest.Wait()
	return func() { cancel(); running.Wait() }
}

func (s *story) openWindow() Window {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.window == nil {
		return nil
	}
	return *s.window
}

// after makes a change, lets virtual time pass, and returns what the service has newly learned.
func (s *story) after(d time.Duration, change func()) []string {
	s.mu.Lock()
	s.told = nil
	change()
	s.mu.Unlock()

	<-time.After(d)
	synctest.Wait()
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.told
}

func (s *story) expect(want string, change func()) {
	s.t.Helper()
	if got := strings.Join(s.after(time.Second, change), ", "); got != want {
		s.t.Errorf("the service learned %q, want %q", got, want)
	}
}

func TestALargeHeightComesInParts(t *testing.T) {
	for _, c := range []struct{ limit, calls int }{{64_000, 11}, {8 << 10, 77}} {
		synctest.Test(t, func(t *testing.T) {
			s, calls := newStory(t), 0
			s.refuse = func(w http.ResponseWriter, size int) bool {
				switch calls++; {
				case calls%3 == 0:
					w.WriteHeader(http.StatusTooManyRequests)
				case size > c.limit:
					w.WriteHeader(http.StatusRequestEntityTooLarge)
				default:
					return false
				}
				return true
			}
			defer s.start()()

			told := s.after(6*time.Hour, func() { s.settled = append(s.settled, payments(1, 600), payments(601, 601)) })
			if len(told) != 601 || told[600] != "settled 601" || len(s.ids) != c.calls {
				t.Errorf("limit %d: got %d payments in %d calls, want 601 in %d", c.limit, len(told), len(s.ids), c.calls)
			}
		})
	}
}

func TestAServiceThatIsGoneIsNotCalledUntilARestart(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s, calls := newStory(t), 0
		s.refuse = func(w http.ResponseWriter, _ int) bool {
			calls++
			w.WriteHeader(http.StatusGone)
			return true
		}
		stop := s.start()
		s.after(24*time.Hour, func() { s.settled = append(s.settled, payments(1, 1), payments(2, 2)) })
		stop()
		if calls != 1 {
			t.Errorf("got %d calls, want 1", calls)
		}

		s.refuse = nil
		defer s.start()()
		if got, want := strings.Join(s.told, ", "), "settled 1, settled 2"; got != want {
			t.Errorf("after a restart the service learned %q, want %q", got, want)
		}
	})
}

func TestRetryAfterIsHonoured(t *testing.T) {
	for header, want := range map[string]time.Duration{
		"120": 2 * time.Minute, "Sat, 01 Jan 2000 00:10:00 GMT": 10 * time.Minute, "99999999999": time.Hour, "soon": 0,
	} {
		synctest.Test(t, func(t *testing.T) {
			s, begun := newStory(t), time.Now()
			var times []time.Duration
			s.refuse = func(w http.ResponseWriter, _ int) bool {
				if times = append(times, time.Since(begun)); len(times) == 1 {
					w.Header().Set("Retry-After", header)
					w.WriteHeader(http.StatusServiceUnavailable)
				}
				return len(times) == 1
			}
			defer s.start()()

			s.after(want+time.Minute, func() { s.settled = append(s.settled, payments(1, 1)) })
			if len(times) != 2 || times[1] < want || times[1] > want+2*time.Second {
				t.Errorf("%q: got calls at %v of virtual time, want the second at %s", header, times, want)
			}
		})
	}
}

func TestAConfirmationEndsAsSettledOrVoid(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newStory(t)
		stop := s.start()
		s.expect("confirmed 1", func() { s.window = &fakeWindow{1, 0, payments(1, 1)} })
		s.expect("confirmed 2", func() { s.window.intents = payments(1, 2) })
		s.expect("voided 1, voided 2, confirmed 2", func() { s.window = &fakeWindow{1, 1, payments(2, 2)} })
		stop()

		s.expect("confirmed 3", func() {
			s.window.intents = payments(2, 3)
			s.mu.Unlock()
			stop = s.start()
			s.mu.Lock()
		})
		stop()

		f, _ := os.OpenFile(s.file+promisesSuffix, os.O_APPEND|os.O_WRONLY, 0)
		f.WriteString(`{"wallet":`) // a crash has cut a line
		f.Close()
		s.expect("voided 2, settled 3, confirmed 4", func() {
			s.settled, s.window = append(s.settled, payments(3, 3)), &fakeWindow{2, 1, payments(4, 4)}
			s.mu.Unlock()
			stop = s.start()
			s.mu.Lock()
		})
		s.expect("settled 4", func() { s.settled = append(s.settled, payments(4, 4)) })
		stop()

		if b, err := os.ReadFile(s.file + promisesSuffix); len(b) != 0 {
			t.Errorf("got the promises %q, %v, want none", b, err)
		}
	})
}

func FuzzPromises(f *testing.F) {
	line, _ := json.Marshal(promise{Height: 1, Intents: payments(1, 1)})
	f.Add(append(line, "\n{"...))

	f.Fuzz(func(t *testing.T, b []byte) {
		list, _ := parsePromises(b)
		if slices.ContainsFunc(list, func(p promise) bool { return len(p.Intents) == 0 }) {
			t.Errorf("got %+v, want intents in each promise", list)
		}
	})
}
