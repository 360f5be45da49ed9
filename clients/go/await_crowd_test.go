package client

import (
	"context"
	"encoding/json"
	"errors"
	"net/http"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/wire"
)

// A crowd has concurrent waits, and counts those that have ended without an error.
type crowd struct {
	sync.WaitGroup

	ended atomic.Int64
}

func (w *crowd) start(wait func() error) {
	w.Go(func() {
		if wait() == nil {
			w.ended.Add(1)
		}
	})
}

func (w *crowd) await(ctx context.Context, n *busyNode, c *Client, ids []intent.ID) {
	for _, id := range ids {
		w.start(func() error {
			_, err := c.AwaitProven(ctx, n.file, id, Settled, nil)
			return err
		})
	}
}

// wantEnded lets virtual time pass.
func (w *crowd) wantEnded(t *testing.T, after time.Duration, want int) {
	t.Helper()
	time.Sleep(after)
	synctest.Wait()

	if got := int(w.ended.Load()); got != want {
		t.Errorf("after %s: got %d waits ended, want %d", after, got, want)
	}
}

// withCrowd runs a test in virtual time, and then ends its waits.
func withCrowd(t *testing.T, test func(context.Context, *testing.T, *busyNode, *crowd)) {
	t.Helper()
	synctest.Test(t, func(t *testing.T) {
		ctx, cancel := context.WithCancel(t.Context())
		waits := new(crowd)

		test(ctx, t, newBusyNode(t), waits)
		cancel()
		waits.Wait()
		time.Sleep(time.Second)
	})
}

func TestTheWaitsOfAHeightShareTheirPolls(t *testing.T) {
	withCrowd(t, func(ctx context.Context, t *testing.T, n *busyNode, waits *crowd) {
		const count = 300

		ids := n.add(count)
		c := n.client("first", "second")
		leaving, leave := context.WithCancel(ctx)

		waits.await(leaving, n, c, ids[:100])
		waits.await(ctx, n, c, ids[100:])
		waits.wantEnded(t, time.Second, 0)
		n.takeCount()
		leave()
		waits.wantEnded(t, 30*time.Second, 0)

		if got := n.takeCount(); got > 5*30 {
			t.Errorf("got %d requests to two nodes in 30 s, want at most five a second", got)
		}

		n.settle()
		waits.wantEnded(t, 2*time.Second, count-100)

		if got := n.takeCount(); got > 20 {
			t.Errorf("got %d requests at the end of the height, want at most 20", got)
		}
	})
}

func TestEveryWaitOfACrowdGetsItsTurn(t *testing.T) {
	withCrowd(t, func(ctx context.Context, t *testing.T, n *busyNode, waits *crowd) {
		ids := n.add(40)
		waits.await(ctx, n, n.client("node"), ids)
		waits.wantEnded(t, time.Second, 0)
		n.drop(ids[17])
		waits.wantEnded(t, 40/fewWaits*(turnEvery+shortListPace), 1)
	})
}

func TestALoneWaitPollsByItself(t *testing.T) {
	withCrowd(t, func(ctx context.Context, t *testing.T, n *busyNode, waits *crowd) {
		waits.await(ctx, n, n.client("old"), n.add(1))
		waits.wantEnded(t, time.Second, 0)
		n.settle()
		waits.wantEnded(t, awaitEvery, 1)

		if got := n.requests["statuses"]; got != 0 {
			t.Errorf("got %d lists, want none", got)
		}
	})
}

func TestACrowdEndsAtANodeWithoutTheRoute(t *testing.T) {
	withCrowd(t, func(ctx context.Context, t *testing.T, n *busyNode, waits *crowd) {
		waits.await(ctx, n, n.client("old"), n.add(20))
		waits.wantEnded(t, 2*time.Second, 0)
		n.settle()
		waits.wantEnded(t, 5*time.Second, 20)
	})
}

func TestALiarCannotHoldUpACrowd(t *testing.T) {
	withheld := func(list *wire.Statuses) {
		for k, entry := range list.Statuses {
			stuck := wire.IntentStatus{ID: entry.Status.ID, State: Pending, Progress: &Progress{Height: 1}}
			list.Statuses[k] = wire.StatusEntry{Status: &wire.ListedStatus{IntentStatus: stuck}}
		}
	}

	for name, lie := range map[string]func(*wire.Statuses){
		"pending for ever": withheld,
		"empty lists":      func(list *wire.Statuses) { list.Statuses = nil },
		"one entry a list": func(list *wire.Statuses) { list.Statuses = list.Statuses[:1] },
	} {
		t.Run(name, func(t *testing.T) {
			withCrowd(t, func(ctx context.Context, t *testing.T, n *busyNode, waits *crowd) {
				n.falsify = lie
				waits.await(ctx, n, n.client("liar", "honest"), n.add(150))
				waits.wantEnded(t, time.Second/10, 0)
				n.settle()
				waits.wantEnded(t, answerWait+2*secondSightEvery, 150)
			})
		})
	}
}

func TestABackendNeedsFewRequestsPerPayment(t *testing.T) {
	withCrowd(t, func(ctx context.Context, t *testing.T, n *busyNode, waits *crowd) {
		const payments, first = 400, 100

		for k := range payments {
			if k == first { // Until it is busy, a client holds nothing back.
				n.takeCount()
			}

			waits.start(func() error {
				sent := n.pay(strconv.Itoa(k))
				if sent.Err != nil || sent.Code != "" {
					t.Errorf("payment %d: got %+v, want it taken", k, sent)
					return errors.ErrUnsupported
				}

				_, err := n.box.node.AwaitProven(ctx, n.file, *sent.ID, Settled, nil)

				return err
			})
			time.Sleep(10 * time.Millisecond)
		}

		time.Sleep(gatherTime)
		n.settle()
		waits.wantEnded(t, 2*time.Second, payments)

		if got, most := n.takeCount(), (payments-first)*15/100; got > most {
			t.Errorf("got %d requests for %d payments, want at most %d", got, payments-first, most)
		}
	})
}

func TestABurstOfPaymentsSharesItsNonces(t *testing.T) {
	withCrowd(t, func(_ context.Context, t *testing.T, n *busyNode, calls *crowd) {
		const payments = 3 * manyWaits

		n.pay("first")
		n.takeCount()
		n.box.node.http.Transport = inMemory(func(w http.ResponseWriter, r *http.Request) {
			time.Sleep(50 * time.Millisecond)
			n.serve(w, r)
		})

		for k := range payments {
			calls.start(func() error { return n.pay(strconv.Itoa(k)).Err })
		}

		calls.wantEnded(t, time.Second, payments)

		if got := n.requests["nonce"]; got != manyWaits+1 || len(n.statuses) != payments+1 {
			t.Errorf("got %d requests for nonces and %d payments, want %d and %d",
				got, len(n.statuses), manyWaits+1, payments+1)
		}
	})
}

func TestALoopOfPaymentsIsHeldBackOnlyOnce(t *testing.T) {
	withCrowd(t, func(ctx context.Context, t *testing.T, n *busyNode, waits *crowd) {
		n.pay("first")
		waits.await(ctx, n, n.box.node, n.add(manyWaits))
		waits.wantEnded(t, time.Second, 0)

		began := time.Now()

		for k := range 10 {
			if sent := n.pay(strconv.Itoa(k)); sent.Err != nil || sent.Code != "" {
				t.Errorf("payment %d: got %+v, want it taken", k, sent)
			}
		}

		if got := time.Since(began); got != gatherGap {
			t.Errorf("got a delay of %s in all, want %s", got, gatherGap)
		}
	})
}

func TestTheWaitsForRequestsShareTheirPolls(t *testing.T) {
	withCrowd(t, func(ctx context.Context, t *testing.T, n *busyNode, waits *crowd) {
		const count = 100

		paid := n.known[n.add(1)[0]]
		n.settle()
		n.add(count - 1)

		c := n.client("node")
		await := func(reference string, amount uint64) {
			r := &Request{To: *paid.To, Mint: *paid.Mint, Amount: amount, Reference: reference}
			waits.start(func() error {
				p, err := c.AwaitPayment(ctx, n.file, r)
				if err == nil && p.Intent.Memo != reference {
					t.Errorf("got the payment of %q, want that of %q", p.Intent.Memo, reference)
				}

				return err
			})
		}

		for k := range count {
			await(strconv.Itoa(count-k), paid.Amount)
		}

		await("2", paid.Amount+1)
		await("unpaid", paid.Amount)
		waits.wantEnded(t, 10*time.Second, 1)
		n.takeCount()
		waits.wantEnded(t, 30*time.Second, 1)

		if got := n.takeCount(); got > 4*30+2 {
			t.Errorf("got %d requests in 30 s, want four a second", got)
		}

		n.settle()
		waits.wantEnded(t, time.Second, count)

		if got := n.takeCount(); got > 30 {
			t.Errorf("got %d requests at the end of the height, want at most 30", got)
		}
	})
}

func TestAWaitForARequestSearchesAgainAfterAFailure(t *testing.T) {
	withCrowd(t, func(ctx context.Context, t *testing.T, n *busyNode, waits *crowd) {
		const count = 40

		paid := n.known[n.add(count)[0]]

		var isFailing atomic.Bool

		c := n.client("node").WithTransport(inMemory(func(w http.ResponseWriter, r *http.Request) {
			if isFailing.Load() && !strings.HasSuffix(r.URL.Path, "/history") {
				w.WriteHeader(http.StatusBadGateway)
			} else {
				n.serve(w, r)
			}
		}))

		for k := range 2 * count { // Half of them stay unpaid, so that the watch goes on.
			r := &Request{To: *paid.To, Mint: *paid.Mint, Amount: paid.Amount, Reference: strconv.Itoa(k + 1)}
			waits.start(func() error {
				_, err := c.AwaitPayment(ctx, n.file, r)
				return err
			})
		}

		waits.wantEnded(t, 10*time.Second, 0)
		isFailing.Store(true)
		n.settle()
		waits.wantEnded(t, 5*time.Second, 0)
		isFailing.Store(false)
		waits.wantEnded(t, 3*time.Second, count)
	})
}

func TestAKnownHintHidesNoOther(t *testing.T) {
	w := &requestWait{countsUnsettled: true, hints: make(chan hint, 1)}
	tooSmall := hint{id: intent.ID{1}, isUnsettled: true}

	w.tell([]hint{tooSmall})
	<-w.hints

	w.hasSearched = true
	if w.tell([]hint{tooSmall, {id: intent.ID{2}}}); w.hasSearched {
		t.Error("got no search for a second payment, want one")
	}
}

func TestTheDeadlineOfOneCallSpoilsNoSharedNonces(t *testing.T) {
	for name, first := range map[string]inMemory{
		"a rate limit": func(w http.ResponseWriter, _ *http.Request) {
			w.Header().Set("Retry-After", "1")
			w.WriteHeader(http.StatusTooManyRequests)
		},
		"a lie that no other node has checked": func(w http.ResponseWriter, r *http.Request) {
			if r.URL.Host == "first" {
				json.NewEncoder(w).Encode(Nonce{})
			} else {
				<-r.Context().Done()
			}
		},
	} {
		withCrowd(t, func(ctx context.Context, t *testing.T, n *busyNode, calls *crowd) {
			began := time.Now()
			c := n.client("first", "second")
			n.box.node = c.WithTransport(inMemory(func(w http.ResponseWriter, r *http.Request) {
				if r.URL.Host == "first" {
					time.Sleep(50 * time.Millisecond)
				}

				if time.Since(began) < 100*time.Millisecond {
					first(w, r)
				} else {
					n.serve(w, r)
				}
			}))
			n.box.node.waits.parked.Store(manyWaits)

			hasty, cancel := context.WithTimeout(ctx, 200*time.Millisecond)
			defer cancel()

			ask := func(ctx context.Context) (nonceOpinions, error) {
				return (&call{Outbox: n.box}).noncesFor(ctx, nonceKey{}, []*job{{}})
			}

			calls.Go(func() { ask(hasty) })
			synctest.Wait()

			if got, err := ask(ctx); err != nil || got.shared.Next == 0 {
				t.Errorf("%s: got %+v and %v, want a free nonce", name, got.shared, err)
			}
		})
	}
}
