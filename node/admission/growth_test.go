package admission_test

import (
	"context"
	"log/slog"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/internal/notify"
	"github.com/phantom-paradox/paradox/node/admission"
	"github.com/phantom-paradox/paradox/node/mempool"
	"github.com/phantom-paradox/paradox/node/monitor/metrics"
	"github.com/phantom-paradox/paradox/storage"
)

// A bundling is a bundler in virtual time, with the pool that it finds and the intents that then arrive.
type bundling struct {
	grow     bool
	members  int
	backlog  int         // backlog is the number of intents of other nodes in the pool.
	code     intent.Code // code is the reason why those wait.
	arrivals []arrival
}

// An arrival is a list of intents, at a time in milliseconds after the start.
type arrival struct{ at, intents int }

// A sent is a bundle, at a time in milliseconds after the start.
type sent = arrival

// stream returns count lists of a length, one every 4 ms, at times at which no pause ends.
func stream(count, length int) []arrival {
	list := []arrival{{0, 3}}
	for n := range count {
		list = append(list, arrival{1 + 4*n, length})
	}
	return list
}

type publisherFunc func(data []byte) error

func (f publisherFunc) Publish(_ context.Context, data []byte) error { return f(data) }

// run returns the bundles that are gossiped within four seconds.
func (b bundling) run(t *testing.T) (bundles []sent) {
	t.Helper()
	synctest.Test(t, func(t *testing.T) {
		pool, _ := mempool.New(&intent.Network{}, nowhere{}, openGate{})
		pins, _ := admission.NewBundlePins(t.Context(), pool, nowhere{})
		reasons := map[intent.ID]*intent.Error{}

		for _, id := range addRevocations(t, pool, b.backlog, &mempool.Ref{Bundle: "of a peer"}) {
			reasons[id] = &intent.Error{Code: b.code}
		}
		pool.SetReasons(reasons)

		began, wake := time.Now(), notify.New()
		record := func(data []byte) error {
			wires, err := intent.SplitList(data)
			bundles = append(bundles, sent{int(time.Since(began).Milliseconds()), len(wires)})
			return err
		}
		bundler := admission.NewBundler(admission.BundlerConfig{
			Pool: pool, Pins: pins, Publisher: publisherFunc(record), Wake: wake, Made: notify.New(),
			Metrics: metrics.New().Admission, Logger: slog.New(slog.DiscardHandler), Clock: time.Now,
			Members: func() int { return b.members }, Grow: b.grow,
		})

		for _, a := range b.arrivals {
			time.AfterFunc(time.Duration(a.at)*time.Millisecond, func() {
				synctest.Wait()
				addRevocations(t, pool, a.intents, nil)
				wake.Notify()
			})
		}

		ctx, cancel := context.WithTimeout(t.Context(), 4*time.Second)
		defer cancel()
		if err := bundler.Run(ctx); err != nil {
			t.Error(err)
		}
	})
	return bundles
}

// addRevocations pools intents of new wallets, and returns their ids.
func addRevocations(t *testing.T, pool *mempool.Pool, count int, in *mempool.Ref) (ids []intent.ID) {
	t.Helper()

	for range count {
		n := pool.Stats().Intents
		from := intent.Key{byte(n), byte(n >> 8)}
		s := &intent.Signed{Intent: intent.Intent{Kind: intent.Revoke, From: from, To: &intent.Key{}}}
		list := []mempool.Candidate{{ID: intent.ID(from), Signed: s, Wire: s.Encode(), Ref: in}}
		if err := pool.Add(t.Context(), list, time.Now().UnixMilli())[0]; err != nil {
			t.Error(err)
		}

		ids = append(ids, list[0].ID)
	}
	return ids
}

func TestBundlesGrowUnderABacklog(t *testing.T) {
	for name, c := range map[string]struct {
		members  int
		arrivals []arrival
		want     []sent
	}{
		"for eight pauses":       {4, stream(192, 1), []sent{{0, 3}, {384, 96}, {768, 96}}},
		"while intents arrive":   {4, stream(13, 1), []sent{{0, 3}, {96, 13}}},
		"until nearly full":      {4, stream(72, 6), []sent{{0, 3}, {144, 216}, {288, 216}}},
		"not after a long list":  {4, stream(1, 250), []sent{{0, 3}, {48, 250}}},
		"for a second at most":   {40, []arrival{{0, 3}, {1, 3}, {500, 3}, {950, 3}}, []sent{{0, 3}, {960, 9}}},
		"not after a long pause": {64, []arrival{{0, 3}, {1, 3}}, []sent{{0, 3}, {768, 3}}},
	} {
		got := bundling{grow: true, members: c.members, backlog: 128, arrivals: c.arrivals}.run(t)
		if !slices.Equal(got, c.want) {
			t.Errorf("%s: got bundles %v, want %v", name, got, c.want)
		}
	}
}

func TestBundlesDoNotGrowWithoutABacklogOrWithAWindow(t *testing.T) {
	want := []sent{{0, 3}, {48, 12}, {96, 12}, {144, 12}, {192, 12}}
	for name, b := range map[string]bundling{
		"a window":                   {backlog: 2000},
		"few intents":                {grow: true, backlog: 66},
		"intents that cannot settle": {grow: true, backlog: 2000, code: intent.Uncovered},
	} {
		b.members, b.arrivals = 4, stream(48, 1)
		if got := b.run(t); !slices.Equal(got, want) {
			t.Errorf("%s: got bundles %v, want %v", name, got, want)
		}
	}
}

func TestALoneIntentDoesNotWaitForABacklog(t *testing.T) {
	for at := 1; at < 250; at += 10 {
		for _, before := range []int{1, 100} {
			b := bundling{grow: true, members: 4, backlog: 128, arrivals: []arrival{{0, before}, {at, 1}}}
			pause := 16 * min(before, 3)
			if got, want := b.run(t), []sent{{0, before}, {max(at, pause), 1}}; !slices.Equal(got, want) {
				t.Errorf("at %d ms: got bundles %v, want %v", at, got, want)
			}
		}
	}
}

func TestAGossipedBundleNeedsNoCommitForItsPages(t *testing.T) {
	d := newFixtureWith(t, storage.Options{MaxDelay: time.Hour})
	before := d.store.Commits()

	for range 10 {
		d.gossip(d.payments(15))
	}
	d.submit(d.payments(1))

	if got := d.store.Commits() - before; got != 1 {
		t.Errorf("got %d commits for ten bundles and a request, want that of the request", got)
	}
}
