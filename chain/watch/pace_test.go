package watch

import (
	"context"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/gagliardetto/solana-go"
	"github.com/gagliardetto/solana-go/rpc"

	"github.com/phantom-paradox/paradox/chain"
	"github.com/phantom-paradox/paradox/chain/vault"
	"github.com/phantom-paradox/paradox/ledger"
)

const fastPoll = 250 * time.Millisecond

// pacedWatcher returns a watcher that is at slot 1000, long after its only event, with a live subscription.
func pacedWatcher(t *testing.T) *Watcher {
	w := reopened(t, &memoryLog{})
	w.cfg.Poll, w.cfg.Subscription = fastPoll, &AccountSubscription{}
	w.cfg.File.WithdrawDelay, w.cfg.File.Params.CutMargin = 3600, 8
	since := time.Now().Add(-time.Hour)
	w.cfg.Subscription.since.Store(&since)

	w.happen(t, 10)
	w.at(1000)
	w.notePoll(w.progress(), false)
	return w
}

// happen lets a poll find an event in a slot.
func (w *Watcher) happen(t *testing.T, slot uint64) {
	r := requesting(w, 2, 1)
	r.points[0].slot = slot
	if err := w.commit(r, &checkpoint{follower: r.follower, slot: slot}); err != nil {
		t.Fatal(err)
	}
	w.at(slot)
}

// at lets a poll find a slot.
func (w *Watcher) at(slot uint64) { w.publish(&vault.Vault{}, vault.Clock{Slot: slot}, nil) }

func TestThePaceFollowsWhatIsExpected(t *testing.T) {
	const calm = calmPolls * fastPoll
	hear := func(w *Watcher, slot uint64) { w.cfg.Subscription.heard.Store(slot) }

	for name, c := range map[string]struct {
		during func(*Watcher)
		want   time.Duration
	}{
		"idle":                          {func(*Watcher) {}, idlePoll},
		"the subscription ends":         {func(w *Watcher) { w.cfg.Subscription.since.Store(nil) }, calm},
		"expected, nothing heard yet":   {func(w *Watcher) { w.Expect(true) }, fastPoll},
		"expected, and it will be told": {func(w *Watcher) { w.Expect(true); hear(w, 900) }, calm},
		"notified of a later slot":      {func(w *Watcher) { hear(w, 1001) }, fastPoll},
		"one source is ahead": {func(w *Watcher) {
			w.noteOpen(nil, []observation{{cut: ledger.Cut{Number: 9}}})
		}, fastPoll},
		"in a gap":              {func(w *Watcher) { _ = w.publishError(ErrGap, "") }, fastPoll},
		"an event is too young": {func(w *Watcher) { hear(w, 1005); w.happen(t, 1005); w.at(1012) }, fastPoll},
		"an event is young for a while": {func(w *Watcher) {
			hear(w, 1005)
			w.happen(t, 1005)

			w.pace.slotLength = usualSlot
		}, 2400 * time.Millisecond},
		"an event is old enough":    {func(w *Watcher) { hear(w, 1005); w.happen(t, 1005); w.at(1013) }, idlePoll},
		"an event came unannounced": {func(w *Watcher) { w.happen(t, 1005); w.at(1050) }, calm},
		"a window needs a young view": {func(w *Watcher) {
			w.cfg.File.WithdrawDelay, w.cfg.File.Params.Slice = 24, 100
		}, 3 * time.Second},
		"the time limits are seconds": {func(w *Watcher) {
			w.cfg.File.WithdrawDelay = 4
			hear(w, 1005)
			w.happen(t, 1005)

			w.at(1050)
		}, calm},
	} {
		w := pacedWatcher(t)
		before := w.progress()
		c.during(w)
		w.notePoll(before, false)
		if got := w.pause(); got != c.want {
			t.Errorf("%s: got a pause of %s, want %s", name, got, c.want)
		}
	}
}

// quiet is an endpoint of a cluster that has slots of 400 ms, and a vault in which nothing happens.
type quiet struct {
	chain.Client
	vault []byte
	calls atomic.Int32
}

func (q *quiet) GetMultipleAccountsWithOpts(
	context.Context, []solana.PublicKey, *rpc.GetMultipleAccountsOpts,
) (*rpc.GetMultipleAccountsResult, error) {
	q.calls.Add(1)
	r := &rpc.GetMultipleAccountsResult{Value: []*rpc.Account{{Data: rpc.DataBytesOrJSONFromBytes(q.vault)}, nil}}
	r.Context.Slot = uint64(time.Now().UnixMilli() / 400)
	return r, nil
}

func TestAnIdleWatcherPollsThreeTimesAMinute(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		founded := reopened(t, &memoryLog{})
		account := &vault.Vault{Members: []vault.Member{{Weight: 1}}}
		q, s, now := &quiet{vault: account.Encode()}, &AccountSubscription{}, time.Now()
		s.since.Store(&now)
		w, err := New(Config{File: founded.cfg.File, RPC: q, Store: &memoryLog{}, Poll: fastPoll, Subscription: s})
		if err != nil {
			t.Fatal(err)
		}
		w.verified.follower.Adopt(account, true)
		go func() { _ = w.Run(t.Context()) }()

		minute := func(what string, least, most int32) {
			q.calls.Store(0)
			time.Sleep(time.Minute) // The clock is synctest's.
			if got := q.calls.Load(); got < least || got > most || w.Err() != nil {
				t.Errorf("%s: got %d calls in a minute (%v), want %d to %d", what, got, w.Err(), least, most)
			}
		}
		minute("at the start", 3, 5)
		minute("idle", 3, 3)
		w.Expect(true)
		minute("expecting", 235, 242)
		minute("expecting in vain", 14, 17)
		w.Expect(false)
		minute("idle again", 3, 4)
	})
}
