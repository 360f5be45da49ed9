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
	"github.com/phantom-paradox/paradox/ledger"
	"github.com/phantom-paradox/paradox/node/admission"
	"github.com/phantom-paradox/paradox/node/mempool"
	"github.com/phantom-paradox/paradox/node/monitor/metrics"
)

// nowhere stores neither records nor blocks: Badger's goroutines cannot share the clock of a test.
type nowhere struct{}

func (nowhere) Put(context.Context, []mempool.Record) error         { return nil }
func (nowhere) SetBundles([]mempool.Record) error                   { return nil }
func (nowhere) Load(func(mempool.Record) error) error               { return nil }
func (nowhere) Pin(string, ...ledger.CID) error                     { return nil }
func (nowhere) Unpin(string, ...ledger.CID) error                   { return nil }
func (nowhere) DeleteUnpinned(context.Context, ...ledger.CID) error { return nil }
func (nowhere) Pins(string, func(ledger.CID) bool) error            { return nil }

func (nowhere) PutUnannounced(_ context.Context, _ string, data []byte) (ledger.CID, error) {
	return ledger.BlockCID(data), nil
}

// openGate admits every intent of every wallet.
type openGate struct{ admission.ClosedGate }

func (openGate) Admit(*intent.Intent, int64, ledger.AskLookup) error { return nil }
func (openGate) Funded(intent.Key) bool                              { return true }

// lengths is a Publisher that sends the length of each bundle, and then waits for its receiver.
type lengths chan int

func (l lengths) Publish(ctx context.Context, data []byte) error {
	wires, err := intent.SplitList(data)
	select {
	case l <- len(wires):
	case <-ctx.Done():
	}
	return err
}

func TestRepeatsLetNewIntentsPassAndStartNoSelection(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		pool, _ := mempool.New(&intent.Network{}, nowhere{}, openGate{})
		pins, _ := admission.NewBundlePins(t.Context(), pool, nowhere{})
		add := func(nonce int, in *mempool.Ref, at time.Time) {
			s := &intent.Signed{Intent: intent.Intent{Kind: intent.Revoke, From: intent.Key{byte(nonce), byte(nonce >> 8)}, To: &intent.Key{}}}
			if err := pool.Add(t.Context(), []mempool.Candidate{{ID: intent.ID(s.From), Signed: s, Wire: s.Encode(), Ref: in}}, at.UnixMilli())[0]; err != nil {
				t.Fatal(err)
			}
		}
		for n := range 600 {
			add(n, &mempool.Ref{Bundle: "old"}, time.Now().Add(-time.Second))
		}

		published, made := make(lengths), notify.New()
		bundler := admission.NewBundler(admission.BundlerConfig{Pool: pool, Pins: pins, Publisher: published, Wake: notify.New(), Made: made,
			Metrics: metrics.New().Admission, Logger: slog.New(slog.DiscardHandler), Clock: time.Now})
		go func() { _ = bundler.Run(t.Context()) }()

		got := []int{<-published}
		synctest.Wait()
		if len(made) > 0 {
			t.Error("a repeat has woken the engine, want it to rest")
		}

		add(600, nil, time.Now())
		got = append(got, <-published, <-published, <-published)
		if want := []int{256, 256, 1, 88}; !slices.Equal(got, want) || len(made) == 0 {
			t.Errorf("got bundles of %v intents, and the engine woken: %t; want %v, true", got, len(made) > 0, want)
		}
	})
}

func TestALoneIntentIsBundledAtOnce(t *testing.T) {
	const ms = time.Millisecond
	checkPauses(t, nil, 50*ms, 50*ms)
	checkPauses(t, func() int { return 4 }, 16*ms, 48*ms)
	checkPauses(t, func() int { return 21 }, 84*ms, 252*ms)
}

// checkPauses checks the pauses after a bundle of one intent and after one of five.
func checkPauses(t *testing.T, members func() int, afterOne, afterMany time.Duration) {
	t.Helper()
	synctest.Test(t, func(t *testing.T) {
		pool, _ := mempool.New(&intent.Network{}, nowhere{}, openGate{})
		pins, _ := admission.NewBundlePins(t.Context(), pool, nowhere{})
		published, wake := make(lengths), notify.New()
		bundler := admission.NewBundler(admission.BundlerConfig{
			Pool: pool, Pins: pins, Publisher: published, Wake: wake, Made: notify.New(),
			Metrics: metrics.New().Admission, Logger: slog.New(slog.DiscardHandler), Clock: time.Now, Members: members,
		})
		go func() { _ = bundler.Run(t.Context()) }()

		began := time.Now()
		add := func(wallet byte) {
			synctest.Wait()
			s := &intent.Signed{Intent: intent.Intent{Kind: intent.Revoke, From: intent.Key{wallet}, To: &intent.Key{}}}
			list := []mempool.Candidate{{ID: intent.ID(s.From), Signed: s, Wire: s.Encode()}}
			if err := pool.Add(t.Context(), list, time.Now().UnixMilli())[0]; err != nil {
				t.Fatal(err)
			}
			wake.Notify()
		}

		want := func(length int, after time.Duration) {
			t.Helper()
			if got := <-published; got != length || time.Since(began) != after {
				t.Errorf("got a bundle of %d after %s, want %d after %s", got, time.Since(began), length, after)
			}
		}

		add(1)
		want(1, 0)
		for wallet := range byte(5) {
			add(2 + wallet)
		}
		want(5, afterOne)
		add(7)
		want(1, afterOne+afterMany)
	})
}
