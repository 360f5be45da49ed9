package query

import (
	"context"
	"errors"
	"testing"
	"testing/synctest"
	"time"

	"github.com/gagliardetto/solana-go"
	"github.com/gagliardetto/solana-go/rpc/jsonrpc"
	"golang.org/x/time/rate"

	"github.com/phantom-paradox/paradox/intent"
	"github.com/phantom-paradox/paradox/ledger"
	"github.com/phantom-paradox/paradox/node/backend/view"
	"github.com/phantom-paradox/paradox/node/consensus"
	"github.com/phantom-paradox/paradox/node/records"
	"github.com/phantom-paradox/paradox/storage"
	"github.com/phantom-paradox/paradox/wire"
)

// blockTimes is a cluster that has the times of some slots.
type blockTimes map[uint64]solana.UnixTimeSeconds

func (b blockTimes) GetBlockTime(_ context.Context, slot uint64) (*solana.UnixTimeSeconds, error) {
	if unix, ok := b[slot]; ok {
		return &unix, nil
	}
	return nil, &jsonrpc.RPCError{Code: -32001, Message: "Block cleaned up"}
}

// failingCluster gives one error for all slots.
type failingCluster struct{ err error }

func (f failingCluster) GetBlockTime(context.Context, uint64) (*solana.UnixTimeSeconds, error) {
	return nil, f.err
}

func emptyRecords(t *testing.T) *records.Store {
	t.Helper()

	store, err := storage.Open(t.TempDir(), storage.Options{})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { store.Close() })
	book, err := records.Open(store)
	if err != nil {
		t.Fatal(err)
	}

	return book
}

func TestAnEventKeepsItsTime(t *testing.T) {
	book := emptyRecords(t)
	cluster := blockTimes{1: 100, 2: 200, 4: 9999}
	for name, c := range map[string]struct {
		first eventDate
		want  int64
	}{
		"an older release has shown it":  {eventDate{slot: 1, height: 5, estimate: 150, latest: 150}, 150},
		"the cluster has its block":      {eventDate{slot: 2, estimate: 203, latest: 210}, 200},
		"the cluster lacks its block":    {eventDate{slot: 3, estimate: 303, latest: 310}, 303},
		"the cluster names a later time": {eventDate{slot: 4, height: 6, estimate: 450, latest: 450}, 450},
	} {
		later := c.first
		if later.height == 0 {
			later.height, later.estimate, later.latest = 7, 5000, 5000
		}

		for _, e := range []eventDate{c.first, later} {
			times := &eventTimes{records: book, cluster: cluster, limit: rate.NewLimiter(rate.Inf, 1), after: 5}
			if got, isFinal, err := times.of(t.Context(), new(dating), e); got != c.want || !isFinal || err != nil {
				t.Errorf("%s: %+v: got %d, %v, want %d", name, e, got, err, c.want)
			}
		}
	}
}

func TestOnlyALackingBlockMakesAnEstimateFinal(t *testing.T) {
	const block, estimate = 100, 130

	book := emptyRecords(t)

	for slot, c := range []struct {
		name    string
		err     error
		age     int64
		wantErr error
		isFinal bool
	}{
		{name: "a timeout", err: context.DeadlineExceeded},
		{name: "a broken connection", err: errors.New("connection reset")},
		{name: "a failed storage", err: &jsonrpc.RPCError{Code: -32019}},
		{name: "a lagging endpoint", err: &jsonrpc.RPCError{Code: codeNoBlock}},
		{name: "the provider's limit", err: &jsonrpc.RPCError{Code: 429}, wantErr: wire.ErrBusy},
		{name: "an old block that is not available", err: &jsonrpc.RPCError{Code: codeNoBlock}, age: 3600, isFinal: true},
		{name: "a pruned block", err: &jsonrpc.RPCError{Code: -32001}, isFinal: true},
		{name: "a block without a time", isFinal: true},
	} {
		e := eventDate{slot: uint64(slot), estimate: estimate, latest: estimate, now: estimate + c.age}
		times := &eventTimes{records: book, cluster: failingCluster{c.err}, limit: rate.NewLimiter(rate.Inf, 1)}

		got, isFinal, err := times.of(t.Context(), new(dating), e)
		if !errors.Is(err, c.wantErr) || isFinal != c.isFinal || err == nil && got != estimate {
			t.Errorf("%s: got %d, final %t, %v, want the estimate, %t, %v", c.name, got, isFinal, err, c.isFinal, c.wantErr)
		}

		want := int64(block)
		if c.isFinal {
			want = estimate
		}

		times.cluster = blockTimes{e.slot: block}
		if got, _, err := times.of(t.Context(), new(dating), e); got != want || err != nil {
			t.Errorf("after %s: got %d, %v, want %d", c.name, got, err, want)
		}
	}
}

func TestTheNodesOwnRateLimitDatesNothing(t *testing.T) {
	book := emptyRecords(t)
	times := &eventTimes{records: book, cluster: blockTimes{1: 100}, limit: rate.NewLimiter(rate.Every(time.Hour), 1)}
	e := eventDate{slot: 1, estimate: 130, latest: 130}

	times.limit.Allow()

	if got, _, err := times.of(t.Context(), new(dating), e); !errors.Is(err, wire.ErrBusy) {
		t.Errorf("at the limit: got %d, %v, want %v", got, err, wire.ErrBusy)
	}

	times.limit.SetLimit(rate.Inf)

	if got, _, err := times.of(t.Context(), new(dating), e); got != 100 || err != nil {
		t.Errorf("later: got %d, %v, want 100", got, err)
	}
}

func TestAnEmptyPageWaitsLongerForTheRateLimit(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		times := &eventTimes{limit: rate.NewLimiter(rate.Every(2*blockTimeWait), 1)}
		times.limit.Allow()

		for _, isEmpty := range []bool{false, true} {
			if got := times.awaitTurn(t.Context(), &dating{isEmpty: isEmpty}); got != isEmpty {
				t.Errorf("the page is empty: %t: got a turn: %t, want %t", isEmpty, got, isEmpty)
			}
		}
	})
}

// stillVault is a vault whose clock stands at one time.
type stillVault struct{ view.Vault }

func (stillVault) Time() int64         { return 130 }
func (stillVault) TimeAt(uint64) int64 { return 130 }

func TestAPageEndsBeforeTheEventThatItMayNotDate(t *testing.T) {
	owner, limit := intent.Key{1}, rate.NewLimiter(rate.Every(time.Hour), 1)
	times := &eventTimes{records: emptyRecords(t), cluster: blockTimes{7: 100, 8: 110}, limit: limit}
	rd := &Reader{Config: Config{Vault: stillVault{}}, times: times}

	page := func(events ...uint64) (*wire.History, error) {
		h := &history{rd: rd, key: owner, limit: 10, status: new(consensus.Status), out: new(wire.History)}

		for _, n := range events {
			e := &ledger.Event{Tag: ledger.EventOpen, Number: n, Slot: n, Owner: owner}
			if isFull, err := h.take(t.Context(), e, moment{event: n, whole: true}); isFull || err != nil {
				return h.out, err
			}
		}

		return h.out, nil
	}

	if got, err := page(8, 7); err != nil || len(got.History) != 1 || got.History[0].Time != 110 || got.Next != "8" {
		t.Errorf("the first page: got %+v, %v, want event 8 at 110, and a cursor for those before it", got, err)
	}

	if got, err := page(7); !errors.Is(err, wire.ErrBusy) {
		t.Errorf("the second page at the limit: got %+v, %v, want %v", got, err, wire.ErrBusy)
	}

	limit.SetLimit(rate.Inf)

	if got, err := page(7); err != nil || len(got.History) != 1 || got.History[0].Time != 100 {
		t.Errorf("the second page later: got %+v, %v, want event 7 at 100", got, err)
	}
}
